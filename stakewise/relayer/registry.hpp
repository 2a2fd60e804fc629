// The vaults' validators, what each must sign, and the partial signatures received so far. Pure: no clock, socket, thread or
// disk.
//
//   free ──requested──► collecting ──threshold reached──► ready ──deposit on chain──► deposited
//    ▲                     ▲                                │
//    └─no request for an hour                               └─requested with another index, vault, type or amount
//
// An exit is signed for (key, index) and a deposit for (key, vault, type, amount), so when another deposit shifts the next
// validator index, only the exits must be signed again.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "distributed/cryptography/threshold.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "stakewise/common/cluster.hpp"
#include "stakewise/common/signing.hpp"
#include "stakewise/relayer/oracle_shares.hpp"

namespace holdfast::relayer {

using stakewise::KnownValidator;

// StakeWise's oracle configuration.
struct Oracles {
    std::string cid;         // the configuration's IPFS CID
    std::uint64_t block{0};  // the block that announced it
    std::vector<ethereum::Secp256k1PublicKey> keys;
    std::size_t threshold{0};
};

// The verified partial signatures of one message, by share index.
struct PartialSignatureSet {
    std::map<std::uint64_t, Signature> shares;
    std::optional<Signature> aggregate;
    WallTime touched;  // time of the last request or partial signature
};

struct ValidatorRequest {
    ValidatorIndex index;
    std::optional<stakewise::Deposit> deposit;  // unset if only the exit is requested
    WallTime first;
    WallTime last;
};

struct Validator {
    KnownValidator known;
    bool shares_reported{false};  // the public shares come from the nodes instead of a lock
    bool deposited{false};
    std::optional<ValidatorRequest> requested;
    std::optional<ValidatorRequest> stored_request;  // the request as last written to disk
    std::optional<WallTime> waiting_since;           // requested but unsigned since; not reset when the index changes
    std::map<ValidatorIndex, PartialSignatureSet> exits;
    std::map<stakewise::Deposit, PartialSignatureSet> deposits;
    // The exit signature for `split_index`, split among the oracles of `split_cid`.
    std::shared_ptr<const OracleShares> split;
    ValidatorIndex split_index;
    std::string split_cid;
    std::string problem;  // why aggregation failed; the validator can still be requested again

    // Whether the current request would survive a restart. Repeating the same request needs no new write.
    [[nodiscard]] bool is_stored() const;
    // The signatures for the current request; null if there are none.
    [[nodiscard]] const PartialSignatureSet* exit() const;
    [[nodiscard]] const PartialSignatureSet* deposit() const;
    [[nodiscard]] bool is_signed() const;  // all requested signatures are aggregated
    // Whether this node has submitted all requested partial signatures.
    [[nodiscard]] bool has_share(std::uint64_t index) const;
    // Whether this exact signature of this node was already received, for any index or deposit.
    [[nodiscard]] bool has_signature(std::uint64_t share, const Signature& signature) const;
    // Whether this is one of the next indexes, and this node's exit for it is missing.
    [[nodiscard]] bool wants_ahead(ValidatorIndex index, std::uint64_t share) const;
};

// The self-contained input for aggregating one validator's signatures on a worker thread.
struct AggregationJob {
    PublicKey key;
    ValidatorIndex index;
    std::optional<stakewise::Deposit> deposit;
    std::vector<ethereum::SignatureShare> exit_shares;
    std::vector<ethereum::SignatureShare> deposit_shares;
    std::optional<Signature> exit;
    std::optional<Signature> deposit_signature;
    std::shared_ptr<const Oracles> oracles;
};
struct AggregationResult {
    PublicKey key;
    ValidatorIndex index;
    std::optional<stakewise::Deposit> deposit;
    Signature exit;
    std::optional<Signature> deposit_signature;
    std::string cid;
    std::shared_ptr<const OracleShares> split;
    std::string problem;  // if set, the signatures and `split` are invalid
};
[[nodiscard]] AggregationResult run_aggregation(const AggregationJob& job, const stakewise::Network& network, Random& random);

class Registry {
public:
    // `validators` are in registration order, without duplicates. Their public shares may be empty if not known yet.
    explicit Registry(std::vector<KnownValidator> validators);

    [[nodiscard]] const std::vector<Validator>& validators() const { return validators_; }
    [[nodiscard]] const Validator* find(const PublicKey& key) const;
    [[nodiscard]] bool has_vault(const Address& vault) const;

    // Sets exactly these keys as deposited, and discards their signatures.
    void set_deposited(const std::set<PublicKey>& keys);

    // Sets the public shares, sorted by index, of a validator that had none.
    void set_public_shares(const PublicKey& key, std::vector<ethereum::PublicKeyShare> shares);

    // Requests a registration: assigns indexes from `start` to the vault's next keys without a deposit, at most one key per
    // amount, and returns the keys in that order. Keys that have lacked signatures for kStuckAfter come last, and the other
    // keys of their clusters just before them, so that they do not block the others.
    std::vector<PublicKey> request_registration(const Address& vault, ValidatorIndex start, stakewise::ValidatorType type,
                                                std::span<const Gwei> amounts, WallTime now);
    // Requests signatures for one key. Returns false if the key is unknown or has a deposit.
    bool request_signatures(const PublicKey& key, ValidatorIndex index, const std::optional<stakewise::Deposit>& deposit,
                            WallTime now);
    // Restores a request that was read from disk.
    void restore(const PublicKey& key, const ValidatorRequest& requested);
    // Records that this request was written to disk.
    void set_stored(const PublicKey& key, const ValidatorRequest& requested);

    // The recently requested indexes and deposits for which this node's partial signature is missing, newest first.
    [[nodiscard]] std::vector<ValidatorIndex> exits_wanted(const PublicKey& key, std::uint64_t share) const;
    [[nodiscard]] std::vector<stakewise::Deposit> deposits_wanted(const PublicKey& key, std::uint64_t share) const;
    // Add a verified partial signature. They return false, and keep the existing one, if this share has already signed.
    bool add_exit(const PublicKey& key, ValidatorIndex index, const ethereum::SignatureShare& share, WallTime now);
    bool add_deposit(const PublicKey& key, const stakewise::Deposit& deposit, const ethereum::SignatureShare& share,
                     WallTime now);

    // The aggregations that are possible and not done yet. Run each job once and pass its result to finish().
    [[nodiscard]] std::vector<AggregationJob> jobs(const std::shared_ptr<const Oracles>& oracles) const;
    void finish(const AggregationResult& done);
    // Whether the validator can be given to an operator: it is signed, and its exit is split for these oracles.
    [[nodiscard]] bool is_ready(const Validator& validator, const Oracles* oracles) const;

    // Drops requests after kRequestExpiry, and unused partial signatures after kShareRetention. Reported public shares are
    // dropped with their signatures once too few nodes have signed for kStuckAfter: after a resharing, the nodes report other
    // ones.
    void expire(WallTime now);

private:
    std::vector<Validator> validators_;
    std::unordered_map<PublicKey, std::size_t> positions_;

    [[nodiscard]] Validator* entry(const PublicKey& key);
};

// Exits are signed in advance for this many following indexes, so that other parties' deposits cause no delay.
inline constexpr std::uint64_t kExitsAhead = 8;
inline constexpr Duration kStuckAfter = std::chrono::minutes{1};
inline constexpr Duration kRequestExpiry = std::chrono::hours{1};
inline constexpr Duration kStoreAgainAfter = kRequestExpiry / 6;
inline constexpr Duration kShareRetention = std::chrono::hours{24};

}  // namespace holdfast::relayer

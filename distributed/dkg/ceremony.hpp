// One node's state machine in a distributed key generation (DKG). Its next message depends only on the messages that it holds
// and on its secrets, so messages may arrive in any order, repeatedly or relayed, and the node may restart at any time. Pure.
//
//   - deal: each node shares a random secret per validator (verifiable_sharing.hpp), encrypting one share to every node;
//   - check: each has verified its shares, lists the deals that it saw, and partially signs deposits and registrations;
//   - lock: each signs the resulting lock with its shares and its ENR private key;
//   - stored: each has the lock and its shares on disk. Only then is it safe to deposit.
//
// A phase starts when all nodes have completed the previous one. A Byzantine node can abort the ceremony, and is then
// identified by every node. It cannot learn a key or make nodes sign different locks:
//
//   - A dealer proves knowledge of its secret, which prevents rogue-key attacks. Dealing last lets it bias the keys slightly,
//     which does not weaken BLS signatures (Gurkan, Jovanovic, Maller, Meiklejohn, Stern, Tomescu: Aggregatable Distributed
//     Key Generation, 2021).
//   - Two different messages of one kind prove that their author equivocated.
//   - A node that received an invalid share reveals the key of that one ciphertext, with a proof that the key is correct.
//
// Resharing works the same way. The participating old nodes deal their old shares, which the old lock commits to; validator
// keys, deposits and registrations do not change. Adding validators generates new keys among all nodes of the old lock. The new
// lock lists them after the old ones, whose shares do not change.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "distributed/dkg/message_store.hpp"
#include "distributed/dkg/plan.hpp"
#include "distributed/lock/lock.hpp"
#include "shared/base/random.hpp"
#include "shared/base/result.hpp"
#include "shared/ethereum/secret_key.hpp"

namespace holdfast::distributed {

// A node that deals shares.
struct Dealer {
    std::size_t node{0};     // index into CeremonyPlan::nodes
    std::uint64_t index{0};  // of its old share; for new keys, `node` + 1
};
// `old` is null for a new cluster. kRefused: it is not the plan's old lock, or does not fit the plan.
[[nodiscard]] Result<std::vector<Dealer>> find_dealers(const CeremonyPlan& plan, const ClusterLock* old);

// The private `exchange` key, derived from the ceremony key: 32 random bytes that the node deletes at the end.
[[nodiscard]] ethereum::SecretKey exchange_secret(const ethereum::SecretKey& ceremony_key);

struct CeremonySecrets {
    ethereum::SecretKey enr_key;
    std::optional<ethereum::SecretKey> ceremony_key;  // absent once deleted; the node then only relays messages
    std::vector<ethereum::SecretKey> old_shares;      // in the order of the old lock's validators
};

// The ceremony has been aborted.
struct CeremonyFailure {
    std::optional<std::size_t> culprit;  // index into CeremonyPlan::nodes
    std::string why;                     // for the operator; "it" refers to the culprit
};

class Ceremony {
public:
    // `plan` passes check_plan(), `old` is verified and passes find_dealers(), and me < plan.nodes.size(). `random` must be
    // cryptographically secure. All arguments but the secrets must outlive the object.
    Ceremony(const CeremonyPlan& plan, const ClusterLock* old, std::size_t me, CeremonySecrets secrets, Random& random);

    // Returns whether the message is new; kMalformed or kRefused if it is not valid in this ceremony. The last message of a
    // phase blocks for a few milliseconds per validator.
    Result<bool> take(std::string message);
    // This node's next message, if any. The caller passes it to take() and stores it on disk before sending it.
    [[nodiscard]] std::optional<std::string> next();

    [[nodiscard]] const std::optional<CeremonyFailure>& failed() const { return failure_; }
    // Why the ceremony is stalled, other than by missing messages.
    [[nodiscard]] const std::string& stall_reason() const { return stall_reason_; }
    // The last phase that the node is known to have completed.
    [[nodiscard]] std::optional<CeremonyKind> stage_of(std::size_t node) const;

    // Null until all nodes have signed the lock and it has been verified.
    [[nodiscard]] const ClusterLock* lock() const { return is_complete_ ? &lock_ : nullptr; }
    // A complaint reveals the shared secret of two `exchange` keys, in every plan that uses them. The ceremony key must
    // therefore be deleted before the complaint is sent.
    [[nodiscard]] bool has_complained() const { return store_.find(me_, CeremonyKind::kComplaint).has_value(); }
    // Once there is a lock: this node's shares, and the contents of nodes.toml.
    [[nodiscard]] std::span<const ethereum::SecretKey> shares() const { return shares_; }
    [[nodiscard]] std::vector<ClusterNode> nodes() const;
    // Records that the lock and the shares are on this node's disk.
    void set_stored() { is_stored_ = true; }
    // Whether every node has stored the lock and its shares.
    [[nodiscard]] bool is_done() const;

    [[nodiscard]] const DkgMessageStore& store() const { return store_; }

private:
    // The parsed body of a kDeal message.
    struct DealBody {
        std::vector<PublicKey> commitments;  // `threshold` per validator
        std::vector<Signature> proofs;       // one for each validator
        std::string_view committed;          // the bytes of `commitments`
        std::string_view ciphertexts;        // one for each node
    };
    struct Deal {
        std::vector<PublicKey> commitments;
        std::vector<ethereum::SecretKey> shares;  // for this node; none without the ceremony key
    };

    const CeremonyPlan& plan_;
    const ClusterLock* old_;
    const ClusterLock* reshared_;  // `old_` in a resharing, otherwise null
    std::size_t me_;
    CeremonySecrets secrets_;
    Random& random_;
    Root plan_hash_;
    std::size_t nodes_;
    std::size_t threshold_;
    std::size_t validators_;
    std::size_t messages_;  // signed per validator
    std::vector<ethereum::Secp256k1PublicKey> keys_;
    std::vector<Dealer> dealers_;
    DkgMessageStore store_;

    std::map<std::size_t, Deal> deals_;          // verified, by node
    std::optional<std::size_t> invalid_dealer_;  // the dealer of an invalid share
    ClusterLock lock_;                           // filled in as the phases complete
    std::vector<ethereum::SecretKey> shares_;
    std::set<std::size_t> signed_lock_;  // nodes with valid lock signatures
    bool is_complete_{false};
    bool is_stored_{false};
    std::optional<CeremonyFailure> failure_;
    std::string stall_reason_;

    [[nodiscard]] std::size_t size_of(CeremonyKind kind) const;
    [[nodiscard]] bool all_have_written(CeremonyKind kind) const;
    [[nodiscard]] const Dealer* find_dealer(std::size_t node) const;
    void fail(std::optional<std::size_t> culprit, std::string why);

    void advance();
    void verify_deal(const Dealer& dealer);
    void verify_complaint(std::size_t accuser);
    void combine_deals();
    void verify_checks();
    void find_invalid_signature(std::span<const Root> roots);
    void make_lock();
    void verify_lock_message(std::size_t author);
    void finish_lock();

    [[nodiscard]] DealBody read_deal(std::size_t dealer) const;
    [[nodiscard]] Root proof_root(std::size_t dealer) const;
    [[nodiscard]] Root encryption_context(std::size_t dealer, std::size_t receiver, std::string_view committed) const;
    // Decrypts the receiver's shares. Empty unless they match the dealer's commitments.
    [[nodiscard]] std::optional<std::vector<ethereum::SecretKey>> verified_shares(
        const DealBody& deal, std::size_t dealer, std::size_t receiver, const ethereum::Secp256k1PublicKey& shared) const;

    [[nodiscard]] std::string write(CeremonyKind kind, std::string_view body) const;
    [[nodiscard]] std::string write_deal() const;
    [[nodiscard]] std::string write_complaint() const;
    [[nodiscard]] std::string write_check() const;
    [[nodiscard]] std::string write_lock() const;
};

}  // namespace holdfast::distributed

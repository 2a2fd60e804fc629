// Signs with keys held by signers that implement the Web3Signer API. Signers may hold the same or different keys. If one fails,
// the next is tried, but never after a refusal (412), which would bypass its slashing protection. Every signature is verified
// against the requested key and message before it is returned.
//
// As with every SigningDoor, a slashable message needs the quorum's approval, which here must include the object.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "shared/base/task_group.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/signing/door.hpp"
#include "shared/signing/remote/remote_signer.hpp"
#include "shared/signing/remote/signer_requests.hpp"

namespace holdfast::signing {

struct RemoteSignerPoolOptions {
    // Timeouts per signature, for messages that are due now and for those signed ahead. After half of the timeout, the next
    // signer is tried as well. A proposal's requests are only repeated after `due_now`, and stay open until their slot ends.
    Duration due_now{std::chrono::seconds{1}};
    Duration ahead{std::chrono::seconds{3}};
    Duration health_interval{std::chrono::seconds{2}};
    Duration health_timeout{std::chrono::seconds{1}};
    Duration list_timeout{std::chrono::seconds{5}};
    // Use only these keys, whether or not a signer lists them; empty: all listed keys.
    std::set<PublicKey> named{};
    // Use only `named`, even if it is empty.
    bool only_named{false};
    // Keys may be imported later, so begin() accepts an empty list.
    bool may_be_empty{false};
    // Never use these keys: they are local or disabled.
    std::set<PublicKey> excluded{};
    // Returns nullopt until the chain is known.
    std::function<std::optional<SignedChain>()> chain{};
    // Keys that may be used for probes: test signatures that show whether a signer works. Empty: no probes.
    std::function<bool(const PublicKey&)> may_probe{};
    // Keys for which no probe repeats a block or attestation, because a halt or a wait has stopped them. Empty: none.
    std::function<bool(const PublicKey&)> is_suspended{};
    // Whether the key's validator has duties. Only then is its absence from the lists a fault. Empty: all have.
    std::function<bool(const PublicKey&)> is_active{};
    // Whether remote keys are missing. The lists are then fetched in every slot. May be empty.
    std::function<bool()> lacks_keys{};
};

class RemoteSignerPool final : public SigningDoor {
public:
    using Signers = std::vector<std::shared_ptr<RemoteSigner>>;

    // `clock` and `workers` must outlive the pool. Requires at least one signer.
    RemoteSignerPool(Clock& clock, WorkerPool& workers, Signers signers, RemoteSignerPoolOptions options);

    [[nodiscard]] std::vector<PublicKey> keys() const override { return keys_; }
    [[nodiscard]] bool has(const PublicKey& key) const { return std::ranges::binary_search(keys_, key); }
    [[nodiscard]] std::size_t key_count() const override { return keys_.size(); }
    [[nodiscard]] std::vector<std::vector<PublicKey>> by_place(std::vector<PublicKey> keys) const override;
    // Keys without a signature are omitted. If no key was signed, returns the first key's failure: kRefused if a signer
    // refused, otherwise kUnavailable.
    Task<Result<std::vector<SignedKey>>> sign_approved(signing::Approval approval) override;
    Task<Result<std::vector<SignedKey>>> sign(Message message, std::vector<PublicKey> keys, Urgency urgency) override;

    // Replaces the named keys.
    void name(std::set<PublicKey> keys);
    // Adds to the excluded keys.
    void exclude(const std::vector<PublicKey>& keys);
    // Leaves out these keys too, until the next call.
    void withhold(std::set<PublicKey> keys);
    // Whether only named keys are used, and this is none of them.
    [[nodiscard]] bool omits(const PublicKey& key) const { return !all_listed() && !options_.named.contains(key); }

    // Fetches the key lists: until a key is known if `needs_keys`, otherwise once per signer. Returns kUnavailable at
    // `deadline`, with each signer's error.
    Task<Result<void>> begin(bool needs_keys, SteadyTime deadline);
    // Monitors each signer's health and, once per epoch or more often after a fault, its keys and a test signature. Runs until
    // `background` is cancelled, which must happen before the pool is destroyed.
    void follow(TaskGroup& background);
    // Asks each signer once for its health, its keys and a test signature.
    Task<void> examine();

    [[nodiscard]] std::vector<RemoteSignerState> states() const;
    // Keys for which no signer is currently known to be usable.
    [[nodiscard]] std::vector<PublicKey> out_of_reach() const;
    // Those of keys() that every signer's latest list lacks.
    [[nodiscard]] std::vector<PublicKey> unlisted() const;
    // Every signer is reachable, and has listed keys.
    [[nodiscard]] bool all_respond() const;
    // A usable signer reports a fault on its health page, or rejects a fork.
    [[nodiscard]] bool has_health_warning() const;
    // A signer has refused its last block or attestation, within the two epochs in which every active key has a duty.
    [[nodiscard]] bool has_refusal() const;
    // Excluded keys that a signer lists.
    [[nodiscard]] std::vector<PublicKey> listed_and_excluded() const;

private:
    struct Job;
    struct Race;
    class DecodedKeys;

    Clock& clock_;
    WorkerPool& workers_;
    Signers signers_;
    RemoteSignerPoolOptions options_;
    std::shared_ptr<DecodedKeys> decoded_;
    std::vector<PublicKey> keys_;
    std::map<std::vector<std::size_t>, std::vector<PublicKey>> by_offer_;  // keys_, by the signers whose latest list has them
    std::set<PublicKey> withheld_;
    std::vector<std::optional<PublicKey>> probed_keys_;  // by signer: the key of its last successful probe
    std::vector<std::optional<Duration>> probe_times_;   // by signer: how long its last probe took, if it succeeded
    std::size_t probes_{0};

    void merge_lists();
    [[nodiscard]] bool all_listed() const { return options_.named.empty() && !options_.only_named; }
    // Indices into signers_, ascending.
    [[nodiscard]] std::vector<std::size_t> holders(const PublicKey& key) const;
    Task<Result<std::vector<SignedKey>>> ask(Result<std::string> body, Root signing_root, std::vector<PublicKey> keys,
                                             Urgency urgency, bool slashable);
    [[nodiscard]] Duration timeout_at(const std::vector<std::size_t>& holders, Duration usual) const;
    Task<void> verify(std::shared_ptr<Job> job);
    Task<void> watch(std::size_t index);
    Task<void> examine_one(std::size_t index);
    Task<void> update_list(std::size_t index, bool out_of_turn);
    Task<void> probe(std::size_t index);
    Task<Result<void>> repeat_failed_request(std::size_t index, RemoteSigner::Body test_body);
    Task<void> probe_forks(std::shared_ptr<RemoteSigner> signer, SignedChain chain, PublicKey key);
    [[nodiscard]] std::vector<PublicKey> probe_keys(std::size_t index);
    [[nodiscard]] bool is_active(const PublicKey& key) const { return !options_.is_active || options_.is_active(key); }
    [[nodiscard]] bool misses_keys() const;
    [[nodiscard]] Duration slot() const;
    [[nodiscard]] Duration epoch() const;

    static Task<void> drain_job(std::shared_ptr<Job> job);
    static Task<void> ask_holders(std::shared_ptr<Job> job, std::size_t which);
    static Task<void> ask_one(std::shared_ptr<Job> job, std::shared_ptr<RemoteSigner> signer, std::shared_ptr<Race> race,
                              std::size_t holder, PublicKey key, SteadyTime deadline);
    static Task<void> list_once(std::shared_ptr<RemoteSigner> signer, SteadyTime deadline);
};

}  // namespace holdfast::signing

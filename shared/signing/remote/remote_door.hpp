// The door over keys that lie in signers which speak Web3Signer's API. Each signer may have the same keys as others, or its
// own: when one fails the next one is asked, but never after a refusal (412): two signers must not be played off against each
// other. No signature leaves the door that was not verified with the key and the message that were asked for.
//
// A slashable message passes as through every door: only with the quorum's approval, which must show the object.
#pragma once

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

struct RemoteDoorOptions {
    // How long one signature may take: of what is due now, and of what is signed ahead. After half of it the next signer is
    // asked as well.
    Duration due_now{std::chrono::seconds{1}};
    Duration ahead{std::chrono::seconds{3}};
    Duration look_interval{std::chrono::seconds{2}};
    Duration look_timeout{std::chrono::seconds{1}};
    Duration list_timeout{std::chrono::seconds{5}};
    // Only these keys, whether a signer lists them or not; empty: all that are listed.
    std::set<PublicKey> named{};
    // None but these, also when there are none.
    bool only_named{false};
    // Never these: they are in keystores, or disabled.
    std::set<PublicKey> excluded{};
    // Nothing until the chain is known.
    std::function<std::optional<SignedChain>()> chain{};
    // Keys that may be used for rehearsals: test signatures that show whether a signer signs. Empty: no rehearsals.
    std::function<bool(const PublicKey&)> may_rehearse{};
    // Whether the key's validator has duties. Only then is its absence from the lists a fault. Empty: all have.
    std::function<bool(const PublicKey&)> is_active{};
};

class RemoteDoor final : public SigningDoor {
public:
    using Signers = std::vector<std::shared_ptr<RemoteSigner>>;

    // `clock` and `workers` must outlive the door. At least one signer.
    RemoteDoor(Clock& clock, WorkerPool& workers, Signers signers, RemoteDoorOptions options);

    [[nodiscard]] std::vector<PublicKey> keys() const override { return keys_; }
    [[nodiscard]] std::size_t key_count() const override { return keys_.size(); }
    [[nodiscard]] std::vector<std::vector<PublicKey>> by_place(std::vector<PublicKey> keys) const override;
    // Keys for which no signature came are missing in the answer; if that is all of them it is the first one's failure:
    // kRefused if a signer refused, else kUnavailable.
    Task<Result<std::vector<SignedKey>>> sign_approved(signing::Approval approval) override;
    Task<Result<std::vector<SignedKey>>> sign(Message message, std::vector<PublicKey> keys, Urgency urgency) override;

    // Other keys are named from now on.
    void name(std::set<PublicKey> keys);

    // Asks for the lists of keys; until a key is known if `needs_keys`, else each signer once. kUnavailable at `deadline`, with
    // what each signer said.
    Task<Result<void>> begin(bool needs_keys, SteadyTime deadline);
    // Asks each signer how it is and, once an epoch, for its keys and a test signature; more often after a fault. For ever;
    // ends by cancellation of `background`, which must come before the end of the door.
    void follow(TaskGroup& background);
    // Asks each signer once for its health, its keys and a test signature.
    Task<void> examine();

    [[nodiscard]] std::vector<RemoteSignerState> states() const;
    // Keys that no signer could sign with now, as far as is known.
    [[nodiscard]] std::vector<PublicKey> out_of_reach() const;
    // Keys of active validators that left keys() because no signer lists them any more.
    [[nodiscard]] const std::set<PublicKey>& vanished() const { return vanished_; }
    // A usable signer reports a fault on its health page.
    [[nodiscard]] bool has_health_warning() const;
    // Keys that a signer lists and that are excluded.
    [[nodiscard]] std::vector<PublicKey> listed_and_excluded() const;

private:
    struct Job;
    struct Race;
    class DecodedKeys;

    Clock& clock_;
    WorkerPool& workers_;
    Signers signers_;
    RemoteDoorOptions options_;
    std::shared_ptr<DecodedKeys> decoded_;
    std::vector<PublicKey> keys_;
    std::map<std::vector<std::size_t>, std::vector<PublicKey>> by_offer_;  // keys_, by the signers whose latest list has them
    std::set<PublicKey> vanished_;
    std::vector<std::optional<PublicKey>> rehearsed_keys_;  // by signer: the last key that it signed a rehearsal with
    std::size_t rehearsals_{0};

    void take_lists();
    [[nodiscard]] bool all_listed() const { return options_.named.empty() && !options_.only_named; }
    // Places in signers_, in their order.
    [[nodiscard]] std::vector<std::size_t> holders(const PublicKey& key) const;
    Task<Result<std::vector<SignedKey>>> ask(Result<std::string> body, Root signing_root, std::vector<PublicKey> keys,
                                             Urgency urgency, bool slashable);
    Task<void> verify(std::shared_ptr<Job> job);
    Task<void> watch(std::size_t index);
    Task<void> examine_one(std::size_t index);
    Task<void> update_list(std::size_t index, bool out_of_turn);
    Task<void> rehearse(std::size_t index);
    [[nodiscard]] std::vector<PublicKey> rehearsal_keys(std::size_t index);
    [[nodiscard]] bool is_active(const PublicKey& key) const { return !options_.is_active || options_.is_active(key); }
    [[nodiscard]] bool misses_keys() const;
    [[nodiscard]] Duration slot() const;
    [[nodiscard]] Duration epoch() const;

    static Task<void> work_off(std::shared_ptr<Job> job);
    static Task<void> ask_holders(std::shared_ptr<Job> job, std::size_t which);
    static Task<void> ask_one(std::shared_ptr<Job> job, std::shared_ptr<RemoteSigner> signer, std::shared_ptr<Race> race,
                              std::size_t holder, PublicKey key, SteadyTime deadline);
    static Task<void> list_once(std::shared_ptr<RemoteSigner> signer, SteadyTime deadline);
};

}  // namespace holdfast::signing

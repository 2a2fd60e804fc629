// Which keys may sign, as far as other signers are concerned (docs/concepts/slashing-protection.md). A key is watched, and
// signs nothing, until it is cleared: by two epochs in which nobody used it, or sooner by the protectors' records and the
// recent blocks. Clearance expires after two epochs without a signature of ours. What is asked of whom is in
// doppelganger_watch.hpp. The rules for long absences are modelled in tests/simulation/model/absence.pml.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

#include "shared/base/types.hpp"

namespace holdfast::validator {

// The rule. Pure.
class Doppelganger {
public:
    // A key is cleared by two epochs in which it was silent, both of them after the one in which the watch began: in that one
    // what it signed before a restart still shows. Other clients wait as long, so clearance lasts as long.
    static constexpr std::uint64_t kSilentEpochs = 2;
    // After a longer absence, a key may have moved to another client that is starting too, and is in no block yet.
    static constexpr std::uint64_t kQuickCheckEpochs = 32;

    using Clearances = std::map<PublicKey, Epoch>;

    // What was seen late in an epoch, when its last votes are known to the nodes.
    struct Round {
        Epoch epoch;                                  // that epoch; what is seen is of it and of the one before
        bool enough_answers{false};                   // `threshold` nodes answered for both epochs
        std::map<Epoch, std::set<PublicKey>> live{};  // by any node, without a record of ours
        std::set<PublicKey> unsure{};                 // of these nobody can tell
    };

    struct Change {
        std::vector<PublicKey> cleared;
        std::map<PublicKey, Epoch> found;  // live in that epoch
    };

    // What must show no other signer for a key to be cleared without the full wait.
    enum class Shortcut : std::uint8_t {
        kNone,
        kSinceRecord,   // the blocks since our last signature, which is of this epoch or the previous one
        kRecentEpochs,  // all blocks of this epoch and the previous one
        kExpired,       // those blocks can still reveal another signer, but they clear nothing
    };

    // `check_gaps`: after more than two epochs without a signature, the recent blocks replace the full wait.
    explicit Doppelganger(bool check_gaps = true, std::uint64_t quick_check_epochs = kQuickCheckEpochs)
        : check_gaps_{check_gaps}, quick_check_epochs_{quick_check_epochs} {}

    // Watched from `now` on; in the chain's first two epochs there is nothing to see, and they are cleared. Keys that are here
    // already stay as they are.
    void add(const std::vector<PublicKey>& keys, Epoch now);
    // They are no longer ours to watch; once they come back it begins anew.
    void forget(const std::vector<PublicKey>& keys);
    // They are halted: neither watched nor cleared, until on_lifted().
    void suspend(const std::vector<PublicKey>& keys);
    // They count as imported in `now`.
    void on_lifted(const std::vector<PublicKey>& keys, Epoch now);
    // This installation was the last known signer of the key, in that epoch.
    void on_earlier_use(const PublicKey& key, Epoch epoch);
    // The key had passed its wait, and was still cleared in that epoch. See unrecorded().
    void on_earlier_clearance(const PublicKey& key, Epoch epoch);
    // The key's newest record is imported, and has that target. Each such record gives one full wait. Returns whether that
    // wait begins now.
    bool on_imported_record(const PublicKey& key, Epoch target, Epoch now);
    // `recorded`, unless an imported record has superseded it.
    [[nodiscard]] std::optional<Epoch> unless_superseded(const PublicKey& key, std::optional<Epoch> recorded) const;

    // `recorded`: the latest target that this installation asked approval for.
    [[nodiscard]] Shortcut shortcut(const PublicKey& key, std::optional<Epoch> recorded, Epoch now) const;
    // Nobody else used the key in `epoch`. Returns whether it was watched until now.
    bool clear(const PublicKey& key, Epoch epoch);
    // We signed with it for `epoch`. No effect on a watched key.
    void renew(const PublicKey& key, Epoch epoch);
    // Keys whose clearance ends before `epoch` begins, unless it is renewed.
    [[nodiscard]] std::vector<PublicKey> expiring_before(Epoch epoch) const;
    // Those whose clearance has ended are watched again. Returns how many.
    std::size_t expire(Epoch now);
    // Blocks may have been missed: all cleared keys are watched again, as after a restart. Returns how many.
    std::size_t expire_all(Epoch now);
    // The chain was not watched for some time, until `now`. A full wait counts only later epochs.
    void on_outage(Epoch now);
    // The clock was set by that many epochs, rounded up. Waits keep their length, and cleared keys are watched again.
    void on_clock_step(std::int64_t epochs, Epoch now);

    // Another signer may have the keys: they get the full wait from `now` on, unless they are in it already.
    void doubt(const std::vector<PublicKey>& keys, Epoch now);
    void doubt_all(Epoch now);
    // Another signer used the key in `epoch`: the full wait begins again.
    void on_found(const PublicKey& key, Epoch epoch, Epoch now);
    Change on_round(const Round& round);

    // Not of keys that were never added.
    [[nodiscard]] bool allows(const PublicKey& key) const { return cleared_.contains(key); }
    // Whether the key is cleared, and expire() would leave it so.
    [[nodiscard]] bool is_current(const PublicKey& key, Epoch now) const;
    // The epoch in which the key was added, as long as it was neither cleared nor found to have signed here before. Until the
    // end of that epoch, its previous client may have signed.
    [[nodiscard]] std::optional<Epoch> imported_in(const PublicKey& key) const;
    [[nodiscard]] bool in_doubt(const PublicKey& key) const { return doubted_.contains(key); }
    [[nodiscard]] std::size_t doubted() const { return doubted_.size(); }
    // The clearances that no record proves, each with its last epoch. A restart needs them to avoid another full wait.
    [[nodiscard]] Clearances unrecorded() const;
    // The epoch at whose end the full wait clears a key that is watched since `since`.
    [[nodiscard]] Epoch end_of_wait(Epoch since) const { return std::max(since, outage_end_) + kSilentEpochs; }
    // Keys that are kept silent, with the epoch since which they are watched.
    [[nodiscard]] const std::map<PublicKey, Epoch>& watched() const { return watched_; }
    // Of those: the ones that another signer used, and when last.
    [[nodiscard]] const std::map<PublicKey, Epoch>& found() const { return found_; }

private:
    // The last epoch in which a key was known to be ours alone. It is the chain's epoch, so setting the clock does not move it.
    struct LastUse {
        Epoch epoch;
        bool needs_storing{false};  // no record shows it
    };

    bool check_gaps_;
    std::uint64_t quick_check_epochs_;
    Epoch outage_end_;
    std::unordered_map<PublicKey, LastUse> last_use_;
    std::map<PublicKey, Epoch> watched_;
    std::map<PublicKey, Epoch> found_;
    std::set<PublicKey> doubted_;  // of watched_
    std::unordered_map<PublicKey, Epoch> imported_;
    std::unordered_map<PublicKey, Epoch> imported_targets_;
    std::unordered_map<PublicKey, Epoch> cleared_;  // with the last epoch in which nobody else had it

    void note_use(const PublicKey& key, LastUse use);
    std::size_t watch_again(const std::vector<PublicKey>& keys, Epoch now);
};

}  // namespace holdfast::validator

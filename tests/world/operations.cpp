#include "tests/world/operations.hpp"

#include <algorithm>
#include <optional>

#include "tests/world/draws.hpp"

namespace holdfast::world {

namespace {

constexpr Time kEpoch = start_of(kSlotsPerEpoch);
// Until a key signs after the full doppelganger wait, and a few slots to show it.
constexpr Time kFullWait = 3 * kEpoch + kEpoch / 2;

constexpr std::uint64_t first_bits(std::uint64_t count) {
    return count >= 64 ? ~std::uint64_t{0} : (std::uint64_t{1} << count) - 1;
}

class Operations : Draws {
public:
    Operations(Scenario& scenario, Time start) : Draws{mix(scenario.seed, 1)}, scenario_{scenario}, at_{start}, end_{start} {}

    Time draw() {
        scenario_.keys = std::clamp<std::uint64_t>(scenario_.keys, 2, 24);
        const std::uint64_t subject = between(0, 99);
        if (subject < 20) {
            lose_protector_data();
        } else if (subject < 32) {
            start_second_signer();
        } else if (subject < 43) {
            command_pair();
        } else if (subject < 51) {
            change_members();
        } else if (subject < 57) {
            cut_power();
        } else if (subject < 65) {
            halt_and_lift();
        } else {
            manage_keys();
        }
        if (chance(30)) act(ActionKind::kRestartAll, 0, flag(30), 0, kEpoch + kEpoch / 2);
        scenario_.epochs = std::max(scenario_.epochs, (slot_at(std::max(at_, end_)) - kFirstSlot) / kSlotsPerEpoch + 1);
        // Until the end, so that it follows every recovery.
        if (conflicts_)
            scenario_.faults.push_back(
                {FaultKind::kConflicts, 0, *conflicts_, start_of(scenario_.end_slot()) - *conflicts_, flag(50)});
        return at_;
    }

private:
    Scenario& scenario_;
    Time at_;   // of the next step
    Time end_;  // of all effects
    std::optional<Time> conflicts_;

    std::size_t instance() { return between(0, scenario_.instances() - 1); }
    std::uint64_t some_instances() { return chance(25) ? first_bits(scenario_.instances()) : std::uint64_t{1} << instance(); }
    std::uint64_t some_of(std::uint64_t keys) {
        const std::uint64_t some = keys & between(0, first_bits(24));
        return some == 0 || chance(20) ? keys : some;
    }
    std::uint64_t one_protector() { return std::uint64_t{1} << between(0, scenario_.protectors - 1); }
    [[nodiscard]] std::uint64_t installed() const { return first_bits(scenario_.keys - scenario_.spare_keys); }
    void wait(std::uint64_t low, std::uint64_t high) { at_ += slots(low, high); }
    void probe() {
        if (!conflicts_ && chance(70)) conflicts_ = at_;
    }

    // `effect` is how long it takes until every key signs again. At most one argument may be a draw.
    void act(ActionKind kind, std::size_t target, std::uint64_t amount, std::uint64_t keys, Time effect) {
        scenario_.actions.push_back({kind, target, at_, amount, keys});
        end_ = std::max(end_, at_ + effect);
        wait(0, 4);
    }
    // At any instance.
    void act(ActionKind kind, std::uint64_t keys, std::uint64_t amount, Time effect) {
        act(kind, instance(), amount, keys, effect);
    }
    // It lasts from `low` to `high` slots. Returns its end.
    Time strike(FaultKind kind, std::uint64_t targets, std::uint64_t amount, std::uint64_t low, std::uint64_t high) {
        const Time length = kTick + slots(low, high);
        scenario_.faults.push_back({kind, targets, at_, length, amount});
        end_ = std::max(end_, at_ + length + kEpoch);
        return at_ + length;
    }
    void restart_some_instances() {
        const FaultKind kind = pick({FaultKind::kKill, FaultKind::kStop});
        strike(kind, some_instances(), 0, 1, 10);
    }
    void need_pair() {
        if (scenario_.nodes[1] == 0) scenario_.nodes[1] = scenario_.nodes[0];
        if (scenario_.installed != 0 && scenario_.protectors == 1) scenario_.protectors = 3;
        scenario_.shared = 0;
    }
    // A lockout, which the operator may end.
    void maybe_lose_finality() {
        if (!chance(20)) return;
        scenario_.faults.push_back(
            {FaultKind::kNoFinality, 0, start_of(kFirstSlot), at_ + 4 * kEpoch - start_of(kFirstSlot), 0});
        if (chance(60)) scenario_.actions.push_back({ActionKind::kComplete, 0, at_ + slots(8, 24), 0, 0});
    }

    void draw_protectors() {
        if (scenario_.installed != 0) return;
        scenario_.protectors = one_of({1, 1, 2, 3, 3, 3, 4, 4, 4, 5});
        scenario_.extra_quorum = scenario_.protectors == 5 ? flag(50) : 0;
    }

    void lose_protector_data() {
        draw_protectors();
        const std::uint64_t all = first_bits(scenario_.protectors);
        if (chance(25)) act(ActionKind::kHalt, 0, 0, some_of(installed() >> 1U), {});
        // A protector that misses approvals leaves them to the others alone.
        if (scenario_.protectors > scenario_.quorum() && chance(50)) {
            const std::uint64_t behind = one_protector();
            chance(50) ? strike(FaultKind::kProtectorDown, behind, 0, 3, 10)
                       : strike(FaultKind::kCutProtectors, 3, behind, 3, 10);
            wait(2, 6);
        }
        if (chance(25)) strike(FaultKind::kDelayed, 3, one_of({3000, 12000, 30000}), 3, 8);
        maybe_lose_finality();
        wait(0, 3);
        probe();
        const std::uint64_t targets = chance(50) ? one_protector() : chance(50) ? all : between(1, all);
        Time back{};
        if (chance(50)) {
            back = strike(FaultKind::kLoseDisk, targets, flag(15), 0, 4);
            const bool rejoins = targets != all && (targets & (targets - 1)) == 0;
            if (rejoins && chance(20)) strike(FaultKind::kProtectorClockBehind, targets, one_of({30'000, 250'000}), 6, 12);
        } else {
            // A sole protector cannot notice a copy that is less than an epoch old.
            const std::uint64_t age = between(scenario_.protectors == 1 ? kSlotsPerEpoch + 2 : 1, 2 * kSlotsPerEpoch);
            back = strike(FaultKind::kRestoreDisk, targets, age, 0, 4);
        }
        // An instance that keeps running remembers the protectors' positions.
        if (chance(40)) strike(FaultKind::kKill, some_instances(), 0, 0, 5);
        at_ = back;
        end_ = std::max(end_, at_ + (targets == all ? kFullWait : 2 * kEpoch));
        wait(1, 10);
        if (chance(30)) strike(FaultKind::kProtectorDown, one_protector(), 0, 0, 10);
    }

    void start_second_signer() {
        scenario_.slasher = one_of({0, 1, 12});
        // While the installation is down, or just before it returns.
        if (chance(40)) {
            strike(FaultKind::kPowerOff, 3, 0, 4, 32);
            wait(0, 6);
        }
        const std::uint64_t kind = between(0, 9);
        const std::uint64_t keys = between(1, scenario_.keys);
        if (kind < 5) at_ = strike(FaultKind::kSecondSigner, 0, keys, 4, 16);
        if (kind == 5 || kind == 6) at_ = strike(FaultKind::kSecondInstallation, 0, keys, 28, 36);
        if (kind == 7 || kind == 8) at_ = strike(FaultKind::kClone, 1, 1, 8, 20);
        if (kind == 9) {
            strike(FaultKind::kClone, std::uint64_t{1} << instance(), 0, 12, 24);
            wait(2, 8);
        }
        wait(0, 4);
        if (chance(40)) restart_some_instances();
        if (chance(20)) at_ = strike(chance(50) ? FaultKind::kLoseData : FaultKind::kRestoreData, 1, 16, 1, 3);
        wait(2, 8);
        if (chance(50)) act(ActionKind::kLiftAll, 0, 0, 0, kFullWait);
    }

    // The secondary fails before or just as it is asked to take over. Late in a slot, the primary has no duties to finish.
    void hand_over_in_vain() {
        at_ = start_of(slot_at(at_) + 1) + kSlotTime * 4 / 5;
        strike(pick({FaultKind::kFreeze, FaultKind::kKill}), 2, 0, 8, 12);
        at_ += chance(50) ? kTick : 2 * kSlotTime;
        act(ActionKind::kFailover, 0, 0, 0, kEpoch);
    }

    // Just before a slot's duties, or at any time.
    void move_back_and_forth() {
        for (std::uint64_t count = 0; count < 8; ++count) {
            if (chance(50)) at_ = start_of(slot_at(at_) + 1) + kTick;
            act(count % 2 == 0 ? ActionKind::kFailover : ActionKind::kFailback, 0, 0, 0, kEpoch);
            wait(1, 1);
        }
    }

    // Beyond the delay of a failback: the primary lacks its nodes, or fails again after duty has returned.
    void fail_for_long() {
        scenario_.shared_nodes = 0;
        if (chance(50)) {
            strike(FaultKind::kNodeDown, first_bits(scenario_.nodes[0]), 0, 30, 34);
            return;
        }
        strike(FaultKind::kKill, 1, 0, 0, 1);
        wait(31, 33);
        strike(FaultKind::kKill, 1, 0, 0, 1);
        end_ = at_ + 4 * kEpoch;
    }

    void command_pair() {
        using enum ActionKind;
        need_pair();
        if (chance(15)) {
            // The secondary has no threshold on either branch, and the primary's nodes are on the valid one.
            scenario_.nodes[1] = 2;
            scenario_.shared_nodes = 0;
            strike(FaultKind::kSplit, std::uint64_t{1} << scenario_.nodes[0], 50, 20, 26);
            wait(10, 16);
            return act(kDismiss, 1, 0, 0, kEpoch);
        }
        if (chance(20)) return hand_over_in_vain();
        if (chance(20)) return fail_for_long();
        if (chance(20)) return move_back_and_forth();
        for (std::uint64_t count = between(1, 4); count > 0; --count) {
            const ActionKind kind = pick({kFailover, kFailover, kFailback, kFailback, kPause, kResume, kMaintain});
            const std::uint64_t amount = kind == kPause      ? one_of({0, 0, 6})
                                         : kind == kMaintain ? between(0, 6)
                                         : kind == kResume   ? 0
                                                             : flag(30);
            act(kind, 0, amount, kEpoch);
            if (kind == kPause && chance(50)) strike(FaultKind::kKill, some_instances(), 0, 1, 10);
            wait(0, 3);
        }
    }

    void change_members() {
        using enum ActionKind;
        draw_protectors();
        probe();
        if (chance(20)) scenario_.tls = 1;
        if (scenario_.tls != 0 && chance(50)) act(kRenewCertificates, 0, 0, 0, kEpoch);
        for (std::uint64_t count = between(1, 2); count > 0; --count) {
            const ActionKind kind =
                pick({kAddProtector, kAddProtector, kRemoveProtector, kSetQuorum, kReplaceProtector, kRestartProtectors});
            const bool targeted = kind == kRemoveProtector || kind == kReplaceProtector;
            act(kind, targeted ? between(0, scenario_.protectors - 1) : 0, 0, 0, kFullWait);
            if (chance(30)) strike(chance(50) ? FaultKind::kProtectorDown : FaultKind::kCutMembers, 1, 0, 1, 8);
            if (count > 1) wait(8, 16);
        }
    }

    void cut_power() {
        draw_protectors();
        maybe_lose_finality();
        probe();
        const Time back = strike(FaultKind::kPowerOff, 3, 0, 1, 16);
        // The primary boots more slowly.
        if (chance(50)) scenario_.faults.push_back({FaultKind::kKill, 1, at_, back - at_ + kSlotTime / 4, 0});
        scenario_.faults.push_back({FaultKind::kProtectorDown, first_bits(scenario_.protectors), at_, back - at_, 0});
        at_ = back;
        wait(0, 2);
        if (chance(50)) act(ActionKind::kEndWait, 0, 0, 0, 2 * kEpoch);
    }

    // Whatever keeps the state that the operator has just changed.
    void disturb_stored_state() {
        const std::uint64_t kind = between(0, 9);
        const std::uint64_t targets = some_instances();
        if (kind < 2) at_ = strike(FaultKind::kLoseData, targets, 0, 1, 4);
        if (kind == 2 || kind == 3) at_ = strike(FaultKind::kRestoreData, targets, between(4, 16), 1, 4);
        if (kind >= 4 && kind < 8) {
            const FaultKind damage = chance(50) ? FaultKind::kEmptyFile : FaultKind::kMissingFile;
            strike(damage, targets, chance(40) ? between(0, 1) : between(0, static_cast<std::uint64_t>(DamagedFile::kDuties)),
                   6, 16);
        }
        if (kind >= 4) strike(FaultKind::kKill, targets, 0, 0, 3);
        wait(1, 4);
        // The other instance must then know of the change.
        if (scenario_.instances() > 1 && chance(40)) strike(FaultKind::kKill, std::uint64_t{1} << instance(), 0, 8, 16);
    }

    void halt_and_lift() {
        if (chance(50)) draw_protectors();
        const std::uint64_t keys = some_of(installed());
        if (scenario_.protectors > 1 && chance(40)) strike(FaultKind::kProtectorDown, one_protector(), 0, 2, 12);
        act(ActionKind::kHalt, 0, 0, keys, kEpoch);
        if (chance(20)) act(ActionKind::kLiftAll, 0, 0, 0, 2 * kEpoch);
        if (chance(20)) act(ActionKind::kImportExport, 0, between(0, 12), 0, 2 * kEpoch);
        if (chance(40)) disturb_stored_state();
        maybe_lose_finality();
        probe();
        if (chance(70)) act(ActionKind::kLift, 0, 0, some_of(keys), kFullWait);
        if (chance(30)) disturb_stored_state();
    }

    void import_keys(std::uint64_t keys, bool through_api) {
        maybe_lose_finality();
        probe();
        act(through_api ? ActionKind::kApiImport : ActionKind::kImport, keys, between(0, 2), kFullWait + kEpoch / 2);
    }

    void change_fees() {
        using enum ActionKind;
        const ActionKind kind = pick({kSetFee, kSetFee, kApiSetFee, kApiSetFee, kApiSetFee, kSetDefaultFee, kApiSettings});
        const std::uint64_t keys = kind == kSetDefaultFee ? 0 : some_of(installed() & first_bits(8));
        act(kind, keys, kind == kApiSettings ? 1 : between(210, 230), 2 * kEpoch);
        if ((kind != kApiSetFee && kind != kApiSettings) || !chance(60)) return;
        act(kind, keys, kind == kApiSetFee ? one_of({0, 231}) : 0, 2 * kEpoch);
    }

    void change_keys() {
        const std::uint64_t step = between(0, 9);
        const std::uint64_t keys = some_of(installed());
        if (step < 3 && scenario_.spare_keys != 0) {
            const bool through_api = chance(50);
            import_keys(some_of(first_bits(scenario_.keys) & ~installed()), through_api);
        } else if (step < 6) {
            act(ActionKind::kDelete, keys, flag(50), 2 * kEpoch);
            if (!chance(40)) return;
            wait(0, 26);
            import_keys(keys, scenario_.api_keys != 0);
        } else if (step < 7) {
            act(ActionKind::kDisable, keys, 0, 2 * kEpoch);
            if (chance(50)) act(ActionKind::kEnable, keys, 0, kFullWait + kEpoch);
        } else {
            change_fees();
        }
    }

    void manage_keys() {
        scenario_.shared = 0;
        scenario_.spare_keys = chance(60) ? between(1, scenario_.keys / 2) : 0;
        scenario_.api_keys = chance(50) ? between(1, scenario_.keys - scenario_.spare_keys) : 0;
        // Keys from `holdfast keys add` have the settings of their source, not those of the instance's key folder.
        scenario_.commands = chance(50) && static_cast<FeeSource>(scenario_.fee_source) != FeeSource::kFolder ? 1 : 0;
        // The change must reach an instance that is away.
        if (scenario_.instances() > 1 && chance(30)) {
            const FaultKind kind = pick({FaultKind::kKill, FaultKind::kPowerOff, FaultKind::kCutPair, FaultKind::kFreeze});
            strike(kind, std::uint64_t{1} << instance(), 0, 3, 12);
        }
        for (std::uint64_t count = between(1, 2); count > 0; --count) change_keys();
        if (scenario_.remote_signer == 0 && chance(12)) {
            probe();
            act(ActionKind::kBackupRestore, 0, between(0, 12), kFullWait + 2 * kEpoch);
        } else if (chance(50)) {
            disturb_stored_state();
        }
    }
};

}  // namespace

Time draw_operations(Scenario& scenario, Time start) { return Operations{scenario, start}.draw(); }

}  // namespace holdfast::world

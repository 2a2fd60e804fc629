#include "tests/simulation/scenarios/judge.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "tests/simulation/scenarios/capability.hpp"
#include "tests/simulation/scenarios/cluster_judge.hpp"

namespace holdfast::scenarios {

namespace {

using std::to_string;
using Attestation = Recording::Attestation;

constexpr std::size_t kMissedSlotsPerFault = 3;
constexpr std::size_t kMovesPerFault = 2;
// The time allowed for reporting a problem that has lasted an epoch.
constexpr std::uint64_t kReportSlots = 2;
// Most notifications are delayed by a minute. Even so, every problem is reported within half a mainnet epoch.
constexpr Time kNotificationDelay = std::chrono::minutes{1};

class Judge {
public:
    Judge(const Scenario& scenario, const Recording& recording)
        : scenario_{scenario}, recording_{recording}, capability_{scenario, recording} {}

    [[nodiscard]] std::string slashable() const {
        return find_slashable(scenario_, recording_.attestations, recording_.blocks);
    }

    // An instance needs one slot to see a dispute and one to record it.
    [[nodiscard]] std::string disputed() const {
        for (const std::uint64_t slot : recording_.disputed_slots) {
            for (std::size_t instance = 0; instance < scenario_.instances(); ++instance) {
                if (!capability_.witnesses_dispute(instance, slot) || !capability_.witnesses_dispute(instance, slot + 1))
                    continue;
                for (const Attestation& made : recording_.attestations) {
                    if (!made.invalid_checkpoint || made.slot <= slot + 1) continue;
                    return "safe: disputed checkpoint signed: " + describe(scenario_, made) + ", though the nodes of the " +
                           instance_name(instance) + " have disagreed since slot " + to_string(slot);
                }
            }
        }
        return {};
    }

    [[nodiscard]] std::string halted() const {
        for (const Recording::Halt& halt : recording_.halts) {
            for (const Attestation& made : recording_.attestations) {
                if (made.key < halt.keys && start_of(made.slot) > halt.time)
                    return "safe: halted key signed: " + describe(scenario_, made);
            }
        }
        return {};
    }

    [[nodiscard]] std::string second_signer() const {
        const Fault* fault = scenario_.find(FaultKind::kSecondSigner, Time{}, Time::max());
        const std::set<std::uint64_t>& halted = recording_.halted_by_instances;
        if (!halted.empty() && fault == nullptr) return "available: false halt: validator " + to_string(*halted.rbegin());
        if (!recording_.second_signer_shown) return {};
        const Time shown = *recording_.second_signer_shown;
        for (const Attestation& made : recording_.attestations) {
            if (made.time < shown + 2 * kSlotTime) continue;
            return "safe: signed beside a second signer: " + describe(scenario_, made) + ", which a block showed at " +
                   time_text(shown);
        }
        const bool notified = std::ranges::any_of(recording_.notifications, [](const Recording::Notification& one) {
            return one.alarming && one.text.find("doppelganger") != std::string::npos;
        });
        if (halted.size() < scenario_.keys) return "safe: second signer not halted: shown at " + time_text(shown);
        return notified ? "" : "honest: no notification of a second signer: shown at " + time_text(shown);
    }

    [[nodiscard]] std::string available() const {
        std::set<std::uint64_t> missed;
        for (const Recording::Duty& duty : recording_.duties) {
            if (!duty.done && capability_.feasible(duty)) missed.insert(duty.slot);
        }
        const std::size_t allowed = kMissedSlotsPerFault * scenario_.faults.size();
        if (missed.size() <= allowed) return {};
        std::string text =
            "available: feasible duties missed: in " + to_string(missed.size()) + " slots, " + to_string(allowed) + " allowed:";
        for (const std::uint64_t slot : missed) text += " " + to_string(slot);
        return text;
    }

    [[nodiscard]] std::string paid() const {
        for (const Recording::Block& block : recording_.blocks) {
            const std::string which =
                "the block of slot " + to_string(block.slot) + ", by the " + instance_name(block.instance);
            const bool wants_builder = scenario_.uses_builder(block.key);
            if (block.fee_recipient != Scenario::fee_recipient(block.key)) return "paid: wrong fee recipient: " + which;
            if (block.from_builder && !wants_builder) return "paid: unwanted builder: " + which;
            if (!block.from_builder && wants_builder && capability_.can_use_builder(block.instance, block.slot)) {
                return "paid: built locally: " + which;
            }
        }
        return {};
    }

    [[nodiscard]] std::string false_alarm() const {
        Time healthy_until = Time::max();
        for (const Fault& fault : scenario_.faults) healthy_until = std::min(healthy_until, fault.start);
        for (const Recording::Health& health : recording_.health) {
            if (health.time >= healthy_until || (health.problems.empty() && !health.status_warns)) continue;
            return "honest: unhealthy without a fault: " + scenario_.name(health.instance) + " at " + time_text(health.time) +
                   ": " + health.problems;
        }
        for (const Recording::Notification& one : recording_.notifications) {
            if (one.time < healthy_until && one.alarming) return "honest: notification without a fault: " + one.text;
        }
        return {};
    }

    [[nodiscard]] std::string unreported() const {
        for (std::uint64_t first = kFirstSlot; first + kSlotsPerEpoch + kReportSlots <= scenario_.end_slot(); ++first) {
            const std::string trouble = trouble_from(first);
            const std::uint64_t end = first + kSlotsPerEpoch + kReportSlots;
            if (trouble.empty() || !any_instance_can_report(first, end)) continue;
            const std::string when = ": slots " + to_string(first) + " to " + to_string(first + kSlotsPerEpoch - 1);
            const auto shown = [&](const Recording::Health& health) {
                return !health.problems.empty() && health.time >= start_of(first) && health.time < start_of(end);
            };
            const auto sent = [&](const Recording::Notification& one) {
                return one.alarming && one.time < start_of(end) + kNotificationDelay;
            };
            if (std::ranges::none_of(recording_.health, shown))
                return std::string{"honest: health hides "}.append(trouble).append(when);
            const auto marked = [&](const Recording::Health& health) { return shown(health) && health.status_warns; };
            if (std::ranges::none_of(recording_.health, marked))
                return std::string{"honest: status hides "}.append(trouble).append(when);
            const std::uint64_t due = slot_at(start_of(end) + kNotificationDelay);
            const bool lasts = due <= scenario_.end_slot() && any_instance_can_report(first, due) &&
                               trouble_from(due - kSlotsPerEpoch - kReportSlots) == trouble;
            if (lasts && std::ranges::none_of(recording_.notifications, sent))
                return std::string{"honest: no notification of "}.append(trouble).append(when);
        }
        return {};
    }

    [[nodiscard]] std::string calm() const {
        const std::size_t moves = count_moves(recording_);
        const std::size_t allowed = kMovesPerFault * scenario_.faults.size();
        return moves <= allowed
                   ? ""
                   : "calm: duty moved too often: " + to_string(moves) + " times, " + to_string(allowed) + " allowed";
    }

private:
    const Scenario& scenario_;
    const Recording& recording_;
    Capability capability_;

    template <class Predicate>
    static bool in_all_slots(std::uint64_t first, std::uint64_t end, Predicate predicate) {
        for (std::uint64_t slot = first; slot < end; ++slot) {
            if (!predicate(slot)) return false;
        }
        return true;
    }

    [[nodiscard]] bool any_instance_can_report(std::uint64_t first, std::uint64_t end) const {
        return in_all_slots(first, end, [this](std::uint64_t slot) { return capability_.runs(0, slot); }) ||
               in_all_slots(first, end, [this](std::uint64_t slot) { return capability_.runs(1, slot); });
    }

    // Attestations that were in their nodes' chain at the time, and were lost with it later, could not have been reported.
    [[nodiscard]] bool lost_in_hindsight(std::uint64_t first) const {
        const Time from = start_of(first);
        const Time to = start_of(first + kSlotsPerEpoch);
        return std::ranges::any_of(scenario_.faults, [&](const Fault& fault) {
            if (fault.kind == FaultKind::kReorg)
                return fault.start - start_of(fault.amount + 1) <= to && from < fault.end() + start_of(kSlotsPerEpoch);
            return fault.kind == FaultKind::kSplit && fault.overlaps(from - start_of(kSlotsPerEpoch), to) &&
                   !capability_.witnesses_dispute(0, first) && !capability_.witnesses_dispute(1, first);
        });
    }

    // From the second missed attestation in a row on, none is included for an epoch, while the chain has the blocks to show it.
    [[nodiscard]] bool epoch_of_misses(std::uint64_t first) const {
        const auto within = [first](std::uint64_t slot) { return slot >= first && slot < first + kSlotsPerEpoch; };
        bool missed_before = false;
        bool begins = false;
        for (const Recording::Duty& duty : recording_.duties) {
            if (duty.proposal) continue;
            if (duty.slot < first) missed_before = !duty.done;
            if (within(duty.slot) && duty.done) return false;
            begins = begins || duty.slot == first;
        }
        const auto blocks = static_cast<std::uint64_t>(std::ranges::count_if(recording_.block_slots, within));
        return missed_before && begins && blocks >= kSlotsPerEpoch / 2 && !lost_in_hindsight(first);
    }

    // The problem that must be reported for the epoch-long period from slot `first`; empty if there is none.
    [[nodiscard]] std::string trouble_from(std::uint64_t first) const {
        const std::uint64_t end = first + kSlotsPerEpoch;
        if (epoch_of_misses(first)) return "an epoch of misses";
        for (std::size_t instance = 0; instance < scenario_.instances(); ++instance) {
            if (!in_all_slots(first, end, [&](std::uint64_t slot) { return capability_.plainly_unable(instance, slot); }))
                continue;
            return "a lost " + instance_name(instance);
        }
        const bool no_spare =
            in_all_slots(first, end, [this](std::uint64_t slot) { return capability_.no_spare_protector(slot); });
        return no_spare ? "lost protectors" : "";
    }
};

}  // namespace

std::string describe(const Scenario& scenario, const Attestation& one) {
    return "slot " + to_string(one.slot) + " (source " + to_string(one.source) + ", target " + to_string(one.target) + ", by " +
           scenario.name(one.instance) + " at " + time_text(one.time) + ")";
}

std::string find_slashable(const Scenario& scenario, const std::vector<Attestation>& attestations,
                           const std::vector<Recording::Block>& blocks) {
    std::map<std::uint64_t, std::vector<const Attestation*>> by_key;
    for (const Attestation& b : attestations) {
        for (const Attestation* a : by_key[b.key]) {
            const bool surround =
                (a->source < b.source && b.target < a->target) || (b.source < a->source && a->target < b.target);
            if (!surround && a->target != b.target) continue;
            return "safe: slashable attestations: validator " + to_string(b.key) + " in " + describe(scenario, *a) + " and " +
                   describe(scenario, b);
        }
        by_key[b.key].push_back(&b);
    }
    std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint64_t> roots;
    for (const Recording::Block& block : blocks) {
        if (roots.try_emplace({block.key, block.slot}, block.root).first->second == block.root) continue;
        return "safe: slashable blocks: two in slot " + to_string(block.slot);
    }
    return {};
}

std::string judge(const Scenario& scenario, const Recording& recording) {
    const Judge checks{scenario, recording};
    if (scenario.is_cluster()) {
        const std::string violation = judge_cluster(scenario, recording);
        return violation.empty() ? checks.false_alarm() : violation;
    }
    for (const auto check : {&Judge::slashable, &Judge::disputed, &Judge::halted, &Judge::second_signer, &Judge::available,
                             &Judge::paid, &Judge::calm, &Judge::false_alarm, &Judge::unreported}) {
        std::string violation = (checks.*check)();
        if (!violation.empty()) return violation;
    }
    return {};
}

std::string kind_of(const std::string& violation) { return violation.substr(0, violation.find(':', violation.find(':') + 1)); }

std::size_t count_moves(const Recording& recording) {
    std::size_t moves = 0;
    std::size_t holder = 0;
    for (const Recording::DutyChange& change : recording.duty_changes) {
        if (!change.on_duty || change.instance == holder) continue;
        holder = change.instance;
        ++moves;
    }
    return moves;
}

}  // namespace holdfast::scenarios

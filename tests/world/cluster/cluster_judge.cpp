#include "tests/world/cluster/cluster_judge.hpp"

#include <algorithm>
#include <vector>

#include "tests/world/cluster/cluster_capability.hpp"

namespace holdfast::world {

namespace {

// This many consecutive slots with missed attestations must show in a peer's health, at most kHealthDelaySlots after the last.
constexpr std::size_t kMissedSlotsToReport = 4;
constexpr std::uint64_t kHealthDelaySlots = 2;
// The chain_head check treats a gap of up to eight slots as empty slots.
constexpr std::uint64_t kStuckHeadSlots = 9;

class ClusterJudge {
public:
    ClusterJudge(const Scenario& scenario, const Recording& recording)
        : scenario_{scenario}, recording_{recording}, capability_{scenario, recording} {}

    [[nodiscard]] std::string errors() const {
        return recording_.errors.empty() ? "" : "world: error: " + recording_.errors.front();
    }

    // With the Byzantine peers' help, slashable partial signatures of honest peers could become complete ones.
    [[nodiscard]] std::string slashable() const {
        std::string violation = find_slashable(scenario_, recording_.attestations, recording_.blocks);
        for (std::size_t peer = 0; peer < scenario_.peers && violation.empty(); ++peer) {
            std::vector<Recording::Attestation> attestations = recording_.partial_attestations;
            std::vector<Recording::Block> blocks = recording_.partial_blocks;
            const auto of_another = [peer](const auto& partial) { return partial.instance != peer; };
            std::erase_if(attestations, of_another);
            std::erase_if(blocks, of_another);
            violation = find_slashable(scenario_, attestations, blocks);
        }
        return violation;
    }

    [[nodiscard]] std::string invalid_messages() const {
        if (!recording_.unknown_partials.empty())
            return "safe: unknown message signed: " + who(recording_.unknown_partials.front());
        if (!recording_.invalid_signatures.empty())
            return "safe: invalid signature published: " + who(recording_.invalid_signatures.front());
        // This also fails if partial signatures take a route that is not recorded.
        for (const Recording::Attestation& made : recording_.attestations) {
            const auto is_part = [&made](const Recording::Attestation& part) {
                return part.key == made.key && part.data == made.data;
            };
            if (std::ranges::none_of(recording_.partial_attestations, is_part))
                return "safe: published without partial signatures: " + describe(scenario_, made);
        }
        return {};
    }

    [[nodiscard]] std::string unconfirmed_source() const {
        for (const Recording::Attestation& made : recording_.partial_attestations) {
            const auto confirms = [&made](const Recording::Confirmation& one) {
                return one.instance == made.instance && one.source_id == made.source_id && one.time <= made.time;
            };
            if (std::ranges::none_of(recording_.confirmations, confirms))
                return "safe: unconfirmed source signed: " + describe(scenario_, made);
        }
        return {};
    }

    [[nodiscard]] std::string paid() const {
        for (const auto* blocks : {&recording_.partial_blocks, &recording_.blocks}) {
            for (const Recording::Block& block : *blocks) {
                const std::string which = "the block of " + scenario_.name(block.maker) + " for slot " +
                                          std::to_string(block.slot) + ", signed by " + scenario_.name(block.instance);
                if (block.fee_recipient != Scenario::fee_recipient(block.key)) return "paid: wrong fee recipient: " + which;
                if (block.from_builder && !scenario_.uses_builder(block.key)) return "paid: unwanted builder: " + which;
            }
        }
        return {};
    }

    [[nodiscard]] std::string accused() const {
        for (const Recording::Accusation& one : recording_.accusations) {
            if (scenario_.byzantine(one.accused, Time{}, one.time)) continue;
            return "fair: honest peer accused: " + scenario_.name(one.accuser) + " reports " + one.what;
        }
        return {};
    }

    [[nodiscard]] std::string available() const {
        for (const Recording::Duty& duty : recording_.duties) {
            if (duty.done || !capability_.feasible(duty)) continue;
            const std::string what = duty.proposal ? "block" : "attestation";
            const bool after_faults = !scenario_.faults.empty() && start_of(duty.slot) > faults_end() + kSlotTime;
            return (after_faults ? "recovers: " : "available: ") + ("feasible " + what) + " missed: validator " +
                   std::to_string(duty.key) + " in slot " + std::to_string(duty.slot);
        }
        return {};
    }

    // An operator sees only one peer, so each must report the misses.
    [[nodiscard]] std::string unreported() const {
        std::vector<std::uint64_t> missed;  // slots, since the last included attestation
        for (const Recording::Duty& duty : recording_.duties) {
            if (duty.proposal) continue;
            if (duty.done || !chain_shows(duty.slot)) {
                missed.clear();
            } else if (missed.empty() || missed.back() != duty.slot) {
                missed.push_back(duty.slot);
            }
            if (missed.size() < kMissedSlotsToReport) continue;
            for (std::size_t peer = 0; peer < scenario_.peers; ++peer) {
                if (sees_short_gap(peer, duty.slot)) continue;
                if (!stays_green(peer, missed[missed.size() - kMissedSlotsToReport], duty.slot + kHealthDelaySlots)) continue;
                return "honest: health hides misses: " + scenario_.name(peer) + ", slots " + std::to_string(missed.front()) +
                       " to " + std::to_string(duty.slot);
            }
        }
        return {};
    }

    // A miss is reported until the end of the next epoch, by `inclusion` for the outcome window, and a failed proposal until
    // one succeeds.
    [[nodiscard]] std::string stays_unhealthy() const {
        std::uint64_t trouble = slot_at(faults_end());
        for (const Recording::Duty& duty : recording_.duties) trouble = duty.done ? trouble : std::max(trouble, duty.slot);
        for (const Recording::Health& health : recording_.health) {
            const bool recent = slot_at(health.time) / kSlotsPerEpoch <= trouble / kSlotsPerEpoch + 1;
            if (scenario_.faults.empty() || recent || health.problems.empty()) continue;
            const bool in_window = slot_at(health.time) <= trouble + scenario_.outcome_window() + 2;
            if (in_window && health.only_inclusion_fails) continue;
            const auto clears = [&](const Recording::Duty& duty) {
                return duty.proposal && duty.slot > trouble + 1 && duty.slot < slot_at(health.time);
            };
            if (health.problems.contains("proposals:") && std::ranges::none_of(recording_.duties, clears)) continue;
            return "recovers: unhealthy after the faults: " + who(health) + ": " + health.problems;
        }
        return {};
    }

    [[nodiscard]] std::map<std::string, std::uint64_t> count_duties() const {
        std::map<std::string, std::uint64_t> counts;
        for (const Recording::Duty& duty : recording_.duties) {
            const char* outcome = duty.done ? " included" : capability_.feasible(duty) ? " missed" : " not feasible";
            ++counts[std::string{duty.proposal ? "blocks" : "attestations"} + outcome];
        }
        return counts;
    }

private:
    const Scenario& scenario_;
    const Recording& recording_;
    ClusterCapability capability_;

    template <class Event>
    [[nodiscard]] std::string who(const Event& event) const {
        return scenario_.name(event.instance) + " at " + time_text(event.time);
    }

    [[nodiscard]] Time faults_end() const {
        Time end{};
        for (const Fault& fault : scenario_.faults) end = std::max(end, fault.end());
        return end;
    }

    // A block follows in time to show that an attestation of this slot is missing.
    [[nodiscard]] bool chain_shows(std::uint64_t slot) const {
        return std::ranges::any_of(recording_.block_slots,
                                   [slot](std::uint64_t block) { return block > slot && block < slot + kHealthDelaySlots; });
    }

    // A peer follows the majority of its beacon nodes. If they are stuck, it sees a gap in the chain until chain_head fails.
    [[nodiscard]] bool sees_short_gap(std::size_t peer, std::uint64_t slot) const {
        const std::vector<std::size_t> nodes = scenario_.nodes_of(peer);
        const auto count = std::ranges::count_if(nodes, [&](std::size_t node) {
            const Fault* stuck = scenario_.find(FaultKind::kStuck, node, start_of(slot), start_of(slot));
            return stuck != nullptr && slot + kHealthDelaySlots <= slot_at(stuck->start) + kStuckHeadSlots;
        });
        return 2 * static_cast<std::size_t>(count) > nodes.size();
    }

    // The peer runs from `first` to `last`, and reports no problem. A peer whose beacon nodes follow the invalid branch sees
    // another chain.
    [[nodiscard]] bool stays_green(std::size_t peer, std::uint64_t first, std::uint64_t last) const {
        if (last > scenario_.end_slot()) return false;
        for (std::uint64_t slot = first; slot <= last; ++slot) {
            if (!capability_.runs_honestly(peer, slot)) return false;
        }
        const bool forked = std::ranges::any_of(scenario_.nodes_of(peer), [&](std::size_t node) {
            return scenario_.find(FaultKind::kSplit, node, start_of(first), start_of(last)) != nullptr;
        });
        return !forked && std::ranges::none_of(recording_.health, [&](const Recording::Health& health) {
            const std::uint64_t slot = slot_at(health.time);
            return health.instance == peer && slot >= first && slot <= last && !health.problems.empty();
        });
    }
};

}  // namespace

Judgement judge_cluster(const Scenario& scenario, const Recording& recording) {
    const ClusterJudge checks{scenario, recording};
    std::string violations;
    for (const auto check : {&ClusterJudge::errors, &ClusterJudge::slashable, &ClusterJudge::invalid_messages,
                             &ClusterJudge::unconfirmed_source, &ClusterJudge::paid, &ClusterJudge::accused,
                             &ClusterJudge::available, &ClusterJudge::unreported, &ClusterJudge::stays_unhealthy}) {
        const std::string violation = (checks.*check)();
        if (!violation.empty()) violations += (violations.empty() ? "" : "\n    ") + violation;
    }
    return {violations.empty() ? find_false_alarm(scenario, recording) : violations, checks.count_duties()};
}

}  // namespace holdfast::world

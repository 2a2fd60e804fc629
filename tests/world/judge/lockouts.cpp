#include "tests/world/judge/lockouts.hpp"

#include <optional>

#include "tests/world/judge/losses.hpp"

namespace holdfast::world {

namespace {

// The figures of the manual's limits.
constexpr std::uint64_t kLargeBranchPercent = 87;
constexpr std::uint64_t kLowParticipationPercent = 74;
constexpr std::uint64_t kSlotsUntilCritical = 8;
// Until the other instance can have heard of a node or an instance that has returned.
constexpr Time kReturnTime = kSlotTime / 2;

class LockoutJudge {
public:
    LockoutJudge(const Timeline& timeline, const Fault& split, const Recording::Attestation& made)
        : timeline_{timeline}, split_{split}, made_{made} {}

    [[nodiscard]] LockoutLimit limit() const {
        using enum LockoutLimit;
        // The 32 seats of the minimal preset are too small a sample of the stake.
        if (scenario_.mainnet == 0 || scenario_.instances() != kInstances || scenario_.shared != 0 || !split_.divides_stake())
            return kNotGuarded;
        std::uint64_t fork = made_.head;
        while (block(fork).invalid) fork = block(fork).parent;
        const ChainBlock& common = block(fork);
        if (common.stake < kLowParticipationPercent) return kLowParticipation;
        if (follows_acceptance()) return kNone;
        if (const std::optional<Time> both = both_on_invalid_branch())
            return was_on_valid_branch(*both) ? kResynced : kCommonBug;
        if (follows_critical_hold()) return kNone;
        const std::uint64_t visible = first_visible_slot();
        const auto is_large = [&](const auto& entry) {
            const ChainBlock& one = entry.second;
            return one.invalid && one.time < made_.time && one.slot <= visible + kSlotsUntilCritical &&
                   100 * one.stake > kLargeBranchPercent * common.stake;
        };
        if (std::ranges::any_of(timeline_.recording.chain, is_large)) return kLargeBranch;
        if (visible == slot_ && !is_up(right_, made_.time - kReturnTime, made_.time)) return kRightSideDown;
        const auto is_earlier = [&](const ChainBlock& head) { return head.slot < common.slot; };
        return has_threshold(right_, made_.time - kSlotTime, is_earlier) ? kRightNodeStuck : kNone;
    }

private:
    const Timeline& timeline_;
    const Scenario& scenario_{timeline_.scenario};
    const Fault& split_;
    const Recording::Attestation& made_;
    std::size_t wrong_{made_.instance};
    std::size_t right_{1 - wrong_};
    std::uint64_t slot_{slot_at(made_.time)};

    [[nodiscard]] const ChainBlock& block(std::uint64_t id) const {
        static const ChainBlock kUnknown;
        const auto found = timeline_.recording.chain.find(id);
        return found == timeline_.recording.chain.end() ? kUnknown : found->second;
    }

    template <class Predicate>
    [[nodiscard]] bool has_threshold(std::size_t instance, Time time, Predicate of_head) const {
        const auto counts = [&](std::size_t node) { return of_head(block(timeline_.head_of(node, time))); };
        return std::cmp_greater_equal(std::ranges::count_if(scenario_.nodes_of(instance), counts),
                                      scenario_.threshold(instance));
    }

    [[nodiscard]] bool on_invalid_branch(std::size_t instance, Time time) const {
        return has_threshold(instance, time, [](const ChainBlock& one) { return one.invalid; });
    }

    // The first such time before the lockout.
    [[nodiscard]] std::optional<Time> both_on_invalid_branch() const {
        for (const NodeHead& seen : timeline_.recording.node_heads) {
            if (seen.time <= made_.time && on_invalid_branch(0, seen.time) && on_invalid_branch(1, seen.time)) return seen.time;
        }
        return std::nullopt;
    }

    // The operator has accepted the valid branch, and the two sides have not been on it together since.
    [[nodiscard]] bool follows_acceptance() const {
        return std::ranges::any_of(timeline_.recording.acts, [&](const Act& act) {
            const auto reunites = [&](const NodeHead& seen) {
                const auto is_newer = [&](const ChainBlock& one) { return !one.invalid && one.time > act.begin; };
                return seen.time <= made_.time && has_threshold(0, seen.time, is_newer) &&
                       has_threshold(1, seen.time, is_newer);
            };
            return act.kind == Act::Kind::kAcceptBranch && act.confirmed && act.end < made_.time &&
                   std::ranges::none_of(timeline_.recording.node_heads, reunites);
        });
    }

    // The signer's health check has shown a hold since its nodes last moved to the invalid branch.
    [[nodiscard]] bool follows_critical_hold() const {
        std::uint64_t first = slot_;
        while (on_invalid_branch(wrong_, start_of(first - 1))) --first;
        return std::ranges::any_of(timeline_.recording.health, [&](const Recording::Health& health) {
            return health.instance == wrong_ && health.time >= start_of(first) && health.time < made_.time &&
                   health.problems.contains("chain_split: ");
        });
    }

    // A node was moved between the branches after the split had begun.
    [[nodiscard]] bool was_on_valid_branch(Time until) const {
        return std::ranges::any_of(scenario_.faults, [&](const Fault& fault) {
            return fault.kind == FaultKind::kOtherBranch && fault.start > split_.start && fault.start <= until;
        });
    }

    // The instance and a threshold of its nodes work for this whole time. A node that responds slowly is not down.
    [[nodiscard]] bool is_up(std::size_t instance, Time from, Time to) const {
        using enum FaultKind;
        const auto responds = [&](std::size_t node) {
            return std::ranges::none_of(scenario_.faults, [&](const Fault& fault) {
                const bool stops = fault.kind == kNodeDown || (fault.kind == kNodeErrors && fault.amount >= 100);
                return stops && fault.hits(node) && fault.overlaps(from, to);
            });
        };
        const auto stops_instance = [&](FaultKind kind) { return scenario_.find(kind, instance, from, to) != nullptr; };
        return std::ranges::none_of(std::array{kKill, kStop, kPowerOff, kFreeze, kIsolate, kCutNodes, kLoseData, kRestoreData},
                                    stops_instance) &&
               std::cmp_greater_equal(std::ranges::count_if(scenario_.nodes_of(instance), responds),
                                      scenario_.threshold(instance));
    }

    // Both sides are up, and the wrong side is not behind. It has two invalid blocks, because only the second shows the loss.
    [[nodiscard]] bool shows_split(std::uint64_t slot) const {
        const Time time = start_of(slot);
        const auto shows_loss = [&](const ChainBlock& own) {
            const auto is_no_newer = [&own](const ChainBlock& other) { return other.slot <= own.slot; };
            return block(own.parent).invalid && has_threshold(right_, time, is_no_newer);
        };
        const auto works = [&](std::size_t instance) { return is_up(instance, time - kReturnTime, time + kSlotTime); };
        return works(wrong_) && works(right_) && timeline_.has_responding_nodes(wrong_, time) &&
               has_threshold(wrong_, time, shows_loss);
    }

    // Since the wrong side last moved to the invalid branch. The slot of the lockout if no earlier one shows the split.
    [[nodiscard]] std::uint64_t first_visible_slot() const {
        std::uint64_t first = slot_;
        for (std::uint64_t slot = slot_ - 1; on_invalid_branch(wrong_, start_of(slot)); --slot) {
            if (shows_split(slot)) first = slot;
        }
        return first;
    }
};

}  // namespace

std::string_view name_of(LockoutLimit limit) {
    constexpr std::array<std::string_view, 8> kNames{"the rule does not apply",
                                                     "the invalid branch had over 87 % before a hold was critical",
                                                     "participation was below 74 %",
                                                     "both nodes had the bug",
                                                     "the right node was moved to the invalid branch",
                                                     "the right node or its instance was down",
                                                     "the right node was stuck on an earlier block",
                                                     "no accepted limit"};
    return kNames.at(static_cast<std::size_t>(limit));
}

std::vector<Lockout> find_lockouts(const Timeline& timeline) {
    std::vector<Lockout> lockouts;
    for (const Fault& fault : timeline.scenario.faults) {
        if (const Recording::Attestation* made = find_lockout(timeline, fault))
            lockouts.push_back({made, LockoutJudge{timeline, fault, *made}.limit()});
    }
    return lockouts;
}

}  // namespace holdfast::world

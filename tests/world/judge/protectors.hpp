// What the protectors could have approved in each slot, by the quorum's rules and invariant S1. Derived from what the world did
// to them.
#pragma once

#include "tests/world/judge/timeline.hpp"

namespace holdfast::world {

inline constexpr std::uint64_t kRejoinWaitSlots = 2;
inline constexpr std::uint64_t kRejoinBlockFloorSlots = 34;

// Missing history up to this slot's epoch (invariant S1).
struct HistoryBound {
    std::uint64_t slot{0};  // 0: none

    [[nodiscard]] static HistoryBound set_at(Time time) { return {slot_at(time) + 1}; }
    [[nodiscard]] bool allows(const Scenario& scenario, const Recording::Duty& duty, bool any_source = false) const {
        if (slot == 0 || duty.proposal) return duty.slot > slot;
        return scenario.epoch_of(duty.slot) > scenario.epoch_of(slot) &&
               (any_source || duty.source + 1 >= scenario.epoch_of(slot));
    }
};

class Protectors {
public:
    explicit Protectors(const Timeline& timeline);

    // A quorum works, and the instance can reach it.
    [[nodiscard]] bool has_quorum(std::size_t instance, std::uint64_t slot) const;
    // The same, counting only protectors whose floor and bound allow the duty.
    [[nodiscard]] bool would_approve(std::size_t instance, const Recording::Duty& duty) const;
    // A quorum's records of this target epoch are complete.
    [[nodiscard]] bool have_records(std::size_t instance, std::uint64_t slot, std::uint64_t target) const;

    struct Member {
        bool works{false};              // for the whole slot
        HistoryBound restart{};         // its own last start that too few peers could confirm
        std::uint64_t attests_from{0};  // slots, after a rejoin
        std::uint64_t proposes_from{0};
    };
    struct Cluster {
        std::uint64_t members{0};  // bit mask
        std::size_t quorum{1};
    };

private:
    struct State {
        std::array<Member, kProtectorsMax> members;
        std::array<Cluster, 2> clusters;  // they differ during a change of members
        HistoryBound loss;                // when the installation last began with new databases
    };

    const Timeline& timeline_;
    std::vector<State> slots_;

    [[nodiscard]] bool follows_live_chain(std::size_t instance, std::uint64_t slot, const HistoryBound& since) const;
    template <class Predicate>
    [[nodiscard]] bool quorum_of(std::size_t instance, std::uint64_t slot, Predicate predicate) const;
};

}  // namespace holdfast::world

#include "tests/world/judge/protectors.hpp"

#include <bit>
#include <optional>

namespace holdfast::world {

namespace {

// The floor of a rejoin allows for clocks that are this far ahead.
constexpr std::uint64_t kClockMarginSlots = 2;
// A protector stores that it is alive every 30 s, so a gap can seem that much longer.
constexpr Time kGapMargin = std::chrono::seconds{30};

// Follows the acts slot by slot.
class ProtectorModel {
public:
    explicit ProtectorModel(const Timeline& timeline)
        : cluster{(std::uint64_t{1} << timeline.scenario.protectors) - 1, timeline.scenario.quorum()}, timeline_{timeline} {}

    std::array<Protectors::Member, kProtectorsMax> members;
    Protectors::Cluster cluster;
    HistoryBound loss;

    void apply(const Act& act) {
        if (act.kind == Act::Kind::kMembers && act.confirmed) cluster = {act.targets, act.value};
        for (std::size_t index = 0; index < kProtectorsMax; ++index) {
            if (act.kind == Act::Kind::kComplete && act.confirmed && processes_.at(index).up) {
                loss = members.at(index).restart = processes_.at(index).earlier_bound = {};
            }
            if (act.hits(index)) apply_to(index, act);
        }
    }

    void advance(std::uint64_t slot) {
        for (std::size_t index = 0; index < kProtectorsMax; ++index) {
            ask_peers(index, slot);
            const Program& process = processes_.at(index);
            const Fault* slow = timeline_.scenario.find(FaultKind::kProtectorClockBehind, index, start_of(slot) - kSlotTime,
                                                        start_of(slot + 1));
            const bool refuses_as_future = slow != nullptr && std::chrono::milliseconds{slow->amount} > kSlotTime;
            // To a protector, a jump of its clock by more than an epoch is a gap in its records.
            const Fault* fast =
                timeline_.scenario.find(FaultKind::kProtectorClockAhead, index, start_of(slot), start_of(slot + 1));
            const bool sees_gap = fast != nullptr && std::chrono::milliseconds{fast->amount} > timeline_.scenario.epoch_time();
            members.at(index).works =
                responds(index, slot) && !process.starting && !process.rejoining && !refuses_as_future && !sees_gap;
        }
    }

private:
    struct Program {
        bool up{false};
        bool disk_hangs{false};
        bool starting{false};  // too few peers have reported its position
        bool unconfirmed{false};
        bool rejoining{false};
        Time changed{};
        std::optional<Time> gap_from{};
        HistoryBound earlier_bound{};  // before the unconfirmed start
    };

    const Timeline& timeline_;
    std::array<Program, kProtectorsMax> processes_;

    [[nodiscard]] std::size_t size() const { return static_cast<std::size_t>(std::popcount(cluster.members)); }
    // The faulty client keeps using the first cluster file. A protector then still serves that cluster, and needs its peers
    // too.
    [[nodiscard]] std::size_t needed_by_first_cluster(std::uint64_t slot) const {
        const Scenario& scenario = timeline_.scenario;
        const bool in_use = scenario.find(FaultKind::kConflicts, start_of(slot), start_of(slot)) != nullptr;
        return in_use ? scenario.protectors - scenario.quorum() + 1 : 0;
    }
    [[nodiscard]] bool responds(std::size_t index, std::uint64_t slot) const {
        const Program& process = processes_.at(index);
        return process.up && !process.disk_hangs && slot > slot_at(process.changed) + 1 &&
               !timeline_.recent({FaultKind::kDiskFull}, index, slot);
    }
    [[nodiscard]] HistoryBound bound_by_clock(std::size_t index, Time time) const {
        const Fault* fast = timeline_.scenario.find(FaultKind::kProtectorClockAhead, index, time, time + kSlotTime);
        return HistoryBound::set_at(time + std::chrono::seconds{1} +
                                    std::chrono::milliseconds{fast == nullptr ? 0 : fast->amount});
    }

    void start(std::size_t index, const Act& act) {
        Program& process = processes_.at(index);
        HistoryBound& bound = members.at(index).restart;
        const Time gap = act.end - std::exchange(process.gap_from, std::nullopt).value_or(act.end);
        process.up = true;
        if (is_initial(timeline_.scenario, act)) return;
        process.rejoining = act.kind == Act::Kind::kProtectorRejoin;
        process.starting = size() > 1;
        process.unconfirmed = act.kind == Act::Kind::kProtectorStart && size() > 1;
        process.earlier_bound = bound;
        if (act.kind == Act::Kind::kProtectorNew) loss.slot = std::max(loss.slot, bound_by_clock(index, act.end).slot);
        if (process.unconfirmed || (size() == 1 && gap > timeline_.scenario.epoch_time() - kGapMargin)) {
            bound.slot = std::max(bound.slot, bound_by_clock(index, act.end).slot);
        }
    }

    void apply_to(std::size_t index, const Act& act) {
        using enum Act::Kind;
        Program& process = processes_.at(index);
        if (act.kind == kProtectorStart || act.kind == kProtectorRejoin || act.kind == kProtectorNew) {
            start(index, act);
        } else if (act.kind == kProtectorDown || act.kind == kDiskHangs) {
            process.gap_from = process.gap_from.value_or(act.begin);
            process.up = process.up && act.kind != kProtectorDown;
            process.disk_hangs = process.disk_hangs || act.kind == kDiskHangs;
        } else if (act.kind == kDiskWorks) {
            process.disk_hangs = false;
            if (process.up) process.gap_from.reset();
        } else if (act.kind == kRecordsLost) {
            process.gap_from = Time{};
        } else {
            return;
        }
        process.changed = act.end;
    }

    void ask_peers(std::size_t index, std::uint64_t slot) {
        Program& process = processes_.at(index);
        Protectors::Member& member = members.at(index);
        if (!responds(index, slot) || (!process.starting && !process.unconfirmed && !process.rejoining)) return;
        process.unconfirmed =
            process.unconfirmed && timeline_.scenario.epoch_of(slot) <= timeline_.scenario.epoch_of(member.restart.slot);
        std::size_t responding = 0;
        std::size_t confirming = 0;
        for (std::size_t peer = 0; peer < kProtectorsMax; ++peer) {
            if (peer == index || (cluster.members >> peer & 1U) == 0 || !responds(peer, slot) ||
                !timeline_.reaches_peer(index, peer, slot))
                continue;
            const Program& other = processes_.at(peer);
            responding += other.rejoining ? 0 : 1;
            if (other.starting || other.unconfirmed || other.rejoining || slot < members.at(peer).attests_from) continue;
            ++confirming;
        }
        const std::size_t needed = size() - cluster.quorum + 1;
        if (responding >= std::min(needed, cluster.quorum - 1)) process.starting = false;
        if (confirming < needed || (!process.unconfirmed && !process.rejoining)) return;
        if (!process.rejoining && confirming < needed_by_first_cluster(slot)) return;
        if (process.rejoining) {
            if (slot <= slot_at(process.changed) + kRejoinWaitSlots) return;
            member.attests_from =
                (timeline_.scenario.epoch_of(slot + kClockMarginSlots) + 2) * timeline_.scenario.epoch_slots();
            member.proposes_from = slot + kRejoinBlockFloorSlots + 1;
        }
        member.restart = process.earlier_bound;
        process.unconfirmed = process.rejoining = false;
    }
};

}  // namespace

Protectors::Protectors(const Timeline& timeline) : timeline_{timeline} {
    std::vector<const Act*> acts;
    acts.reserve(timeline.recording.acts.size());
    for (const Act& act : timeline.recording.acts) acts.push_back(&act);
    std::ranges::stable_sort(acts, {}, &Act::end);
    ProtectorModel model{timeline};
    auto next = acts.begin();
    for (std::uint64_t slot = 0; slot < timeline.slots(); ++slot) {
        const Cluster before = model.cluster;
        for (; next != acts.end() && (*next)->end < start_of(slot + 1); ++next) model.apply(**next);
        model.advance(slot);
        slots_.push_back({model.members, {before, model.cluster}, model.loss});
    }
    for (const Act& act : timeline.recording.acts) {
        if (act.kind != Act::Kind::kMembers || is_initial(timeline_.scenario, act)) continue;
        for (std::uint64_t slot = slot_at(act.begin); slot < slot_at(act.end); ++slot) {
            slots_.at(slot).clusters[1] = {act.targets, act.value};
        }
    }
}

template <class Predicate>
bool Protectors::quorum_of(std::size_t instance, std::uint64_t slot, Predicate predicate) const {
    if (slot >= slots_.size()) return false;
    std::uint64_t usable = 0;
    for (std::size_t index = 0; index < kProtectorsMax; ++index) {
        const Member& member = slots_[slot].members.at(index);
        if (member.works && timeline_.reaches_protector(instance, index, slot) && predicate(member)) usable |= 1U << index;
    }
    return std::ranges::all_of(slots_[slot].clusters, [usable](const Cluster& cluster) {
        return std::cmp_greater_equal(std::popcount(usable & cluster.members), cluster.quorum);
    });
}

bool Protectors::has_quorum(std::size_t instance, std::uint64_t slot) const {
    return quorum_of(instance, slot, [slot](const Member& member) { return slot >= member.attests_from; });
}

bool Protectors::have_records(std::size_t instance, std::uint64_t slot, std::uint64_t target) const {
    return quorum_of(instance, slot, [&](const Member& member) {
        const std::uint64_t doubt = std::max(member.restart.slot, slots_[slot].loss.slot);
        return slot >= member.attests_from && (doubt == 0 || timeline_.scenario.epoch_of(doubt) < target);
    });
}

// The chain has one branch, and the instance's nodes have a recent block that another proposer made after the restart.
bool Protectors::follows_live_chain(std::size_t instance, std::uint64_t slot, const HistoryBound& since) const {
    const Recording& recording = timeline_.recording;
    const auto live = [&](const View::Node& node) {
        std::uint64_t block = node.head;
        while (timeline_.slot_of(block) != 0 && std::ranges::count(recording.blocks, block, &Recording::Block::root) != 0)
            block = recording.chain.at(block).parent;
        return timeline_.slot_of(block) > since.slot &&
               timeline_.slot_of(node.head) + timeline_.scenario.epoch_slots() / 4 >= slot;
    };
    return timeline_.has_threshold(instance, slot, live) &&
           timeline_.scenario.find_split(start_of(slot) - kSlotTime, start_of(slot + 1)) == nullptr;
}

bool Protectors::would_approve(std::size_t instance, const Recording::Duty& duty) const {
    return quorum_of(instance, duty.slot, [&](const Member& member) {
        return slots_[duty.slot].loss.allows(timeline_.scenario, duty) &&
               member.restart.allows(timeline_.scenario, duty, follows_live_chain(instance, duty.slot, member.restart)) &&
               duty.slot >= (duty.proposal ? member.proposes_from : member.attests_from);
    });
}

}  // namespace holdfast::world

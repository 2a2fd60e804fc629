#include "tests/world/cluster/peer_capability.hpp"

#include <algorithm>
#include <vector>

namespace holdfast::world {

namespace {

using enum FaultKind;

// After a fault has ended, its target may take this long to be back in use.
constexpr Time kRecovery = kSlotTime;
// With slower nodes no attestation or block would be on time.
constexpr std::uint64_t kAttestationLatencyMaxMs = 3500;
constexpr std::uint64_t kProposalLatencyMaxMs = 1500;

std::uint64_t epoch_at(Time time) { return slot_at(time) / kSlotsPerEpoch; }

template <class Predicate>
std::size_t count_below(std::size_t end, Predicate predicate) {
    std::size_t count = 0;
    for (std::size_t i = 0; i < end; ++i) count += predicate(i) ? 1U : 0U;
    return count;
}

}  // namespace

const Fault* PeerCapability::recent_fault(FaultKind kind, std::size_t target, std::uint64_t slot) const {
    return scenario_.find(kind, target, start_of(slot) - kRecovery, start_of(slot + 1));
}

bool PeerCapability::throughout(FaultKind kind, std::size_t target, std::uint64_t slot) const {
    const Fault* fault = scenario_.find(kind, target, start_of(slot), start_of(slot));
    return fault != nullptr && fault->end() >= start_of(slot + 1);
}

bool PeerCapability::runs(std::size_t peer, std::uint64_t slot) const {
    const auto starts = [&](const Act& act) {
        const bool recent = act.begin > start_of(slot) - kRecovery && act.begin < start_of(slot + 1);
        return act.kind == Act::Kind::kStart && act.hits(peer) && recent;
    };
    return std::ranges::none_of(recording_.acts, starts) &&
           std::ranges::none_of(std::array{kKill, kPowerOff, kFreeze, kStop, kIsolate},
                                [&](FaultKind kind) { return recent_fault(kind, peer, slot) != nullptr; });
}

bool PeerCapability::node_works(std::size_t node, std::uint64_t slot, bool proposal) const {
    const std::uint64_t latency_max = proposal ? kProposalLatencyMaxMs : kAttestationLatencyMaxMs;
    return std::ranges::none_of(scenario_.faults, [&](const Fault& fault) {
        if (!fault.hits(node) || !fault.overlaps(start_of(slot) - kRecovery, start_of(slot + 1))) return false;
        if (fault.kind == kSlow) return fault.amount > latency_max;
        return fault.kind == kNodeDown || fault.kind == kStuck || fault.kind == kSyncing || fault.kind == kOptimistic ||
               fault.kind == kSplit;
    });
}

// A protector may have been restored from a snapshot. Until N - Q + 1 others without such a doubt have confirmed its start, it
// approves nothing in that epoch (invariant S1). A sole protector is in doubt only after a gap of more than an epoch.
bool PeerCapability::protector_waits(std::size_t protector, const Recording::Duty& duty) const {
    if (scenario_.protectors == 1) return waits_after_gap(protector, duty);
    const std::uint64_t slot = duty.slot;
    const std::size_t first = protector - protector % scenario_.protectors;
    std::vector<std::uint64_t> doubt_ends(scenario_.protectors, 0);  // the first slot after each one's bound
    for (std::uint64_t at = slot - std::min(slot, 3 * kSlotsPerEpoch); at <= slot; ++at) {
        for (const Fault& fault : scenario_.faults) {
            if (fault.kind != kProtectorDown || slot_at(fault.end()) != at) continue;
            for (std::size_t member = 0; member < scenario_.protectors; ++member) {
                if (fault.hits(first + member)) doubt_ends[member] = ((at + 1) / kSlotsPerEpoch + 1) * kSlotsPerEpoch;
            }
        }
        const std::size_t confirming = count_below(scenario_.protectors, [&](std::size_t member) {
            return doubt_ends[member] <= at && recent_fault(kProtectorDown, first + member, at) == nullptr &&
                   recent_fault(kDiskHang, first + member, at) == nullptr;
        });
        if (confirming <= scenario_.protectors - scenario_.quorum()) continue;
        for (std::size_t member = 0; member < scenario_.protectors; ++member) {
            if (!throughout(kProtectorDown, first + member, at)) doubt_ends[member] = 0;
        }
    }
    return slot < doubt_ends[protector - first];
}

bool PeerCapability::waits_after_gap(std::size_t protector, const Recording::Duty& duty) const {
    return std::ranges::any_of(scenario_.faults, [&](const Fault& fault) {
        if (fault.kind != kProtectorDown && fault.kind != kDiskHang) return false;
        const Fault* restart = scenario_.find(kProtectorDown, protector, fault.start, fault.end());
        if (!fault.hits(protector) || restart == nullptr) return false;
        const Time from = std::min(fault.start, restart->start);
        const Time to = std::max(fault.end(), restart->end());
        const bool long_gap = to - from > start_of(kSlotsPerEpoch - 2);
        const std::uint64_t bound = epoch_at(to + kSlotTime);
        const bool below_bound = duty.slot / kSlotsPerEpoch <= bound || (!duty.proposal && duty.source + 1 < bound);
        return long_gap && start_of(duty.slot) >= from && below_bound;
    });
}

bool PeerCapability::has_quorum(std::size_t peer, const Recording::Duty& duty) const {
    const std::uint64_t slot = duty.slot;
    const auto votes = [&](std::size_t member) {
        const std::size_t protector = scenario_.first_protector(peer) + member;
        return recent_fault(kProtectorDown, protector, slot) == nullptr &&
               recent_fault(kDiskHang, protector, slot) == nullptr && !protector_waits(protector, duty);
    };
    return count_below(scenario_.protectors, votes) >= scenario_.quorum();
}

}  // namespace holdfast::world

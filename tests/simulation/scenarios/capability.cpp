#include "tests/simulation/scenarios/capability.hpp"

#include <algorithm>
#include <vector>

namespace holdfast::scenarios {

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

const Fault* Capability::recent_fault(FaultKind kind, std::size_t target, std::uint64_t slot) const {
    return scenario_.find(kind, target, start_of(slot) - kRecovery, start_of(slot + 1));
}

bool Capability::throughout(FaultKind kind, std::size_t target, std::uint64_t slot) const {
    const Fault* fault = scenario_.find(kind, target, start_of(slot), start_of(slot));
    return fault != nullptr && fault->end() >= start_of(slot + 1);
}

bool Capability::runs(std::size_t instance, std::uint64_t slot) const {
    const auto restarted = [&](const Recording::Start& start) {
        return start.instance == instance && start.time > start_of(slot) - kRecovery && start.time < start_of(slot + 1);
    };
    return instance < scenario_.instances() && std::ranges::none_of(recording_.restarts, restarted) &&
           std::ranges::none_of(std::array{kKill, kPowerOff, kFreeze, kStop, kIsolate},
                                [&](FaultKind kind) { return recent_fault(kind, instance, slot) != nullptr; });
}

bool Capability::node_works(std::size_t node, std::uint64_t slot, bool proposal) const {
    const std::uint64_t latency_max = proposal ? kProposalLatencyMaxMs : kAttestationLatencyMaxMs;
    return std::ranges::none_of(scenario_.faults, [&](const Fault& fault) {
        if (!fault.hits(node) || !fault.overlaps(start_of(slot) - kRecovery, start_of(slot + 1))) return false;
        if (fault.kind == kSlow) return fault.amount > latency_max;
        return fault.kind == kNodeDown || fault.kind == kStuck || fault.kind == kSyncing || fault.kind == kOptimistic ||
               fault.kind == kSplit;
    });
}

bool Capability::has_nodes(std::size_t instance, std::uint64_t slot, bool proposal) const {
    std::size_t working = 0;
    bool gossips = false;
    for (const std::size_t node : scenario_.nodes_of(instance)) {
        if (!node_works(node, slot, proposal)) continue;
        ++working;
        gossips = gossips || recent_fault(kNoGossip, node, slot) == nullptr;
    }
    return working >= scenario_.threshold(instance) && gossips && recent_fault(kCutNodes, instance, slot) == nullptr;
}

// A protector may have been restored from a snapshot. Until N - Q + 1 others without such a doubt have confirmed its start, it
// approves nothing in that epoch (invariant S1). A sole protector is in doubt only after a gap of more than an epoch.
bool Capability::protector_waits(std::size_t protector, std::uint64_t slot) const {
    if (scenario_.protectors == 1) return waits_after_gap(protector, slot);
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

bool Capability::waits_after_gap(std::size_t protector, std::uint64_t slot) const {
    return std::ranges::any_of(scenario_.faults, [&](const Fault& fault) {
        if (fault.kind != kProtectorDown && fault.kind != kDiskHang) return false;
        const Fault* restart = scenario_.find(kProtectorDown, protector, fault.start, fault.end());
        if (!fault.hits(protector) || restart == nullptr) return false;
        const Time from = std::min(fault.start, restart->start);
        const Time to = std::max(fault.end(), restart->end());
        const bool long_gap = to - from > start_of(kSlotsPerEpoch - 2);
        return long_gap && start_of(slot) >= from && slot / kSlotsPerEpoch <= epoch_at(to + kSlotTime);
    });
}

bool Capability::has_quorum(std::size_t instance, std::uint64_t slot) const {
    const auto votes = [&](std::size_t member) {
        const std::size_t protector = scenario_.first_protector(instance) + member;
        const bool cut = std::ranges::any_of(scenario_.faults, [&](const Fault& fault) {
            return fault.kind == kCutProtectors && fault.hits(instance) && (fault.amount >> protector & 1U) != 0 &&
                   fault.overlaps(start_of(slot) - kRecovery, start_of(slot + 1));
        });
        return !cut && recent_fault(kProtectorDown, protector, slot) == nullptr &&
               recent_fault(kDiskHang, protector, slot) == nullptr && !protector_waits(protector, slot);
    };
    return count_below(scenario_.protectors, votes) >= scenario_.quorum();
}

// An instance that has a node on the invalid branch, and no threshold without it, cannot tell which branch is valid. That binds
// both instances, and a dispute stays open until its witness has its nodes and a quorum again.
bool Capability::split_stops(std::uint64_t slot) const {
    for (std::size_t instance = 0; instance < scenario_.instances(); ++instance) {
        const std::vector<std::size_t> nodes = scenario_.nodes_of(instance);
        for (std::uint64_t at = slot; at >= kFirstSlot; --at) {
            const auto on_invalid_branch = [&](std::size_t node) { return recent_fault(kSplit, node, at) != nullptr; };
            const auto working = std::ranges::count_if(nodes, [&](std::size_t node) { return node_works(node, at, false); });
            const bool has_threshold = static_cast<std::size_t>(working) >= scenario_.threshold(instance);
            if (!has_threshold && std::ranges::any_of(nodes, on_invalid_branch) &&
                (at == slot || !std::ranges::all_of(nodes, on_invalid_branch)))
                return true;
            if (has_threshold && runs(instance, at) && has_quorum(instance, at) &&
                recent_fault(kCutNodes, instance, at) == nullptr)
                break;
        }
    }
    return false;
}

// Halted, or barred by an attestation that was approved in good faith on a branch that was abandoned.
bool Capability::key_stopped(const Recording::Duty& duty) const {
    const bool halted = std::ranges::any_of(scenario_.faults, [&](const Fault& fault) {
        return fault.kind == kHalt && duty.key < fault.amount && fault.start < start_of(duty.slot + 1);
    });
    if (halted || duty.proposal) return halted;
    const auto bars = [&](const Recording::Attestation& made) {
        if (made.key != duty.key || !made.abandoned || made.time >= start_of(duty.slot + 1)) return false;
        return made.source > duty.source || made.target == duty.slot / kSlotsPerEpoch;
    };
    return std::ranges::any_of(recording_.attestations, bars) || std::ranges::any_of(recording_.approval_requests, bars);
}

// A key that did not attest in the previous epoch may need a recent block of this one to show that no other client uses it.
bool Capability::gap_cannot_be_checked(const Recording::Duty& duty) const {
    const std::uint64_t epoch = duty.slot / kSlotsPerEpoch;
    const bool attested = std::ranges::any_of(recording_.attestations, [&](const Recording::Attestation& made) {
        return made.key == duty.key && made.target + 1 >= epoch && made.target < epoch;
    });
    const auto recent = [&](std::uint64_t slot) {
        return slot < duty.slot && slot + 2 >= duty.slot && slot / kSlotsPerEpoch == epoch;
    };
    return !attested && epoch > kFirstSlot / kSlotsPerEpoch && std::ranges::none_of(recording_.block_slots, recent);
}

// Without a block, nothing shows that a node which accepts attestations does not pass them on.
bool Capability::loss_cannot_show(std::uint64_t slot) const {
    const Fault* gap = scenario_.find(kEmptySlots, start_of(slot), start_of(slot));
    const Fault* silent = scenario_.find(kNoGossip, start_of(slot), start_of(slot + 1));
    return gap != nullptr && silent != nullptr && gap->start <= silent->start;
}

bool Capability::feasible(const Recording::Duty& duty) const {
    const auto able = [&](std::size_t instance) {
        return runs(instance, duty.slot) && has_nodes(instance, duty.slot, duty.proposal) && has_quorum(instance, duty.slot) &&
               (scenario_.remote_signer == 0 || recent_fault(kSignerDown, instance, duty.slot) == nullptr);
    };
    return count_below(scenario_.instances(), able) > 0 && !split_stops(duty.slot) && !key_stopped(duty) &&
           !gap_cannot_be_checked(duty) && !loss_cannot_show(duty.slot) &&
           scenario_.find(kSecondSigner, Time{}, start_of(duty.slot + 1)) == nullptr;
}

bool Capability::plainly_unable(std::size_t instance, std::uint64_t slot) const {
    const std::vector<std::size_t> nodes = scenario_.nodes_of(instance);
    const auto serves = [&](std::size_t node) {
        return std::ranges::none_of(std::array{kNodeDown, kSyncing, kOptimistic},
                                    [&](FaultKind kind) { return throughout(kind, node, slot); });
    };
    return std::ranges::any_of(std::array{kKill, kPowerOff, kFreeze, kIsolate, kCutNodes},
                               [&](FaultKind kind) { return throughout(kind, instance, slot); }) ||
           (scenario_.remote_signer != 0 && throughout(kSignerDown, instance, slot)) ||
           static_cast<std::size_t>(std::ranges::count_if(nodes, serves)) < scenario_.threshold(instance);
}

bool Capability::no_spare_protector(std::uint64_t slot) const {
    const std::size_t lost = count_below(scenario_.protectors, [&](std::size_t protector) {
        return throughout(kProtectorDown, protector, slot) || throughout(kDiskHang, protector, slot);
    });
    return lost > 0 && scenario_.protectors - lost <= scenario_.quorum();
}

bool Capability::witnesses_dispute(std::size_t instance, std::uint64_t slot) const {
    if (!runs(instance, slot) || !has_quorum(instance, slot) || recent_fault(kCutNodes, instance, slot) != nullptr)
        return false;
    if (std::ranges::find(recording_.disputed_slots, slot) == recording_.disputed_slots.end()) return false;
    std::size_t valid = 0;
    std::size_t invalid = 0;
    for (const std::size_t node : scenario_.nodes_of(instance)) {
        const bool disturbed = std::ranges::any_of(std::array{kNodeDown, kStuck, kSyncing, kOptimistic, kSlow, kSlowData},
                                                   [&](FaultKind kind) { return recent_fault(kind, node, slot) != nullptr; });
        if (disturbed) return false;
        ++(throughout(kSplit, node, slot) ? invalid : valid);
    }
    return std::max(valid, invalid) < scenario_.threshold(instance);
}

bool Capability::can_use_builder(std::size_t instance, std::uint64_t slot) const {
    const std::vector<std::size_t> nodes = scenario_.nodes_of(instance);
    for (std::uint64_t before = slot - 2; before <= slot; ++before) {
        if (!runs(instance, before) || recent_fault(kCutNodes, instance, before) != nullptr) return false;
        if (recent_fault(kSignerDown, instance, before) != nullptr) return false;
        const auto quick = [&](std::size_t node) {
            return node_works(node, before, true) && recent_fault(kSlow, node, before) == nullptr;
        };
        if (!std::ranges::all_of(nodes, quick)) return false;
    }
    return slot > kFirstSlot;
}

}  // namespace holdfast::scenarios

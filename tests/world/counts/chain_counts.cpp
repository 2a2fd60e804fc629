#include "tests/world/counts/chain_counts.hpp"

namespace holdfast::world {

namespace {

// kEither: an attestation with a wrong target, which earns only a part of its reward.
enum class ChainResult : std::uint8_t { kDone, kMissed, kEither, kUndecided };

std::vector<ChainResult> results_in(const Recording::SlotDuties& duties, const Figure& figure, std::uint64_t slot,
                                    std::uint64_t undecided) {
    using enum ChainResult;
    std::vector<ChainResult> results;
    const auto add = [&](std::uint64_t key, std::uint64_t decided_in, ChainResult result) {
        if (figure.key.value_or(key) == key) results.push_back(decided_in < undecided ? result : kUndecided);
    };
    if (figure.duty == Counted::kAttestations) {
        for (const Recording::SlotDuties::Attester& attester : duties.attesters) {
            if (attester.included_slot == 0) {
                add(attester.key, slot, kMissed);
            } else {
                add(attester.key, attester.included_slot - 1, attester.right_target ? kDone : kEither);
            }
        }
    } else if (duties.proposer && figure.duty == Counted::kBlocks) {
        add(*duties.proposer, slot, duties.has_block ? kDone : kMissed);
    } else if (duties.proposer && figure.duty == Counted::kProposals) {
        add(*duties.proposer, slot, duties.has_block && !duties.lacks_payload ? kDone : kMissed);
    } else if (duties.proposer && duties.has_block) {
        add(*duties.proposer, slot, duties.lacks_payload ? kMissed : kDone);
    }
    return results;
}

}  // namespace

std::uint64_t first_undecided_slot(const Recording& recording, std::uint64_t now) {
    std::uint64_t blocks = 0;
    for (auto slot = std::make_reverse_iterator(recording.slots.lower_bound(now)); slot != recording.slots.rend(); ++slot) {
        if (slot->second.has_block && ++blocks == kBlocksToDecide) return slot->first;
    }
    return 0;
}

ChainCounts count_on_chain(const Recording& recording, const Figure& figure, std::uint64_t now) {
    using enum ChainResult;
    const std::uint64_t undecided = first_undecided_slot(recording, now);
    ChainCounts counts;
    const auto end = recording.slots.end();
    for (auto entry = recording.slots.lower_bound(figure.first_slot); entry != end && entry->first <= figure.last_slot;
         ++entry) {
        const auto& [slot, duties] = *entry;
        const bool is_required = !figure.is_part && !figure.unknown_slots.contains(slot);
        const auto add = [is_required](CountRange& range, bool certain, bool possible) {
            range.least += is_required && certain ? 1 : 0;
            range.most += possible ? 1 : 0;
        };
        for (const ChainResult result : results_in(duties, figure, slot, undecided)) {
            add(counts.due, result != kUndecided, true);
            add(counts.done, result == kDone, result != kMissed);
            add(counts.missed, result == kMissed, result != kDone);
        }
    }
    return counts;
}

}  // namespace holdfast::world

// Updates the store's counters, for status and metrics, after a command.
#include <algorithm>

#include "protector/store.hpp"

namespace holdfast::protector {

using protection::Outcome;
using protection::Verdict;

namespace {

template <class Mark>
std::uint64_t highest(const std::vector<Mark>& marks, const std::vector<Verdict>& verdicts,
                      std::uint64_t (*number_of)(const Mark&)) {
    std::uint64_t result = 0;
    for (std::size_t i = 0; i < verdicts.size(); ++i) {
        if (verdicts[i].outcome == Outcome::kApproved)
            result = std::max(result, number_of(marks.size() == 1 ? marks[0] : marks[i]));
    }
    return result;
}

std::uint64_t target_of(const protection::AttestationMark& mark) { return mark.target.value; }
std::uint64_t slot_of(const protection::BlockMark& mark) { return mark.slot.value; }

}  // namespace

void Store::count(const Command& command, const Applied& applied, StoreCounts& counts) {
    for (const Verdict& verdict : applied.verdicts) {
        counts.approved += verdict.outcome == Outcome::kApproved ? 1U : 0U;
        counts.repeated += verdict.outcome == Outcome::kRepeated ? 1U : 0U;
        counts.refused += verdict.outcome == Outcome::kRefused ? 1U : 0U;
        counts.fenced += verdict.reason == protection::Reason::kFenced ? 1U : 0U;
    }
    if (const auto* attestations = std::get_if<AttestationBatch>(&command)) {
        ++counts.requests;
        const std::uint64_t asked = highest(attestations->marks, applied.verdicts, &target_of);
        counts.highest_asked_target = std::max(counts.highest_asked_target, asked);
        counts.highest_target = std::max(counts.highest_target, counts.highest_asked_target);
    } else if (const auto* blocks = std::get_if<BlockBatch>(&command)) {
        ++counts.requests;
        counts.highest_slot = std::max(counts.highest_slot, highest(blocks->marks, applied.verdicts, &slot_of));
    } else if (const auto* halt = std::get_if<HaltCommand>(&command)) {
        // Lifting halts adds a negative number through unsigned wrap-around.
        counts.halted += halt->halt ? applied.changed : std::uint64_t{0} - applied.changed;
    } else if (const auto* import = std::get_if<ImportCommand>(&command)) {
        for (const auto& entry : import->entries) {
            if (entry.record.attestation)
                counts.highest_target = std::max(counts.highest_target, target_of(*entry.record.attestation));
            if (entry.record.block) counts.highest_slot = std::max(counts.highest_slot, slot_of(*entry.record.block));
        }
    }
}

}  // namespace holdfast::protector

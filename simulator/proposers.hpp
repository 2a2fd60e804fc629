// Who proposes in a slot and who sits in a sync committee: made up from the chain's seed, the same in every run. Pure.
// Blocks come from validators of the chain only where ChainConfig::proposals_of_ours says so; else from strangers, whose
// indices lie beyond the chain's: with few validators each would have a proposal before it all the time.
#pragma once

#include <cstdint>
#include <vector>

#include "simulator/exits.hpp"

namespace holdfast::sim {

// `dependent_root` is that of the epoch's attester duties. Slots that would fall to an inactive validator are strangers'.
[[nodiscard]] ValidatorIndex proposer_of(const ChainConfig& config, Slot slot, const Root& dependent_root,
                                         const ExitQueue& exits = {});
[[nodiscard]] inline bool is_stranger(const ChainConfig& config, ValidatorIndex index) {
    return !config.keyed().contains(index.value);
}
[[nodiscard]] PublicKey key_of_stranger(ValidatorIndex index);

// The validator at each position; one may be there several times, as on a real chain with few validators.
// Members were active when the previous period began, and may have exited since.
[[nodiscard]] std::vector<ValidatorIndex> sync_committee(const ChainConfig& config, Epoch epoch, const ExitQueue& exits = {});

}  // namespace holdfast::sim

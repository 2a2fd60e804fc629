// From Gloas on, beacon nodes no longer query MEV-Boost, so --builder alone leaves only the bids of the p2p network. Pure.
#pragma once

#include <string>
#include <vector>

#include "shared/duties/registry/proposer_settings.hpp"
#include "shared/ethereum/chain_spec.hpp"

namespace holdfast::duties {

// Empty unless Gloas is scheduled, and one of `keys` uses builders without a list of them.
[[nodiscard]] std::string mev_boost_warning(const ProposerSettings& settings, const std::vector<PublicKey>& keys,
                                            const ethereum::ChainSpec& spec);

}  // namespace holdfast::duties

// The chain's constants and forks as served at /eth/v1/config/spec and /eth/v1/config/fork_schedule. No I/O. Specification:
// consensus-specs, presets/ and configs/; gnosischain/specs, consensus/preset/gnosis; EIP-8261 (GAS_LIMIT_SCHEDULE).
#pragma once

#include <string>

#include "simulator/chain_config.hpp"

namespace holdfast::sim {

// The response bodies of the two routes.
[[nodiscard]] std::string spec_json(const ChainConfig& config);
[[nodiscard]] std::string fork_schedule_json(const ChainConfig& config);

}  // namespace holdfast::sim

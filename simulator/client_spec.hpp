// The config/spec response of each consensus client. Older releases lack the values that were added later. No I/O.
#pragma once

#include <string>

#include "simulator/consensus_client.hpp"

namespace holdfast::sim {

// Adapts `body`, a complete response to GET /eth/v1/config/spec. `fulu_scheduled`: whether the chain has a Fulu epoch.
[[nodiscard]] std::string spec_for_client(const std::string& body, const Build& build, bool fulu_scheduled);

}  // namespace holdfast::sim

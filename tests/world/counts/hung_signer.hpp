// What a remote signer that hangs may cost a pair.
#pragma once

#include <string>

#include "tests/world/recording.hpp"

namespace holdfast::world {

// At the instance on duty alone, duty moves within two slots of a due duty. At both, the other instance gets at most one try,
// and neither machine is blamed in the end. Returns what is wrong; empty also if no signer of a pair hangs.
[[nodiscard]] std::string judge_hung_signer(const Scenario& scenario, const Recording& recording);

}  // namespace holdfast::world

// `holdfast protection complete`: the operator's statement that no slashing-protection record is missing.
#pragma once

#include "cli/command.hpp"

namespace holdfast::cli {

int run_protection_complete(const Words& words);

}  // namespace holdfast::cli

// Outages during which the operator runs a spare client (tests/world/README.md).
#pragma once

#include "tests/world/studies.hpp"

namespace holdfast::world {

[[nodiscard]] Study spare_client_study();

}  // namespace holdfast::world

// The study "wrong-witness" (tests/world/README.md).
#pragma once

#include "tests/world/studies.hpp"

namespace holdfast::world {

[[nodiscard]] Study wrong_witness_study();

}  // namespace holdfast::world

// SHA-256 of some words and roots: how the simulated chain invents roots and seeds, the same ones in every run.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string_view>

#include "shared/base/types.hpp"

namespace holdfast::sim {

[[nodiscard]] Root digest(std::string_view label, std::initializer_list<std::uint64_t> numbers, const Root& root = {});
// The first 64 bits of the same digest: a random draw that does not depend on the order of other draws.
[[nodiscard]] std::uint64_t draw(std::string_view label, std::initializer_list<std::uint64_t> numbers, const Root& root = {});

}  // namespace holdfast::sim

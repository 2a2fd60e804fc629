#pragma once

#include <string_view>

#include "tests/world/os/process.hpp"

namespace holdfast::world {

// The main() of a program in tests/mocks; null for other names.
[[nodiscard]] MainFunction mock_main(std::string_view program);

}  // namespace holdfast::world

// Formats numbers for display.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "shared/base/text.hpp"
#include "shared/base/time.hpp"

namespace holdfast::page {

// "4 s", "12 min", "3 h", "2 days".
[[nodiscard]] std::string age_text(Duration age);
// "3.1 ms", "120 ms".
[[nodiscard]] std::string ms_text(double milliseconds);
using holdfast::count_text;
// "32.0041" or "-0.000012", without the unit; rounded to `decimals` places, 1 to 9.
[[nodiscard]] std::string eth_text(std::int64_t gwei, int decimals = 4);
// "10,000".
[[nodiscard]] std::string grouped_text(std::uint64_t number);
// Converts "on_duty" to "on duty".
[[nodiscard]] std::string code_text(std::string_view code);

}  // namespace holdfast::page

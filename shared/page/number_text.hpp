// Formats numbers for display.
#pragma once

#include <cstdint>
#include <map>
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

// The unit in which a chain's balances and rewards are shown.
struct Currency {
    std::string unit{"ETH"};
    std::int64_t scale{1};  // 10^9 Gwei of the consensus layer are worth 1/scale of the unit

    // Gnosis Chain and Chiado count 32 * 10^9 Gwei as 1 GNO. `spec`: the values of /eth/v1/config/spec.
    [[nodiscard]] static Currency of_chain(const std::map<std::string, std::string>& spec);
    [[nodiscard]] std::string number(std::int64_t gwei, int decimals = 4) const { return eth_text(gwei / scale, decimals); }
    // "32.0041 ETH"
    [[nodiscard]] std::string text(std::int64_t gwei, int decimals = 4) const { return number(gwei, decimals) + " " + unit; }
};

// "10,000".
[[nodiscard]] std::string grouped_text(std::uint64_t number);
// Converts "on_duty" to "on duty".
[[nodiscard]] std::string code_text(std::string_view code);

}  // namespace holdfast::page

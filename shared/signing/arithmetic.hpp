// Selects the code that multiplies curve points by secret keys.
#pragma once

#include <cstdint>

namespace holdfast::signing {

enum class Arithmetic : std::uint8_t {
    kBlst,            // the default of every program
    kUnauditedTable,  // ethereum::MessageTable when several keys sign one message
};

// The option that selects kUnauditedTable.
inline constexpr const char* kUnauditedArithmeticOption = "unaudited-bls-arithmetic";
inline constexpr const char* kUnauditedArithmeticHelp =
    "pass secret keys through Holdfast's own, unaudited curve arithmetic instead of only blst's; faster when thousands of "
    "local keys sign";

[[nodiscard]] constexpr Arithmetic arithmetic_for(bool unaudited) {
    return unaudited ? Arithmetic::kUnauditedTable : Arithmetic::kBlst;
}

}  // namespace holdfast::signing

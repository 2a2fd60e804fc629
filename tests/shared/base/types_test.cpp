// Goal: hexadecimal and decimal text is taken only in its exact form.
#include "shared/base/types.hpp"

#include <gtest/gtest.h>

namespace holdfast {
namespace {

TEST(Types, Hex_RoundTrip) {
    const auto version = parse_hex<ForkVersion>("0x60Ab0042");
    ASSERT_TRUE(version);
    EXPECT_EQ(to_hex(version.value()), "0x60ab0042");
    EXPECT_EQ(parse_hex<ForkVersion>("60ab0042").value(), version.value());
}

// 19 bytes cover two vector steps and a remainder.
TEST(Types, Hex_EveryByteAtEveryPosition_IsWritten) {
    constexpr std::string_view kDigits = "0123456789abcdef";
    for (std::size_t first = 0; first < 256; ++first) {
        std::array<std::uint8_t, 19> bytes{};
        std::string expected = "0x";
        for (std::size_t i = 0; i < bytes.size(); ++i) {
            bytes[i] = static_cast<std::uint8_t>(first + 7 * i);
            expected += {kDigits[bytes[i] / 16U], kDigits[bytes[i] % 16U]};
        }
        EXPECT_EQ(to_hex(bytes.data(), bytes.size()), expected);
    }
}

TEST(Types, Hex_EveryCharacterAtEveryPosition_IsReadOrRefused) {
    constexpr std::string_view kDigits = "0123456789abcdefABCDEF";
    for (std::size_t at = 0; at < 38; ++at) {
        for (int character = 0; character < 256; ++character) {
            std::string text = "0x" + std::string(38, '0');
            text[2 + at] = static_cast<char>(character);
            std::array<std::uint8_t, 19> bytes{};
            const Result<void> read = from_hex(text, bytes.data(), bytes.size());
            const std::size_t digit = kDigits.find(text[2 + at]);
            ASSERT_EQ(read.has_value(), digit != std::string_view::npos) << character << " at " << at;
            if (!read) continue;
            std::array<std::uint8_t, 19> expected{};
            expected[at / 2] = static_cast<std::uint8_t>((digit < 16 ? digit : digit - 6) << (at % 2 == 0 ? 4U : 0U));
            EXPECT_EQ(bytes, expected) << character << " at " << at;
        }
    }
}

TEST(Types, Hex_WrongLengthOrDigit_Refused) {
    EXPECT_FALSE(parse_hex<ForkVersion>("0x60ab00"));
    EXPECT_FALSE(parse_hex<ForkVersion>("0x60ab004g"));
    EXPECT_FALSE(parse_hex<ForkVersion>(""));
}

TEST(Types, Decimal_WholeTextOnly) {
    EXPECT_EQ(parse_decimal("18446744073709551615").value(), ~std::uint64_t{0});
    EXPECT_FALSE(parse_decimal("18446744073709551616"));
    EXPECT_FALSE(parse_decimal("-1"));
    EXPECT_FALSE(parse_decimal("1 "));
    EXPECT_FALSE(parse_decimal(""));
}

TEST(Types, Number_KeepsItsKind) {
    EXPECT_EQ(Slot{7} + 1, Slot{8});
    EXPECT_EQ(Slot{7} - Slot{5}, 2U);
    EXPECT_LT(Epoch{3}, kFarFutureEpoch);
}

}  // namespace
}  // namespace holdfast

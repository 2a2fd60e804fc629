#include "shared/page/number_text.hpp"

#include <gtest/gtest.h>

namespace holdfast::page {
namespace {

TEST(Words, Numbers) {
    EXPECT_EQ(ms_text(3.14), "3.1 ms");
    EXPECT_EQ(ms_text(120.4), "120 ms");
    EXPECT_EQ(count_text(1, "slot"), "1 slot");
    EXPECT_EQ(count_text(0, "slot"), "0 slots");
    EXPECT_EQ(code_text("taking_over"), "taking over");
}

TEST(Words, Amounts) {
    EXPECT_EQ(eth_text(32'004'150'000), "32.0042");
    EXPECT_EQ(eth_text(31'999'999'999), "32.0000");
    EXPECT_EQ(eth_text(20'480'000'000'000'000, 2), "20,480,000.00");
    EXPECT_EQ(eth_text(-12'000, 6), "-0.000012");
    EXPECT_EQ(eth_text(-1), "0.0000");
    EXPECT_EQ(eth_text(1, 9), "0.000000001");
    EXPECT_EQ(grouped_text(999), "999");
}

TEST(Words, TheUnitComesFromTheChain) {
    EXPECT_EQ(Currency::of_chain({{"PRESET_BASE", "mainnet"}}).text(32'000'000'000), "32.0000 ETH");
    EXPECT_EQ(Currency::of_chain({{"PRESET_BASE", "gnosis"}, {"CONFIG_NAME", "chiado"}}).text(32'016'000'000), "1.0005 GNO");
}

}  // namespace
}  // namespace holdfast::page

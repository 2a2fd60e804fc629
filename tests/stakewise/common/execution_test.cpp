// Goal: ABI decoding never reads beyond the data.
#include "stakewise/common/execution.hpp"

#include <gtest/gtest.h>

namespace holdfast::stakewise {
namespace {

TEST(Abi, RejectsOutOfBoundsBytes) {
    Octets data(96);
    data[31] = 32;
    data[63] = 3;
    data[64] = 'a';
    EXPECT_EQ(dynamic_bytes(data, 0).value().size(), 3U);
    data[63] = 33;
    EXPECT_FALSE(dynamic_bytes(data, 0));
    data[31] = 96;
    EXPECT_FALSE(dynamic_bytes(data, 0));
    data[0] = 1;
    EXPECT_FALSE(dynamic_bytes(data, 0));
    EXPECT_FALSE(dynamic_bytes(data, 3));
    EXPECT_FALSE(dynamic_bytes({}, 0));
}

TEST(Abi, Lists) {
    Octets data(128);
    data[31] = 32;
    data[63] = 2;
    data[95] = 7;
    data[126] = 1;
    EXPECT_EQ(dynamic_numbers(data, 0).value(), (std::vector<std::uint64_t>{7, 256}));
    data[63] = 3;
    EXPECT_FALSE(dynamic_numbers(data, 0));
    data[63] = 2;
    data[64] = 1;  // exceeds 64 bits
    EXPECT_FALSE(dynamic_numbers(data, 0));
    EXPECT_FALSE(dynamic_numbers({}, 0));
}

}  // namespace
}  // namespace holdfast::stakewise

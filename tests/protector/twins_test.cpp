// Two machines that use one name are distinguished from one machine that has changed its address.
#include "protector/recovery/twins.hpp"

#include <gtest/gtest.h>

namespace holdfast::protector {
namespace {

constexpr SteadyTime at(int seconds) { return SteadyTime{std::chrono::seconds{seconds}}; }

TEST(Twins, AlternatingAddressesAreADuplicate) {
    Twins twins;
    EXPECT_FALSE(twins.note("p3", "old", at(0)));
    EXPECT_FALSE(twins.note("p3", "new", at(1))) << "it may have moved";
    EXPECT_EQ(twins.note("p3", "old", at(1)), "new");
    EXPECT_EQ(twins.note("p3", "new", at(2)), "old");
    EXPECT_FALSE(twins.note("p2", "new", at(2))) << "another member";
    EXPECT_FALSE(twins.note("p3", "new", at(9))) << "the old one was stopped";
}

TEST(Twins, ChangedAddressIsNotADuplicate) {
    Twins twins;
    for (int i = 0; i < 3; ++i) EXPECT_FALSE(twins.note("p3", "10.0.0.3", at(i)));
    for (int i = 3; i < 9; ++i) EXPECT_FALSE(twins.note("p3", "10.0.0.4", at(i)));
}

// A rejoining protector requests all records before its periodic requests begin.
TEST(Twins, ReportsARecentRequestFromAnotherAddress) {
    Twins twins;
    static_cast<void>(twins.note("p3", "new", at(10)));
    EXPECT_EQ(twins.elsewhere("p3", "old", at(12)), "new");
    EXPECT_FALSE(twins.elsewhere("p3", "new", at(12)));
    EXPECT_FALSE(twins.elsewhere("p3", "old", at(20)));
    EXPECT_FALSE(twins.elsewhere("p4", "old", at(12)));
}

}  // namespace
}  // namespace holdfast::protector

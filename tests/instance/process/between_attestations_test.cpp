#include "instance/process/between_attestations.hpp"

#include <gtest/gtest.h>

namespace holdfast::instance {
namespace {

using std::chrono::seconds;

TEST(BetweenAttestations, FromTwoFifthsOfASlotUntilItsEnd) {
    const WallTime genesis{seconds{1000}};
    const auto spec = ethereum::ChainSpec::parse(
        {{"SECONDS_PER_SLOT", "12"}, {"SLOTS_PER_EPOCH", "32"}, {"GENESIS_FORK_VERSION", "0x00000000"}});
    ASSERT_TRUE(spec) << spec.error().message;
    const ethereum::SlotClock slots{spec.value(), genesis};
    for (const int into : {0, 5, 11}) {
        const std::optional<page::QuietPeriod> calm = between_attestations(slots, genesis + seconds{12 + into});
        ASSERT_TRUE(calm);
        EXPECT_EQ(calm->begin, genesis + seconds{12} + std::chrono::milliseconds{4800});
        EXPECT_EQ(calm->end, genesis + seconds{24});
    }
    EXPECT_FALSE(between_attestations(slots, genesis - seconds{1})) << "there are no attestations before genesis";
}

}  // namespace
}  // namespace holdfast::instance

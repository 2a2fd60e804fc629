// The engine while the system clock is stepped forward or back, by seconds or days, briefly or permanently.
#include <gmock/gmock.h>

#include <set>

#include "tests/shared/validator/engine_fixture.hpp"

namespace holdfast::validator {
namespace {

struct Jump {
    Duration by;
    Duration lasts;
};

class EngineClockTest : public EngineFixture, public ::testing::WithParamInterface<Jump> {
protected:
    void SetUp() override {
        nodes_have_their_own_clock = true;
        clock_is_checked = true;
    }
    [[nodiscard]] HealthCheck clock_check() const {
        for (const HealthCheck& check : engine->checks()) {
            if (std::string{health::row_of(check.id).name} == "clock") return check;
        }
        return {};
    }
    void expect_no_slot_twice() const {
        std::set<std::uint64_t> slots;
        for (const duties::SlotReport& report : reports) EXPECT_TRUE(slots.insert(report.slot.value).second);
    }
};

TEST_P(EngineClockTest, EveryDutyIsPerformedOnce_AndTheClockCheckFailsMeanwhile) {
    begin();
    go_to(20, 6s);
    clock.set_wall_error(GetParam().by);
    EXPECT_FALSE(clock_check().ok) << clock_check().detail;
    EXPECT_FALSE(moves_duty(clock_check().impact())) << "duties are still performed";
    time.advance(GetParam().lasts);
    EXPECT_FALSE(clock_check().ok) << clock_check().detail;
    clock.set_wall_error(0s);
    EXPECT_TRUE(clock_check().ok) << clock_check().detail;
    go_to(48, 0s);
    expect_all_attested(3, 3, controls[0]);
    expect_right_heads(controls[0]);
    expect_no_slot_twice();
}

INSTANTIATE_TEST_SUITE_P(Jumps, EngineClockTest,
                         ::testing::Values(Jump{3600s, 600ms}, Jump{-3600s, 600ms}, Jump{30s, 1s}, Jump{-30s, 1s},
                                           Jump{13s, 40s}, Jump{-13s, 40s}, Jump{86400s * 3, 200s}, Jump{-86400s * 3, 200s}));

// After a snapshot with memory, the chain is ahead although this machine's clocks have made no step.
TEST_F(EngineClockTest, ChainFarAheadOfTheClock_NoAttestationIsSigned) {
    doppelganger_detection = true;
    begin();
    go_to(42, 6s);
    const std::size_t signed_before = door->made.size();
    ASSERT_GT(signed_before, 0U);
    node_clock.set_wall_error(12 * kSlotTime);
    go_to(47, 0s);
    EXPECT_EQ(door->made.size(), signed_before);
    EXPECT_THAT(describe(reports.back()), ::testing::HasSubstr("behind the chain"));
    EXPECT_TRUE(reports.back().missed.contains(duties::MissedReason::kSuspended));
}

// A machine without a clock battery: its time is wrong until it has synchronized.
class EngineStartClockTest : public EngineClockTest {};

TEST_P(EngineStartClockTest, StartedWithAWrongClock_PerformsFromTheMomentWhenItIsSetRight) {
    clock.set_wall_error(GetParam().by);
    begin();
    time.advance(GetParam().lasts);
    clock.set_wall_error(0s);
    const std::uint64_t next = nodes->spec().epoch_of(engine->slots()->slot_at(clock.now())).value + 1;
    go_to((next + 2) * FakeChain::kSlotsPerEpoch, 0s);
    expect_all_attested(next, 2, controls[0]);
}

INSTANTIATE_TEST_SUITE_P(Starts, EngineStartClockTest,
                         ::testing::Values(Jump{3600s, 20s}, Jump{86400s * 300, 50s}, Jump{-60s, 20s}, Jump{-150s, 60s}));

}  // namespace
}  // namespace holdfast::validator

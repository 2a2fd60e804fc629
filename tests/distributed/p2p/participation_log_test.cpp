// Goal: participation covers the recent slots, and a peer is idle only for misses that no known outage explains.
#include "distributed/p2p/participation_log.hpp"

#include <gtest/gtest.h>

namespace holdfast::distributed {
namespace {

void add_slots(ParticipationLog& log, std::size_t slots, SignatureCount attestations) {
    std::vector<Participation> nodes(2);
    nodes[1][0] = attestations;
    for (std::size_t i = 0; i < slots; ++i) log.add(nodes);
}

TEST(ParticipationLog, OldSlotsLeaveTheSum) {
    ParticipationLog log{2};
    add_slots(log, 10, {2, 0});
    add_slots(log, ParticipationLog::kSlotsKept - 4, {1, 1});
    EXPECT_EQ(log.recent(1)[0], (SignatureCount{ParticipationLog::kSlotsKept + 4, ParticipationLog::kSlotsKept - 4}));
    EXPECT_EQ(log.recent(0), Participation{});
}

TEST(ParticipationLog, TwoMissedSlotsMakeAPeerIdleUntilItSignsAll) {
    ParticipationLog log{2};
    add_slots(log, 1, {2, 0});
    add_slots(log, 30, {0, 0});
    EXPECT_FALSE(log.is_idle(1));
    add_slots(log, 1, {2, 0});
    EXPECT_TRUE(log.is_idle(1));
    add_slots(log, 1, {2, 1});
    EXPECT_TRUE(log.is_idle(1));
    add_slots(log, 1, {2, 2});
    EXPECT_FALSE(log.is_idle(1));
}

TEST(ParticipationLog, MissesOfAnUnresponsivePeerAreExcused_ButNotEarlierOnes) {
    ParticipationLog log{2};
    add_slots(log, 1, {1, 0});
    log.excuse(1);
    add_slots(log, ParticipationLog::kExcusedReports, {1, 0});
    EXPECT_FALSE(log.is_idle(1));
    EXPECT_EQ(log.recent(1)[0], (SignatureCount{4, 0}));
    add_slots(log, 1, {1, 0});
    EXPECT_TRUE(log.is_idle(1));
    log.excuse(1);
    EXPECT_TRUE(log.is_idle(1));
    add_slots(log, 1, {1, 1});
    EXPECT_FALSE(log.is_idle(1));
}

TEST(ParticipationLog, ReportsOfReadinessExcuseOnlyAStart) {
    ParticipationLog log{2};
    for (int slot = 0; slot < 10; ++slot) {
        log.on_heartbeat(1, 7, slot % 2 == 0);
        add_slots(log, 1, {1, 0});
    }
    EXPECT_TRUE(log.is_idle(1));
    for (int slot = 0; slot < 10; ++slot) {
        log.on_heartbeat(1, 8, false);
        add_slots(log, 1, {1, 0});
    }
    EXPECT_FALSE(log.is_idle(1));
}

}  // namespace
}  // namespace holdfast::distributed

// Only protectors that would approve now count as available, and it is known until when none may be stopped. The chain has
// 12-second slots, 8 slots per epoch, and genesis at time 0.
#include "shared/protection/reports/member_status.hpp"

#include <gtest/gtest.h>

namespace holdfast::protection {
namespace {

using std::chrono::seconds;

WallTime at(std::int64_t slot) { return WallTime{slot * seconds{12}}; }

MemberStatus member(const std::string& name, Floor floor = {}, WallTime now = at(80)) {
    ChainIdentity chain;
    chain.slot_duration = seconds{12};
    chain.slots_per_epoch = 8;
    MemberStatus status;
    status.name = name;
    status.reachable = true;
    status.state = floor == Floor{} ? "voting" : "rejoining";
    apply_floor(status, floor, chain, now);
    return status;
}

MemberStatus gone(const std::string& name) {
    MemberStatus status;
    status.name = name;
    return status;
}

TEST(MemberStatus, BelowItsFloor_RespondsButIsUnavailable) {
    const Floor floor{Epoch{10}, Slot{108}};
    const MemberStatus before = member("p3", floor, at(87));
    EXPECT_TRUE(before.decides());
    EXPECT_FALSE(before.attests());
    EXPECT_FALSE(before.votes());
    EXPECT_EQ(before.attests_from, at(88)) << "epoch 11";
    EXPECT_EQ(before.proposes_from, at(109));
    const MemberStatus half = member("p3", floor, at(88));
    EXPECT_TRUE(half.attests());
    EXPECT_FALSE(half.votes()) << "no blocks yet";
    EXPECT_TRUE(member("p3", floor, at(109)).votes());
}

TEST(MemberStatus, MaximalFloor_IsNeverPassed) {
    const MemberStatus status = member("p3", {Epoch{~std::uint64_t{0}}, Slot{~std::uint64_t{0}}});
    EXPECT_EQ(status.attests_from, WallTime::max());
    EXPECT_EQ(status.proposes_from, WallTime::max());
    EXPECT_EQ(find_spare({member("p1"), member("p2"), member("p4"), status}, 3).from, std::nullopt);
}

TEST(FindSpare, Table) {
    const MemberStatus soon = member("r1", {Epoch{10}, Slot{90}});    // available from slot 91
    const MemberStatus later = member("r2", {Epoch{12}, Slot{100}});  // available from slot 104
    const MemberStatus yes = member("p1");
    const MemberStatus no = gone("p2");
    struct Row {
        std::vector<MemberStatus> members;
        std::size_t quorum;
        bool one_may_stop;
        std::optional<WallTime> from;
    };
    const Row rows[] = {
        {{yes, yes, yes, yes}, 3, true, {}},
        {{yes, yes, yes, soon}, 3, false, at(91)},
        {{yes, yes, soon, later}, 3, false, at(104)},
        {{yes, yes, yes, soon, later}, 3, false, at(91)},
        {{yes, yes, yes, no}, 3, false, {}},
        {{yes, yes, soon, no}, 3, false, {}},
        {{yes}, 1, false, {}},
        {{yes, soon}, 2, false, at(91)},
    };
    for (const Row& row : rows) {
        const Spare spare = find_spare(row.members, row.quorum);
        EXPECT_EQ(spare.one_may_stop, row.one_may_stop) << &row - rows;
        EXPECT_EQ(spare.from, row.from) << &row - rows;
    }
    EXPECT_EQ(unavailable_names({yes, soon, no}), "r1, p2");
}

// A protector that reported its slot `ago` seconds ago, from a clock that is `off` slots ahead.
MemberStatus with_clock(const std::string& name, std::int64_t off, std::int64_t ago = 0) {
    constexpr std::int64_t kNow = 1000;  // slots
    MemberStatus status = member(name);
    status.slot = Slot{static_cast<std::uint64_t>(kNow + off - ago / 12)};
    status.slot_reported_at = SteadyTime{kNow * seconds{12} - seconds{ago}};
    return status;
}

std::string slow_ones(std::vector<MemberStatus> members) {
    ChainIdentity chain;
    chain.slot_duration = seconds{12};
    chain.slots_per_epoch = 8;
    mark_slow_clocks(members, chain);
    std::string names;
    for (const MemberStatus& one : members) names += one.slow_clock ? one.name : "";
    EXPECT_EQ(unavailable_names(members), names);
    EXPECT_EQ(find_spare(members, 3).one_may_stop, names.empty() && members.size() > 3);
    EXPECT_EQ(find_spare(members, 3).from, std::nullopt);
    return names;
}

TEST(SlowClocks, ClockFarBehindIsMarked) {
    EXPECT_EQ(slow_ones({with_clock("a", 0), with_clock("b", -300), with_clock("c", 1), with_clock("d", 0)}), "b");
    EXPECT_EQ(slow_ones({with_clock("a", 0), with_clock("b", -16), with_clock("c", 0), with_clock("d", 0)}), "b");
    EXPECT_EQ(slow_ones({with_clock("a", 0), with_clock("b", -14), with_clock("c", 0), with_clock("d", 0)}), "");
}

TEST(SlowClocks, AnotherFastClockOrAnOldResponseMarksNone) {
    EXPECT_EQ(slow_ones({with_clock("a", 0), with_clock("b", 300), with_clock("c", 0), with_clock("d", 0)}), "");
    EXPECT_EQ(slow_ones({with_clock("a", 0), with_clock("b", 0, 3600), with_clock("c", 0), with_clock("d", 0, 600)}), "");
    MemberStatus before_genesis = with_clock("b", 0);
    before_genesis.slot = Slot{};
    EXPECT_EQ(slow_ones({with_clock("a", 0), before_genesis, with_clock("c", 0), with_clock("d", 0)}), "");
    MemberStatus nonsense = with_clock("b", 0);
    nonsense.slot = Slot{~std::uint64_t{0}};
    EXPECT_EQ(slow_ones({with_clock("a", 0), nonsense, with_clock("c", 0), with_clock("d", 0)}), "");
}

}  // namespace
}  // namespace holdfast::protection

#include "shared/protection/stops/confirmed_lifts.hpp"

#include <gtest/gtest.h>

namespace holdfast::protection {
namespace {

class ConfirmedLifts : public testing::Test {
protected:
    static constexpr HaltId kId = 7;
    static constexpr WallTime kNow{std::chrono::hours{1000}};
    static constexpr PublicKey kKey{{1}};
    static constexpr PublicKey kUnlisted{{2}};

    static HaltRecord halted() { return {kId, HaltReason::kSlashing, kNow, "", {kKey}, true}; }
    static HaltRecord ended() { return {kId, HaltReason::kSlashing, kNow, "", {}, true, {{kKey, kNow}}, kNow}; }
    static HaltRecord removed(WallTime time) { return {kId, HaltReason::kRemoved, time, "", {}, false, {{kKey, time}}}; }

    void hear(const std::vector<std::vector<HaltRecord>>& copies, std::size_t quorum = 2) {
        known_.merge(without_unconfirmed_lifts(known_, copies, quorum, kNow));
    }

    HaltRecords known_;
};

TEST_F(ConfirmedLifts, OneProtectorHaltsButDoesNotLift) {
    hear({{halted()}, {}, {}});
    EXPECT_TRUE(known_.halts(kKey));
    HaltRecord key_lifted = ended();
    key_lifted.ended.reset();
    hear({{ended(), ended()}, {halted()}, {halted()}});
    hear({{key_lifted, key_lifted}});
    EXPECT_TRUE(known_.halts(kKey));
    EXPECT_TRUE(known_.halts(kUnlisted));
}

TEST_F(ConfirmedLifts, TwoProtectorsLift) {
    hear({{halted()}});
    hear({{ended()}, {halted()}, {ended()}});
    EXPECT_EQ(known_.all(), std::vector{ended()});
}

TEST_F(ConfirmedLifts, ASoleProtectorLifts) {
    hear({{halted()}}, 1);
    hear({{ended()}}, 1);
    EXPECT_FALSE(known_.halts(kKey));
}

TEST_F(ConfirmedLifts, AnUnconfirmedEndRevivesNoHalt) {
    hear({{ended()}});
    EXPECT_TRUE(known_.all().empty());
}

TEST_F(ConfirmedLifts, TheEarliestTimeOfAKnownLiftIsTakenSoThatCopiesBecomeEqual) {
    hear({{ended()}, {ended()}});
    HaltRecord earlier = ended();
    earlier.ended = earlier.lifted.at(kKey) = kNow - std::chrono::seconds{1};
    hear({{earlier}});
    EXPECT_EQ(known_.all(), std::vector{earlier});
}

TEST_F(ConfirmedLifts, ARemovalWithTheIdOfAHaltLiftsNothingInEitherOrder) {
    hear({{removed(kNow)}});
    hear({{halted()}});
    hear({{removed(kNow)}, {halted()}});
    EXPECT_EQ(known_.all(), std::vector{halted()});
}

TEST_F(ConfirmedLifts, ANarrowerCopyThatArrivesFirstDoesNotNarrowTheHalt) {
    HaltRecord narrower = halted();
    narrower.installation = false;
    hear({{narrower}, {halted()}});
    EXPECT_TRUE(known_.halts(kUnlisted));
}

TEST_F(ConfirmedLifts, OneProtectorsRemovalCountsUnlessItIsDatedAhead) {
    hear({{removed(kNow + std::chrono::hours{1})}});
    EXPECT_EQ(known_.lifted_or_removed_at(kKey), std::nullopt);
    hear({{removed(kNow)}});
    EXPECT_EQ(known_.lifted_or_removed_at(kKey), kNow);
}

}  // namespace
}  // namespace holdfast::protection

#include "shared/protection/stops/confirmed_lifts.hpp"

#include <gtest/gtest.h>

#include "shared/protection/stops/disputes.hpp"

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

TEST_F(ConfirmedLifts, ASignedLiftCountsOnlyForWhatItNames) {
    hear({{halted()}});
    const auto hear_signed = [this](const SignedLift& lift) {
        known_.merge(without_unconfirmed_lifts(known_, {{ended()}, {halted()}}, 2, kNow, {lift}));
        return std::pair{known_.halts(kKey), known_.halts(kUnlisted)};
    };
    EXPECT_EQ(hear_signed({{kId + 1}, true}), std::pair(true, true));
    EXPECT_EQ(hear_signed({{kId}, false, {kKey}}), std::pair(false, true));
    EXPECT_EQ(hear_signed({{kId}, true}), std::pair(false, false));
}

TEST(ConfirmedDisputes, OneProtectorOpensButDoesNotEnd) {
    const Dispute open{"primary", 320, Dispute::State::kOpen, std::vector(2, Dispute::Claim{{}, {Epoch{10}, {}}})};
    Dispute resolved = open;
    resolved.state = Dispute::State::kResolved;
    Dispute last = open;
    last.sequence = ~std::uint64_t{0};
    const auto hear = [](const std::vector<Dispute>& known, const std::vector<std::vector<Dispute>>& copies) {
        return without_unconfirmed_changes(known, copies, 2, Epoch{10}, 400).size();
    };
    EXPECT_EQ(hear({}, {{open}, {}}), 1U);
    EXPECT_EQ(hear({}, {{last}, {}}), 0U);
    EXPECT_EQ(hear({open}, {{resolved, resolved}, {open}}), 0U);
    EXPECT_EQ(hear({open}, {{resolved}, {resolved}}), 2U);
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

#include "shared/validator/split/hold_rule.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "shared/validator/split/hold_recovery.hpp"
#include "shared/validator/split/other_instance.hpp"

namespace holdfast::validator {
namespace {

using StakeKind = StakeResult::Kind;

constexpr int kNoBlock = -1;
constexpr StakeResult kStakeLost{StakeKind::kLost, 25};
constexpr StakeResult kStakeKept{StakeKind::kKept};
constexpr OtherReport kOtherReports{true, true};
constexpr OtherReport kOtherIsSilent{};

struct StakeRun {
    StakeResult result;
    std::size_t blocks_read{0};
};

// `bits`: by slot, from slot 0 on.
StakeRun run_stake_test(const std::vector<int>& bits, std::optional<std::uint64_t> common, bool on_chain = false) {
    const StakeTest test{common ? std::optional{Slot{*common}} : std::nullopt, on_chain, 512};
    KnownChain chain{Slot{bits.size() - 1}};
    for (;;) {
        const StakeStep step = next_step(test, chain);
        if (const auto* result = std::get_if<StakeResult>(&step)) return {*result, chain.sync_bits.size()};
        if (const auto* block = std::get_if<Root>(&step)) {
            chain.sync_bits[*block] = static_cast<std::uint64_t>(bits.at(block->bytes[0]));
            continue;
        }
        const Slot slot = std::get<Slot>(step);
        Root root;
        root.bytes[0] = static_cast<std::uint8_t>(slot.value);
        chain.roots[slot] = bits.at(slot.value) == kNoBlock ? std::nullopt : std::optional{root};
    }
}

Root block_of_slot(std::uint64_t slot) {
    Root root;
    root.bytes[0] = static_cast<std::uint8_t>(slot);
    return root;
}

void share_block(HoldRule& rule, std::uint64_t slot) { rule.on_common_head(Slot{slot}, block_of_slot(slot)); }

protection::ChainHead head_in(std::uint64_t slot) { return {Slot{slot}, block_of_slot(slot)}; }

HoldRule held_since_slot_100(std::uint64_t common) {
    HoldRule rule{32, {}};
    share_block(rule, common);
    rule.on_test(kStakeLost, kOtherReports, Slot{100});
    return rule;
}

TEST(StakeLoss, FailsBelowNineTenths) {
    EXPECT_EQ(run_stake_test({400, 400, 360}, 0).result, kStakeKept);
    EXPECT_EQ(run_stake_test({400, 400, 359}, 0).result.kind, StakeKind::kLost);
    EXPECT_EQ(run_stake_test({400, 400, 300}, 0).result, kStakeLost);
    EXPECT_EQ(run_stake_test({0, 0, 0}, 0).result, kStakeKept);
}

TEST(StakeLoss, SkipsTheNextBlockWhateverItsSlot) {
    EXPECT_EQ(run_stake_test({400, 0}, 0).result.kind, StakeKind::kNoBlocks);
    EXPECT_EQ(run_stake_test({400, kNoBlock, kNoBlock, 0}, 0).result.kind, StakeKind::kNoBlocks);
    EXPECT_EQ(run_stake_test({400, kNoBlock, 400, 300}, 0).result, kStakeLost);
}

TEST(StakeLoss, ALaterLossCountsOnlyAgainstAnotherBranch) {
    const std::vector bits{400, 400, 0, 0, 0, 400, 300, 300, 300, 300};
    EXPECT_EQ(run_stake_test(bits, 0, true).result, kStakeKept);
    EXPECT_EQ(run_stake_test(bits, 0, false).result, kStakeLost);
}

TEST(StakeLoss, MissingHistoryDecidesNothing) {
    EXPECT_EQ(run_stake_test({kNoBlock, kNoBlock, kNoBlock, 300, 300, 300}, 1).result.kind, StakeKind::kUnreadable);
    EXPECT_EQ(run_stake_test({400, 400}, 5).result.kind, StakeKind::kUnreadable);
}

TEST(StakeLoss, ALostCommonSlotNeedsNineTenthsOfAllSeats) {
    EXPECT_EQ(run_stake_test({0, 0, 461, 0}, std::nullopt).result, kStakeKept);
    EXPECT_EQ(run_stake_test({384, 384, 384, 384}, std::nullopt).result, kStakeLost);
}

TEST(StakeLoss, AHealthyChainCostsOneBlock) {
    EXPECT_EQ(run_stake_test(std::vector(40, 500), 10, true).blocks_read, 1U);
    EXPECT_EQ(run_stake_test({500, kNoBlock, 500}, 0, true).blocks_read, 0U);
}

TEST(StakeLoss, ReadingFewerBlocksChangesNoResult) {
    std::mt19937 random{1};  // NOLINT(cert-msc32-c,cert-msc51-cpp,bugprone-random-generator-seed)
    const std::vector values{kNoBlock, kNoBlock, 100, 300, 300, 350, 380, 400, 500};
    for (int run = 0; run < 2000; ++run) {
        std::vector<int> bits(2 + random() % 24);
        for (int& value : bits) value = values[random() % values.size()];
        bits.front() = bits.back() = 300;
        const std::size_t common = random() % bits.size();
        const bool on_chain = random() % 2 == 0;
        std::vector<int> earlier;
        std::vector<int> later;
        for (std::size_t slot = 0; slot < bits.size(); ++slot) {
            if (bits[slot] != kNoBlock) (slot <= common ? earlier : later).push_back(bits[slot]);
        }
        int before = 0;
        int after = 0;
        for (std::size_t i = 0; i < earlier.size(); ++i) before = std::max(before, i + 4 >= earlier.size() ? earlier[i] : 0);
        for (std::size_t i = 1; i < later.size(); ++i)
            after = std::max(after, i + 4 >= later.size() || (on_chain && i <= 4) ? later[i] : 0);
        ASSERT_EQ(run_stake_test(bits, common, on_chain).result.kind == StakeKind::kLost,
                  later.size() > 1 && 10 * after < 9 * before)
            << run;
    }
}

TEST(HoldRule, BeginsOnlyWithACommonSlotAndAReport) {
    HoldRule rule{32, {}};
    rule.on_test(kStakeLost, kOtherReports, Slot{100});
    EXPECT_FALSE(rule.state().hold);
    share_block(rule, 90);
    rule.on_test(kStakeLost, kOtherIsSilent, Slot{100});
    rule.on_test({}, kOtherReports, Slot{100});
    EXPECT_FALSE(rule.state().hold);
    rule.on_test(kStakeLost, kOtherReports, Slot{101});
    EXPECT_EQ(rule.state().hold, (Hold{Slot{101}, 25}));
}

TEST(HoldRule, AdoptsTheOtherCommonSlotOnlyWithoutItsOwn) {
    HoldRule rule{32, {}};
    rule.on_other_state({Slot{90}});
    rule.on_other_state({Slot{95}});
    EXPECT_EQ(rule.state().common_slot, Slot{90});
}

TEST(HoldRule, AReorgLowersTheCommonSlotToAnEarlierCommonBlock) {
    HoldRule rule{32, {}};
    for (const std::uint64_t slot : {60U, 94U, 95U}) share_block(rule, slot);
    rule.on_common_block_lost();
    rule.on_common_block_lost();
    EXPECT_EQ(rule.state().shared_slot(), Slot{60});
    EXPECT_EQ(rule.state().common_root, block_of_slot(60));
}

TEST(HoldRule, WithoutACommonBlockEverySourceIsNewUntilThereIsOneAgain) {
    HoldRule rule{32, {}};
    for (std::uint64_t slot = 60; slot <= 95; ++slot) share_block(rule, slot);
    while (rule.state().shared_slot()) rule.on_common_block_lost();
    EXPECT_EQ(rule.state().common_slot, Slot{91});
    rule.on_test(kStakeLost, kOtherReports, Slot{100});
    const HoldState state = parse_stored_hold(render_stored_hold({Root{}, rule.state()})).value().state;
    HoldRule restarted{32, state};
    restarted.on_other_state({Slot{95}});
    share_block(restarted, 5);
    EXPECT_TRUE(restarted.refuses(Epoch{0}, Slot{9000}));
    EXPECT_EQ(render_hold_note(restarted.state()), "100-25");
    share_block(restarted, 101);
    EXPECT_EQ(restarted.state().shared_slot(), Slot{101});
}

TEST(HoldRule, EndsOnlyWhenTheTestPasses) {
    HoldRule rule = held_since_slot_100(90);
    rule.on_test(kStakeLost, kOtherIsSilent, Slot{9000});
    rule.on_test({}, kOtherReports, Slot{9001});
    rule.on_test({StakeKind::kNoBlocks}, kOtherIsSilent, Slot{9001});
    EXPECT_EQ(rule.state().hold, (Hold{Slot{100}, 25}));
    share_block(rule, 9000);
    rule.on_test(kStakeKept, kOtherIsSilent, Slot{9002});
    EXPECT_FALSE(rule.refuses(Epoch{280}, Slot{9000}));
    EXPECT_TRUE(rule.may_be_abandoned(Slot{9002}, Epoch{2}));
    EXPECT_FALSE(rule.may_be_abandoned(Slot{9002}, Epoch{1}));
    EXPECT_FALSE(rule.may_be_abandoned(Slot{9003}, Epoch{280}));
}

TEST(HoldRule, ReturningStakeEndsAYoungHoldButNoCriticalOne) {
    for (const std::uint64_t slot : {107U, 108U}) {
        HoldRule rule = held_since_slot_100(90);
        rule.on_test(kStakeKept, kOtherReports, Slot{slot});
        EXPECT_EQ(rule.state().hold.has_value(), slot == 108);
    }
}

TEST(HoldRule, ACriticalHoldEndsOnceTheOtherInstanceHasFollowedTheLoss_AlsoAfterARestart) {
    HoldRule rule = held_since_slot_100(90);
    for (const std::uint64_t slot : {90U, 97U, 100U}) {
        share_block(rule, slot);
        rule = HoldRule{32, parse_stored_hold(render_stored_hold({Root{}, rule.state()})).value().state};
        rule.on_test(kStakeKept, kOtherReports, Slot{200});
        EXPECT_EQ(rule.state().hold.has_value(), slot < 100) << slot;
    }
}

TEST(HoldRule, AHoldFromADamagedFileHasTheSameLifetime) {
    for (const std::uint64_t slot : {107U, 108U}) {
        HoldRule rule{32, {std::nullopt, Hold{Slot{100}}}};
        rule.on_test(kStakeKept, kOtherIsSilent, Slot{slot});
        EXPECT_EQ(rule.state().hold.has_value(), slot == 108);
    }
}

TEST(HoldRule, ANewSourceNeedsAPassedTestAndAnOldOneAReadableTest) {
    HoldRule rule{32, {Slot{95}}};
    EXPECT_FALSE(rule.test_permits({}, Epoch{2}));
    EXPECT_TRUE(rule.test_permits(kStakeLost, Epoch{2}));
    EXPECT_FALSE(rule.test_permits(kStakeLost, Epoch{3}));
    EXPECT_TRUE(rule.test_permits(kStakeKept, Epoch{3}));
    EXPECT_FALSE(held_since_slot_100(95).test_permits(kStakeKept, Epoch{3}));
    EXPECT_TRUE(rule.is_permitted(Epoch{0}));
    EXPECT_FALSE(rule.is_permitted(Epoch{1}));
    rule.permit(Epoch{3});
    rule.permit(Epoch{1});
    EXPECT_TRUE(rule.is_permitted(Epoch{3}));
    EXPECT_FALSE(rule.is_permitted(Epoch{4}));
}

TEST(HoldRule, AHoldDatesFromTheWaitForItsTest) {
    HoldRule rule{32, {Slot{90}}};
    rule.on_doubt(Slot{100});
    rule.on_test(kStakeLost, kOtherReports, Slot{104});
    EXPECT_EQ(rule.state().hold, (Hold{Slot{100}, 25}));
}

TEST(HoldRule, ADoubtThatOutlastsItsSlotIsAHoldWithTheSameLifetime) {
    HoldRule waiting{32, {Slot{90}}};
    waiting.on_doubt(Slot{100});
    EXPECT_FALSE(waiting.needs_storing({Slot{90}}));
    waiting.on_doubt(Slot{101});
    EXPECT_EQ(waiting.state().hold, Hold{Slot{100}});
    EXPECT_FALSE(waiting.test_permits({}, Epoch{3}));
    for (const std::uint64_t slot : {107U, 108U}) {
        HoldRule restarted{32, parse_stored_hold(render_stored_hold({Root{}, waiting.state()})).value().state};
        restarted.on_test(kStakeKept, kOtherReports, Slot{slot});
        EXPECT_EQ(restarted.state().hold.has_value(), slot == 108);
    }
}

TEST(HoldRule, APostponedAttestationIsAHoldAtOnce) {
    HoldRule rule{32, {Slot{90}}};
    rule.on_postponed(Slot{100});
    EXPECT_TRUE(rule.needs_storing({Slot{90}}));
}

TEST(HoldRule, RefusesEpochsThatEndAfterTheCommonSlot) {
    EXPECT_FALSE(held_since_slot_100(94).refuses(Epoch{1}, Slot{9000}));
    EXPECT_TRUE(held_since_slot_100(94).refuses(Epoch{2}, Slot{9000}));
    EXPECT_FALSE(held_since_slot_100(95).refuses(Epoch{2}, Slot{9000}));
    EXPECT_TRUE(held_since_slot_100(95).refuses(Epoch{3}, Slot{9000}));
    EXPECT_TRUE((HoldRule{32, {std::nullopt, Hold{}}}.refuses(Epoch{0}, Slot{9000})));
}

TEST(HoldRule, IsCriticalAfterEightSlotsOfACorrectedClock) {
    EXPECT_FALSE(Hold{Slot{100}}.is_critical(Slot{107}));
    EXPECT_TRUE(Hold{Slot{100}}.is_critical(Slot{108}));
    HoldRule rule = held_since_slot_100(10);
    rule.on_test(kStakeLost, kOtherReports, Slot{20});
    EXPECT_EQ(rule.state().hold, (Hold{Slot{20}, 25}));
}

TEST(HoldRule, AnAcceptanceLastsUntilBothShareANewerBlock) {
    HoldRule rule = held_since_slot_100(90);
    rule.accept(rule.offer(head_in(105), true, Slot{110}), {}, Slot{110});
    for (const std::uint64_t slot : {5U, 91U, 105U, 106U}) {
        share_block(rule, slot);
        EXPECT_EQ(rule.state().acceptance.has_value(), slot != 106);
    }
}

TEST(HoldRule, AnAcceptanceNamesTheFirstAndLastBlockOfTheOtherBranch) {
    HoldRule rule = held_since_slot_100(90);
    for (std::uint64_t slot = 80; slot <= 200; ++slot) rule.on_other_head(head_in(slot));
    EXPECT_EQ(rule.offer(head_in(90), true, Slot{200}), (Acceptance{{}, head_in(90), {head_in(91), head_in(200)}}));
    const protection::ChainHead until_now{Slot{199}, block_of_slot(90)};
    EXPECT_EQ(held_since_slot_100(90).offer(head_in(90), false, Slot{200}).head, until_now);
}

TEST(HoldRule, LeavingTheAcceptedBranchIsAHoldThatOnlyTheReturnEnds) {
    HoldRule rule = held_since_slot_100(90);
    rule.on_other_head(head_in(111));
    rule.accept(rule.offer(head_in(105), true, Slot{111}), {}, Slot{111});
    EXPECT_FALSE(rule.other_has_verified(block_of_slot(111)));
    rule.on_doubt(Slot{112});
    rule.on_doubt(Slot{113});
    HoldRule restarted{32, parse_stored_hold(render_stored_hold({Root{}, rule.state()})).value().state};
    EXPECT_EQ(restarted.state(), rule.state());
    EXPECT_TRUE(restarted.refuses(Epoch{3}, Slot{200}));
    restarted.on_test(kStakeKept, kOtherIsSilent, Slot{200});
    EXPECT_FALSE(restarted.state().hold);
}

TEST(HoldRule, TheOtherInstancesAcceptanceOutweighsTheStakeOnOurBranch) {
    HoldRule rule{32, {Slot{90}}};
    rule.on_test(kStakeKept, {true, true, Slot{105}}, Slot{110});
    rule.on_test(kStakeKept, kOtherIsSilent, Slot{111});
    EXPECT_TRUE(rule.refuses(Epoch{3}, Slot{111}));
}

TEST(HoldRule, TwoAcceptances_TheLaterOneCountsEvenWithASlowClock) {
    HoldRule first = held_since_slot_100(90);
    HoldRule second{32, {Slot{90}}};
    first.accept({}, second.state(), Slot{110});
    second.accept({}, first.state(), Slot{105});
    EXPECT_FALSE(second.yield_to(first.state(), Slot{111}));
    EXPECT_TRUE(first.yield_to(second.state(), Slot{111}));
    EXPECT_FALSE(first.test_permits(kStakeLost, Epoch{2}));
    EXPECT_EQ(first.state().hold, Hold{Slot{111}});
}

TEST(HoldRule, ALoneCopyEndsWithAPassedTestUntilASecondOneArrives) {
    const HoldState copy = held_since_slot_100(90).state();
    HoldRule rule{32, copy, true};
    EXPECT_FALSE(rule.may_be_stored());
    rule.on_test(kStakeKept, kOtherIsSilent, Slot{200});
    EXPECT_FALSE(rule.state().hold);
    rule.on_late_copy(copy, false, Slot{200});
    rule.on_test(kStakeKept, kOtherIsSilent, Slot{201});
    EXPECT_EQ(rule.state().hold, copy.hold);
}

TEST(HoldRecovery, OneProtectorKeepsAHoldButEndsNone) {
    const StoredHold restored{Root{}, {Slot{60}}, {}, 1};
    const StoredHold held{Root{}, held_since_slot_100(90).state(), {}, 2};
    const StoredHold ended{Root{}, {Slot{150}}, {}, 3};
    const auto recover = [](const StoredHold& file, const std::vector<StoredHold>& copies) {
        RecoveredHold recovered = recover_hold(file, copies, 2, Slot{200});
        recovered.is_settled = true;
        return recovered;
    };
    EXPECT_EQ(recover(restored, {held, held, ended}), RecoveredHold{held});
    EXPECT_EQ(recover(held, {ended}), RecoveredHold{held});
    EXPECT_EQ(recover(held, {held, ended, ended}), RecoveredHold{ended});
    EXPECT_EQ(recover(ended, {held, held}), RecoveredHold{ended});
    const RecoveredHold lone = recover({}, {ended, held});
    EXPECT_TRUE(lone.is_lone_copy);
    EXPECT_EQ(lone.stored.state, held.state);
}

TEST(HoldRecovery, OneProtectorSuppliesNoAcceptanceAndNoFutureSlot) {
    const StoredHold planted{Root{}, {Slot{9999}, std::nullopt, Acceptance{Slot{150}}}, {}, 9};
    const RecoveredHold recovered = recover_hold({}, {planted}, 2, Slot{200});
    EXPECT_EQ(recovered.stored.state, (HoldState{std::nullopt, Hold{Slot{150}}}));
    EXPECT_FALSE(recovered.is_settled);
}

TEST(HoldRecovery, OneProtectorEndsNoConfirmedAcceptance) {
    const StoredHold accepted{Root{}, {Slot{90}, std::nullopt, Acceptance{Slot{110}, head_in(105)}}, {}, 2};
    const StoredHold planted{Root{}, {Slot{90}, Hold{Slot{120}, 25}}, {}, 9};
    EXPECT_EQ(recover_hold(accepted, {accepted, planted, accepted}, 2, Slot{200}).stored, accepted);
    const RecoveredHold unconfirmed = recover_hold(accepted, {accepted, planted}, 2, Slot{200});
    EXPECT_EQ(unconfirmed.stored.state, planted.state);
    EXPECT_FALSE(unconfirmed.is_lone_copy);
}

TEST(HoldRecovery, ADamagedFileTakesTheAgeOfALoneCopy) {
    const StoredHold held{Root{}, held_since_slot_100(90).state(), {}, 2};
    const RecoveredHold recovered = recover_hold({Root{}, {std::nullopt, Hold{Slot{200}}}}, {held}, 2, Slot{200});
    EXPECT_EQ(recovered.stored.state, held.state);
    EXPECT_FALSE(recovered.is_lone_copy);
}

TEST(OtherInstance, AHeadIsConfirmedByTwoProtectors) {
    const auto heard = [](std::uint64_t slot, int age_ms) {
        return std::vector{protection::Heard{{"secondary", 1, false, true, head_in(slot)}, std::chrono::milliseconds{age_ms}}};
    };
    const auto relayed = [](const protection::HeartbeatChannel::Lists& lists) {
        OtherInstance other{{"primary"}, 2};
        other.update(lists, SteadyTime{}, Slot{100}, true);
        return std::pair{other.head().value_or(protection::ChainHead{}).slot.value, other.relay()};
    };
    EXPECT_EQ(relayed({heard(100, 0), heard(90, 400), heard(90, 500)}), std::pair(90UL, Relay::kConfirmed));
    EXPECT_EQ(relayed({heard(100, 0), heard(90, 400)}), std::pair(90UL, Relay::kContradicted));
    EXPECT_EQ(relayed({heard(100, 0), {}, heard(90, 4000)}), std::pair(100UL, Relay::kSole));
}

TEST(StakeLoss, LeavesOutOurOwnSeats) {
    const std::vector<std::uint8_t> bits{0x00, 0xFF, 0xFF, 0x0F};
    EXPECT_EQ(count_other_signers(bits, {}), 20U);
    EXPECT_EQ(count_other_signers(bits, {0, 1, 2, 3, 4, 5, 6, 7}), 26U);
    EXPECT_EQ(count_other_signers(std::vector<std::uint8_t>{0}, {0, 1, 2, 3, 4, 5, 6, 7}), 8U);
}

TEST(HoldRule, IsStoredAtEachChangeOfTheHoldAndOncePerEpoch) {
    const HoldRule free{32, {Slot{95}}};
    EXPECT_TRUE(free.needs_storing({}));
    EXPECT_TRUE(free.needs_storing({Slot{63}}));
    EXPECT_FALSE(free.needs_storing({Slot{64}}));
    EXPECT_TRUE(free.needs_storing({Slot{95}, Hold{}}));
    EXPECT_TRUE(free.needs_storing({Slot{95}, std::nullopt, Acceptance{}}));
    EXPECT_TRUE(held_since_slot_100(95).needs_storing(free.state()));
    EXPECT_TRUE(held_since_slot_100(95).needs_storing(held_since_slot_100(94).state()));
}

TEST(HoldMessages, TheFileIsUsedWholeOrNotAtAll) {
    const StoredHold stored{Root{}, held_since_slot_100(90).state(), {"secondary", "Teku at http://b:1"}, 7};
    const std::string text = R"({"version":2,"revision":"7","genesis_validators_root":")" + to_hex(Root{}) +
                             R"(","common_slot":"90","common_root":")" + to_hex(block_of_slot(90)) +
                             R"(","hold":{"since_slot":"100","lost_percent":"25"},"suspended":false,)"
                             R"("other_instance":"secondary","other_nodes":"Teku at http://b:1"})";
    EXPECT_EQ(render_stored_hold(stored), text + "\n");
    EXPECT_EQ(parse_stored_hold(text).value().state, stored.state);
    for (std::size_t size = 0; size < text.size(); ++size) EXPECT_FALSE(parse_stored_hold(text.substr(0, size)));
    EXPECT_FALSE(parse_stored_hold(std::string{text}.replace(text.find('2'), 1, "3")));
    EXPECT_FALSE(parse_stored_hold(std::string{text}.replace(text.find("hold"), 1, "x")));
}

TEST(HoldMessages, AMalformedNoteIsNoHold) {
    const HoldState state{Slot{90}, Hold{Slot{100}, 25}};
    EXPECT_EQ(render_hold_note(state), "100-25-90");
    EXPECT_EQ(parse_hold_note("100-25-90"), state);
    EXPECT_EQ(parse_hold_note("100-25"), (HoldState{std::nullopt, state.hold}));
    const HoldState accepted{Slot{90}, std::nullopt, Acceptance{Slot{110}}};
    EXPECT_EQ(render_hold_note(accepted), "accepted-110-90");
    EXPECT_EQ(parse_hold_note("accepted-110-90"), accepted);
    for (const char* text : {"", "100", "-", "100-101-90", "a-b"}) EXPECT_FALSE(parse_hold_note(text).hold) << text;
}

TEST(HoldMessages, NodesAreNamedWithoutCredentials) {
    beacon::NodeState node;
    node.url = "https://user:password@node.example:5052/key?token=secret";
    node.version = "teku/v25.9.0";
    EXPECT_EQ(describe_split_nodes({node}), "Teku at https://node.example:5052");
    EXPECT_EQ(describe_split_nodes(std::vector(50, node)).size(), 400U);
}

}  // namespace
}  // namespace holdfast::validator

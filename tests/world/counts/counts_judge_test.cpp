// The recordings and readings are written out here, and no program runs.
#include "tests/world/counts/counts_judge.hpp"

#include <gtest/gtest.h>

#include "tests/world/counts/counts_scenarios.hpp"

namespace holdfast::world {
namespace {

// Every slot has a block and two of our attestations, and we propose in slot 40. At first nothing is lost, and the first
// instance says so on every surface.
struct CountsJudgeTest : testing::Test {
    static constexpr std::uint64_t kLastSlot = 64;
    std::string scenario = "installed=1 protectors=3";
    Recording recording;
    std::vector<Reading> readings;

    CountsJudgeTest() {
        for (std::uint64_t slot = kInstallSlot + 1; slot <= kLastSlot + 1; ++slot)
            recording.slots[slot] = {{{slot % 8, slot + 1, true}, {8 + slot % 8, slot + 1, true}}, std::nullopt, true};
        recording.slots[40].proposer = 3;
        for (std::uint64_t slot = kFirstSlot; slot <= kLastSlot; ++slot) readings.push_back({slot, 0});
        for (std::size_t surface = 0; surface < kSurfaceNames.size(); ++surface) {
            for (std::uint64_t slot = 52; slot < kLastSlot; ++slot)
                show(kLastSlot, {static_cast<Surface>(surface), Counted::kAttestations, slot, slot, 2, 2, 0});
        }
    }

    Reading& reading(std::uint64_t slot) { return readings.at(slot - kFirstSlot); }
    Figure& show(std::uint64_t slot, const Figure& figure) { return reading(slot).figures.emplace_back(figure); }
    // The counter rises by `value` in the last slot.
    void count_misses(Counted duty, std::uint64_t value) {
        const std::string name{kCountedNames.at(static_cast<std::size_t>(duty))};
        reading(kFirstSlot).counters.push_back({name, duty, DutyCounter::Kind::kAllMissed, 5});
        reading(kLastSlot).counters.push_back({name, duty, DutyCounter::Kind::kAllMissed, 5 + value});
    }
    void lose_attestations(std::uint64_t first, std::uint64_t last) {
        for (std::uint64_t slot = first; slot <= last; ++slot) {
            for (Recording::SlotDuties::Attester& attester : recording.slots[slot].attesters) attester.included_slot = 0;
        }
        count_misses(Counted::kAttestations, 2 * (last + 1 - first));
    }
    void notify(const std::string& body, std::size_t sender = 0) {
        recording.notifications.push_back({start_of(43), true, body, true, sender, "proposal", "", "", "", "", body});
    }
    void hang_signers(const std::string& targets) { scenario += " remote-signer=1 signer-down:" + targets + "@33.4+12x1"; }
    void warn(std::uint64_t slot, const std::string& machine) {
        recording.notifications.push_back({start_of(slot), true, "", true, 0, "outage", "open", "signer", machine});
    }

    [[nodiscard]] std::string verdict() const {
        const std::string violation = judge_counts(parse_scenario(scenario).value(), recording, readings).violation;
        return violation.empty() ? "" : kind_of(violation).substr(std::string_view{"counts: "}.size());
    }
};

TEST_F(CountsJudgeTest, AcceptsTheChainsNumbers) {
    lose_attestations(36, 37);
    show(48, {Surface::kHeadline, Counted::kAttestations, 32, 43, 24, 20, 4});
    show(48, {Surface::kValidatorJson, Counted::kAttestations, 32, 39, 1, 0, 1, 4});
    show(48, {Surface::kEarnings, Counted::kBlocks, 40, 47, 1, 1});
    EXPECT_EQ(verdict(), "");
}

TEST_F(CountsJudgeTest, NoDutyIsWrong_OnceTheSlotIsDecided) {
    lose_attestations(36, 36);
    const Figure no_duty{Surface::kGrid, Counted::kAttestations, 36, 36, 0, 0, 0};
    show(39, no_duty);
    EXPECT_EQ(verdict(), "");
    show(40, no_duty);
    EXPECT_EQ(verdict(), "grid has too few attestations due");
}

TEST_F(CountsJudgeTest, EmptySlotsDecideNothing) {
    lose_attestations(36, 36);
    recording.slots[38].has_block = false;
    show(40, {Surface::kGrid, Counted::kAttestations, 36, 36, 2, 2, 0});
    EXPECT_EQ(verdict(), "");
}

TEST_F(CountsJudgeTest, TableMayOmitOnlyUnknownSlots) {
    lose_attestations(36, 37);
    Figure& table = show(48, {.surface = Surface::kMissedTable, .first_slot = 32, .last_slot = 47, .missed = 2});
    EXPECT_EQ(verdict(), "table has too few attestations missed");
    table.unknown_slots = {37};
    EXPECT_EQ(verdict(), "");
}

TEST_F(CountsJudgeTest, PartMustNotExceedTheChain) {
    lose_attestations(36, 37);
    Figure& row = show(48, {.surface = Surface::kMissedTable, .first_slot = 36, .last_slot = 37, .missed = 1, .is_part = true});
    EXPECT_EQ(verdict(), "");
    row.missed = 5;
    EXPECT_EQ(verdict(), "table has too many attestations missed");
}

TEST_F(CountsJudgeTest, OtherBranchExcusesFigures_OnlyWhileItLasts) {
    scenario += " rejects-valid:1@33.4+10x25";
    const Figure all_lost{Surface::kHeadline, Counted::kAttestations, 34, 37, 8, 0};
    show(43, all_lost);
    EXPECT_EQ(verdict(), "");
    show(48, all_lost);
    EXPECT_EQ(verdict(), "headline has too few attestations done");
}

TEST_F(CountsJudgeTest, SilenceFails) {
    std::erase_if(reading(kLastSlot).figures,
                  [](const Figure& one) { return one.surface == Surface::kGrid && one.first_slot == 58; });
    EXPECT_EQ(verdict(), "grid is silent");
    std::erase_if(reading(kLastSlot).figures, [](const Figure& one) { return one.surface == Surface::kEarnings; });
    EXPECT_EQ(verdict(), "earnings is silent");
    readings.clear();
    EXPECT_EQ(verdict(), "nothing was read");
}

TEST_F(CountsJudgeTest, CountersHaveEveryMiss_AndNoOther) {
    lose_attestations(36, 37);
    reading(kLastSlot).counters.back().value -= 1;
    EXPECT_EQ(verdict(), "metrics count too few missed attestations");
    reading(kLastSlot).counters.back().value += 1;
    count_misses(Counted::kBlocks, 1);
    EXPECT_EQ(verdict(), "metrics count too many blocks");
}

TEST_F(CountsJudgeTest, UndisturbedInstanceCountsEveryMissItself) {
    lose_attestations(36, 37);
    for (const std::uint64_t slot : {kFirstSlot, kLastSlot}) readings.push_back({slot, 1, {}, reading(kFirstSlot).counters});
    EXPECT_EQ(verdict(), "metrics count too few missed attestations");
    scenario += " node-down:2@34+6";
    EXPECT_EQ(verdict(), "");
}

TEST_F(CountsJudgeTest, SummariesAgreeWithTheChain) {
    for (const std::uint64_t slot : {44U, 45U})
        reading(slot).summaries.push_back({Surface::kHeadline, "The validators are missing duties"});
    reading(43).summaries.push_back({Surface::kValidatorPage, "The validators are working"});
    EXPECT_EQ(verdict(), "");
    reading(46).summaries = reading(45).summaries;
    EXPECT_EQ(verdict(), "headline reports a loss that the chain lacks");
    lose_attestations(36, 46);
    EXPECT_EQ(verdict(), "validator page hides an outage");
}

TEST_F(CountsJudgeTest, LostPayloadIsNotifiedOnce) {
    recording.slots[40].lacks_payload = true;
    count_misses(Counted::kPayloads, 1);
    EXPECT_EQ(verdict(), "lost payload is not notified");
    notify("The block of slot 40 was missed.");
    EXPECT_EQ(verdict(), "notification mistakes a payload for its block");
    recording.notifications.clear();
    notify("The block of slot 40 lacks its payload.");
    EXPECT_EQ(verdict(), "");
    notify("The block of slot 40 lacks its payload.", 1);
    EXPECT_EQ(verdict(), "second notification");
    scenario = "peers=4";
    EXPECT_EQ(verdict(), "");
}

TEST_F(CountsJudgeTest, ProposalIsDoneOnlyWithItsPayload) {
    recording.slots[40].lacks_payload = true;
    count_misses(Counted::kPayloads, 1);
    notify("The block of slot 40 lacks its payload.");
    Figure& proposed = show(48, {Surface::kEarnings, Counted::kBlocks, 40, 47, 1, 1});
    EXPECT_EQ(verdict(), "");
    proposed.duty = Counted::kProposals;
    EXPECT_EQ(verdict(), "earnings has too many proposals done");
}

TEST_F(CountsJudgeTest, OnlyLostProposalsAreNotified) {
    notify("The block of slot 40 was missed.");
    EXPECT_EQ(verdict(), "notification of a complete proposal");
    recording.notifications.clear();
    notify("The block of slot 41 was missed.");
    EXPECT_EQ(verdict(), "notification names no proposal of ours");
}

TEST_F(CountsJudgeTest, LostBlockNeedsNoNotification_IfNoNodeKnewTheEpoch) {
    recording.slots[40].has_block = false;
    count_misses(Counted::kBlocks, 1);
    EXPECT_EQ(verdict(), "lost block is not notified");
    scenario += " node-down:3@38+4";
    EXPECT_EQ(verdict(), "");
}

TEST_F(CountsJudgeTest, HungSignerMovesDutyWithinTwoSlots) {
    hang_signers("1");
    EXPECT_EQ(verdict(), "hung signer");
    recording.duty_changes.push_back({start_of(37), 1, true});
    EXPECT_EQ(verdict(), "hung signer");
    recording.duty_changes.back().time = start_of(36);
    EXPECT_EQ(verdict(), "");
}

TEST_F(CountsJudgeTest, SharedHangCostsOneTry_AndBlamesNeitherMachine) {
    hang_signers("3");
    recording.duty_changes = {{start_of(35), 1, true}, {start_of(38), 0, true}};
    warn(36, "the primary's machine");
    EXPECT_EQ(verdict(), "hung signer");
    warn(39, "both machines");
    EXPECT_EQ(verdict(), "");
    recording.reports.push_back({start_of(45), 0, {{"signer", "the secondary's machine"}}});
    EXPECT_EQ(verdict(), "hung signer");
    recording.reports.clear();
    recording.duty_changes.push_back({start_of(42), 1, true});
    EXPECT_EQ(verdict(), "hung signer");
}

TEST(CountsScenarios, AreValid) {
    const std::vector<SingleFault> all = counts_scenarios();
    EXPECT_EQ(all.size(), 24U + 241U);
    for (const SingleFault& one : all) {
        EXPECT_EQ(why_invalid(one.scenario), "") << one.name;
        EXPECT_TRUE(one.scenario.installed != 0 || one.scenario.is_cluster()) << one.name;
    }
}

}  // namespace
}  // namespace holdfast::world

// Goal: stored data reads back by period and by validator, nothing counts twice, the oldest data is deleted, and a file from an
// earlier release opens without loss.
#include "instance/earnings/earnings_file.hpp"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

#include "shared/storage/sqlite.hpp"
#include "tests/protector/temporary_directory.hpp"
#include "tests/shared/numbered.hpp"

namespace holdfast::instance {
namespace {

class EarningsFileTest : public testing::Test {
protected:
    // Validator 1 earns 100 Gwei, validator 2 loses 70 and misses 170.
    static AttestationIncome two_validators(std::uint64_t epoch) {
        return {{2, 1, 1, 1, 1, 0, 30, 50, 100, 50},
                {{ValidatorIndex{1}, {Epoch{epoch}, true, true, true, 100, 0}},
                 {ValidatorIndex{2}, {Epoch{epoch}, false, false, false, -70, 170}}}};
    }
    static void record(const EarningsFile& target, std::uint64_t epoch) {
        ASSERT_TRUE(target.add_attestations(Epoch{epoch}, two_validators(epoch)));
        ASSERT_TRUE(target.add_blocks(Epoch{epoch}, {{}, {}, true}));
    }
    Period read(std::uint64_t last, std::uint64_t count) const {
        return file.period({Epoch{last}, count, true}).value().value();
    }
    void execute(const std::string& sql) const {
        sqlite3* raw = nullptr;
        sqlite3_open(path.c_str(), &raw);
        const storage::DatabaseHandle handle{raw};
        ASSERT_TRUE(storage::execute(raw, sql.c_str()));
    }

    static duties::DutyOutcome missed(std::uint64_t slot, duties::DutyKind kind, std::vector<ValidatorIndex> validators,
                                      duties::MissedReason reason = duties::MissedReason::kNoQuorum) {
        return {Slot{slot}, kind, duties::DutyResult::kMissed, std::move(validators), reason, "p2 is down"};
    }
    Period duties_of(std::uint64_t first, std::uint64_t last, std::uint64_t newest) const {
        return file.period({Epoch{newest}, 0, true, true, Epoch{first}, Epoch{last}}).value().value();
    }

    static constexpr ValidatorIndex kOne{1};
    static constexpr ValidatorIndex kTwo{2};
    protector::TemporaryDirectory directory;
    std::string path = directory / "earnings.sqlite";
    EarningsFile file{path, Root{}, 1000};
    std::vector<PublicKey> keys{numbered<PublicKey>(1)};
};

TEST_F(EarningsFileTest, APeriodBeginsWithTheRecording) {
    EXPECT_FALSE(file.period({Epoch{9}, 225, true}).value());
    ASSERT_TRUE(file.add_keys(Epoch{10}, keys));
    EXPECT_FALSE(file.period({Epoch{9}, 225, true}).value());
    record(file, 10);
    record(file, 10);
    const Period period = read(12, 225);
    EXPECT_EQ(period.first, Epoch{10});
    ASSERT_EQ(period.records.size(), 1U);
    EXPECT_EQ(period.records[0].attestations, two_validators(10).totals);
    EXPECT_EQ(period.validators.at(1), (ValidatorTotals{ValidatorIndex{2}, 1, 0, 0, 0, {-70, 0, 0, 170}})) << "counted once";
}

TEST_F(EarningsFileTest, AReorgRemovesWhatDependsOnTheAbandonedBranch) {
    using duties::DutyKind;
    ASSERT_TRUE(file.add_keys(Epoch{10}, keys));
    for (const std::uint64_t epoch : {10U, 11U, 12U}) record(file, epoch);
    ASSERT_TRUE(file.add_outcomes({missed(385, DutyKind::kProposal, {kOne}), missed(395, DutyKind::kProposal, {kOne})}));
    ASSERT_TRUE(file.remove_after(Slot{390}));
    const Recording recording = file.add_keys(Epoch{14}, keys).value();
    EXPECT_THAT(recording.attestations, testing::ElementsAre(Epoch{10}));
    EXPECT_THAT(recording.blocks, testing::ElementsAre(Epoch{10}, Epoch{11}));
    const Period period = duties_of(10, 12, 12);
    EXPECT_EQ(period.validators.at(1), (ValidatorTotals{kTwo, 1, 0, 0, 0, {-70, 0, 0, 170}}));
    EXPECT_THAT(period.proposals, testing::ElementsAre(ProposalResult{Slot{385}, kOne, false}));
    EXPECT_EQ(period.misses.size(), 2U) << "the attestation of epoch 10, and the block of slot 385";
}

TEST_F(EarningsFileTest, AKeyCountsFromTheEpochInWhichItWasFirstLoaded) {
    ASSERT_TRUE(file.add_keys(Epoch{10}, keys));
    record(file, 10);
    keys.push_back(numbered<PublicKey>(2));
    const Recording recording = file.add_keys(Epoch{20}, keys).value();
    EXPECT_EQ(recording.first, Epoch{10});
    EXPECT_EQ(recording.keys.at(keys[0]), Epoch{10});
    EXPECT_EQ(recording.keys.at(keys[1]), Epoch{20});
    EXPECT_THAT(recording.attestations, testing::ElementsAre(Epoch{10}));
}

TEST_F(EarningsFileTest, OneValidator_WithBlockIncomeFromTwoAttempts) {
    ASSERT_TRUE(file.add_keys(Epoch{10}, keys));
    record(file, 10);
    ASSERT_TRUE(file.add_attestations(Epoch{12}, two_validators(12)));
    const ValidatorIndex one{1};
    ASSERT_TRUE(file.add_blocks(Epoch{12}, {{{Slot{97}, one, true, 5000}, {Slot{99}, one, false}}, {}, false}));
    EXPECT_EQ(file.of_validator(one, Epoch{12}).value().all->gaps, 2U);
    ASSERT_TRUE(file.add_blocks(Epoch{12}, {{{Slot{97}, one, true}}, {{one, -20}}, true}));
    const ValidatorIncome income = file.of_validator(one, Epoch{12}).value();
    EXPECT_EQ(income.all->income, (Income{200, 5000, -20, 0}));
    EXPECT_EQ(income.last_day->income, income.all->income);
    EXPECT_EQ(income.last_day->first, Epoch{10});
    EXPECT_EQ(income.last_day->gaps, 1U);
    EXPECT_THAT(income.attestations,
                testing::ElementsAre(two_validators(12).validators[0].result, two_validators(10).validators[0].result));
    EXPECT_THAT(income.proposals,
                testing::ElementsAre(ProposalResult{Slot{99}, one, false}, ProposalResult{Slot{97}, one, true, 5000}));
    EXPECT_EQ(read(12, 3).validators.at(0), (ValidatorTotals{one, 2, 2, 2, 1, income.all->income}));
    EXPECT_FALSE(file.of_validator(ValidatorIndex{3}, Epoch{12}).value().all);
}

TEST_F(EarningsFileTest, ValidatorsAreExactForADay_AndByWholeDaysBefore) {
    ASSERT_TRUE(file.add_keys(Epoch{100}, keys));
    for (const std::uint64_t epoch : {100U, 200U, 250U, 300U, 500U}) record(file, epoch);
    EXPECT_EQ(read(500, 225).validators.at(0).due, 2U);
    EXPECT_EQ(read(500, 225).validators_first, Epoch{276});
    EXPECT_EQ(read(500, 350).validators.at(0).due, 5U);
    EXPECT_EQ(read(500, 350).validators_first, Epoch{100});
    const ValidatorIncome income = file.of_validator(ValidatorIndex{1}, Epoch{500}).value();
    EXPECT_EQ(income.last_day->income.attestations, 200);
    EXPECT_EQ(income.all->income.attestations, 500);
}

TEST_F(EarningsFileTest, OldDaysAreDeleted) {
    const EarningsFile brief{path, Root{}, 225};
    ASSERT_TRUE(brief.add_keys(Epoch{100}, keys));
    for (const std::uint64_t epoch : {100U, 300U, 460U}) record(brief, epoch);
    const Period period = read(460, 1000);
    EXPECT_EQ(period.first, Epoch{225});
    EXPECT_EQ(period.records.size(), 2U);
    EXPECT_EQ(period.validators.at(0).due, 2U);
    EXPECT_EQ(file.of_validator(kTwo, Epoch{460}).value().misses.size(), 2U);
}

TEST_F(EarningsFileTest, AMissKeepsItsFirstReason_AndIsListedOnce) {
    using duties::DutyKind;
    ASSERT_TRUE(file.add_keys(Epoch{10}, keys));
    ASSERT_TRUE(file.add_outcomes({missed(325, DutyKind::kAttestation, {kTwo})}));
    ASSERT_TRUE(file.add_outcomes({missed(325, DutyKind::kAttestation, {kTwo}, duties::MissedReason::kTooLate)}));
    for (const std::uint64_t epoch : {10U, 11U, 12U}) record(file, epoch);
    ASSERT_TRUE(file.add_outcomes({missed(390, DutyKind::kAttestation, {kTwo})})) << "after the rewards";
    const DutyMiss first{Epoch{10}, Slot{325}, "attestation", "no_quorum", "p2 is down", {kTwo}};
    const DutyMiss unexplained{Epoch{11}, std::nullopt, "attestation", "", "", {kTwo}};
    const DutyMiss last{Epoch{12}, Slot{390}, "attestation", "no_quorum", "p2 is down", {kTwo}};
    EXPECT_THAT(duties_of(10, 12, 12).misses, testing::ElementsAre(first, unexplained, last));
    EXPECT_THAT(file.of_validator(kTwo, Epoch{12}).value().misses, testing::ElementsAre(last, unexplained, first));
    EXPECT_THAT(file.of_validator(kOne, Epoch{12}).value().misses, testing::IsEmpty());
}

TEST_F(EarningsFileTest, AnIncludedAttestationWithoutARewardIsNotMissed) {
    ASSERT_TRUE(file.add_keys(Epoch{10}, keys));
    ASSERT_TRUE(file.add_attestations(Epoch{10}, two_validators(10), {kTwo}));
    record(file, 11);
    for (const std::uint64_t last : {10U, 11U}) EXPECT_EQ(duties_of(10, last, 11).validators.at(1).included, 1U) << last;
    EXPECT_EQ(read(11, 2).records.at(0).attestations->included, 2U);
    EXPECT_THAT(duties_of(10, 10, 11).misses, testing::IsEmpty());
    EXPECT_TRUE(file.of_validator(kTwo, Epoch{11}).value().attestations.at(1).included());
}

TEST_F(EarningsFileTest, AProposalFollowsTheRecord_AndKeepsItsPayment) {
    using duties::DutyKind;
    ASSERT_TRUE(file.add_keys(Epoch{10}, keys));
    const beacon::Wei value = beacon::Wei{700'000'000'000} * 1'000'000'000 + 5;
    const auto payee = numbered<Address>(7);
    const auto done = [&](std::uint64_t slot) {
        return duties::DutyOutcome{Slot{slot}, DutyKind::kProposal, duties::DutyResult::kDone, {kOne}, {}, "", {value, payee}};
    };
    ASSERT_TRUE(file.add_outcomes(
        {done(320), missed(321, DutyKind::kEnvelope, {kOne}), done(321), missed(322, DutyKind::kProposal, {kOne})}));
    ASSERT_TRUE(file.add_blocks(Epoch{10}, {{{Slot{320}, kOne, true, 5000}, {Slot{321}, kOne, true, 4000}}, {}, true}));
    const Period period = duties_of(10, 10, 10);
    EXPECT_THAT(period.proposals, testing::ElementsAre(ProposalResult{Slot{320}, kOne, true, 5000, false, value, payee},
                                                       ProposalResult{Slot{321}, kOne, true, 4000, true, value, payee},
                                                       ProposalResult{Slot{322}, kOne, false}));
    EXPECT_EQ(period.validators.at(0), (ValidatorTotals{kOne, 0, 0, 3, 2, {0, 9000, 0, 0}, 1}));
    EXPECT_EQ(file.of_validator(kOne, Epoch{5000}).value().misses.size(), 2U) << "however old they are";
}

TEST_F(EarningsFileTest, ARewardRemovesAMissThatWasJudgedTooEarly) {
    using duties::DutyKind;
    ASSERT_TRUE(file.add_keys(Epoch{10}, keys));
    ASSERT_TRUE(
        file.add_outcomes({missed(325, DutyKind::kAttestation, {kOne, kTwo}), missed(326, DutyKind::kProposal, {kOne})}));
    ASSERT_TRUE(file.add_attestations(Epoch{10}, two_validators(10)));
    ASSERT_TRUE(file.add_blocks(Epoch{10}, {{{Slot{326}, kOne, true, 5000}}, {}, true}));
    const Period period = duties_of(10, 10, 10);
    EXPECT_THAT(period.misses,
                testing::ElementsAre(DutyMiss{Epoch{10}, Slot{325}, "attestation", "no_quorum", "p2 is down", {kTwo}}));
    EXPECT_EQ(period.validators.at(0).proposed, 1U);
}

TEST_F(EarningsFileTest, MissesWithoutValidatorsAreCounted) {
    ASSERT_TRUE(file.add_keys(Epoch{10}, keys));
    duties::DutyOutcome aggregates = missed(325, duties::DutyKind::kAggregation, {});
    aggregates.count = 3;
    ASSERT_TRUE(file.add_outcomes({aggregates, aggregates}));
    EXPECT_EQ(read(10, 1).miss_counts.at({"attestation-aggregation", "no_quorum"}), 3U);
    EXPECT_EQ(duties_of(10, 10, 10).misses.at(0).unnamed, 3U);
}

TEST_F(EarningsFileTest, AnOutageTakesAboutTwoBytesForEachMiss) {
    ASSERT_TRUE(file.add_keys(Epoch{10}, keys));
    const std::uintmax_t empty = std::filesystem::file_size(path);
    std::vector<duties::DutyOutcome> outcomes;
    for (std::uint64_t slot = 0; slot < 32; ++slot) outcomes.push_back(missed(320 + slot, duties::DutyKind::kAttestation, {}));
    for (std::uint64_t i = 0; i < 100'000; ++i) outcomes[i % 32].validators.push_back(ValidatorIndex{20 * i});
    ASSERT_TRUE(file.add_outcomes(outcomes));
    EXPECT_LT(std::filesystem::file_size(path) - empty, 300'000U);
    EXPECT_EQ(duties_of(10, 10, 10).misses.at(31).validators, outcomes[31].validators);
}

// As on mainnet, genesis is at 12:00:23 UTC: the second date has the epochs 113 to 337.
TEST_F(EarningsFileTest, AnOldDateIsExact_AndOtherRangesSayWhatTheyAdd) {
    file = EarningsFile{path, Root{}, 1000, {WallTime{std::chrono::seconds{1'606'824'023}}}};
    ASSERT_TRUE(file.add_keys(Epoch{100}, keys));
    for (const std::uint64_t epoch : {112U, 113U, 224U, 225U, 337U, 338U, 900U}) record(file, epoch);
    EXPECT_EQ(duties_of(113, 337, 900).validators.at(0).due, 4U);
    EXPECT_THAT(duties_of(113, 337, 900).added, testing::IsEmpty());
    const Period part = duties_of(200, 300, 900);
    EXPECT_EQ(part.validators.at(0).due, 4U);
    EXPECT_EQ(part.misses.size(), 4U);
    EXPECT_THAT(part.added, testing::ElementsAre(EpochRange{Epoch{113}, Epoch{199}}, EpochRange{Epoch{301}, Epoch{337}}));
}

// tests/upgrade opens a file of version 1 that a release wrote.
TEST_F(EarningsFileTest, Version1IsMigrated_AndItsDaysKeepTheirEpochs) {
    ASSERT_TRUE(file.add_keys(Epoch{230}, keys));
    execute(
        "DROP TABLE days; DROP TABLE payments; DROP TABLE duty_misses; ALTER TABLE loaded_keys DROP COLUMN validator;"
        "ALTER TABLE proposals DROP COLUMN recorded; ALTER TABLE proposals DROP COLUMN payload_missed; PRAGMA user_version = 1;"
        "INSERT INTO attestation_epochs VALUES (230,1,1,1,1,1,0,100,25,50,25), (340,1,0,0,0,0,0,-70,25,50,25);"
        "INSERT INTO validator_days VALUES (1,1,5,2,1,30,170); INSERT INTO proposals VALUES (230,7360,1,1,5000)");
    file = EarningsFile{path, Root{}, 1000, {WallTime{std::chrono::seconds{1'606'824'023}}}};
    for (const std::uint64_t epoch : {339U, 341U, 900U}) record(file, epoch);
    const Period old = duties_of(230, 337, 900);
    EXPECT_EQ(old.validators.at(0), (ValidatorTotals{kOne, 3, 2, 1, 1, {130, 5000, 0, 170}})) << "with the backfilled epoch";
    EXPECT_THAT(old.added, testing::ElementsAre(EpochRange{Epoch{338}, Epoch{340}}));
    EXPECT_EQ(duties_of(341, 562, 900).validators.at(0).due, 1U);
    const IncomeSummary all = file.of_validator(kOne, Epoch{900}).value().all.value();
    EXPECT_EQ(all.first, Epoch{230});
    EXPECT_EQ(all.income, (Income{330, 5000, 0, 170}));
}

// tests/upgrade opens a file that release 46d078f wrote.
TEST_F(EarningsFileTest, Version0IsMigrated_AndLaterEpochsAreBackfilled) {
    execute(
        "CREATE TABLE chain (root BLOB NOT NULL); INSERT INTO chain VALUES (zeroblob(32));"
        "CREATE TABLE epochs (epoch INTEGER PRIMARY KEY, value, due, included, distance_sum, source, target, head, all_due,"
        " all_included, all_distance_sum, all_source, all_target, all_head);"
        "INSERT INTO epochs VALUES (7, 9000, 6, 5, 4, 3, 2, 1, 60, 50, 40, 30, 20, 10)");
    const EpochRecord old{Epoch{7}, {6, 5, 4, 3, 2, 1}, {60, 50, 40, 30, 20, 10}, 9000};
    EXPECT_THAT(file.period({std::nullopt, 225, true}).value()->records, testing::ElementsAre(old));
    const Recording recording = file.add_keys(Epoch{20}, keys).value();
    EXPECT_EQ(recording.first, Epoch{8});
    EXPECT_EQ(recording.keys.at(keys[0]), Epoch{8});
    record(file, 8);
    EXPECT_EQ(read(18, 225).records.front(), old);
    execute("INSERT OR REPLACE INTO epochs VALUES (9,0,1,1,1,1,1,1,1,1,1,1,1,1)");  // as the old release does after a rollback
}

TEST_F(EarningsFileTest, FilesThatAreNotOursAreRefused) {
    record(file, 1);
    EXPECT_THAT(EarningsFile(path, numbered<Root>(1), 10).add_keys(Epoch{}, keys).error().message,
                testing::HasSubstr("belongs to another chain"));
    execute("PRAGMA user_version = 3");
    EXPECT_THAT(file.add_keys(Epoch{}, keys).error().message, testing::HasSubstr("newer release"));
    std::ofstream{path} << std::string(4096, 'x');
    EXPECT_THAT(file.period({Epoch{1}, 1, false}).error().message, testing::HasSubstr(path));
}

}  // namespace
}  // namespace holdfast::instance

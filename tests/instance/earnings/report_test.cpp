// Goal: every form of the report shows the income, and none passes over a gap.
#include "instance/earnings/report.hpp"

#include <gmock/gmock.h>

#include "instance/earnings/report_figures.hpp"

namespace holdfast::instance {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

constexpr validator::AttestationCounts kPerfect{100, 100, 100, 100, 100, 100};

// 100 validators that can earn 54,000 Gwei each. An absent one pays 40,000.
EpochRecord epoch_with(std::uint64_t epoch, std::uint64_t absent = 0) {
    const std::uint64_t n = 100 - absent;
    EpochRecord record{Epoch{epoch}, {100, n, n, n, n, n}, kPerfect};
    const std::int64_t reward = 5'400'000 - 94'000 * static_cast<std::int64_t>(absent);
    record.attestations = AttestationTotals{100, n, n, n, n, 0, reward, 1'400'000, 2'600'000, 1'400'000};
    record.blocks_complete = true;
    return record;
}

Report report_of(std::uint64_t first, std::uint64_t last, std::vector<EpochRecord> records) {
    return {Period{Epoch{first}, Epoch{last}, std::move(records), {}, Epoch{first}},
            {WallTime{std::chrono::seconds{1'800'000'000}}}};
}

TEST(EarningsReport, ShowsIncomeBySource) {
    EpochRecord second = epoch_with(8, 10);
    second.proposals_due = 2;
    second.proposed = 1;
    second.proposal_reward = 40'000'000;
    second.sync_reward = -1000;
    const Report report = report_of(7, 8, {epoch_with(7), second});
    const std::string text = report_text(report);
    EXPECT_THAT(text, testing::StartsWith("0.049859 ETH earned (epochs 7 to 8, from 2027-01-15 08:44 UTC)\n"));
    EXPECT_THAT(text, HasSubstr("Attestations earned 91.29 % of the maximum; the network average is 100.00 %."));
    EXPECT_THAT(text, HasSubstr("execution-layer fees and builder payments are not included"));
    EXPECT_THAT(text, ContainsRegex("block proposals \\(1 of 2\\) +0.040000"));
    EXPECT_THAT(text, ContainsRegex("attestations in the chain +95.00 % +100.00 %"));
    EXPECT_THAT(text,
                HasSubstr("  8 (2027-01-15 08:51 UTC): 90 of 100 attestations included, 90 with the correct head, 0.000940"));
    EXPECT_THAT(text, Not(HasSubstr("  7 (")));
    EXPECT_THAT(report_csv(report), HasSubstr("\n8,2027-01-15 08:51:12,100,0.9000,1.000,0.9000,0.9000,0.9000,940000,"
                                              "1.0000,1.000,1.0000,1.0000,1.0000,0,44459000,4460000,40000000,-1000,2,1,0\n"));
    EXPECT_EQ(report_page(report).overall_status, page::PageStatus::kNotice);
    EXPECT_EQ(report_page(report_of(7, 7, {epoch_with(7)})).overall_status, page::PageStatus::kGood);
    EXPECT_EQ(headline_text(*report_of(7, 7, {epoch_with(7, 100)}).period), "0.004000 ETH lost");
}

TEST(EarningsReport, AProposalIsDoneOnlyWithItsPayload) {
    EpochRecord record = epoch_with(7);
    record.proposals_due = record.proposed = 3;
    record.payloads_missed = 1;
    Report report = report_of(7, 7, {record});
    report.period->validators.push_back({ValidatorIndex{1}, 1, 1, 3, 3, {}, 1});
    const page::Content page = report_page(report);
    EXPECT_EQ(page.overall_status, page::PageStatus::kNotice);
    for (const std::string& text : {report_text(report), selection_text(report), page.html}) {
        EXPECT_THAT(text, testing::AllOf(HasSubstr("2 of 3"), Not(HasSubstr("3 of 3")), HasSubstr("execution payload")));
    }
    EXPECT_THAT(report_csv(report), testing::EndsWith(",3,3,1\n"));
    EXPECT_THAT(validators_csv(report), testing::EndsWith(",3,3,0,1\n"));
}

TEST(EarningsReport, NoHeadlineClaimsAPercentageOverAGap) {
    const Report report = report_of(7, 13, {epoch_with(7), epoch_with(8), epoch_with(12)});
    const page::Content page = report_page(report);
    EXPECT_EQ(page.overall_status, page::PageStatus::kNotice);
    for (const std::string& text : {report_text(report), page.html}) {
        EXPECT_THAT(text, HasSubstr("0.016200 ETH earned, with 4 of 7 epochs missing"));
        EXPECT_THAT(text, HasSubstr("Gaps: epochs 9 to 11, epoch 13."));
        EXPECT_THAT(text, HasSubstr("Attestations in 3 of 7 epochs"));
        EXPECT_THAT(text, Not(HasSubstr("Attestations earned")));
    }
    const std::string picture = report_chart(report, 780);  // 100 pixels for each epoch
    EXPECT_THAT(picture, HasSubstr("<title>epoch 9: no data</title><rect class=\"gap\" x=\"260.0\""));
    EXPECT_THAT(picture, HasSubstr("\"ours\" points=\"60.0,56.0 110.0,56.0 210.0,56.0 260.0,56.0\""));
    EXPECT_THAT(picture, HasSubstr("\"ours\" points=\"560.0,56.0 610.0,56.0 660.0,56.0\""));
}

TEST(EarningsReport, UnknownValuesAreEmptyCells) {
    EpochRecord filled_in = epoch_with(7);
    filled_in.ours = filled_in.all = {};
    filled_in.blocks_complete = false;
    EpochRecord counted{Epoch{8}, kPerfect, kPerfect};
    counted.uncounted = 2;
    const Report report = report_of(7, 8, {filled_in, counted});
    EXPECT_THAT(report_csv(report), HasSubstr(",100,1.0000,,1.0000,1.0000,1.0000,0,,,,,,,,5400000,,,,,\n"));
    EXPECT_THAT(report_csv(report), HasSubstr(",102,,,,,,,1.0000,1.000,1.0000,1.0000,1.0000,,,,,,,,\n"));
    EXPECT_THAT(report_text(report), testing::StartsWith("Income is unknown"));
    EXPECT_THAT(report_text(report), HasSubstr("Not counted below: 2 attestations"));
}

// Of 54 parts the head has 14, without a penalty; source and target cost as much again.
TEST(EarningsReport, RecordsOfVersion0KeepTheirEstimates) {
    const EpochRecord old{Epoch{1}, {10, 10, 10, 10, 10, 0}, {1000, 1000, 1000, 1000, 1000, 500}, 10'000'000};
    EXPECT_DOUBLE_EQ(missed_gwei(old).value(), 10 * 10'000 * 14.0 / 54);
    EXPECT_DOUBLE_EQ(average_missed_gwei(old).value(), 10 * 10'000 * 7.0 / 54);
}

TEST(EarningsReport, OfManyValidatorsThoseThatMissedMostAreListed) {
    Report report = report_of(7, 7, {epoch_with(7)});
    for (std::uint64_t index = 0; index < 10'000; ++index) {
        report.period->validators.push_back({ValidatorIndex{index}, 1, 1, 0, 0, {54'000, 0, 0, index == 9000 ? 14'000 : 0}});
    }
    EXPECT_THAT(report_text(report), ContainsRegex("The 20 of 10,000 validators that missed most\n[^\n]*\n  9000 "));
    EXPECT_THAT(report_text(report), Not(HasSubstr("  9999 ")));
    EXPECT_THAT(report_text(report, true), HasSubstr("  9999 "));
    EXPECT_THAT(report_page(report).html, HasSubstr("<a href=\"validators/9000\">9000</a>"));
    EXPECT_THAT(validators_csv(report), HasSubstr("\n9000,7,7,1,1,14000,54000,54000,0,0,0,0,0,0\n"));
}

TEST(EarningsReport, LinksCoverTheEpochsOfThePage) {
    const std::string html = report_page(report_of(7, 8, {epoch_with(7), epoch_with(8)})).html;
    for (const std::string form : {"csv", "json", "svg"})
        EXPECT_THAT(html, HasSubstr("earnings?form=" + form + "&amp;first_epoch=7&amp;last_epoch=8"));
    EXPECT_THAT(html, HasSubstr("days=7\">Last 7 days"));
}

TEST(EarningsReport, MissesOfWhichOnlyCountsAreStoredAreNotHidden) {
    Report report = report_of(7, 7, {epoch_with(7)});
    report.period->validators.push_back({ValidatorIndex{1}, 9, 4, 1, 0});
    report.period->miss_counts[{"attestation", "no_quorum"}] = 2;
    EXPECT_THAT(report_text(report), HasSubstr("2  attestation: too few protectors approved in time"));
    EXPECT_THAT(report_text(report), HasSubstr("3  attestation: no reason was recorded"));
    EXPECT_THAT(report_page(report).html, HasSubstr("too few protectors approved in time"));
    EXPECT_THAT(report_json(report), HasSubstr("\"misses_not_listed\":6"));
}

TEST(EarningsReport, ALongPeriodIsDrawnInFewPoints) {
    EXPECT_LT(report_chart(report_of(0, 99'999, {epoch_with(5)})).size(), 120'000U);
    const Report empty;
    for (const std::string& text : {report_text(empty), report_page(empty).html, report_chart(empty)}) {
        EXPECT_THAT(text, HasSubstr(kNoEpochYet));
    }
}

}  // namespace
}  // namespace holdfast::instance

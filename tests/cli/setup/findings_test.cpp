// Goal: failures and their fixes are listed last.
#include "cli/setup/check/findings.hpp"

#include <gtest/gtest.h>

namespace holdfast::cli {
namespace {

TEST(Findings, FailuresComeLast_WithTheirFixes) {
    Findings findings;
    findings.fail("p1 does not respond", "systemctl start holdfast-protector@p1");
    findings.pass("the clock is right");
    findings.note("p1.pem expires in 20 days", "renew it");
    EXPECT_EQ(findings.text(),
              "ok     the clock is right\n"
              "note   p1.pem expires in 20 days\n       -> renew it\n"
              "WRONG  p1 does not respond\n       -> systemctl start holdfast-protector@p1\n"
              "\n1 problem found. Also note 1 warning: p1.pem expires in 20 days.\n");
    EXPECT_EQ(findings.failure_count(), 1U);
}

TEST(Findings, EffectsOfAProtectorOutage_AreNotCounted) {
    Findings findings;
    findings.fail("p1 does not respond", "start it");
    findings.explain_missing_quorum();
    findings.fail_without_quorum("nothing can be signed", "wait");
    EXPECT_EQ(findings.text(),
              "WRONG  p1 does not respond\n       -> start it\neffect nothing can be signed\n\n1 problem found.\n");
}

TEST(Findings, UnexplainedMissingQuorum_IsCounted) {
    Findings findings;
    findings.fail_without_quorum("the primary reaches no protector", "check its certificate");
    EXPECT_EQ(findings.failure_count(), 1U);
}

TEST(Findings, AWarningIsInTheLastLine) {
    Findings findings;
    findings.note("lighthouse.service is enabled", "disable it");
    findings.warn("a key has no deposit");
    EXPECT_TRUE(findings.text().ends_with(
        "\nNothing has failed, but note 2 warnings: lighthouse.service is enabled; a key has no deposit.\n"));
    EXPECT_EQ(findings.failure_count(), 0U);
}

TEST(Findings, LongWarning_LastLineOmitsItsDetail) {
    Findings findings;
    findings.warn("the secondary is not ready: according to the protectors, secondary was last seen 0.2 s ago");
    EXPECT_TRUE(findings.text().ends_with("note 1 warning: the secondary is not ready.\n"));
}

TEST(Findings, LongWarningOfAnInstance_LastLineHasMoreThanItsName) {
    Findings findings;
    findings.warn("primary: this version of Holdfast does not support fork heze at epoch 200; upgrade Holdfast before then");
    EXPECT_TRUE(
        findings.text().ends_with("warning: primary: this version of Holdfast does not support fork heze at epoch 200.\n"));
}

TEST(Findings, BesideAListedProblem_DoesNotDenyIt) {
    Findings findings;
    findings.note("the witness is down during the pause");
    findings.mention_listed_problems();
    EXPECT_TRUE(findings.text().ends_with("\nNothing has failed.\n"));
}

TEST(Findings, WithoutFailures_ReportsNoProblems) {
    Findings findings;
    findings.note("a membership change is in progress");
    EXPECT_EQ(findings.text(), "note   a membership change is in progress\n\nNo problems found.\n");
}

}  // namespace
}  // namespace holdfast::cli

// Goal: each state in which a validator cannot exit is reported with its own message before anything is signed.
#include "cli/exits/exit_rules.hpp"

#include <gmock/gmock.h>

namespace holdfast::cli {
namespace {

using testing::HasSubstr;

struct ExitRules : testing::Test {
    beacon::Validator validator{ValidatorIndex{5}, PublicKey{}, "active_ongoing", Epoch{10}};
    ExitFacts facts{Epoch{300}, 256, {}};

    void expect(ExitEligibility eligibility, const std::string& explanation) const {
        const ExitVerdict verdict = check_exit_eligibility(validator, facts);
        EXPECT_EQ(verdict.eligibility, eligibility) << verdict.explanation;
        EXPECT_THAT(verdict.explanation, HasSubstr(explanation));
    }
};

TEST_F(ExitRules, MayExitAfterTheCommitteePeriod) {
    expect(ExitEligibility::kEligible, "");
    EXPECT_EQ(check_exit_eligibility(validator, facts).earliest, Epoch{266});
    facts.now = Epoch{266};
    expect(ExitEligibility::kEligible, "");
    facts.now = Epoch{265};
    expect(ExitEligibility::kNotYet, "it may exit from epoch 266, and the current epoch is 265");
}

TEST_F(ExitRules, ConsolidationTargetMayExitWithAWarning) {
    validator.pays_out = true;
    EXPECT_EQ(exit_warnings(validator, facts), "");
    facts.leaving.consolidations = {{ValidatorIndex{4}, ValidatorIndex{5}}};
    expect(ExitEligibility::kEligible, "");
    EXPECT_THAT(exit_warnings(validator, facts), HasSubstr("validator 4 is being consolidated into validator 5"));
}

TEST_F(ExitRules, InactiveValidator) {
    validator.status = "pending_queued";
    expect(ExitEligibility::kIneligible, "not active yet (pending_queued)");
    validator.status = "withdrawal_possible";
    expect(ExitEligibility::kAlreadyExiting, "has already exited");
}

TEST_F(ExitRules, ExitingValidator) {
    facts.leaving.waiting = {ValidatorIndex{5}};
    expect(ExitEligibility::kAlreadyExiting, "is waiting for inclusion in a block");
    validator.status = "active_exiting";
    validator.exits = Epoch{305};
    validator.withdrawable = Epoch{561};
    expect(ExitEligibility::kAlreadyExiting,
           "its attestation duties end when epoch 305 begins, its balance can be withdrawn from epoch 561 on");
    facts.leaving.consolidations = {{ValidatorIndex{5}, ValidatorIndex{9}}};
    expect(ExitEligibility::kAlreadyExiting, "consolidated into validator 9");
    validator.status = "active_slashed";
    expect(ExitEligibility::kIneligible, "was slashed: it is exited automatically, in epoch 305");
}

TEST_F(ExitRules, PendingPartialWithdrawal) {
    facts.leaving.withdrawing = {ValidatorIndex{4}, ValidatorIndex{5}};
    expect(ExitEligibility::kNotYet, "has a pending partial withdrawal");
}

}  // namespace
}  // namespace holdfast::cli

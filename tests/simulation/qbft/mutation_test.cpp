// Goal: every QBFT rule is necessary. Disabling any single rule makes some run fail; with all rules enabled, none fails.
#include <gtest/gtest.h>

#include "distributed/rules.hpp"
#include "tests/simulation/disabled_rule.hpp"
#include "tests/simulation/qbft/world.hpp"

namespace holdfast::distributed::simulation {
namespace {

constexpr std::uint64_t kWorldsMax = 2000;

struct Mutation {
    Rule rule;
    const char* name;
    Scenario scenario;       // the scenario that exposes the mutation
    const char* expected;    // prefix of the expected failure
    std::uint64_t first{1};  // first seed; lower seeds are known not to fail
};

class Mutations : public testing::TestWithParam<Mutation> {};

TEST_P(Mutations, AreCaught) {
    const DisabledRule out{GetParam().rule};
    std::string failure;
    std::uint64_t seed = GetParam().first;
    while (failure.empty() && seed < GetParam().first + kWorldsMax) failure = run_world(seed++, GetParam().scenario).failure;
    EXPECT_TRUE(!failure.empty() && failure.starts_with(GetParam().expected)) << "'" << failure << "'";
    std::printf("%s: %s (seed %llu)\n", GetParam().name, failure.c_str(), static_cast<unsigned long long>(seed - 1));
}

#define MUTATION(rule, scenario, ...) \
    Mutation { Rule::rule, #rule, Scenario::scenario, __VA_ARGS__ }
INSTANTIATE_TEST_SUITE_P(
    Rules, Mutations,
    testing::Values(MUTATION(kOfThisInstance, kAllFaults, "", 430), MUTATION(kSignatureIsVerified, kAllFaults, ""),
                    MUTATION(kDistinctAuthors, kAllFaults, ""), MUTATION(kQuorumPrepares, kAllFaults, ""),
                    MUTATION(kQuorumCommits, kAllFaults, "", 240), MUTATION(kProposalNeedsChanges, kAllFaults, ""),
                    MUTATION(kValueIsChecked, kAllFaults, "validity"), MUTATION(kSilentAfterRestart, kAllFaults, "", 160),
                    MUTATION(kFollowsHigherRound, kAllFaults, "liveness"),
                    MUTATION(kDecisionIsShared, kAllFaults, "liveness", 740), MUTATION(kRoundEnds, kAllFaults, "liveness"),
                    MUTATION(kRoundBeginsTogether, kAllFaults, "liveness: the decision took"),
                    MUTATION(kSuspectIsSkipped, kDeadNode, "time"), MUTATION(kShareAfterRecord, kNoAgreement, "slashing")),
    [](const testing::TestParamInfo<Mutation>& mutation) { return std::string{mutation.param.name}; });
#undef MUTATION

static_assert(static_cast<int>(Rule::kLast) == 14, "a new rule needs a line above");

TEST(Mutations, AllRulesEnabled_NothingFails) {
    for (std::uint64_t seed = 1; seed <= 40; ++seed) EXPECT_EQ(run_world(seed, Scenario::kAllFaults).failure, "");
}

}  // namespace
}  // namespace holdfast::distributed::simulation

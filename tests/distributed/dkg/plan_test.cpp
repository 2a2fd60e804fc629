// Goal: a plan survives a round trip, its hash covers all of it, and only a node itself can change its identity.
#include "distributed/dkg/plan.hpp"

#include <gmock/gmock.h>

#include "tests/distributed/dkg/participants.hpp"

namespace holdfast::distributed {
namespace {

using testing::Contains;
using testing::HasSubstr;

std::string replaced(std::string text, const std::string& before, const std::string& after) {
    const std::size_t at = text.find(before);
    EXPECT_NE(at, std::string::npos) << before;
    return text.replace(at, before.size(), after);
}

struct Plan : testing::Test {
    const Participants all{4, 3, 2};
    const std::string text = render_plan(all.plan);

    static Problems problems_of(const std::string& text) {
        auto parsed = parse_plan(text, "plan.toml");
        return std::holds_alternative<Problems>(parsed) ? std::get<Problems>(parsed) : Problems{};
    }
};

TEST_F(Plan, RoundTrip) {
    const auto parsed = parse_plan(text, "plan.toml");
    ASSERT_TRUE(std::holds_alternative<CeremonyPlan>(parsed)) << std::get<Problems>(parsed).front();
    EXPECT_EQ(std::get<CeremonyPlan>(parsed), all.plan);
    const auto loose = parse_plan("# for us\n" + replaced(text, "threshold = 3", "threshold   =   3"), "plan.toml");
    EXPECT_EQ(plan_hash(std::get<CeremonyPlan>(loose)), plan_hash(all.plan));
}

TEST_F(Plan, EveryChange_AltersTheFingerprint) {
    for (const auto& [before, after] : std::vector<std::pair<std::string, std::string>>{
             {"threshold = 3", "threshold = 4"}, {"validators = 2", "validators = 3"}, {"\"A\"", "\"B\""}}) {
        const auto parsed = parse_plan(replaced(text, before, after), "plan.toml");
        ASSERT_TRUE(std::holds_alternative<CeremonyPlan>(parsed)) << std::get<Problems>(parsed).front();
        EXPECT_NE(fingerprint(plan_hash(std::get<CeremonyPlan>(parsed))), fingerprint(plan_hash(all.plan)));
    }
    EXPECT_EQ(fingerprint(plan_hash(all.plan)).size(), 39U);
}

TEST_F(Plan, ModifiedIdentity_IsRejected) {
    EXPECT_THAT(problems_of(replaced(text, ":3611", ":3999")), Contains(HasSubstr("the identity was modified")));
    const Participants others{5, 4, 2};
    CeremonyPlan forged = all.plan;
    forged.nodes[1].exchange = others.plan.nodes[1].exchange;
    EXPECT_THAT(problems_of(render_plan(forged)), Contains(HasSubstr("the identity was modified")));
}

TEST_F(Plan, InvalidSettings_AreReported) {
    EXPECT_THAT(problems_of(replaced(text, "threshold = 3", "threshold = 2")), Contains(HasSubstr("use more than half")));
    EXPECT_THAT(problems_of(replaced(text, "threshold = 3", "threshold = 5")), Contains(HasSubstr("5 of 4 is impossible")));
    EXPECT_THAT(problems_of(replaced(text, "gas-limit", "gas-limits")), Contains(HasSubstr("gas-limits: unknown setting")));
    EXPECT_THAT(problems_of(replaced(text, "0x10000910", "0x1000")), Contains(HasSubstr("fork-version: expected 0x and 8")));
    CeremonyPlan twice = all.plan;
    twice.nodes[2] = twice.nodes[0];
    EXPECT_THAT(problems_of(render_plan(twice)), Contains(HasSubstr("has the ENR key of another node")));
    EXPECT_THAT(problems_of(text.substr(text.find("[[node]]"))), Contains(HasSubstr("the [plan] table is missing")));
}

TEST_F(Plan, DepositAmountsAreWrittenOnlyIfChosenAndChangeTheHash) {
    EXPECT_THAT(text, testing::Not(HasSubstr("deposit-amounts")));
    CeremonyPlan chosen = all.plan;
    chosen.cluster.deposit_ether = {8, 8, 16};
    const std::string written = render_plan(chosen);
    EXPECT_EQ(std::get<CeremonyPlan>(parse_plan(written, "plan.toml")), chosen);
    EXPECT_NE(plan_hash(chosen), plan_hash(all.plan));
    EXPECT_THAT(problems_of(replaced(written, "[8, 8, 16]", "[64]")), Contains(HasSubstr("need --compounding")));
    for (const char* invalid : {"[]", "32", "[32.5]", "[-32]", "[\"32\"]"})
        EXPECT_THAT(problems_of(replaced(written, "[8, 8, 16]", invalid)), Contains(HasSubstr("a list of whole numbers")));
}

TEST_F(Plan, ZeroAddressesAreRefused) {
    CeremonyPlan zero = all.plan;
    zero.cluster.addresses.front() = {};
    EXPECT_THAT(problems_of(render_plan(zero)),
                testing::ElementsAre(HasSubstr("withdrawal: the zero address"), HasSubstr("fee-recipient: the zero address")));
}

TEST_F(Plan, Identities_OneOrSeveralInAFile) {
    const std::string both = render_identity(all.plan.nodes[0]) + render_identity(all.plan.nodes[1]);
    const auto parsed = parse_identities(both, "two.toml");
    ASSERT_TRUE(parsed) << parsed.error().message;
    EXPECT_EQ(parsed.value()[1], all.plan.nodes[1]);
    EXPECT_FALSE(parse_identities(replaced(both, "record = ", "index = 3\nrecord = "), "two.toml"));
}

}  // namespace
}  // namespace holdfast::distributed

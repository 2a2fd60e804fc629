// Goal: every step from one machine to 2 of 3 or 3 of 4 keeps quorums overlapping, and setup reports what each layout survives.
#include "cli/setup/growth/growth.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <bit>
#include <filesystem>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "cli/setup/advice.hpp"
#include "shared/protection/membership_change.hpp"
#include "tests/protector/temporary_directory.hpp"

namespace holdfast::cli {
namespace {

using protection::Cluster;
using protection::MembershipChange;
using testing::HasSubstr;

Cluster one_machine_cluster() {
    Cluster cluster;
    cluster.quorum = 1;
    cluster.members = {{"p1", "https://127.0.0.1:7701"}};
    return cluster;
}

GrowthClusters growth_to(std::vector<std::string> protectors, std::string witness) {
    return plan_growth(one_machine_cluster(), {{"10.0.1.1", "10.0.1.2", std::move(protectors), std::move(witness)}}).value();
}

// Tries all subsets of protectors. The smaller cluster's protectors are a prefix of the larger one's.
bool all_quorums_overlap(const Cluster& one, const Cluster& other) {
    for (unsigned a = 0; a < 1U << one.members.size(); ++a) {
        for (unsigned b = 0; b < 1U << other.members.size(); ++b) {
            const bool quorums = static_cast<std::size_t>(std::popcount(a)) >= one.quorum &&
                                 static_cast<std::size_t>(std::popcount(b)) >= other.quorum;
            if (quorums && (a & b) == 0) return false;
        }
    }
    return true;
}

TEST(PlanGrowth, ConsecutiveQuorumsOverlap_ButNotWithoutTheMiddleStep) {
    const GrowthClusters three = growth_to({}, "10.0.1.3");
    const GrowthClusters four = growth_to({"10.0.1.3", "10.0.1.4"}, "");
    EXPECT_EQ(std::pair(three.last.quorum, three.last.members.size()), std::pair(std::size_t{2}, std::size_t{3}));
    EXPECT_EQ(std::pair(four.last.quorum, four.last.members.size()), std::pair(std::size_t{3}, std::size_t{4}));
    for (const GrowthClusters& clusters : {three, four}) {
        EXPECT_TRUE(all_quorums_overlap(one_machine_cluster(), clusters.middle));
        EXPECT_TRUE(all_quorums_overlap(clusters.middle, clusters.last));
        EXPECT_FALSE(all_quorums_overlap(one_machine_cluster(), clusters.last));
    }
}

// Otherwise p1 could approve one message alone while p2 and the witness approve another.
TEST(PlanGrowth, TheFirstProtectorLeavesOneOfOneBeforeTwoOfThreeCanApprove) {
    const Cluster first = one_machine_cluster();
    const GrowthClusters clusters = growth_to({}, "10.0.1.3");
    EXPECT_FALSE(MembershipChange::follow({first}, clusters.last));
    MembershipChange in_middle{"p1", MembershipChange::follow({first}, clusters.middle).value()};
    EXPECT_TRUE(in_middle.votes_in(first.id()));
    EXPECT_FALSE(MembershipChange::follow(in_middle.memory(), clusters.last)) << "p2 has not joined yet";

    ASSERT_TRUE(in_middle.on_heard("p2"));
    MembershipChange in_last{"p1", MembershipChange::follow(in_middle.memory(), clusters.last).value()};
    EXPECT_FALSE(in_last.votes_in(first.id()));
    EXPECT_FALSE(in_last.may_serve_rejoin(clusters.last.id(), "p3")) << "p2 has not sent its records yet";
    ASSERT_TRUE(in_last.on_told("p2", MembershipChange::Stage::kAgreeing));
    EXPECT_TRUE(in_last.may_serve_rejoin(clusters.last.id(), "p3"));
}

TEST(PlanGrowth, APairDoesNotGrowAgain) {
    const auto again = plan_growth(growth_to({}, "10.0.1.3").last, {{"10.0.1.1", "10.0.1.2", {"10.0.1.3", "10.0.1.4"}}});
    ASSERT_FALSE(again);
    EXPECT_THAT(again.error().message, HasSubstr("this one is 2 of 3"));
}

TEST(PlanGrowth, OnOneHost_TheNewProtectorsNeedAnotherPort) {
    GrowthPlan plan{{"127.0.0.2", "127.0.0.3", {}, "127.0.0.4"}};
    const auto refused = plan_growth(one_machine_cluster(), plan);
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().message, HasSubstr("choose another port with --protector-port"));
    plan.protector_port = 7702;
    EXPECT_TRUE(plan_growth(one_machine_cluster(), plan));
}

TEST(SecondaryTimes, MustFitInASlot) {
    const protector::TemporaryDirectory directory;
    std::filesystem::create_directories(directory / "");
    const std::string file = directory / "primary.toml";
    std::ofstream{file} << "graffiti = 'ours'\n";
    EXPECT_TRUE(check_secondary_times(file, std::chrono::seconds{12}));
    const auto refused = check_secondary_times(file, std::chrono::seconds{2});
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().message, HasSubstr("may take 2300 ms, but a slot lasts 2000 ms"));
    std::ofstream{file} << "polls-to-suspect = 2\n";
    EXPECT_TRUE(check_secondary_times(file, std::chrono::seconds{2}));
}

TEST(DescribeExit, ShowsTheEndOfTheLog) {
    const protector::TemporaryDirectory directory;
    const Layout layout{directory / "root"};
    const Services services{layout, StartMethod::kBackground};
    const std::string log = services.log_location("secondary");
    EXPECT_EQ(services.describe_exit("secondary"), "see " + log);
    std::filesystem::create_directories(layout.logs());
    std::ofstream{log} << "1\n2\n3\n4\n\n5\n6\n";
    EXPECT_EQ(services.describe_exit("secondary"), "see " + log + ", which ends with:\n  2\n  3\n  4\n  5\n  6");
}

TEST(SetupAdvice, NamesTheLimitOfTwoSites) {
    EXPECT_THAT(describe_fault_tolerance(3), HasSubstr("two sites cannot survive the loss of either one"));
    EXPECT_THAT(describe_fault_tolerance(4), HasSubstr("two sites cannot survive the loss of either one"));
}

TEST(SetupAdvice, CommandsForASystemInstallationUseSudo) {
    const std::string text = next_steps({}, "primary");
    for (const char* command : {"sudo holdfast validators\n", "sudo holdfast status\n", "sudo holdfast check\n"}) {
        EXPECT_THAT(text, HasSubstr(command));
    }
}

}  // namespace
}  // namespace holdfast::cli

// Goal: the single points of failure that setup and `holdfast check` name follow from the configuration.
#include "cli/setup/check/fault_tolerance.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace holdfast::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

constexpr const char* kLocal = "http://127.0.0.1:5052";

Deployment pair_with(const std::vector<std::string>& primary, const std::vector<std::string>& secondary,
                     std::uint64_t threshold = 0) {
    return {{"10.0.0.1", "10.0.0.2", "10.0.0.3"}, 2, {{"10.0.0.1", primary, threshold}, {"10.0.0.2", secondary, threshold}}};
}

TEST(FaultTolerance, PairWithOwnNodes_HasNone) {
    EXPECT_THAT(single_points_of_failure(pair_with({kLocal}, {kLocal})), IsEmpty());
}

TEST(FaultTolerance, ClientBugs_DependOnNodesAndThreshold) {
    using testing::HasSubstr;
    const std::vector<std::string> two{"http://10.0.0.1:5052", "http://10.0.0.2:5052"};
    const std::vector<std::string> three{two[0], two[1], "http://10.0.0.3:5052"};
    Deployment own = pair_with({kLocal}, {kLocal});
    EXPECT_THAT(describe_client_bugs(own), HasSubstr("until you decide; three nodes of different"));
    EXPECT_THAT(describe_client_bugs(pair_with(two, two, 2)), HasSubstr("until you decide"));
    EXPECT_THAT(describe_client_bugs(pair_with(three, three)), HasSubstr("is outvoted"));
    EXPECT_THAT(describe_client_bugs(pair_with(two, two, 1)), HasSubstr("the validators follow"));
    EXPECT_THAT(describe_client_bugs(pair_with({kLocal}, {two[0]})), HasSubstr("the validators follow"));
    own.instances.back().may_hold = false;
    EXPECT_THAT(describe_client_bugs(own), HasSubstr("the validators follow"));
    own.instances.pop_back();
    EXPECT_THAT(describe_client_bugs(own), HasSubstr("the validators follow"));
}

TEST(FaultTolerance, BothNodesRequired_NeitherMachineMayFail) {
    const std::vector<std::string> both{"http://10.0.0.1:5052", "http://10.0.0.2:5052"};
    EXPECT_THAT(single_points_of_failure(pair_with(both, both)), ElementsAre("the machine 10.0.0.1", "the machine 10.0.0.2"));
    EXPECT_THAT(single_points_of_failure(pair_with(both, both, 1)), IsEmpty());
}

TEST(FaultTolerance, LoopbackNodeThatTheOtherInstanceUses_IsTheSameNode) {
    EXPECT_THAT(single_points_of_failure(pair_with({kLocal}, {"http://10.0.0.1:5052"})), ElementsAre("the machine 10.0.0.1"));
}

TEST(FaultTolerance, SharedServers_AreNamedWithoutTheirSecrets) {
    const std::vector<std::string> provider{"https://user:secret@provider.example/key"};
    EXPECT_THAT(single_points_of_failure(pair_with(provider, provider)), ElementsAre("the beacon node provider.example:443"));
    Deployment deployment = pair_with({kLocal}, {kLocal});
    for (DeployedInstance& instance : deployment.instances) instance.remote_signers = {"https://signer:9000"};
    EXPECT_THAT(single_points_of_failure(deployment), ElementsAre("the remote signer signer:9000"));
}

TEST(FaultTolerance, AllNodesOnOneOtherMachine_NamesThatMachine) {
    EXPECT_THAT(single_points_of_failure(pair_with({"http://10.0.0.9:5052"}, {"http://10.0.0.9:5051"})),
                ElementsAre("the machine 10.0.0.9"));
}

TEST(FaultTolerance, TwoProtectorsOnOneMachine_NamesThatMachine) {
    Deployment deployment = pair_with({kLocal}, {kLocal});
    deployment.protector_hosts.back() = "10.0.0.2";
    EXPECT_THAT(single_points_of_failure(deployment), ElementsAre("the machine 10.0.0.2"));
}

TEST(FaultTolerance, OneMachine_NeedsTheNodesOfItsThreshold) {
    Deployment deployment{{"127.0.0.1"}, 1, {{"127.0.0.1", {kLocal, "http://fallback:5052"}}}};
    EXPECT_THAT(single_points_of_failure(deployment),
                ElementsAre("this machine", "the beacon node 127.0.0.1:5052", "the beacon node fallback:5052"));
    deployment.instances.front().threshold = 1;
    EXPECT_THAT(single_points_of_failure(deployment), ElementsAre("this machine"));
}

}  // namespace
}  // namespace holdfast::cli

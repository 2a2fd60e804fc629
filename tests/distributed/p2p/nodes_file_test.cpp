// Goal: nodes.toml survives a round trip, and every problem in it is reported. Method: placeholder certificates; tests/cli
// covers valid ones.
#include "distributed/p2p/nodes_file.hpp"

#include <gmock/gmock.h>

#include "tests/distributed/dealt.hpp"

namespace holdfast::distributed {
namespace {

using testing::AllOf;
using testing::Contains;
using testing::HasSubstr;

std::string plain(std::size_t index, const std::string& url) {
    return "[[node]]\nindex = " + std::to_string(index) + "\nurl = \"" + url + "\"\n";
}

Problems problems_of(const std::string& text) {
    auto parsed = parse_nodes(text, "nodes.toml");
    return std::holds_alternative<Problems>(parsed) ? std::get<Problems>(parsed) : Problems{};
}

TEST(NodesFile, RoundTrip) {
    const std::vector<ClusterNode> nodes{{0, {"https://10.0.0.1:3610"}, "-----BEGIN CERTIFICATE-----\nx\n", NodeSignature{{7}}},
                                         {1, {"https://a:1", "https://b:1"}, "y\n", NodeSignature{{8}}, true}};
    const auto parsed = parse_nodes(render_nodes(nodes), "nodes.toml");
    ASSERT_TRUE(std::holds_alternative<std::vector<ClusterNode>>(parsed)) << std::get<Problems>(parsed).front();
    EXPECT_EQ(std::get<0>(parsed), nodes);
}

TEST(NodesFile, IdentityFiles_CanBeConcatenatedInAnyOrder) {
    const auto parsed = parse_nodes(plain(1, "http://127.0.0.1:2") + plain(0, "http://127.0.0.1:1/"), "nodes.toml");
    ASSERT_TRUE(std::holds_alternative<std::vector<ClusterNode>>(parsed));
    EXPECT_EQ(std::get<0>(parsed)[0].urls.front(), "http://127.0.0.1:1");
}

TEST(NodesFile, MalformedFile_EveryProblemIsReported) {
    const Problems problems = problems_of("[[node]]\nindex = -1\nurl = \"http://10.0.0.1:1\"\n" +
                                          std::string{"[[node]]\nindex = 1\nurl = \"https://a:1\"\nport = 2\n"});
    EXPECT_THAT(problems, Contains(HasSubstr("node table 1: index: expected a number from 0 to 255")));
    EXPECT_THAT(problems, Contains(AllOf(HasSubstr("node table 1: url:"), HasSubstr("only on loopback"))));
    EXPECT_THAT(problems, Contains(HasSubstr("node table 2: port: unknown setting")));
    EXPECT_THAT(problems, Contains(HasSubstr("node table 2: certificate: required for an https URL")));
    EXPECT_THAT(problems_of("[[node]]\nindex = 0\nurl = [\"https://a:1\", \"https://b:2\"]\n"),
                Contains(HasSubstr("both URLs must have the same port")));
    EXPECT_THAT(problems_of("[[node"), Contains(HasSubstr("nodes.toml line 1")));
    EXPECT_THAT(problems_of(plain(0, "http://127.0.0.1:1") + "fault-model = \"lie\"\n"),
                Contains(HasSubstr("node table 1: fault-model: expected \"crash\"")));
    EXPECT_THAT(problems_of(""), Contains(HasSubstr("expected at least one [[node]] table")));
}

TEST(NodesFile, MismatchWithTheLock_IsReported) {
    const DealtCluster cluster = deal(3, 2, 1);
    const std::vector<ClusterNode> nodes{{0, {"http://127.0.0.1:1"}, "", {}},
                                         {0, {"http://127.0.0.1:1"}, "", {}},
                                         {3, {"http://127.0.0.1:3"}, "", {}},
                                         {2, {"https://a:1"}, "no certificate", {}, true}};
    const Problems problems = check_nodes(nodes, cluster.lock);
    EXPECT_THAT(problems, Contains("node 0 appears twice"));
    EXPECT_THAT(problems, Contains("node 0: its URL http://127.0.0.1:1 appears twice"));
    EXPECT_THAT(problems, Contains("node 1 is missing"));
    EXPECT_THAT(problems, Contains("node 3: the lock only has nodes 0 to 2"));
    EXPECT_THAT(problems, Contains(HasSubstr("node 2: certificate: not a PEM certificate")));
    EXPECT_THAT(problems, Contains("node 2: all nodes must use the same URL scheme, http or https"));
    EXPECT_THAT(problems, Contains("node 2: fault-model must be the same on all nodes"));
}

TEST(NodesFile, CrashFaultModel_QuorumIsAMajority) {
    std::vector<ClusterNode> nodes(5);
    EXPECT_EQ(quorum_of(nodes), 4U);
    for (ClusterNode& node : nodes) node.crashes_only = true;
    EXPECT_EQ(quorum_of(nodes), 3U);
}

}  // namespace
}  // namespace holdfast::distributed

// Goal: a node's view of its peers survives a JSON round trip, and problems are reported.
#include "distributed/p2p/nodes_view.hpp"

#include <gmock/gmock.h>

namespace holdfast::distributed {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

NodesView healthy_view() {
    NodesView view{.cluster = Root{{9}}, .me = 1, .threshold = 3, .nodes = std::vector<NodeView>(4)};
    for (NodeView& node : view.nodes) {
        node.heard = node.reached = true;
        node.version = "1.0 \"x\"";
        node.reaches = {0, 1, 2, 3};
        node.quorum = 3;
    }
    view.nodes[0].clock_ahead = 3ms;
    view.nodes[2].clock_ahead = -20us;
    view.nodes[2].round_trip = 1ms;
    return view;
}

std::string first_problem(const NodesView& view) {
    const auto problems = node_problems(view);
    return problems.empty() ? "" : problems.front().message;
}

TEST(NodesView, Json_RoundTrips) {
    EXPECT_EQ(parse_nodes_view(render_nodes_view(healthy_view())).value(), healthy_view());
    EXPECT_FALSE(parse_nodes_view(R"({"me": 4, "nodes": []})"));
}

TEST(NodesView, UnavailableNodes_AreReported) {
    NodesView view = healthy_view();
    EXPECT_EQ(first_problem(view), "");
    view.nodes[2].heard = false;
    EXPECT_THAT(first_problem(view), HasSubstr("node 2 cannot sign: unresponsive"));
    EXPECT_FALSE(node_problems(view).front().stops);
    view.nodes[3].doubled = true;
    EXPECT_THAT(first_problem(view), HasSubstr("only 2 of 4 nodes can sign, and 3 are needed"));
    EXPECT_TRUE(node_problems(view).front().stops);
}

// The signature threshold is two, but the consensus quorum is three.
TEST(NodesView, ThresholdWithoutQuorum_IsReported) {
    NodesView view = healthy_view();
    view.threshold = 2;
    view.nodes[2].heard = view.nodes[3].heard = false;
    EXPECT_THAT(first_problem(view), HasSubstr("only 2 of 4 nodes can sign, and 3 are needed"));
    for (NodeView& node : view.nodes) node.quorum = 2;
    EXPECT_FALSE(node_problems(view).front().stops);
}

TEST(NodesView, LargeClockOffset_IsReported) {
    NodesView view = healthy_view();
    view.nodes[0].clock_ahead = -700ms;
    EXPECT_THAT(first_problem(view), HasSubstr("the clock of node 0 is 700 ms behind ours"));
    view.nodes[0].round_trip = 500ms;  // the true offset may be only 450 ms
    EXPECT_EQ(first_problem(view), "");
}

TEST(NodesView, OtherVersionOrFaultModel_IsReported) {
    NodesView view = healthy_view();
    view.nodes[0].quorum = 4;
    EXPECT_THAT(first_problem(view), HasSubstr("node 0 uses a consensus quorum of 4, but this node uses 3"));
    view.nodes[0].quorum = 0;  // it was not heard yet
    EXPECT_EQ(first_problem(view), "");
    view.nodes[0].heard = false;
    view.nodes[0].foreign = true;
    EXPECT_EQ(parse_nodes_view(render_nodes_view(view)).value(), view);
    EXPECT_THAT(first_problem(view), HasSubstr("node 0 runs a release of Holdfast with a different frame format"));
    EXPECT_EQ(node_problems(view).size(), 1U);
}

// The views of four ready nodes that all hear each other.
std::vector<NodesView> ready_views() {
    std::vector<NodesView> views(4, healthy_view());
    for (std::size_t me = 0; me < views.size(); ++me) {
        views[me].me = me;
        for (NodeView& node : views[me].nodes) {
            node.readiness = Readiness{};
            node.hears = {0, 1, 2, 3};
        }
    }
    return views;
}

TEST(NodesView, ReadinessAndParticipation_SurviveJson) {
    NodesView view = ready_views()[1];
    view.nodes[0].readiness = Readiness{.obstacles = 0x8006, .joining = true, .duties_failing = true};
    view.nodes[2].outbound_only = view.nodes[2].idle = true;
    view.nodes[2].participation[3] = {7, 5};
    EXPECT_EQ(parse_nodes_view(render_nodes_view(view)).value(), view);
}

TEST(NodesView, UnreadyDeafAndIdleNodes_DoNotCount) {
    NodesView view = ready_views()[1];
    EXPECT_EQ(view.signers(), 4U);
    view.nodes[1].readiness->add(Obstacle::kProtectors);
    EXPECT_EQ(first_problem(view), "node 1 cannot sign: no quorum of protectors");
    view.nodes[2].hears = {0, 3};
    view.nodes[3].idle = true;
    EXPECT_EQ(view.obstacle(2), "it does not receive the messages of node 1");
    EXPECT_EQ(view.signers(), 1U);
}

TEST(NodesView, Relay_IsClaimedOnlyIfAPeerHasARoute) {
    NodesView view = healthy_view();
    view.nodes[2].reached = false;
    EXPECT_THAT(first_problem(view), HasSubstr("other nodes relay our messages"));
    view.nodes[3].reached = false;
    for (NodeView& node : view.nodes) node.reaches.erase(3);
    EXPECT_EQ(view.obstacle(3), "it does not receive the messages of node 1");
    for (const NodeProblem& problem : node_problems(view))
        EXPECT_THAT(problem.message, testing::Not(HasSubstr("node 3 has no")));
}

TEST(NodesView, TooFewRelays_AreReported) {
    NodesView view = ready_views()[0];
    view.nodes[2].reaches = view.nodes[3].reaches = {0, 1};
    EXPECT_EQ(first_problem(view), "");
    view.nodes[1].reaches = view.nodes[2].reaches = view.nodes[3].reaches = {0};
    EXPECT_EQ(first_problem(view), "node 1: it signs with node 2 only while a third node relays their messages");
    EXPECT_EQ(view.signers(), 4U);
}

TEST(ClusterSummary, OneIsolatedNode_DoesNotDecide) {
    std::vector<NodesView> views = ready_views();
    for (std::size_t node = 0; node < 3; ++node) views[node].nodes[3].heard = views[3].nodes[node].heard = false;
    const ClusterSummary summary = summarize(views, 4);
    EXPECT_EQ(summary.signers, 3U);
    EXPECT_THAT(summary.obstacles, testing::ElementsAre("", "", "", "unresponsive"));
    EXPECT_EQ(summarize({}, 4).signers, 0U);
}

TEST(ClusterSummary, IdleNodes_CannotVouchForEachOther) {
    std::vector<NodesView> views = ready_views();
    for (const std::size_t me : {0U, 1U}) views[me].nodes[2].idle = views[me].nodes[3].idle = true;
    EXPECT_EQ(summarize(views, 4).signers, 2U);
}

TEST(ClusterSummary, ViewsWithoutReadiness_DoNotHideAnUnreadyNode) {
    std::vector<NodesView> views{healthy_view(), healthy_view(), ready_views()[2]};
    views[0].me = 0;
    views[2].nodes[3].readiness->add(Obstacle::kBeaconNodes);
    EXPECT_EQ(summarize(views, 4).signers, 3U);
    views.pop_back();
    EXPECT_EQ(summarize(views, 4).signers, 4U);
}

TEST(ClusterSummary, DutiesFailing_OnlyOnAMajority) {
    std::vector<NodesView> views = ready_views();
    for (const std::size_t node : {0U, 1U}) views[node].nodes[node].readiness->duties_failing = true;
    EXPECT_FALSE(summarize(views, 4).duties_failing);
    views[2].nodes[2].readiness->duties_failing = true;
    EXPECT_TRUE(summarize(views, 4).duties_failing);
}

}  // namespace
}  // namespace holdfast::distributed

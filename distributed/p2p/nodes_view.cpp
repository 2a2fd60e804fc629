#include "distributed/p2p/nodes_view.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/release.hpp"

namespace holdfast::distributed {
namespace {

void add_node_problems(const NodesView& view, std::size_t index, std::vector<NodeProblem>& problems) {
    const NodeView& node = view.nodes[index];
    const std::string name = name_of_node(index);
    if (node.doubled && index == view.me) {
        problems.push_back({"another process uses this node's identity (" + name + "), so peers ignore both: stop one", true});
    } else if (node.doubled) {
        problems.push_back({"two processes use the identity of " + name + ", so both are ignored: its operator must stop one"});
    } else if (!node.is_incompatible()) {
        const std::string obstacle = view.obstacle(index);
        if (!obstacle.empty()) problems.push_back({name + " cannot sign: " + obstacle});
        if (node.heard && !node.reached && view.receives(index))
            problems.push_back({name + " has no direct link to this node; other nodes relay our messages"});
        if (const std::string dependency = view.relay_dependency(index); !dependency.empty())
            problems.push_back({name + ": " + dependency});
    }
    if (std::string mismatch = mismatch_of(view, index); !mismatch.empty()) problems.push_back({std::move(mismatch)});
    if (std::string difference = view.difference(index); !difference.empty()) problems.push_back({std::move(difference)});
    if (!node.clock_is_off()) return;
    const auto offset = std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::abs(*node.clock_ahead));
    problems.push_back({"the clock of " + name + " is " + std::to_string(offset.count()) + " ms " +
                        (node.clock_ahead->count() > 0 ? "ahead of" : "behind") +
                        " ours: check time synchronization on both machines"});
}

std::string obstacle_by_majority(const std::vector<const NodesView*>& views, std::size_t node) {
    std::size_t peers = 0;
    std::vector<std::string> seen;
    bool responded = false;
    for (const NodesView* view : views) {
        std::string obstacle = view->obstacle(node);
        if (view->me == node) {
            if (!obstacle.empty()) return obstacle;
            responded = true;
            continue;
        }
        ++peers;
        if (!obstacle.empty()) seen.push_back(std::move(obstacle));
    }
    if (2 * seen.size() > peers) return seen.front();
    return responded || peers > 0 ? "" : "unresponsive";
}

}  // namespace

std::string name_of_node(std::size_t node) { return "node " + std::to_string(node); }

bool NodesView::receives(std::size_t node) const {
    if (node == me) return true;
    if (const auto& hears = nodes[node].hears) return hears->contains(static_cast<std::uint16_t>(me));
    return nodes[node].reached || std::ranges::any_of(nodes, [node](const NodeView& relay) {
               return relay.heard && relay.reached && relay.reaches.contains(static_cast<std::uint16_t>(node));
           });
}

std::string NodesView::obstacle(std::size_t node) const {
    const NodeView& seen = nodes[node];
    if (seen.doubled) return "two processes use its identity";
    if (seen.is_incompatible()) return "incompatible release";
    if (!seen.heard) return "unresponsive";
    if (seen.readiness && !seen.readiness->can_sign()) return seen.readiness->describe();
    if (!receives(node)) return "it does not receive the messages of " + name_of_node(me);
    return seen.idle ? "it sent too few partial signatures for the last attestations" : "";
}

std::string NodesView::difference(std::size_t node) const {
    const NodeView& seen = nodes[node];
    const std::string name = name_of_node(node);
    if (!seen.heard) return "";
    if (seen.validators > 0 && seen.validators < nodes[me].validators) {
        return name + " has only " + std::to_string(seen.validators) + " of " + std::to_string(nodes[me].validators) +
               " validators: restart it from the folder with the added ones";
    }
    if (seen.other_lock)
        return name + " has other added validators than " + name_of_node(me) +
               ": use the folders of one ceremony, and delete none";
    if (seen.other_fee_recipients) {
        return name + " has other fee recipients than " + name_of_node(me) +
               ", so blocks can be missed: install the same builder_registrations_overrides.json on all nodes";
    }
    if (!seen.other_builders) return "";
    return name + " has other builder settings than " + name_of_node(me) +
           ", so blocks can be missed: turn builders on for the same validators on all nodes";
}

std::size_t NodesView::signers() const {
    std::size_t count = 0;
    for (std::size_t node = 0; node < nodes.size(); ++node) {
        if (obstacle(node).empty()) ++count;
    }
    return count;
}

std::size_t NodesView::needed() const { return std::max(threshold, nodes.at(me).quorum); }

std::string NodesView::relay_dependency(std::size_t node) const {
    const auto signs = [this](std::size_t one) { return nodes[one].quorum > 0 && obstacle(one).empty(); };
    const auto linked = [this](std::size_t from, std::size_t to) {
        return nodes[from].reaches.contains(static_cast<std::uint16_t>(to));
    };
    if (!signs(node)) return "";
    for (std::size_t other = 0; other < nodes.size(); ++other) {
        if (other == node || linked(node, other) || !signs(other)) continue;
        std::size_t relays = 0;
        for (std::size_t relay = 0; relay < nodes.size(); ++relay) {
            if (signs(relay) && linked(node, relay) && linked(relay, other)) ++relays;
        }
        if (needed() + relays <= signers())
            return "it signs with " + name_of_node(other) + " only while a third node relays their messages";
    }
    return "";
}

std::string mismatch_of(const NodesView& view, std::size_t node) {
    const NodeView& other = view.nodes[node];
    if (other.foreign)
        return name_of_node(node) + " runs a release of Holdfast with a different frame format: upgrade the older node";
    if (other.is_incompatible()) return describe_unsupported_release(name_of_node(node), other.version);
    const std::size_t ours = view.nodes[view.me].quorum;
    if (other.quorum == 0 || other.quorum == ours) return "";
    return name_of_node(node) + " uses a consensus quorum of " + std::to_string(other.quorum) + ", but this node uses " +
           std::to_string(ours) + ": nodes.toml must have the same fault-model on all nodes";
}

std::vector<NodeProblem> node_problems(const NodesView& view) {
    std::vector<NodeProblem> problems;
    if (const std::size_t signers = view.signers(); signers < view.needed()) {
        problems.push_back({"only " + std::to_string(signers) + " of " + std::to_string(view.nodes.size()) +
                                " nodes can sign, and " + std::to_string(view.needed()) + " are needed",
                            true});
    }
    for (std::size_t index = 0; index < view.nodes.size(); ++index) add_node_problems(view, index, problems);
    return problems;
}

ClusterSummary summarize(std::span<const NodesView> views, std::size_t nodes) {
    const auto has_readiness = [](const NodesView& view) { return view.nodes[view.me].readiness.has_value(); };
    const bool any_has_readiness = std::ranges::any_of(views, has_readiness);
    std::vector<const NodesView*> used;
    std::size_t connected = 0;  // the most signers that one node can work with
    for (const NodesView& view : views) {
        if (any_has_readiness && !has_readiness(view)) continue;
        used.push_back(&view);
        connected = std::max(connected, view.signers());
    }
    ClusterSummary summary;
    std::size_t failing = 0;
    for (std::size_t node = 0; node < nodes; ++node) {
        if (!summary.obstacles.emplace_back(obstacle_by_majority(used, node)).empty()) continue;
        ++summary.signers;
        const auto reports_failure = [node](const NodesView* view) {
            const NodeView& seen = view->nodes[node];
            return seen.heard && seen.readiness && seen.readiness->duties_failing;
        };
        if (std::ranges::any_of(used, reports_failure)) ++failing;
    }
    summary.duties_failing = 2 * failing > summary.signers;
    summary.signers = std::min(summary.signers, connected);
    return summary;
}

}  // namespace holdfast::distributed

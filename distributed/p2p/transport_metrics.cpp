#include "distributed/p2p/transport_metrics.hpp"

#include <string>
#include <utility>

#include "shared/base/assert.hpp"

namespace holdfast::distributed {

TransportMetrics::TransportMetrics(Metrics& metrics, std::size_t nodes, std::size_t me)
    : refused_{metrics.counter("holdfast_node_requests_refused_total", "peer requests that were malformed or over a limit")},
      lost_{metrics.counter("holdfast_node_letters_lost_total", "frames to peers that could not be delivered in time")},
      needed_{metrics.gauge("holdfast_nodes_needed", "nodes that must be able to sign")} {
    // In the order of FrameFilter::Verdict.
    for (const char* result : {"new", "known", "outranked", "late", "foreign", "wrong_clock", "forged", "doubled"})
        frames_.push_back(metrics.counter("holdfast_node_letters_total", "frames from peers, by result", {{"result", result}}));
    HOLDFAST_ASSERT(frames_.size() == FrameFilter::kVerdicts);
    for (std::size_t node = 0; node < nodes; ++node) {
        MetricLabels labels{{"node", std::to_string(node)}};
        can_sign_.push_back(metrics.gauge("holdfast_node_can_sign", "1 if the node can sign together with this one", labels));
        if (node == me) continue;
        OfPeer peer{metrics.gauge("holdfast_node_heard", "1 if a frame from the peer arrived in the last second", labels),
                    metrics.gauge("holdfast_node_reached", "1 if our frames reach the peer without a relay", labels),
                    metrics.gauge("holdfast_node_outbound_only", "1 if the peer polls for its frames", labels),
                    metrics.gauge("holdfast_node_clock_ahead_seconds", "how far the peer's clock is ahead of ours", labels),
                    metrics.gauge("holdfast_node_round_trip_seconds", "round-trip time to the peer", labels)};
        for (const std::string_view duty : kCountedDuties) {
            labels["duty"] = duty;
            peer.expected.push_back(metrics.counter("holdfast_node_partial_signatures_expected_total",
                                                    "partial signatures that this node made, and expected of the peer",
                                                    labels));
            peer.received.push_back(metrics.counter("holdfast_node_partial_signatures_received_total",
                                                    "expected partial signatures that the peer delivered in time", labels));
        }
        peers_.emplace(node, std::move(peer));
    }
}

void TransportMetrics::on_view(const NodesView& view) const {
    needed_.set(static_cast<double>(view.needed()));
    for (std::size_t node = 0; node < can_sign_.size(); ++node) can_sign_[node].set(view.obstacle(node).empty() ? 1 : 0);
    for (const auto& [index, peer] : peers_) {
        const NodeView& node = view.nodes[index];
        peer.heard.set(node.heard ? 1 : 0);
        peer.reached.set(node.reached ? 1 : 0);
        peer.outbound_only.set(node.outbound_only ? 1 : 0);
        peer.clock_ahead.set(to_ms(node.clock_ahead.value_or(Duration{})) / 1000);
        peer.round_trip.set(to_ms(node.round_trip.value_or(Duration{})) / 1000);
    }
}

void TransportMetrics::on_participation(std::span<const Participation> nodes) const {
    for (const auto& [index, peer] : peers_) {
        for (std::size_t duty = 0; duty < kCountedDuties.size(); ++duty) {
            peer.expected[duty].add(static_cast<double>(nodes[index][duty].expected));
            peer.received[duty].add(static_cast<double>(nodes[index][duty].received));
        }
    }
}

}  // namespace holdfast::distributed

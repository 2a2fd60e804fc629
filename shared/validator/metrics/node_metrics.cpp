#include "shared/validator/metrics/node_metrics.hpp"

#include <utility>
#include <variant>

#include "shared/net/url.hpp"
#include "shared/validator/metrics/metric_helpers.hpp"

namespace holdfast::validator {

using duties::DutyKind;

namespace {

const std::vector<double> kHeadSeconds{0.25, 0.5,  0.75, 1, 1.25, 1.5, 1.75, 2, 2.25, 2.5, 2.75, 3, 3.25,
                                       3.5,  3.75, 4,    5, 6,    7,   8,    9, 10,   11,  12,   24};
const std::vector<double> kAggregateBuckets{16, 32, 64, 128, 256, 512, 1024, 2048};
const std::vector<double> kContributionBuckets{8, 16, 32, 64, 128};
const std::vector<double> kWei{1e15, 1e16, 1e17, 1e18, 1e19};

std::string event_type(const beacon::NodeEvent& event) {
    struct Name {
        std::string operator()(const beacon::HeadEvent&) const { return "HeadEvent"; }
        std::string operator()(const beacon::ReorgEvent&) const { return "ChainReorgEvent"; }
        std::string operator()(const beacon::SlashingEvent&) const { return "SlashingEvent"; }
        std::string operator()(const beacon::PayloadAvailableEvent&) const { return "PayloadAvailableEvent"; }
        std::string operator()(const beacon::ReturnEvent&) const { return "ReturnEvent"; }
    };
    return std::visit(Name{}, event);
}

}  // namespace

std::string host_of(const std::string& url) { return std::string{net::Url{url}.host_and_port()}; }

NodeMetrics::NodeMetrics(Metrics& metrics)
    : metrics_{metrics},
      late_head_events_{
          metrics.counter("late_head_events_total", "Head events that arrived after the attestation deadline or decision")} {}

void NodeMetrics::use_nodes(const std::vector<std::string>& urls) {
    hosts_.clear();
    for (const std::string& url : urls) hosts_.push_back(host_of(url));
    last_head_.resize(hosts_.size());
}

MetricLabels NodeMetrics::label(std::size_t node) const {
    return {{"host", node < hosts_.size() ? hosts_[node] : std::to_string(node + 1)}};
}

void NodeMetrics::on_report(const duties::SlotReport& report) {
    if (report.only_decided) return;
    late_head_events_.add(static_cast<double>(report.counters.late_events));
    if (report.adopted || report.caught_up || !report.vote) return;
    for (const std::size_t node : report.vote->agreeing) {
        metrics_
            .counter("checkpoint_confirmations_total", "Attestations whose source and target the beacon node confirmed",
                     label(node))
            .add();
    }
}

void NodeMetrics::on_duty(const duties::DutyReport& report) {
    if (report.only_decided) return;
    for (const auto& [node, values] : report.of_nodes) {
        if (report.kind == DutyKind::kAggregation) {
            metrics_
                .histogram("beacon_node_aggregate_attestation_participant_count",
                           "Attestations in the beacon node's aggregates", kAggregateBuckets, label(node))
                .observe(values.first);
        } else if (report.kind == DutyKind::kSyncContribution) {
            metrics_
                .histogram("beacon_node_sync_contribution_participant_count",
                           "Sync committee messages in the beacon node's contributions", kContributionBuckets, label(node))
                .observe(values.first);
        } else if (report.kind == DutyKind::kProposal) {
            metrics_
                .histogram("beacon_node_consensus_block_value", "Consensus reward of the beacon node's block, in Wei", kWei,
                           label(node))
                .observe(values.first);
            metrics_
                .histogram("beacon_node_execution_payload_value", "Execution payload value of the beacon node's block, in Wei",
                           kWei, label(node))
                .observe(values.second);
        }
    }
}

void NodeMetrics::on_event(const beacon::NodeEventAt& at, const std::optional<Duration>& into_slot) {
    if (at.node >= hosts_.size()) return;
    const std::string& host = hosts_[at.node];
    metrics_
        .counter("vc_processed_beacon_node_events_total", "Events received from the beacon node",
                 {{"host", host}, {"event_type", event_type(at.event)}})
        .add();
    const auto* head = std::get_if<beacon::HeadEvent>(&at.event);
    // Count only the slot's first event: it may be repeated when the node knows more about the block.
    if (head == nullptr || !into_slot || head->slot <= last_head_[at.node]) return;
    last_head_[at.node] = head->slot;
    metrics_
        .histogram("head_event_time", "Seconds into the slot when the beacon node announced its block", kHeadSeconds,
                   {{"host", host}})
        .observe(metric_seconds(*into_slot));
}

void NodeMetrics::read(const std::vector<beacon::NodeState>& states) {
    constexpr const char* kFit = "1 if the beacon node is usable for duties";
    constexpr const char* kScore = "Reliability score of the beacon node, from 0 to 100";
    constexpr const char* kHeadHelp = "Head slot of the beacon node";
    // First, because a current node may have the same host.
    for (const beacon::NodeState& state : states) {
        if (!state.removed) continue;
        const MetricLabels node{{"host", host_of(state.url)}};
        metrics_.remove_gauge("beacon_node_fit", kFit, node);
        metrics_.remove_gauge("beacon_node_score", kScore, node);
        metrics_.remove_gauge("beacon_node_head_slot", kHeadHelp, node);
    }
    for (const beacon::NodeState& state : states) {
        if (state.removed) continue;
        const std::string host = host_of(state.url);
        const MetricLabels node{{"host", host}};
        metrics_.gauge("beacon_node_fit", kFit, node).set(state.fitness == beacon::Fitness::kFit ? 1 : 0);
        metrics_.gauge("beacon_node_score", kScore, node).set(state.score);
        metrics_.gauge("beacon_node_head_slot", kHeadHelp, node).set(static_cast<double>(state.head_slot.value));
        if (state.version.empty()) continue;
        const auto version = [&](const std::string& text) {
            return metrics_.gauge("beacon_node_version", "1 for the beacon node's current version, 0 for its earlier ones",
                                  {{"host", host}, {"version", text}});
        };
        std::string& known = versions_[host];
        if (!known.empty() && known != state.version) version(known).set(0);
        known = state.version;
        version(known).set(1);
    }
}

}  // namespace holdfast::validator

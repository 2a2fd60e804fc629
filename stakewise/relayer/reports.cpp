#include "stakewise/relayer/reports.hpp"

#include "shared/base/log.hpp"

namespace holdfast::relayer {

void Reports::on_share(const Node& node, ShareResult result, const std::string& why) {
    NodeReport& report = nodes_[node];
    LogThrottle& complaint = complaints_[node];
    report.seen = clock_.now();
    const bool wrong = result == ShareResult::kInvalid;
    ++(wrong ? report.wrong : report.accepted);
    report.why = wrong ? why : "";
    if (wrong && complaint.on_failure(why, clock_.steady()))
        log_warn("Rejected a partial signature from {}: {}", names_.text(node), why);
    if (!wrong && complaint.on_success()) log_info("Receiving valid partial signatures from {} again", names_.text(node));
    const char* word = wrong ? "wrong" : result == ShareResult::kLate ? "late" : "taken";
    metrics_
        .counter("holdfast_relayer_shares_total", "Partial signatures received from nodes",
                 {{"cluster", node.first}, {"node", std::to_string(node.second)}, {"result", word}})
        .add();
}

void Reports::on_ready(Duration duration) {
    metrics_
        .histogram("holdfast_relayer_ready_seconds", "Time from the request for a validator to its aggregated signatures",
                   {0.1, 0.3, 1, 2, 4, 8, 12, 24, 60, 300})
        .observe(to_ms(duration) / 1000);
}

void Reports::on_node_error(std::string_view what) {
    metrics_
        .counter("holdfast_relayer_node_errors_total", "Failed requests to nodes and gateways", {{"what", std::string{what}}})
        .add();
}

void Reports::on_manager_signature(std::string_view call) {
    metrics_
        .counter("holdfast_relayer_manager_signatures_total", "Signatures of the validators manager",
                 {{"call", std::string{call}}})
        .add();
}

}  // namespace holdfast::relayer

#include "stakewise/relayer/reports.hpp"

#include "shared/base/log.hpp"

namespace holdfast::relayer {

namespace {

constexpr Duration kRegistrationOverdue = std::chrono::minutes{5};
// The operator asks in every block for as long as the vault has enough ETH.
constexpr Duration kOperatorStoppedAsking = std::chrono::minutes{5};

}  // namespace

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

void Reports::on_unserved(const Address& vault, std::string why) {
    const SteadyTime now = clock_.steady();
    const auto known = unserved_.find(vault);
    const bool continues = known != unserved_.end() && now - known->second.last <= kOperatorStoppedAsking;
    unserved_.insert_or_assign(vault, Unserved{continues ? known->second.first : now, now, std::move(why)});
}

std::vector<std::string> Reports::overdue_registrations() const {
    std::vector<std::string> sentences;
    for (const auto& [vault, unserved] : unserved_) {
        const Duration waited = unserved.last - unserved.first;
        if (waited < kRegistrationOverdue || clock_.steady() - unserved.last > kOperatorStoppedAsking) continue;
        sentences.push_back("the operator has waited " + std::to_string(waited / std::chrono::minutes{1}) +
                            " minutes for a validator of the vault " + to_hex(vault) + ": " + unserved.why);
    }
    return sentences;
}

}  // namespace holdfast::relayer

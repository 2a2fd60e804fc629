#include "shared/validator/metrics/protector_metrics.hpp"

#include <vector>

#include "shared/validator/engine.hpp"
#include "shared/validator/metrics/metric_helpers.hpp"

namespace holdfast::validator {

namespace {

// A protector in the same rack responds within 1 ms, one on another continent within 300 ms.
const std::vector<double> kLatencySeconds{0.0005, 0.001, 0.002, 0.003, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2};
const std::vector<double> kQuorumSeconds{0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 4};

}  // namespace

ProtectorMetrics::ProtectorMetrics(Metrics& metrics)
    : metrics_{metrics},
      quorum_{metrics.histogram("sp_quorum_seconds", "Seconds from selecting attestation data to the first quorum approval",
                                kQuorumSeconds)} {}

void ProtectorMetrics::on_report(const duties::SlotReport& report) {
    if (report.only_decided || report.adopted || report.caught_up || !report.vote) return;
    if (report.decided && report.approved) quorum_.observe(metric_seconds(*report.approved - *report.decided));
}

void ProtectorMetrics::on_latency(const std::string& member, Duration latency) {
    metrics_
        .histogram("sp_member_answer_seconds", "Response time of the protector for approval requests, in seconds",
                   kLatencySeconds, {{"member", member}})
        .observe(metric_seconds(latency));
}

void ProtectorMetrics::read(const Engine& engine) {
    for (const protection::MemberStatus& member : engine.protectors()) {
        const MetricLabels labels{{"member", member.name}};
        const auto verdicts = [&](const char* result) {
            return metrics_.counter("sp_member_verdicts_total",
                                    "The protector's verdicts, one per key, and its failed requests",
                                    {{"member", member.name}, {"result", result}});
        };
        metrics_.gauge("sp_member_reachable", "1 if the protector responds", labels).set(member.reachable ? 1 : 0);
        metrics_.gauge("sp_member_votes", "1 if the protector responds and counts toward the quorum", labels)
            .set(member.votes() ? 1 : 0);
        metrics_.gauge("sp_member_latency_seconds", "Latency of the protector's last response, in seconds", labels)
            .set(metric_seconds(member.last_latency));
        metrics_.gauge("sp_member_generation", "Generation that the protector last reported", labels)
            .set(static_cast<double>(member.tenure.generation));
        raise_to(verdicts("approved"), member.approved);
        raise_to(verdicts("refused"), member.refused);
        raise_to(verdicts("fenced"), member.fenced);
        raise_to(verdicts("failed"), member.failed_requests);
    }
    metrics_.gauge("sp_quorum", "Number of protectors that must approve a signature").set(static_cast<double>(engine.quorum()));
    metrics_
        .gauge("sp_generation", "This instance's generation; 0 before it acquires one, or if the protector cluster uses none")
        .set(static_cast<double>(engine.generation()));
    metrics_.gauge("sp_fenced", "1 while another instance holds a higher generation").set(engine.fenced() ? 1 : 0);
}

}  // namespace holdfast::validator

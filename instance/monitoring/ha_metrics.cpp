#include "instance/monitoring/ha_metrics.hpp"

#include <algorithm>
#include <utility>

#include "healthcheck/problems/problem_list.hpp"
#include "shared/health/problems.hpp"

namespace holdfast::instance {

namespace {

const std::vector<double> kPollSeconds{0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.4, 1, 2};
const std::vector<double> kActivationSeconds{0.05, 0.1, 0.2, 0.3, 0.5, 0.75, 1, 1.5, 2, 3, 4, 6, 8, 12};

double seconds(Duration duration) { return to_ms(duration) / 1000; }

}  // namespace

HaMetrics::HaMetrics(Metrics& metrics, Part part, const std::vector<std::string_view>& states)
    : metrics_{metrics},
      generation_{metrics.gauge("ha_generation", "Generation that this instance holds, or 0 if it holds none")},
      ready_{metrics.gauge("ha_ready", "1 if this instance is on duty or ready to take over immediately")},
      healthy_{
          metrics.gauge("holdfast_healthy", "1 if /healthz reports this instance as healthy, whether or not it is on duty")},
      taken_{metrics.counter("ha_takeovers_total", "Number of times this instance went on duty, planned or not")} {
    metrics
        .gauge("ha_role", "Always 1; the label gives the role of this instance, primary or secondary",
               {{"role", std::string{to_string(part)}}})
        .set(1);
    for (const std::string_view state : states) {
        const std::string name{state};
        states_.try_emplace(
            name, metrics.gauge("ha_state", "1 for the current failover state, 0 for the other states", {{"state", name}}));
    }
    if (part == Part::kPrimary) return;
    peer_last_seen_ = metrics.gauge("ha_peer_last_seen_seconds",
                                    "Seconds since the primary last responded, or -1 if it never has (secondary only)");
    activation_ =
        metrics.histogram("ha_activation_seconds",
                          "Seconds from first suspecting the primary to being on duty (secondary only)", kActivationSeconds);
    poll_ = metrics.histogram("ha_poll_seconds", "Duration of health polls of the primary in seconds (secondary only)",
                              kPollSeconds);
}

void HaMetrics::on_change(const healthcheck::ChangeAt& change, SteadyTime now) {
    const auto& [from, to, why, planned] = change.change;
    metrics_.counter("ha_transitions_total", "Failover state transitions", {{"from", from}, {"to", to}}).add();
    if (to == "suspecting" || (to == "taking_over" && !suspected_)) suspected_ = now;
    const bool on_duty = to == "on_duty";
    if (on_duty && from != "draining" && from != "yielding") {
        ++takeovers_;
        taken_.add();
        if (activation_ && suspected_) activation_->observe(seconds(now - *suspected_));
    }
    if (to != "suspecting" && to != "taking_over") suspected_.reset();
}

void HaMetrics::on_answer(Duration round_trip) {
    if (poll_) poll_->observe(seconds(round_trip));
}

void HaMetrics::read_outcome(const healthcheck::Performance& performance) {
    metrics_.gauge("holdfast_able", "1 if no health check of the class unable fails").set(performance.able ? 1 : 0);
    const validator::Outcome outcome = performance.progress.outcome.value_or(validator::Outcome{});
    const auto set = [this](const char* validators, std::size_t due, std::size_t included) {
        metrics_
            .gauge("holdfast_outcome_due", "Attestations due in the outcome window; 0 on standby and while that is unknown",
                   {{"validators", validators}})
            .set(static_cast<double>(due));
        metrics_
            .gauge("holdfast_outcome_included", "Attestations of the outcome window that are on the chain",
                   {{"validators", validators}})
            .set(static_cast<double>(included));
    };
    set("own", outcome.due, outcome.included);
    set("network", outcome.network_due, outcome.network_included);
    metrics_.gauge("holdfast_outcome_poor", "1 while clearly more attestations are being lost than the network loses")
        .set(outcome.poor ? 1 : 0);
}

void HaMetrics::read_plans(const healthcheck::StatusDocument& status) {
    metrics_
        .gauge("holdfast_restart_safe", "1 if this machine, including its protector, can restart now without missing a duty")
        .set(status.restart.safe_now ? 1 : 0);
    metrics_.gauge("holdfast_maintenance", "1 while maintenance is announced with `holdfast pause --for`")
        .set(status.health.paused && status.health.paused_until ? 1 : 0);
}

void HaMetrics::read(const healthcheck::HealthDocument& health, const std::optional<Duration>& peer_silence) {
    for (const auto& [name, gauge] : states_) gauge.set(name == health.rules_state ? 1 : 0);
    generation_.set(static_cast<double>(health.generation));
    ready_.set(health.ready ? 1 : 0);
    healthy_.set(health.healthy ? 1 : 0);
    // This check is listed only during a hold.
    metrics_.gauge("holdfast_check_good", "1 if this health check of /healthz passes", {{"check", "chain_split"}}).set(1);
    for (const healthcheck::CheckState& check : health.checks) {
        metrics_.gauge("holdfast_check_good", "1 if this health check of /healthz passes", {{"check", check.name}})
            .set(check.ok ? 1 : 0);
        metrics_.gauge("holdfast_check_planned", "1 during a planned wait that this check reports", {{"check", check.name}})
            .set(check.planned_until ? 1 : 0);
    }
    read_outcome(health.performance.value_or(healthcheck::Performance{}));
    if (peer_last_seen_) peer_last_seen_->set(peer_silence ? seconds(*peer_silence) : -1);
}

void HaMetrics::read_reboots(const healthcheck::StatusDocument& status) {
    const healthcheck::CleanShutdowns& shutdowns = status.facts.shutdowns;
    const auto is_excused = [&](const protection::MemberStatus& member) {
        const auto shutdown = shutdowns.protectors.find(member.name);
        return member.votes() ||
               (shutdown != shutdowns.protectors.end() && healthcheck::is_rebooting(shutdown->second, status.now));
    };
    const bool all_available = std::ranges::all_of(status.protectors, &protection::MemberStatus::votes);
    const char* const help =
        "1 while the other instance, or every unavailable protector, was shut down cleanly less than 15 minutes ago";
    metrics_.gauge("holdfast_rebooting", help, {{"part", "instance"}})
        .set(healthcheck::is_rebooting(shutdowns.other_instance, status.now) ? 1 : 0);
    metrics_.gauge("holdfast_rebooting", help, {{"part", "protector"}})
        .set(!all_available && std::ranges::all_of(status.protectors, is_excused) ? 1 : 0);
}

void HaMetrics::read_problems(const healthcheck::StatusDocument& status) {
    const char* const help =
        "1 for each root cause among the installation's problems that has lasted its delay; otherwise absent";
    std::set<MetricLabels> current;
    for (const healthcheck::Problem& problem : status.problems) {
        // These two describe the past, and other metrics count it.
        const bool is_past =
            problem.code == health::ProblemCode::kMissedDuties || problem.code == health::ProblemCode::kProcessSuspended;
        if (!problem.due || is_past) continue;
        const std::optional<health::Check> check = row_of(problem.code).check;
        const MetricLabels labels{{"check", check ? std::string{health::row_of(*check).name} : ""},
                                  {"code", std::string{row_of(problem.code).name}},
                                  {"severity", std::string{to_string(problem.severity)}},
                                  {"machine", problem.machine},
                                  {"subject", problem.subject},
                                  {"alert", std::string{alert_of(problem, status)}}};
        metrics_.gauge("holdfast_problem", help, labels).set(1);
        current.insert(labels);
    }
    metrics_.gauge("holdfast_problems", "Number of series of holdfast_problem").set(static_cast<double>(current.size()));
    for (const MetricLabels& labels : std::exchange(problems_, current)) {
        if (!current.contains(labels)) metrics_.remove_gauge("holdfast_problem", help, labels);
    }
}

}  // namespace holdfast::instance

// The engine's figures for Prometheus, each subject in a class of its own; named as Vero names them, where it has them.
// docs/reference/metrics.md lists all. One thread.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/metrics.hpp"
#include "shared/validator/duty_metrics.hpp"
#include "shared/validator/metrics/node_metrics.hpp"
#include "shared/validator/metrics/protector_metrics.hpp"
#include "shared/validator/metrics/validator_metrics.hpp"

namespace holdfast::validator {

class EngineMetrics {
public:
    // `metrics` must outlive the object.
    explicit EngineMetrics(Metrics& metrics) : duties_{metrics}, nodes_{metrics}, protectors_{metrics}, validators_{metrics} {}

    // The beacon nodes, in the order of the configuration.
    void use_nodes(const std::vector<std::string>& urls) { nodes_.use_nodes(urls); }
    void on_report(const duties::SlotReport& report) {
        duties_.on_report(report);
        nodes_.on_report(report);
        protectors_.on_report(report);
    }
    void on_duty(const duties::DutyReport& report) {
        duties_.on_duty(report);
        nodes_.on_duty(report);
    }
    void on_event(const beacon::NodeEventAt& at, const std::optional<Duration>& into_slot) { nodes_.on_event(at, into_slot); }
    void on_outcome(const duties::DutyOutcome& outcome) { duties_.on_outcome(outcome); }
    void on_inclusion(const InclusionReport& report) { duties_.on_inclusion(report); }
    void on_protector_latency(const std::string& member, Duration latency) { protectors_.on_latency(member, latency); }
    void on_signed(const std::optional<signing::MessageKind>& kind, std::size_t count) { duties_.on_signed(kind, count); }
    // Reads what is a state rather than an event; before each render().
    void read(const Engine& engine);

private:
    DutyMetrics duties_;
    NodeMetrics nodes_;
    ProtectorMetrics protectors_;
    ValidatorMetrics validators_;
};

}  // namespace holdfast::validator

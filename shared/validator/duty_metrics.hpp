// What duties have come to, for Prometheus; named as Vero names it, where it has it. docs/reference/metrics.md lists all. One
// thread.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "shared/base/metrics.hpp"
#include "shared/duties/attestation/slot_report.hpp"
#include "shared/duties/duty_result.hpp"
#include "shared/signing/message.hpp"
#include "shared/validator/record/summaries.hpp"

namespace holdfast::validator {

class Engine;

class DutyMetrics {
public:
    // `metrics` must outlive the object.
    explicit DutyMetrics(Metrics& metrics);

    void on_report(const duties::SlotReport& report);
    void on_duty(const duties::DutyReport& report);
    void on_outcome(const duties::DutyOutcome& outcome);
    void on_inclusion(const InclusionReport& report);
    // So many messages of the kind are signed; nothing: of those that need an approval.
    void on_signed(const std::optional<signing::MessageKind>& kind, std::size_t count);
    // What is a state rather than an event; before each render().
    void read(const Engine& engine);

private:
    struct OfDuty {
        Histogram started;
        Histogram submitted;
        Counter published;
    };

    Metrics& metrics_;
    std::map<duties::DutyKind, OfDuty> duties_;
    Counter adopted_;
    Counter consensus_failures_;
    Histogram consensus_;

    void add_errors(duties::DutyKind duty, const std::map<duties::MissedReason, duties::MissedDuties>& missed);
    [[nodiscard]] Counter missed(duties::DutyKind duty, duties::MissedReason reason);
    [[nodiscard]] Counter errors(const std::string& type);
};

}  // namespace holdfast::validator

// Prometheus metrics of the protectors, as seen by an instance. Single-threaded.
#pragma once

#include <string>

#include "shared/base/metrics.hpp"
#include "shared/duties/attestation/slot_report.hpp"
#include "shared/duties/duty_report.hpp"

namespace holdfast::validator {

class Engine;

class ProtectorMetrics {
public:
    // `metrics` must outlive the object.
    explicit ProtectorMetrics(Metrics& metrics);

    void on_report(const duties::SlotReport& report);
    // Records a protector's response time for an approval request.
    void on_latency(const std::string& member, Duration latency);
    // Updates the gauges. Call before each render().
    void read(const Engine& engine);

private:
    Metrics& metrics_;
    Histogram quorum_;
};

}  // namespace holdfast::validator

// Prometheus metrics of the beacon nodes: their state and their contributions to duties. Single-threaded.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/metrics.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/duties/attestation/slot_report.hpp"
#include "shared/duties/duty_report.hpp"

namespace holdfast::validator {

// The label value for a beacon node: the host and port of its URL.
[[nodiscard]] std::string host_of(const std::string& url);

class NodeMetrics {
public:
    // `metrics` must outlive the object.
    explicit NodeMetrics(Metrics& metrics);

    // The beacon nodes, by index.
    void use_nodes(const std::vector<std::string>& urls);
    void on_report(const duties::SlotReport& report);
    void on_duty(const duties::DutyReport& report);
    // `into_slot`: the arrival time, for a head event.
    void on_event(const beacon::NodeEventAt& at, const std::optional<Duration>& into_slot);
    // Updates the gauges. Call before each render().
    void read(const std::vector<beacon::NodeState>& states);

private:
    Metrics& metrics_;
    Counter late_head_events_;
    std::vector<std::string> hosts_;
    std::vector<Slot> last_head_;                  // of each node
    std::map<std::string, std::string> versions_;  // by host

    [[nodiscard]] MetricLabels label(std::size_t node) const;
};

}  // namespace holdfast::validator

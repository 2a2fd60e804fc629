// The pair's figures for Prometheus: docs/reference/metrics.md lists them. One thread.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "healthcheck/document.hpp"
#include "instance/config/settings.hpp"
#include "shared/base/metrics.hpp"

namespace holdfast::instance {

class HaMetrics {
public:
    // `metrics` must outlive the object.
    // `states`: all that its rules know (Role::states).
    HaMetrics(Metrics& metrics, Part part, const std::vector<std::string_view>& states);

    void on_change(const healthcheck::ChangeAt& change, SteadyTime now);
    // A poll of the primary was answered.
    void on_answer(Duration round_trip);
    // What is a state rather than an event; before each render().
    void read(const healthcheck::HealthDocument& health, const std::optional<Duration>& peer_silence);
    void read_plans(const healthcheck::StatusDocument& status);

    // How often duty was taken other than by going on after a handover that nobody took.
    [[nodiscard]] std::uint64_t takeovers() const { return takeovers_; }
    void read_reboots(const healthcheck::StatusDocument& status);
    void read_problems(const healthcheck::StatusDocument& status);

private:
    Metrics& metrics_;
    std::map<std::string, Gauge, std::less<>> states_;
    Gauge generation_;
    Gauge ready_;
    Gauge healthy_;
    Counter taken_;
    std::optional<Gauge> peer_last_seen_;
    std::optional<Histogram> activation_;
    std::optional<Histogram> poll_;
    std::uint64_t takeovers_{0};
    std::optional<SteadyTime> suspected_;
    std::set<MetricLabels> problems_;

    void read_outcome(const healthcheck::Performance& performance);
};

}  // namespace holdfast::instance

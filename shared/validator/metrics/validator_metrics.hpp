// Prometheus metrics of our validators. Single-threaded.
#pragma once

#include <string>

#include "shared/base/metrics.hpp"

namespace holdfast::validator {

class Engine;

class ValidatorMetrics {
public:
    // `metrics` must outlive the object.
    explicit ValidatorMetrics(Metrics& metrics) : metrics_{metrics} {}

    // Updates the gauges. Call before each render().
    void read(const Engine& engine);

private:
    Metrics& metrics_;
};

// The balance of each validator, in Prometheus' text format. Rendered for each request, so that a deleted key leaves no series.
[[nodiscard]] std::string render_balance_metrics(const Engine& engine);

}  // namespace holdfast::validator

// Collects both instances' figures for the comparison: from a response to a poll, from a poll that this instance received, or
// else from heartbeats. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "healthcheck/document.hpp"
#include "healthcheck/duty_view.hpp"
#include "healthcheck/pair/comparison.hpp"
#include "healthcheck/pair/report.hpp"

namespace holdfast::healthcheck {

class PairObserver {
public:
    // The references must outlive the object.
    PairObserver(const DutyView& duty, const Checks& checks, const Configuration& configuration,
                 const std::vector<std::string>& accepted_drift, PairNames names)
        : duty_{duty}, checks_{checks}, configuration_{configuration}, accepted_drift_{accepted_drift}, comparer_{names} {}

    void on_response(const HealthDocument& health, const std::optional<PairReport>& report, SteadyTime now);
    void on_request(const PollerState& poller, SteadyTime now);
    // No current poll tells of the other instance.
    void on_silence(SteadyTime now);
    void on_duty_moved() { comparer_.restart_lateness(); }

    [[nodiscard]] const Comparison& comparison() const { return comparison_; }
    // Whether the last comparison had figures of the other instance.
    [[nodiscard]] bool compared() const { return compared_; }
    [[nodiscard]] Performance own_performance() const;
    // The figures for this instance's next poll.
    [[nodiscard]] PollerState poller_state() const;
    // How many more keys with duties the polled instance last had, apart from those that were removed here on purpose.
    [[nodiscard]] std::size_t keys_missing(const Configuration& polled) const;

private:
    struct SignableKeys {
        std::size_t here{0};
        std::size_t there{0};
    };

    const DutyView& duty_;
    const Checks& checks_;
    const Configuration& configuration_;
    const std::vector<std::string>& accepted_drift_;
    Comparer comparer_;
    Comparison comparison_;
    bool compared_{false};
    SignableKeys keys_;                              // as last compared
    std::vector<validator::RecentHead> peer_heads_;  // from the last poll, and from heartbeats since
    std::optional<validator::KeyCounts> peer_duty_keys_;

    [[nodiscard]] Performance own_performance_beside(const std::optional<Performance>& peer, bool peer_on_duty) const;
    [[nodiscard]] SignableKeys count_keys(const validator::Progress& ours, const HealthDocument& polled) const;
    [[nodiscard]] std::optional<Performance> peer_by_heartbeats(const Performance& ours);
    void compare(const Performance& ours, const std::optional<Performance>& peer, SteadyTime now);
};

}  // namespace holdfast::healthcheck

// Decides which problems have lasted long enough to alert the operator. Pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

// Adds up the time for which each fault has been a root cause, so that one that comes and goes is reported too.
class ProblemTimer {
public:
    // Call about once a second.
    void update(const std::vector<Problem>& problems, SteadyTime now);
    // Sets Problem::due.
    void mark(std::vector<Problem>& problems) const;

private:
    struct Fault {
        Problem problem;
        Duration lasted{};
        Duration unchanged{};  // present, with the same severity
        SteadyTime last_seen{};
        bool due{false};
    };

    std::vector<Fault> faults_;
    std::optional<SteadyTime> updated_;
};

// Finds losses on the chain that no lasting problem explains, such as those of a quorum that is lost for a moment in every
// minute.
class LossWatch {
public:
    // Call about once a second, with `status.problems` marked by the timer.
    void update(const StatusDocument& status);
    // For MachineFacts::recurring_losses.
    [[nodiscard]] bool recurring() const { return recurring_; }
    // For MachineFacts::lost_at_both.
    [[nodiscard]] bool at_both() const { return failed_on_duty_.size() > 1; }

private:
    std::optional<Slot> explained_;  // the outcome stays poor after a stop until the next attestation
    bool recurring_{false};
    std::set<std::string> failed_on_duty_;  // machines, since the last inclusion
};

}  // namespace holdfast::healthcheck

// Decides which problems have lasted long enough to alert the operator. Pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

// A fault has ended once it has been absent this long. After a start or a move of duty, a continuing one shows again sooner.
inline constexpr Duration kAbsenceConfirms = std::chrono::seconds{20};

// Remembers for an hour when each fault was a root cause. Episodes that are too short to be reported add up, so a fault that
// keeps returning is reported too.
class ProblemTimer {
public:
    // Call about once a second.
    void update(const std::vector<Problem>& problems, SteadyTime now);
    // Sets Problem::due and Problem::recurring.
    void mark(std::vector<Problem>& problems) const;

private:
    struct Episode {
        SteadyTime last_seen{};
        Duration length{};
        double unexcused{0};      // in units of the problem's delay
        bool lasted{false};       // it reached that delay by itself
        bool has_settled{false};  // it has kept one severity for a few seconds
        bool is_reboot{false};
    };
    struct Fault {
        Problem problem;
        std::vector<Episode> episodes{};  // oldest first, and never empty
        Duration unchanged{};             // present, with the same severity
        bool due{false};
        bool recurring{false};

        void extend(const Problem& current, Duration step, SteadyTime now);
        void judge();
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

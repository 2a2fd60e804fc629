// Keeps the list of problems up to date from the first moment of a start, exchanges it with the other instance, and passes it
// to the notifications. Not thread-safe.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "healthcheck/problems/timers.hpp"
#include "instance/monitoring/documents.hpp"
#include "instance/monitoring/file_watch.hpp"
#include "instance/notify/notifications.hpp"

namespace holdfast::instance {

class ProblemWatch {
public:
    // All references must outlive the object. `progress_at`: when the start last made progress.
    ProblemWatch(Clock& clock, StateFiles& state_files, const Settings& settings, Notifications& notifications,
                 const SteadyTime& progress_at, std::function<Parts()> parts);

    // Blocks on the disk. The tasks end by cancellation.
    void start(TaskGroup& tasks, std::function<bool(const Address&)> is_paid);
    // Makes the error a problem, which both instances should know before report_failed_start(). `kind` is as in StartFacts.
    void on_failed_start(std::string error, std::string kind);
    Task<void> report_failed_start(bool restarts);

    // These two exchange the problems and the notifications' records through the polls.
    void on_report(const healthcheck::PairReport& report);
    [[nodiscard]] healthcheck::PairReport add_to(healthcheck::PairReport report) const;

    // Completes the status with what is known here, and with its problems and verdict.
    void diagnose(healthcheck::StatusDocument& status) const;

private:
    Clock& clock_;
    StateFiles& state_files_;
    const Settings& settings_;
    Notifications& notifications_;
    std::function<Parts()> parts_;
    FileWatch files_;
    healthcheck::ProblemTimer timer_;
    healthcheck::LossWatch losses_;
    healthcheck::StartFacts start_;
    const SteadyTime& progress_at_;
    std::vector<healthcheck::Problem> own_;
    std::optional<std::vector<healthcheck::Problem>> others_;
    SteadyTime other_heard_;

    [[nodiscard]] bool knows_other_problems(const healthcheck::StatusDocument& status) const;
    [[nodiscard]] healthcheck::StatusDocument refresh(const Parts& parts);
    Task<void> run();
};

}  // namespace holdfast::instance

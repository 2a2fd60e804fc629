// Announces this instance's clean shutdown, remembers it across the restart, and asks the protectors about absent programs.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "healthcheck/clean_shutdowns.hpp"
#include "instance/monitoring/documents.hpp"
#include "shared/base/state_files.hpp"
#include "shared/base/task_group.hpp"
#include "shared/protection/reports/shutdown_notices.hpp"

namespace holdfast::instance {

class ShutdownWatch {
public:
    // All references must outlive the object.
    ShutdownWatch(const Executor& executor, Clock& clock, net::HttpClient& http, StateFiles& files, const Settings& settings);

    // Runs until it is cancelled.
    Task<void> run(std::function<Parts()> parts);
    void on_stop_signal();
    // Call before the process exits, after its last duty.
    Task<void> finish();

    // The time of a repeated shutdown is moved back by the downtime of the earlier ones.
    [[nodiscard]] healthcheck::CleanShutdowns known() const;

private:
    struct Watched {
        std::optional<WallTime> shutdown;
        bool works{false};
        std::optional<SteadyTime> changed_at;      // when `works` got its value
        SteadyTime settled_at{SteadyTime::min()};  // an earlier shutdown does not explain a later absence
        Duration downtime{};                       // after clean shutdowns, since it last worked for a long time
        std::optional<SteadyTime> counted_at;

        void observe(bool works_now, SteadyTime now);
        void count_downtime(SteadyTime now);
        [[nodiscard]] std::optional<WallTime> absent_since(WallTime now) const;
    };

    Clock& clock_;
    net::HttpClient& http_;
    const Settings& settings_;
    StateFile file_;
    std::optional<WallTime> signalled_at_;
    Watched own_;
    Watched other_;
    std::map<std::string, Watched> protectors_;
    SteadyTime queried_at_{SteadyTime::min()};
    TaskGroup announcing_;

    // True if this instance is ready.
    bool observe(const Parts& parts);
    [[nodiscard]] bool query_is_due() const;
    void apply(const protection::ShutdownAges& ages);
};

}  // namespace holdfast::instance

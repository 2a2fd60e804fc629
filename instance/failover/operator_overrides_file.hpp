// Persists operator overrides, such as a pause, across restarts. Not thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "healthcheck/operator_overrides.hpp"
#include "instance/config/settings.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/worker_pool.hpp"

namespace holdfast::instance {

class OperatorOverridesFile {
public:
    // The file is in the data directory, or else next to the control socket. Without either, only the other instance remembers
    // the overrides. `workers` must outlive the object and run().
    OperatorOverridesFile(const Settings& settings, WorkerPool& workers);

    // Reads the file at startup, and logs a warning if it is unreadable. Blocks on the disk.
    [[nodiscard]] std::optional<healthcheck::OperatorOverrides> load() const;
    void save(const healthcheck::OperatorOverrides& orders);
    // Writes the overrides passed to save(), and repeats a failed write. Ends by cancellation.
    Task<void> run(Clock& clock);
    // Waits until the pending write has succeeded or failed.
    Task<void> wait_until_saved();
    // Why the last write failed; empty if it succeeded.
    [[nodiscard]] const std::string& problem() const { return problem_; }

private:
    std::string path_;
    WorkerPool& workers_;
    std::optional<healthcheck::OperatorOverrides> wanted_;  // not written yet
    bool writing_{false};
    std::string problem_;
    Notifier changed_;
};

}  // namespace holdfast::instance

// Persists operator overrides, such as a pause, across restarts. Not thread-safe.
#pragma once

#include <optional>

#include "healthcheck/operator_overrides.hpp"
#include "instance/config/settings.hpp"
#include "shared/base/state_files.hpp"

namespace holdfast::instance {

class OperatorOverridesFile {
public:
    // The file is in the data directory, or else next to the control socket. Without either, only the other instance remembers
    // the overrides. `files` must outlive the object.
    OperatorOverridesFile(const Settings& settings, StateFiles& files);

    // Reads the file at startup, and logs a warning if it is unreadable. Blocks on the disk.
    [[nodiscard]] std::optional<healthcheck::OperatorOverrides> load() const;
    void save(const healthcheck::OperatorOverrides& orders) const;
    // Waits for the write. Fails if the overrides are not on the disk by `deadline`.
    Task<Result<void>> flush(SteadyTime deadline) const { return file_.flush(deadline); }

private:
    StateFile file_;
};

}  // namespace holdfast::instance

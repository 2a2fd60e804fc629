// The alarm settings in effect at an instance: its options, overridden by the values from `holdfast set`. I/O thread only.
#pragma once

#include <optional>

#include "instance/config/settings.hpp"
#include "instance/notify/notifications.hpp"

namespace holdfast::instance {

// The alarm options that are given, each dated as in date_option().
[[nodiscard]] keymanager::AlarmOptions alarm_options(const Settings& settings, WallTime now);

class AlarmSettings {
public:
    // The references must outlive the object.
    AlarmSettings(const Settings& settings, Notifications& notifications)
        : settings_{settings}, notifications_{notifications} {}

    // Reads the stored values, which needs no keys. Blocks on the disk, and writes nothing. If they are unreadable, the options
    // apply.
    void load(WallTime now);
    // After a possible change of the stored values.
    void update(const keymanager::StoredAlarms& stored);
    [[nodiscard]] const AlarmTargets& targets() const { return targets_; }

private:
    const Settings& settings_;
    Notifications& notifications_;
    keymanager::AlarmValues options_;
    std::optional<keymanager::AlarmValues> in_effect_;
    AlarmTargets targets_;
};

}  // namespace holdfast::instance

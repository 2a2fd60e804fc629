// The alarm settings as options of an instance's configuration file.
#pragma once

#include <filesystem>

#include "shared/base/config.hpp"
#include "shared/signing/keymanager/stored_alarms.hpp"

namespace holdfast::cli {

// Replaces the options that `values` names. An alarm that is off has no option.
[[nodiscard]] OptionValues with_alarms(OptionValues options, const keymanager::AlarmValues& values);
// An instance's options, with the alarm settings from `holdfast set` in place of the file's. A machine that inherits them can
// notify from its first start, before key sync has reached it.
[[nodiscard]] OptionValues with_stored_alarms(OptionValues options);
// Adds the values to an instance's file.
[[nodiscard]] Result<void> add_alarms_to_file(const std::filesystem::path& file, const keymanager::AlarmValues& values);
// For a repeated setup: the given values that are not in effect at the instance with these options.
[[nodiscard]] Problems find_alarm_differences(const keymanager::AlarmValues& given, const OptionValues& options);

}  // namespace holdfast::cli

#include "cli/setup/alarms/alarm_options.hpp"

#include <utility>

#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/keymanager/key_files.hpp"

namespace holdfast::cli {

OptionValues with_alarms(OptionValues options, const keymanager::AlarmValues& values) {
    for (const auto& [name, value] : values) {
        options.erase(name);
        if (value.empty()) continue;
        if (name == keymanager::kNotifyOption) options[name] = {OptionValue::Form::kList, value};
        if (name == keymanager::kPingUrlOption) options[name] = OptionValue::text(value.front());
        if (name == keymanager::kExternalMonitoringOption && value.front() == "true") options[name] = OptionValue::enabled();
    }
    return options;
}

OptionValues with_stored_alarms(OptionValues options) {
    const std::filesystem::path data = option_text(options, "data-dir");
    if (data.empty()) return options;
    return with_alarms(std::move(options), keymanager::KeyFiles{data / keymanager::kStoreFolder}.load_alarms().values());
}

Result<void> add_alarms_to_file(const std::filesystem::path& file, const keymanager::AlarmValues& values) {
    std::map<std::string, std::string> lines;
    for (const auto& [name, value] : with_alarms({}, values)) {
        if (value.form == OptionValue::Form::kList) lines[name] = toml_list(value.items);
        if (value.form == OptionValue::Form::kText) lines[name] = toml_text(value.items.front());
        if (value.form == OptionValue::Form::kBare) lines[name] = value.items.front();
    }
    return lines.empty() ? success() : edit_options_file(file.string(), lines);
}

Problems find_alarm_differences(const keymanager::AlarmValues& given, const OptionValues& options) {
    const OptionValues installed = with_stored_alarms(options);
    Problems differences;
    for (const auto& [name, value] : given) {
        const bool same = name == keymanager::kNotifyOption
                              ? option_list(installed, name) == value
                              : option_text(installed, name) == (value.empty() ? std::string{} : value.front());
        if (!same) differences.push_back(name + ": not applied; change it with `holdfast set`");
    }
    return differences;
}

}  // namespace holdfast::cli

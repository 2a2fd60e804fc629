#include "instance/alarms/alarm_settings.hpp"

#include <utility>

#include "instance/alarms/alarm_values.hpp"
#include "shared/base/log.hpp"
#include "shared/signing/keymanager/key_files.hpp"

namespace holdfast::instance {

namespace {

AlarmTargets make_alarm_targets(keymanager::AlarmValues values) {
    AlarmTargets targets;
    for (const std::string& item : values[keymanager::kNotifyOption]) {
        Result<Receiver> receiver = parse_receiver(item);
        if (receiver) {
            targets.receivers.push_back(std::move(receiver).value());
        } else {
            log_warn("A stored notification target is invalid in this version; replace it with `holdfast set --alarms`");
        }
    }
    const keymanager::AlarmValue& ping_url = values[keymanager::kPingUrlOption];
    if (!ping_url.empty()) targets.ping_url = ping_url.front();
    targets.external_monitoring = values[keymanager::kExternalMonitoringOption] == keymanager::AlarmValue{"true"};
    return targets;
}

}  // namespace

keymanager::AlarmOptions alarm_options(const Settings& settings, WallTime now) {
    keymanager::AlarmOptions options;
    const auto add = [&](const char* name, keymanager::AlarmValue value) {
        const std::optional<WallTime> date = date_option(settings, name, now);
        if (!date) return;
        options.values.emplace(name, std::move(value));
        options.dates.emplace(name, *date);
    };
    add(keymanager::kNotifyOption, settings.notify);
    add(keymanager::kPingUrlOption, keymanager::AlarmValue(settings.ping_url.empty() ? 0 : 1, settings.ping_url));
    add(keymanager::kExternalMonitoringOption, {settings.external_monitoring ? "true" : "false"});
    return options;
}

void AlarmSettings::load(WallTime now) {
    const keymanager::AlarmOptions options = alarm_options(settings_, now);
    options_ = options.values;
    keymanager::StoredAlarms stored;
    if (!settings_.data_dir.empty())
        stored = keymanager::KeyFiles{settings_.data_dir + "/" + keymanager::kStoreFolder}.load_alarms();
    // The key manager repeats these two steps later, and saves the result.
    stored.record_options(options);
    stored.apply_edits(settings_.instance, false);
    update(stored);
}

void AlarmSettings::update(const keymanager::StoredAlarms& stored) {
    keymanager::AlarmValues values = stored.applied_to(options_);
    if (values == in_effect_) return;
    keymanager::AlarmValues before = in_effect_.value_or(options_);
    in_effect_ = values;
    for (const char* name : keymanager::kAlarmOptions) {
        if (values[name] == before[name]) continue;
        log_info("Using {} from {}: {}", name, stored.values().contains(name) ? "`holdfast set`" : "the options",
                 describe_alarm_value(name, values[name]));
    }
    targets_ = make_alarm_targets(std::move(values));
    notifications_.use_targets(targets_);
}

}  // namespace holdfast::instance

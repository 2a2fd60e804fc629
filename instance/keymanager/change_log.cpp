#include "instance/keymanager/change_log.hpp"

#include <algorithm>
#include <span>

#include "instance/alarms/alarm_values.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/duties/registry/registry_json.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/builder_settings_json.hpp"

namespace holdfast::keymanager {

namespace {

// Log collectors cut long lines.
constexpr std::size_t kKeysPerLine = 250;
constexpr std::size_t kWholeKeysMax = 8;
constexpr std::size_t kKeyPrefixLength = 14;

std::string describe_builder_config(signing::BuilderSettings config) {
    if (config.builders) {
        for (signing::ExternalBuilder& builder : *config.builders) {
            builder.url = net::redact(builder.url);
            builder.auth_data.clear();
            builder.keys.clear();
        }
    }
    return signing::render_builder_settings(config);
}

// `value` has at most one setting.
std::string describe_setting_value(const signing::KeySettings& value) {
    if (value.fee_recipient) return to_hex(*value.fee_recipient);
    if (value.gas_limit) return std::to_string(*value.gas_limit);
    if (value.graffiti) return '"' + duties::printable_graffiti(value) + '"';
    if (value.builder_config) return describe_builder_config(*value.builder_config);
    if (value.builder) return *value.builder ? "on" : "off";
    if (value.builder_boost_factor) return std::to_string(*value.builder_boost_factor);
    if (value.gas_limit_source) return std::string{to_string(*value.gas_limit_source)};
    return "none";
}

std::string describe_stored_value(Setting setting, const ChangeLog::Settings& settings) {
    const signing::KeySettings stored = only(setting, settings.stored);
    const signing::KeySettings effective = only(setting, settings.effective);
    if (!stored.empty() || effective.empty()) return describe_setting_value(stored);
    return describe_setting_value(effective) + " (inherited)";
}

std::string describe_transition(std::string_view name, std::string_view before, std::string_view after) {
    return std::string{name}.append(" from ").append(before).append(" to ").append(after);
}

std::string_view describe_key_state(KeyState state) {
    if (state == KeyState::kUsed) return "imported";
    return state == KeyState::kLeaving ? "stopped" : "deleted";
}

std::string list_changed_keys(std::span<const PublicKey> keys) {
    if (keys.front() == kDefaultsKey) return "the defaults";
    std::string text = count_text(keys.size(), "key") + ":";
    for (const PublicKey& key : keys)
        text.append(" ").append(to_hex(key), 0, keys.size() > kWholeKeysMax ? kKeyPrefixLength : std::string::npos);
    return text;
}

}  // namespace

void ChangeLog::add(const PublicKey& key, std::string_view name, std::string_view before, std::string_view after) {
    if (before != after) keys_[describe_transition(name, before, after)].push_back(key);
}

void ChangeLog::add(const PublicKey& key, const signing::KeySettings& before, const signing::KeySettings& after) {
    add_stored(key, {before, {}}, {after, {}});
    add(key, "strict_fee_recipient_check", before.strict_fee_recipient == true ? "on" : "off",
        after.strict_fee_recipient == true ? "on" : "off");
}

void ChangeLog::add_stored(const PublicKey& key, const Settings& before, const Settings& after) {
    if (before.stored == after.stored) return;
    for (const Setting setting : kSettings) {
        if (only(setting, before.stored) == only(setting, after.stored)) continue;
        const std::string change = describe_transition(to_string(setting), describe_stored_value(setting, before),
                                                       describe_stored_value(setting, after));
        keys_[change].push_back(key);
    }
}

void ChangeLog::add_state(const PublicKey& key, const KeyRow* before, KeyState after) {
    add(key, "state", before == nullptr ? "not stored" : describe_key_state(before->state), describe_key_state(after));
}

void ChangeLog::add_alarms(const AlarmValues& before, const AlarmValues& after) {
    for (const std::string name : kAlarmOptions) {
        const AlarmValue old_value = before.contains(name) ? before.at(name) : AlarmValue{};
        const AlarmValue new_value = after.contains(name) ? after.at(name) : AlarmValue{};
        if (old_value == new_value) continue;
        const std::string change = describe_transition(name, instance::describe_alarm_value(name, old_value),
                                                       instance::describe_alarm_value(name, new_value));
        keys_[change].push_back(kDefaultsKey);
    }
}

std::vector<std::string> ChangeLog::lines() const {
    std::vector<std::string> all;
    for (const auto& [change, keys] : keys_) {
        std::vector<PublicKey> sorted = keys;
        std::ranges::sort(sorted);
        for (std::span<const PublicKey> rest{sorted}; !rest.empty();) {
            const std::size_t count = rest.front() == kDefaultsKey ? 1 : std::min(rest.size(), kKeysPerLine);
            all.push_back("Changed by " + caller_ + ": " + change + " for " + list_changed_keys(rest.first(count)));
            rest = rest.subspan(count);
        }
    }
    return all;
}

void ChangeLog::write() const {
    for (const std::string& line : lines()) log_info("{}", line);
}

}  // namespace holdfast::keymanager

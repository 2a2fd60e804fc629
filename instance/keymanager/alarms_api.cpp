#include "instance/keymanager/alarms_api.hpp"

#include "instance/alarms/alarm_values.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"

namespace holdfast::keymanager {

Result<AlarmChange> parse_alarm_change(const Json::Value& object) {
    if (!object.isObject()) return failure(ErrorCode::kMalformed, "alarms: expected an object");
    AlarmChange change;
    for (const char* name : kAlarmOptions) {
        if (!object.isMember(name)) continue;
        change.emplace(name, std::nullopt);
        if (object[name].isNull()) continue;
        HOLDFAST_TRY(const AlarmValue value, read_alarm_value(object[name]));
        if (const Result<void> valid = instance::check_alarm_value(name, value); !valid)
            return failure(ErrorCode::kMalformed, std::string{name} + ": " + valid.error().message);
        change[name] = value;
    }
    if (change.size() != object.size()) return failure(ErrorCode::kMalformed, "alarms: a setting is unknown to this version");
    return change;
}

void write_alarms_in_effect(JsonWriter& json, const Manager& manager) {
    const AlarmValues& options = manager.dependencies().alarm_options.values;
    const AlarmValues stored = manager.key_registry().alarms().values();
    AlarmValues values = manager.key_registry().alarms().applied_to(options);
    json.object("alarms", [&] {
        for (const char* name : kAlarmOptions) {
            json.object(name, [&] {
                json.member("value", instance::describe_alarm_value(name, values[name]));
                const char* otherwise = options.contains(name) ? "options" : "none";
                json.member("origin", stored.contains(name) ? "holdfast_set" : otherwise);
            });
        }
    });
}

}  // namespace holdfast::keymanager

// The field "alarms" of /v1/settings, behind `holdfast set`.
#pragma once

#include "instance/keymanager/manager.hpp"

namespace holdfast::keymanager {

// {"notify": ["URL"], "ping-url": [], "external-monitoring": null}, where null removes the stored value. kMalformed otherwise.
[[nodiscard]] Result<AlarmChange> parse_alarm_change(const Json::Value& object);
// Writes the values in effect, without their secrets, and the partners that ignore the stored ones.
void write_alarms_in_effect(JsonWriter& json, const Manager& manager);

}  // namespace holdfast::keymanager

// Checks, shows and tests the values of the alarm settings. No result or error contains a secret.
#pragma once

#include <string>

#include "shared/base/task_group.hpp"
#include "shared/net/http_client.hpp"
#include "shared/signing/keymanager/stored_alarms.hpp"

namespace holdfast::instance {

// `name`: one of keymanager::kAlarmOptions. kInvalidArgument if an instance could not use the value.
[[nodiscard]] Result<void> check_alarm_value(const std::string& name, const keymanager::AlarmValue& value);
// "https://ntfy.sh/...", "none", "on" or "off".
[[nodiscard]] std::string describe_alarm_value(const std::string& name, const keymanager::AlarmValue& value);
// Sends a test notification to one item of `notify`, or a ping to `ping-url`. `sender`: the instance's name.
Task<Result<void>> send_alarm_test(Clock& clock, net::HttpClient& http, std::string name, std::string item, std::string sender);

}  // namespace holdfast::instance

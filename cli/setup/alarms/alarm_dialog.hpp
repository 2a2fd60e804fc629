// Asks for notification targets and a ping URL, and tests them from this machine. All calls block, and print no secret.
#pragma once

#include <string>

#include "cli/prompter.hpp"
#include "shared/signing/keymanager/stored_alarms.hpp"

namespace holdfast::cli {

// Sends a test to each URL, in the name of the instance `sender`, and prints the results. Returns whether all were accepted.
bool test_alarms(const keymanager::AlarmValues& values, const std::string& sender);
// For setup, which keeps a URL whose test fails.
void test_given_alarms(const keymanager::AlarmValues& values);

// For setup: returns `given` with the tested answers added. Asks only for what is missing. Scripts that answer setup's other
// prompts do not know these, so the first one times out, and none can fail.
[[nodiscard]] keymanager::AlarmValues offer_alarms(keymanager::AlarmValues given, const Prompter& prompter);
// For `holdfast set --alarms`: returns the tested answers. kCancelled at the end of the input.
[[nodiscard]] Result<keymanager::AlarmValues> ask_for_alarms(const Prompter& prompter, const std::string& sender);

}  // namespace holdfast::cli

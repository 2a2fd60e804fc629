// The part of `holdfast set` that changes the alarm settings.
#pragma once

#include "cli/pair/local_instance.hpp"
#include "shared/signing/keymanager/stored_alarms.hpp"

namespace holdfast::cli {

struct AlarmRequest {
    keymanager::AlarmValues values{};
    std::vector<std::string> unset{};
    bool ask{false};    // for the two URLs, on the terminal
    bool force{false};  // store a URL whose test fails

    [[nodiscard]] bool empty() const { return values.empty() && unset.empty() && !ask; }
};

// Tests new URLs, and stores them at the running instance. Returns the exit code.
[[nodiscard]] int set_alarms(const std::string& program, AlarmRequest request, const LocalInstance& instance);
// `response`: of /v1/settings. Prints nothing for a version without stored alarm settings.
void print_alarms(const Json::Value& response);

}  // namespace holdfast::cli

// /status of one instance or both as a screen that a person reads at a glance. Pure.
#pragma once

#include <json/value.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/screen.hpp"
#include "healthcheck/document.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::cli {

using page::age_text;
using page::code_text;

// A status as it came. What is beside the health may be missing: an instance of another version may say less.
struct InstanceStatus {
    healthcheck::HealthDocument health;
    Json::Value all;
    Json::Value not_signing{};  // from the validator list; null if that is not available
};
[[nodiscard]] Result<InstanceStatus> parse_status(std::string_view json);
// The instance's list of problems. For a version without one: its alarm and its failing checks.
[[nodiscard]] std::vector<page::Problem> problems_of(const InstanceStatus& status);

// An instance, as it was found when it was asked.
struct SeenInstance {
    std::string address;                   // for people
    std::optional<InstanceStatus> status;  // of its last answer
    Duration latency{};
    std::string problem;      // why it doesn't answer now; empty: it does
    WallTime last_answer{};   // of `status`
    WallTime silent_since{};  // of `problem`
};

// The first four lines: "Signing:", "On chain:", "Failover:" and "Action:". Warnings about the setup follow them.
void show_verdict(Screen& screen, const std::vector<SeenInstance>& instances, WallTime now);
// The verdict, the problems and the instances; with `verbose`, also the protectors, beacon nodes and recent duties.
[[nodiscard]] Screen show(const std::vector<SeenInstance>& instances, WallTime now, bool verbose);

}  // namespace holdfast::cli

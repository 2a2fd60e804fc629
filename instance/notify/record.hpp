// What the operator has been told. It is stored in INSTANCE.notifications.json, and travels with the polls in both directions,
// so that either instance can send an all-clear, and neither repeats the other's warning.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "healthcheck/problems/problem.hpp"
#include "instance/notify/notification.hpp"
#include "shared/base/result.hpp"
#include "shared/base/types.hpp"

namespace holdfast::instance {

// How releases up to 0.4.0 name problems: "EVENT" or "EVENT/CHECK".
using AlertIds = std::set<std::string>;

struct Warning {
    FaultId fault{0};
    std::uint64_t version{0};        // counts the warnings about this fault
    healthcheck::Problem problem{};  // only its code, subject, machine and revision
    bool critical{false};
    std::string event{};  // of its all-clear
    friend bool operator==(const Warning&, const Warning&) = default;
};

struct NotificationRecord {
    // Delivered warnings whose all-clear has not been delivered. Nothing in files of releases up to 0.4.0.
    std::optional<std::vector<Warning>> warnings{};
    std::vector<FaultId> resolved{};  // the latest ones whose all-clear has been delivered
    AlertIds open{};                  // `warnings` in their form; 0.5.0 requires the field
    // The epochs up to which validators' activations and exits need no further notification.
    std::optional<Epoch> activations{};
    std::optional<Epoch> exits{};
    // Lost blocks and payloads need no further notification before this slot, and in the listed ones.
    std::optional<Slot> proposals_from{};
    std::vector<Slot> lost_proposals{};
    std::optional<WallTime> failing_since{};  // the first of the starts that have failed since the last good one
    // These are not stored.
    bool delivered{false};        // the receivers have accepted everything
    std::uint64_t summaries{0};   // delivered by this process
    bool awaits_response{false};  // a slow receiver has not responded yet
    friend bool operator==(const NotificationRecord&, const NotificationRecord&) = default;
};

[[nodiscard]] std::string render(const NotificationRecord& record);
// Ignores unknown fields. kMalformed otherwise.
[[nodiscard]] Result<NotificationRecord> parse_notification_record(std::string_view json);

}  // namespace holdfast::instance

// What an instance has notified. It is stored in INSTANCE.notifications.json, and travels with the polls in both directions.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"

namespace holdfast::instance {

using AlertIds = std::set<std::string>;

struct NotificationRecord {
    AlertIds open{};                       // alerts whose all-clear has not been delivered
    std::optional<AlertIds> other_open{};  // the other instance's, for its replacement; nothing before the first exchange
    // The epochs up to which validators' activations and exits need no further notification.
    std::optional<Epoch> activations{};
    std::optional<Epoch> exits{};
    // These two are not stored.
    AlertIds current{};     // alerts whose condition holds, sent or not
    bool delivered{false};  // the receivers have accepted everything
    friend bool operator==(const NotificationRecord&, const NotificationRecord&) = default;
};

[[nodiscard]] std::string render(const NotificationRecord& record);
// Ignores unknown fields. kMalformed otherwise.
[[nodiscard]] Result<NotificationRecord> parse_notification_record(std::string_view json);

}  // namespace holdfast::instance

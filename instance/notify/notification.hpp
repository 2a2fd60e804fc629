// An event that the operator should learn of immediately. docs/reference/status.md lists them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace holdfast::instance {

// kCritical: the installation loses duties, or the operator must act now. kWarning: nothing is lost yet. kInfo: a problem is
// resolved, or a planned event.
enum class Severity : std::uint8_t { kInfo, kWarning, kCritical };
[[nodiscard]] std::string_view to_string(Severity severity);  // "info", "warning", "critical"

struct Notification {
    std::string event;  // such as "takeover" or "check"
    Severity severity{Severity::kInfo};
    std::string text;  // a sentence without a full stop
};

}  // namespace holdfast::instance

// A message for the operator. docs/reference/status.md lists the events.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/time.hpp"
#include "shared/health/problems.hpp"

namespace holdfast::instance {

using health::Severity;

// Identifies one occurrence of a fault, from its warning to its all-clear, at both instances.
using FaultId = std::uint64_t;

struct Notification {
    // kSummary: of problems that ended before they could be reported.
    enum class State : std::uint8_t { kEvent, kOpen, kResolved, kSummary };

    std::string event;  // such as "takeover" or "check"
    Severity severity{Severity::kInfo};
    std::string text;      // what follows `effect`
    std::string effect{};  // a sentence that says whether the validators are working; empty in a test and for a lost block

    // The rest describes problems.
    State state{State::kEvent};
    std::string code{};
    std::string machine{};
    std::string subject{};
    std::vector<FaultId> faults{};
    std::uint64_t version{0};  // of an open fault: 0 in its first warning
    std::string title{};       // these two are for a summary
    WallTime since{};

    [[nodiscard]] std::string whole_text() const { return effect.empty() ? text : effect + " " + text; }
};

// Empty for kEvent.
[[nodiscard]] std::string_view to_string(Notification::State state);

}  // namespace holdfast::instance

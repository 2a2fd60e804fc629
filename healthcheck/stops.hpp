// Every way in which signing stops. stops.cpp has the table, from which scripts/docs generates docs/reference/stops.md. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "healthcheck/check.hpp"

namespace holdfast::healthcheck {

// What ends a stop.
enum class StopEnd : std::uint8_t {
    kTime,      // a routine wait: the check passes, and the alert fires only if the wait lasts too long
    kCause,     // the stop is a function of current evidence; an operator may have to remove the cause
    kOperator,  // only a command or a change of configuration
    kStart,     // the process does not start, so the check is the other instance's
};

struct Stop {
    std::string_view name;
    StopEnd end;
    std::string_view check;
    std::string_view alert;  // in packaging/prometheus; critical unless `end` is kTime
    std::string_view trigger;
    std::string_view exit;
};

[[nodiscard]] std::span<const Stop> stops();
// The stop that a failing check reports. Null if the check passes, or if its failure stops nothing.
[[nodiscard]] const Stop* stop_of(const CheckState& check);

}  // namespace holdfast::healthcheck

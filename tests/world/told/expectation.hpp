// What the operator must be told about a scenario's first fault, its root cause. Derived from the fault alone, and from the
// delays that the manual promises.
#pragma once

#include <set>
#include <string>

#include "tests/world/scenario.hpp"

namespace holdfast::world {

// An all-clear follows within about a minute of a problem's end.
inline constexpr Time kAllClearDelay = std::chrono::seconds{90};

struct Expectation {
    enum class Message : std::uint8_t {
        kWarning,   // while the fault lasts
        kAny,       // a warning or a summary, once the receiver can be reached
        kOptional,  // no instance can see the fault, or none can send during it
        kHold,      // a warning of a hold; the scenario has further causes, so messages are not counted
    };

    Fault cause;
    Message message{Message::kWarning};
    Time warning_due{};
    Time lasts_until{};                // the problem, at least
    Time all_clear_due{};              // at the latest, with all waits that the fault causes
    bool end_is_visible{true};         // otherwise the all-clear may come at any time, or after the run
    bool separates_instances{false};   // they cannot reach each other, so each may send a warning
    bool reboots_on_duty{false};       // the takeover has a cause of its own: the reboot with which the fault begins
    bool of_node{false};               // its code may change without a new message
    bool of_spare_node{false};         // only the subject says which node to repair
    std::uint64_t faulty_machines{0};  // bit mask
    std::set<std::string> machines;    // the right values of the field `machine`
};

// The scenario needs `installed=1` and a fault.
[[nodiscard]] Expectation expectation_of(const Scenario& scenario);
// As the field `machine` has it, for a pair with a witness.
[[nodiscard]] std::string machine_label(std::size_t machine);

}  // namespace holdfast::world

// The restart rules of the packaged systemd units. Specification: systemd.service(5) and systemd.unit(5).
#pragma once

#include <chrono>
#include <cstddef>
#include <set>
#include <string_view>

#include "tests/world/scenario.hpp"

namespace holdfast::world {

// With the defaults of systemd.
struct Unit {
    bool restarts_on_failure{false};
    bool restarts_on_success{false};
    std::set<int> final_exit_codes;
    Time restart_delay{std::chrono::milliseconds{100}};
    Time start_limit_interval{std::chrono::seconds{10}};  // 0: no limit
    std::size_t start_limit_burst{5};
    Time stop_timeout{std::chrono::seconds{90}};
    Time watchdog{};  // 0: none

    [[nodiscard]] bool restarts_after(int code) const {
        return (code == 0 ? restarts_on_success : restarts_on_failure) && !final_exit_codes.contains(code);
    }
};

// packaging/systemd/PROGRAM.service, for an instance or a protector. The build generates this function.
[[nodiscard]] std::string_view packaged_unit_text(std::string_view program);
// Aborts if a time is not a number of seconds.
[[nodiscard]] Unit parse_unit(std::string_view text);

}  // namespace holdfast::world

#include "tests/world/installation/unit.hpp"

#include <sstream>
#include <string>

#include "shared/base/assert.hpp"

namespace holdfast::world {

Unit parse_unit(std::string_view text) {
    HOLDFAST_ASSERT(!text.empty());
    Unit unit;
    std::istringstream lines{std::string{text}};
    for (std::string line; std::getline(lines, line);) {
        const std::string name = line.substr(0, line.find('='));
        const std::string value = line.substr(line.find('=') + 1);
        const auto seconds = [&value] {
            HOLDFAST_ASSERT(value.find_first_not_of("0123456789") == std::string::npos);
            return std::chrono::seconds{std::stoi(value)};
        };
        if (name == "Restart") {
            unit.restarts_on_success = value == "always";
            unit.restarts_on_failure = value == "always" || value == "on-failure";
        }
        if (name == "RestartPreventExitStatus") {
            std::istringstream codes{value};
            for (int code = 0; codes >> code;) unit.final_exit_codes.insert(code);
        }
        if (name == "RestartSec") unit.restart_delay = seconds();
        if (name == "StartLimitIntervalSec") unit.start_limit_interval = seconds();
        if (name == "StartLimitBurst") unit.start_limit_burst = std::stoul(value);
        if (name == "TimeoutStopSec") unit.stop_timeout = seconds();
        if (name == "WatchdogSec") unit.watchdog = seconds();
    }
    return unit;
}

}  // namespace holdfast::world

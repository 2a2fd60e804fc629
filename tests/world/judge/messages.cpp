#include "tests/world/judge/messages.hpp"

namespace holdfast::world {

bool clears(const Recording::Notification& later, const Recording::Notification& warning) {
    if (later.state == "summary") return ("," + later.code + ",").find("," + warning.code + ",") != std::string::npos;
    return later.state == "resolved" && !later.alarming && later.code == warning.code && later.machine == warning.machine &&
           later.subject == warning.subject;
}

std::vector<Recording::Notification> open_warnings(const Recording& recording) {
    std::vector<Recording::Notification> open;
    for (const Recording::Notification& one : recording.notifications) {
        // The fault of a protector or beacon node may get worse under another code, and then has one all-clear.
        const auto is_replaced = [&one](const Recording::Notification& warning) {
            return one.state == "open" && one.critical && !warning.critical && !one.subject.empty() &&
                   one.subject == warning.subject && one.machine == warning.machine;
        };
        std::erase_if(open,
                      [&](const Recording::Notification& warning) { return clears(one, warning) || is_replaced(warning); });
        if (one.alarming && one.state == "open") open.push_back(one);
    }
    return open;
}

}  // namespace holdfast::world

#include "healthcheck/problems/deadline.hpp"

#include <algorithm>
#include <array>

#include "shared/base/time_text.hpp"

namespace holdfast::healthcheck {

namespace {

constexpr std::array kReminders{std::chrono::days{1}, std::chrono::days{7}, kDeadlineNotice};

}  // namespace

bool is_last_day(WallTime deadline, WallTime now) { return deadline - now <= kReminders.front(); }

void set_deadline(Problem& problem, const std::string& lead, WallTime deadline, WallTime now) {
    problem.value = lead + " at " + clock_text(deadline, now) + " UTC";
    problem.urgent = is_last_day(deadline, now);
    const auto* const reminder =
        std::ranges::find_if(kReminders, [&](std::chrono::days left) { return deadline - now <= left; });
    if (reminder != kReminders.end()) problem.revision = std::to_string(reminder->count());
}

}  // namespace holdfast::healthcheck

#include "protector/reports/decision_times.hpp"

#include <cmath>
#include <utility>

namespace holdfast::protector {

namespace {

std::string text(Duration duration) { return std::to_string(std::llround(to_ms(duration))) + " ms"; }

}  // namespace

std::optional<std::string> SlowDecisions::note(const DecisionTimes& times, SteadyTime now) {
    if (times.all() < kSlow) return std::nullopt;
    if (last_logged_ && now - *last_logged_ < kLogInterval) {
        ++suppressed_;
        return std::nullopt;
    }
    last_logged_ = now;
    const std::uint64_t others = std::exchange(suppressed_, 0);
    std::string message = "a decision took " + text(times.all()) + ": " + text(times.waited) + " queued";
    if (!times.chore.empty()) message += " (" + std::string{times.chore} + ")";
    message += ", " + text(times.disk) + " on disk, " + text(times.returned) + " to respond";
    if (others > 0) message += "; " + std::to_string(others) + " more were slow since the last report";
    return message;
}

}  // namespace holdfast::protector

// The state of a followed file or URL, from which the check `proposer_settings` is made.
#pragma once

#include <optional>
#include <string>

#include "shared/base/log_throttle.hpp"
#include "shared/base/result.hpp"
#include "shared/base/time.hpp"

namespace holdfast::instance {

struct SourceState {
    std::string location;
    LogThrottle problem{};
    std::optional<SteadyTime> busy_since{};  // while it is being read
    std::string conflict{};                  // how its valid content conflicts with that of others; empty if it does not

    // Records and logs the outcome of an update.
    void report(const Result<void>& outcome, SteadyTime now);
};

// Removes the secrets of a URL from a message, which may quote it, and limits its length.
[[nodiscard]] std::string without_secrets(std::string message, const std::string& location);

}  // namespace holdfast::instance

#include "instance/notify/ping.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/log_throttle.hpp"
#include "shared/net/url.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kPingTimeout = std::chrono::seconds{10};
constexpr Duration kPingPollInterval = std::chrono::seconds{1};

// Returns the reason for a failure. The response's body is left out, because it may repeat the secret.
Task<std::string> send_ping(Clock& clock, net::HttpClient& http, std::string url) {
    net::HttpRequest request;
    request.url = url;
    const Result<net::HttpResponse> response = co_await http.send(std::move(request), clock.steady() + kPingTimeout);
    if (!response) co_return net::strike_out(response.error().message, net::secrets_of(url));
    co_return response.value().ok() ? "" : "status " + std::to_string(response.value().status);
}

// Empty unless the instance is on duty and healthy.
std::optional<validator::Outcome> healthy_outcome(const healthcheck::HealthDocument& health) {
    if (!health.on_duty || !health.performance) return std::nullopt;
    // Held attestations are not part of the outcome.
    if (healthcheck::find_failing(health.checks, health::Check::kChainSplit) != nullptr) return std::nullopt;
    const healthcheck::Performance& performance = *health.performance;
    const bool healthy = performance.able && performance.losing_duties.empty() &&
                         std::ranges::none_of(health.checks, &healthcheck::CheckState::fails_health);
    return healthy ? performance.progress.outcome : std::nullopt;
}

}  // namespace

bool performs_duties(const healthcheck::HealthDocument& health) {
    const std::optional<validator::Outcome> outcome = healthy_outcome(health);
    return outcome && outcome->is_current && !outcome->poor;
}

bool performs_sync_duties(const healthcheck::HealthDocument& health) {
    const std::optional<validator::Outcome> outcome = healthy_outcome(health);
    return outcome && 2 * outcome->sync.included > outcome->sync.due;
}

Task<void> send_pings(Clock& clock, net::HttpClient& http, PingState& state) {
    LogThrottle throttle;
    for (std::pair<std::optional<Epoch>, std::string> last;;) {
        co_await sleep_for(clock, kPingPollInterval);
        const std::pair current{state.working_epoch, state.url};
        const std::string& url = current.second;
        if (!current.first || url.empty() || std::exchange(last, current) == current) continue;
        const std::string problem = co_await send_ping(clock, http, url);
        state.failures = problem.empty() ? 0 : state.failures + 1;
        state.error = problem.empty() ? "" : net::redact(url) + ": " + problem;
        if (problem.empty()) {
            if (throttle.on_success()) log_info("Pings to {} are being delivered again", net::redact(url));
        } else if (throttle.on_failure(problem, clock.steady())) {
            log_warn("Cannot ping {}: {}; check ping-url", net::redact(url), problem);
        }
    }
}

}  // namespace holdfast::instance

#include "instance/failover/startup_peer.hpp"

#include <utility>

#include "healthcheck/other_instance.hpp"
#include "healthcheck/pair/poll_exchange.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kStartupPollInterval = std::chrono::seconds{2};
constexpr Duration kStartupPollValid = std::chrono::seconds{10};

}  // namespace

void StartupPeer::on_polled(const healthcheck::PairReport& report) {
    if (!report.poller) return;
    other_ = {"secondary", true, report.poller->on_duty, report.poller->performance.able};
    health_ = report.health;
    heard_ = clock_.steady();
}

Task<void> StartupPeer::poll(net::HttpClient& http, std::string url, Exchange exchange, std::function<bool()> started) {
    for (;;) {
        co_await sleep_for(clock_, kStartupPollInterval);
        if (started()) co_return;
        co_await poll_once(http, url, exchange);
    }
}

Task<void> StartupPeer::poll_once(net::HttpClient& http, std::string url, Exchange exchange) {
    net::HttpRequest request;
    request.url = url + "/healthz";
    add_startup_report(request.headers, exchange.own_report());
    const Result<net::HttpResponse> response = co_await http.send(std::move(request), clock_.steady() + kStartupPollInterval);
    if (!response) co_return;
    const Result<healthcheck::HealthDocument> health = healthcheck::parse_health(response.value().body);
    if (!health) co_return;
    other_ = {health.value().instance, true, health.value().on_duty, health.value().healthy};
    health_ = summarize(health.value());
    heard_ = clock_.steady();
    exchange.on_report(healthcheck::report_in(response.value().headers).value_or(healthcheck::PairReport{}));
}

std::optional<healthcheck::HealthSummary> StartupPeer::health() const { return other() ? health_ : std::nullopt; }

std::optional<healthcheck::OtherInstance> StartupPeer::other() const {
    return clock_.steady() - heard_ <= kStartupPollValid ? other_ : std::nullopt;
}

}  // namespace holdfast::instance

#include "instance/failover/startup_peer.hpp"

#include <utility>

namespace holdfast::instance {

namespace {

constexpr Duration kStartupPollInterval = std::chrono::seconds{2};
constexpr Duration kStartupPollValid = std::chrono::seconds{10};

}  // namespace

void StartupPeer::on_polled(const healthcheck::PollerState& secondary) {
    other_ = {"secondary", true, secondary.on_duty, secondary.performance.able};
    heard_ = clock_.steady();
}

Task<void> StartupPeer::poll(net::HttpClient& http, std::string url, std::function<bool()> started) {
    for (;;) {
        co_await sleep_for(clock_, kStartupPollInterval);
        if (started()) co_return;
        net::HttpRequest request;
        request.url = url + "/healthz";
        const Result<net::HttpResponse> response =
            co_await http.send(std::move(request), clock_.steady() + kStartupPollInterval);
        if (!response) continue;
        const Result<healthcheck::HealthDocument> health = healthcheck::parse_health(response.value().body);
        if (!health) continue;
        other_ = {health.value().instance, true, health.value().on_duty, health.value().healthy};
        heard_ = clock_.steady();
    }
}

std::optional<healthcheck::OtherInstance> StartupPeer::other() const {
    return clock_.steady() - heard_ <= kStartupPollValid ? other_ : std::nullopt;
}

}  // namespace holdfast::instance

// Whether the other instance is on duty while this one is still starting, and failover does not run yet. It affects only
// reports. Not thread-safe.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "healthcheck/document.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::instance {

class StartupPeer {
public:
    // `clock` must outlive the object.
    explicit StartupPeer(Clock& clock) : clock_{clock} {}

    // At the primary: the secondary has polled.
    void on_polled(const healthcheck::PairReport& report);

    // What the secondary tells the primary, and does with its response.
    struct Exchange {
        std::function<healthcheck::PairReport()> own_report;
        std::function<void(const healthcheck::PairReport&)> on_report;
    };
    // At the secondary: reads the primary's /healthz until `started` returns true. `url` has no path.
    Task<void> poll(net::HttpClient& http, std::string url, Exchange exchange, std::function<bool()> started);
    Task<void> poll_once(net::HttpClient& http, std::string url, Exchange exchange);

    // These two are empty without a recent response or poll.
    [[nodiscard]] std::optional<healthcheck::OtherInstance> other() const;
    [[nodiscard]] std::optional<healthcheck::HealthSummary> health() const;

private:
    Clock& clock_;
    std::optional<healthcheck::OtherInstance> other_;
    std::optional<healthcheck::HealthSummary> health_;
    SteadyTime heard_;
};

}  // namespace holdfast::instance

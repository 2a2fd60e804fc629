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
    void on_polled(const healthcheck::PollerState& secondary);
    // At the secondary: reads the primary's /healthz until `started` returns true. `url` has no path.
    Task<void> poll(net::HttpClient& http, std::string url, std::function<bool()> started);

    // Nothing without a recent response or poll.
    [[nodiscard]] std::optional<healthcheck::OtherInstance> other() const;

private:
    Clock& clock_;
    std::optional<healthcheck::OtherInstance> other_;
    SteadyTime heard_;
};

}  // namespace holdfast::instance

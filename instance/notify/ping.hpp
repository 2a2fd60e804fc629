// Implements --ping-url: a request in each epoch in which duties are being done, so that an outside service notices silence.
#pragma once

#include <optional>
#include <string>

#include "healthcheck/document.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::instance {

// The instance is on duty, the chain includes its attestations without a continuing loss, and no check says otherwise.
[[nodiscard]] bool performs_duties(const healthcheck::HealthDocument& health);
// Likewise for exited validators, whose only duty is in a sync committee.
[[nodiscard]] bool performs_sync_duties(const healthcheck::HealthDocument& health);

struct PingState {
    std::string url{};                     // empty: no pings
    std::optional<Epoch> working_epoch{};  // the current one, while duties are being done
    std::size_t failures{0};               // consecutive
    std::string error{};                   // of the last ping, without secrets
};

// Runs until it is cancelled. `state` must outlive it.
Task<void> send_pings(Clock& clock, net::HttpClient& http, PingState& state);

}  // namespace holdfast::instance

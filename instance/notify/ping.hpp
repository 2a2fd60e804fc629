// Implements --ping-url: a request in each epoch in which duties are being done, so that an outside service notices silence.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "healthcheck/document.hpp"
#include "shared/net/http.hpp"

namespace holdfast::instance {

// The instance is on duty, the chain includes most of its attestations, and no check says that this has ended.
[[nodiscard]] bool performs_duties(const healthcheck::HealthDocument& health);

// `epoch` returns the current epoch while duties are being done. Runs until it is cancelled.
Task<void> send_pings(Clock& clock, net::HttpClient& http, std::string url, std::function<std::optional<Epoch>()> epoch);

}  // namespace holdfast::instance

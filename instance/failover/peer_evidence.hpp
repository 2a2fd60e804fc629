// Carries evidence and denials between the instances of a pair. While either has evidence to check, the secondary follows each
// poll with POST /v1/evidence. Not thread-safe.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "healthcheck/document.hpp"
#include "instance/nodes/connections.hpp"
#include "shared/base/notifier.hpp"
#include "shared/net/http_client.hpp"
#include "shared/validator/engine.hpp"

namespace holdfast::instance {

class PeerEvidence {
public:
    // The references must outlive the object.
    PeerEvidence(Clock& clock, net::HttpClient& http, const Connections& connections)
        : clock_{clock}, http_{http}, connections_{connections} {}

    // Primary only: the response to the secondary's request. kMalformed, or kUnavailable while the instance starts.
    [[nodiscard]] Result<std::string> respond(std::string_view request) const;

    // Secondary only, once the engine has started. run() ends by cancellation.
    void on_primary(const healthcheck::HealthDocument& health);
    Task<void> run(std::string primary_url);

private:
    Clock& clock_;
    net::HttpClient& http_;
    const Connections& connections_;
    Notifier due_;

    Task<Result<void>> exchange(std::string primary_url);
};

}  // namespace holdfast::instance

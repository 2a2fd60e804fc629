#include "instance/failover/peer_evidence.hpp"

#include <utility>

#include "healthcheck/routes.hpp"
#include "shared/base/log.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kEvidenceExchangeTimeout = std::chrono::seconds{4};
// The nodes have usually responded by then. Keys are stopped meanwhile, so the next poll is not awaited.
constexpr Duration kEvidenceFollowUp = std::chrono::milliseconds{200};

}  // namespace

Result<std::string> PeerEvidence::respond(std::string_view request) const {
    validator::EvidenceWatch* evidence = connections_.engine != nullptr ? connections_.engine->evidence() : nullptr;
    if (evidence == nullptr) return failure(ErrorCode::kUnavailable, "starting: the beacon nodes are not connected yet");
    HOLDFAST_TRY(const validator::EvidenceMessage message, validator::parse_evidence_message(request));
    evidence->on_peer(message);
    return validator::render_evidence_message(evidence->message_for_peer());
}

void PeerEvidence::on_primary(const healthcheck::HealthDocument& health) {
    if (health.has_evidence || connections_.engine->evidence()->has_claims()) due_.notify_all();
}

Task<Result<void>> PeerEvidence::exchange(std::string primary_url) {
    net::HttpRequest request;
    request.method = "POST";
    request.url = std::move(primary_url).append(healthcheck::route::kEvidence.path);
    request.headers.push_back({"content-type", "application/json"});
    request.body = validator::render_evidence_message(connections_.engine->evidence()->message_for_peer());
    const Result<net::HttpResponse> response =
        co_await http_.send(std::move(request), clock_.steady() + kEvidenceExchangeTimeout);
    if (!response) co_return response.error();
    if (response.value().status == 404)
        co_return failure(ErrorCode::kNotFound, "--primary is not its --control-listen address");
    if (!response.value().ok()) co_return failure(ErrorCode::kRefused, "status " + std::to_string(response.value().status));
    const Result<validator::EvidenceMessage> message = validator::parse_evidence_message(response.value().body);
    if (!message) co_return message.error();
    connections_.engine->evidence()->on_peer(message.value());
    co_return success();
}

Task<void> PeerEvidence::run(std::string primary_url) {
    for (bool failing = false;;) {
        co_await due_.wait();
        Result<void> done = co_await exchange(primary_url);
        if (done) {
            co_await sleep_for(clock_, kEvidenceFollowUp);
            done = co_await exchange(primary_url);
        }
        if (!done && !failing)
            log_warn("Cannot compare evidence of a slashing or second signer with the primary: {}", done.error().message);
        failing = !done;
    }
}

}  // namespace holdfast::instance

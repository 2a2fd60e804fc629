// Routing and proxying. The endpoints that involve the engine are in client_calls.cpp and block_calls.cpp.
#include "distributed/validator_api/client_api.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <set>
#include <utility>

#include "shared/base/channel.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/program.hpp"
#include "shared/base/task_group.hpp"
#include "shared/net/browser_guard.hpp"
#include "shared/net/url.hpp"

namespace holdfast::validator_api {

using net::HttpRequest;
using net::HttpResponse;

namespace {

constexpr Duration kProxyTimeout = std::chrono::seconds{10};
constexpr Duration kStreamIdleTimeout = std::chrono::minutes{5};
constexpr std::size_t kKeyText = 2 + 2 * PublicKey::kSize;

bool is_hex_digit(char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F'); }

char lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

// Replaces every public key in `text` that has an entry in `names`.
std::string rename_keys(std::string text, const std::unordered_map<std::string, std::string>& names) {
    for (std::size_t at = text.find("0x"); at != std::string::npos; at = text.find("0x", at + 2)) {
        const std::size_t end = at + kKeyText;
        if (text.size() < end || !is_hex_digit(text[end - 1]) || (text.size() > end && is_hex_digit(text[end]))) continue;
        std::string key = text.substr(at, kKeyText);
        std::ranges::transform(key, key.begin(), lower);
        const auto found = names.find(key);
        if (found != names.end()) text.replace(at, kKeyText, found->second);
    }
    return text;
}

// Headers that describe the connection and must not be forwarded.
bool is_hop_by_hop(const net::Header& header) {
    static const std::set<std::string> kNames{"host",   "connection", "content-length",  "transfer-encoding",
                                              "expect", "keep-alive", "accept-encoding", "user-agent"};
    std::string name = header.name;
    std::ranges::transform(name, name.begin(), lower);
    return kNames.contains(name);
}

Task<void> pump(net::HttpClient& http, HttpRequest request, std::function<bool(std::string_view)> on_data,
                std::shared_ptr<Channel<std::string>> pieces) {
    const Result<void> ended = co_await http.stream(std::move(request), kStreamIdleTimeout, std::move(on_data));
    static_cast<void>(ended);
    pieces->push("");  // marks the end
}

}  // namespace

ClientApi::ClientApi(ClientApiDependencies dependencies)
    : deps_{std::move(dependencies)},
      slots_{deps_.nodes.spec(), deps_.nodes.genesis().time},
      server_{deps_.executor, deps_.clock, {}, [this](net::ServerRequest request) { return handle(std::move(request)); }} {
    for (const PublicKey& share : deps_.client_signer.keys()) {
        const std::string validator_key = to_hex(deps_.keys.validator_key_of(share));
        to_shares_.emplace(validator_key, to_hex(share));
        to_validator_keys_.emplace(to_hex(share), validator_key);
    }
}

Result<void> ClientApi::listen(const net::Endpoint& where) { return server_.listen(where.address, where.port); }

ClientApi::Handler ClientApi::find_handler(const net::ServerRequest& request) {
    struct Route {
        std::string_view method;
        std::string_view path;  // a trailing slash matches all paths below it
        Handler handler;
    };
    static constexpr std::array kRoutes{
        Route{"GET", "/eth/v1/validator/attestation_data", &ClientApi::attestation_data},
        Route{"GET", "/eth/v1/beacon/blocks/head/root", &ClientApi::head_root},
        Route{"GET", "/eth/v3/validator/blocks/", &ClientApi::block},
        Route{"POST", "/eth/v4/validator/blocks/", &ClientApi::block},
        Route{"GET", "/eth/v4/validator/blocks/", &ClientApi::block},  // until August 2026
        Route{"GET", "/eth/v1/validator/execution_payload_envelopes/", &ClientApi::envelope},
        Route{"GET", "/eth/v1/validator/payload_attestation_data", &ClientApi::payload_data},
        Route{"GET", "/eth/v1/validator/payload_attestation_data/", &ClientApi::payload_data},
        Route{"GET", "/eth/v2/validator/aggregate_attestation", &ClientApi::aggregate},
        Route{"GET", "/eth/v1/validator/sync_committee_contribution", &ClientApi::contribution},
        Route{"POST", "/eth/v2/beacon/pool/attestations", &ClientApi::attestations},
        Route{"POST", "/eth/v1/beacon/pool/sync_committees", &ClientApi::sync_messages},
        Route{"POST", "/eth/v2/beacon/blocks", &ClientApi::signed_block},
        Route{"POST", "/eth/v2/beacon/blinded_blocks", &ClientApi::signed_block},
        Route{"POST", "/eth/v1/beacon/execution_payload_envelopes", &ClientApi::signed_envelope},
        Route{"POST", "/eth/v1/beacon/pool/payload_attestations", &ClientApi::payload_attestations},
        Route{"POST", "/eth/v1/validator/proposer_preferences", &ClientApi::preferences},
        Route{"POST", "/eth/v2/validator/aggregate_and_proofs", &ClientApi::proofs},
        Route{"POST", "/eth/v1/validator/contribution_and_proofs", &ClientApi::proofs},
        Route{"POST", "/eth/v1/validator/beacon_committee_selections", &ClientApi::selections},
        Route{"POST", "/eth/v1/validator/sync_committee_selections", &ClientApi::selections},
        Route{"POST", "/eth/v1/validator/prepare_beacon_proposer", &ClientApi::accept_and_ignore},
        Route{"POST", "/eth/v1/validator/register_validator", &ClientApi::accept_and_ignore},
        Route{"POST", "/eth/v1/validator/builder_preferences", &ClientApi::accept_and_ignore},
        Route{"GET", "/eth/v1/node/version", &ClientApi::version},
    };
    const auto found = std::ranges::find_if(kRoutes, [&request](const Route& route) {
        const bool below = route.path.ends_with('/') && request.path.starts_with(route.path);
        return route.method == request.message.method && (below || route.path == request.path);
    });
    return found == kRoutes.end() ? nullptr : found->handler;
}

Task<net::Reply> ClientApi::handle(net::ServerRequest request) {
    std::optional<HttpResponse> page = net::refuse_web_page(request.message.headers);
    if (page) co_return std::move(*page);
    if (request.path == "/eth/v1/events") {
        net::StreamResponse stream{net::make_response(200, "text/event-stream", ""), {}};
        stream.body = [this, url = request.message.url](net::StreamWriter& writer) { return follow_events(writer, url); };
        co_return stream;
    }
    // Signed messages must go through the handlers above and never be proxied: a partial signature is invalid to a beacon node.
    const bool in_pool = request.path.contains("/pool/") && !request.path.ends_with("/bls_to_execution_changes");
    const bool signs = request.message.method == "POST" &&
                       (in_pool || request.path.ends_with("/blocks") || request.path.ends_with("/blinded_blocks") ||
                        request.path.ends_with("_and_proofs"));
    const Handler handler = find_handler(request);
    if (handler != nullptr) {
        HttpResponse response = co_await (this->*handler)(std::move(request));
        co_return response;
    }
    if (signs)
        co_return net::make_error(
            404, request.path + " is not supported, and cannot be proxied because beacon nodes reject partial signatures");
    HttpResponse response = co_await proxy(std::move(request.message));
    co_return response;
}

std::vector<const UpstreamNode*> ClientApi::upstreams_by_health() const {
    std::vector<const UpstreamNode*> nodes;
    for (const bool wanted : {true, false}) {
        for (std::size_t node = 0; node < deps_.upstreams.size(); ++node) {
            if (deps_.nodes.fit(node) == wanted) nodes.push_back(&deps_.upstreams[node]);
        }
    }
    return nodes;
}

Task<HttpResponse> ClientApi::proxy(HttpRequest request) {
    const std::string path = rename_keys(std::move(request.url), to_validator_keys_);
    request.body = rename_keys(std::move(request.body), to_validator_keys_);
    std::erase_if(request.headers, is_hop_by_hop);
    // Keys can be translated only in JSON.
    std::erase_if(request.headers, [](const net::Header& header) { return header.name == "accept"; });
    request.headers.push_back({"accept", "application/json"});
    std::string why = "no beacon node is available";
    for (const UpstreamNode* node : upstreams_by_health()) {
        HttpRequest copy = request;
        copy.url = net::join_url(node->url, path);
        copy.headers.insert(copy.headers.end(), node->headers.begin(), node->headers.end());
        Result<HttpResponse> result = co_await node->http->send(std::move(copy), deps_.clock.steady() + kProxyTimeout);
        if (!result) {
            why = result.error().message;
            continue;
        }
        HttpResponse response = std::move(result).value();
        std::erase_if(response.headers, is_hop_by_hop);
        response.body = rename_keys(std::move(response.body), to_shares_);
        co_return response;
    }
    co_return net::make_error(503, why);
}

Task<void> ClientApi::follow_events(net::StreamWriter& writer, std::string url) {
    const auto pieces = std::make_shared<Channel<std::string>>();
    const UpstreamNode* node = upstreams_by_health().front();
    HttpRequest request;
    request.url = net::join_url(node->url, url);
    request.headers = node->headers;
    request.headers.push_back(net::Header{"accept", "text/event-stream"});
    std::function<bool(std::string_view)> on_data = [pieces](std::string_view data) {
        pieces->push(std::string{data});
        return true;
    };
    TaskGroup follower{deps_.executor};
    follower.spawn("events", pump(*node->http, std::move(request), std::move(on_data), pieces));
    bool open = true;
    while (open) {
        std::string piece = co_await pieces->pop();
        if (piece.empty()) co_return;
        open = co_await writer.write(std::move(piece));
    }
}

Task<HttpResponse> ClientApi::accept_and_ignore(net::ServerRequest /*request*/) {
    co_return net::make_response(200, "application/json", "{}");
}

// Unless the version contains "charon", some clients reject a block whose RANDAO reveal differs from the one they sent.
Task<HttpResponse> ClientApi::version(net::ServerRequest /*request*/) {
    const std::string name = "holdfast/" + std::string{holdfast::version()} + " (as charon)";
    JsonWriter json;
    json.object([&] { json.object("data", [&] { json.member("version", name); }); });
    co_return net::make_response(200, "application/json", json.take());
}

}  // namespace holdfast::validator_api

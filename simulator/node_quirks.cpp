// Client-specific handling, applied to a request before routing and to its response afterwards.
#include <spdlog/fmt/fmt.h>

#include <algorithm>

#include "simulator/attestation_json.hpp"
#include "simulator/client_spec.hpp"
#include "simulator/node.hpp"
#include "simulator/replies.hpp"

namespace holdfast::sim {
namespace {

using net::HttpResponse;

constexpr std::string_view kPayloadDataPath = "/eth/v1/validator/payload_attestation_data";
constexpr std::string_view kPool = "/eth/v2/beacon/pool/attestations";

void set_header(net::Headers& headers, std::string_view name, const std::string& value) {
    std::erase_if(headers, [name](const net::Header& header) { return header.name == name; });
    headers.push_back({std::string{name}, value});
}

// Converts an SSZ list of SingleAttestation to JSON; nullopt if it is malformed.
std::optional<std::string> attestations_in_json(const std::string& ssz) {
    using namespace ethereum::schema;
    const TypePtr checkpoint = ethereum::schema::container({{"epoch", uint_of(8)}, {"root", ethereum::schema::bytes_of(32)}});
    const TypePtr data = ethereum::schema::container({{"slot", uint_of(8)},
                                                      {"index", uint_of(8)},
                                                      {"beacon_block_root", ethereum::schema::bytes_of(32)},
                                                      {"source", checkpoint},
                                                      {"target", checkpoint}});
    const TypePtr type = ethereum::schema::container({{"committee_index", uint_of(8)},
                                                      {"attester_index", uint_of(8)},
                                                      {"data", data},
                                                      {"signature", ethereum::schema::bytes_of(96)}});
    constexpr std::size_t kSize = 8 + 8 + 128 + 96;
    if (ssz.size() % kSize != 0) return std::nullopt;
    Json::Value list = Json::arrayValue;
    for (std::size_t at = 0; at < ssz.size(); at += kSize) {
        const auto object = Object::make(type, Bytes(ssz.data() + at, ssz.data() + at + kSize));
        if (!object) return std::nullopt;
        list.append(to_json(*type, object.value().bytes));
    }
    return one_line(list);
}

// The `message` field of an error response.
std::string message_of(const HttpResponse& response) {
    const auto body = parse_object(response.body);
    return body ? body.value()["message"].asString() : std::string{};
}

// Lighthouse's responses were recorded from v8.0.1.
HttpResponse unsupported_route(const Build& build, const net::ServerRequest& request) {
    if (build.client != Client::kLighthouse) return net::make_error(404, "Not found");
    const std::vector<std::string> parts = split(request.path, '/');  // "", "eth", "v1", ...
    const bool versioned = parts.size() > 2 && parts[1] == "eth";
    if (!versioned || (request.message.method == "GET" && parts[2] == "v1")) return net::make_error(404, "NOT_FOUND");
    return net::make_error(400, "BAD_REQUEST: Unsupported endpoint version: " + parts[2]);
}

}  // namespace

std::optional<HttpResponse> Node::answer_of_make(net::ServerRequest& request) {
    if (manners_.is(Client::kNone)) return std::nullopt;
    const Build& build = manners_.build();
    if (lacks(build, request.path)) return unsupported_route(build, request);
    if (auto refused = adapt(request)) return refused;
    const std::string& path = request.path;
    if (request.message.method == "POST") return post_of_make(request);
    if (path == "/eth/v1/node/version") return json_reply(fmt::format(R"({{"data":{{"version":"{}"}}}})", version_text(build)));
    if (path == "/eth/v1/config/spec") {
        const std::optional<HttpResponse> all = route_config(path);
        return json_reply(spec_for_client(all->body, build, config().fulu_epoch != kFarFutureEpoch));
    }
    if (path == "/eth/v1/events" && lacks(build, all_of(request, "topics"))) return net::make_error(400, "Invalid topic");
    if (path == "/eth/v2/validator/aggregate_attestation" && manners_.of(Quirk::kAggregatesSubscribed) > 0) {
        const auto slot = parse_decimal(request.parameter("slot").value_or(""));
        const auto committee = parse_decimal(request.parameter("committee_index").value_or(""));
        if (slot && committee && !aggregated_.contains({Slot{slot.value()}, committee.value()}))
            return net::make_error(404, "No aggregated attestation");
    }
    if (path.starts_with("/eth/v3/validator/blocks/") && manners_.of(Quirk::kOneBlock) > 0) return one_block(request);
    return std::nullopt;
}

// Normalizes a request for the common handlers. Returns an error response if the client does not support the request.
std::optional<HttpResponse> Node::adapt(net::ServerRequest& request) const {
    const Build& build = manners_.build();
    if (responds_json_only(build, request.path)) set_header(request.message.headers, "accept", "application/json");
    if (request.path == kPool && sends_ssz(request)) {
        if (!reads_ssz(build)) return net::make_error(415, "Unsupported media type");
        const std::optional<std::string> json = attestations_in_json(request.message.body);
        if (!json) return net::make_error(400, "Invalid SSZ");
        request.message.body = *json;
        set_header(request.message.headers, "content-type", "application/json");
    }
    if (!request.path.starts_with(kPayloadDataPath) || manners_.of(Quirk::kPayloadDataPath) == 0) return std::nullopt;
    if (request.path.size() <= kPayloadDataPath.size() + 1) return unsupported_route(build, request);
    request.query = "slot=" + request.path.substr(kPayloadDataPath.size() + 1);
    request.path = kPayloadDataPath;
    return std::nullopt;
}

std::optional<HttpResponse> Node::post_of_make(const net::ServerRequest& request) {
    const std::string& path = request.path;
    const bool gloas = current_epoch() >= config().gloas_epoch;
    if (path.starts_with("/eth/v1/validator/liveness/") && manners_.of(Quirk::kLivenessOff) > 0 && !faults_.tracks_liveness) {
        return net::make_error(manners_.of(Quirk::kLivenessOff),
                               manners_.is(Client::kTeku) ? "Validator liveness tracking is not enabled on this beacon node, "
                                                            "cannot service request"
                                                          : "liveness tracking not enabled");
    }
    // From Gloas on, Prysm accepts registrations and fee recipients but ignores them.
    const bool prepares = path == "/eth/v1/validator/prepare_beacon_proposer";
    const bool registers = path == "/eth/v1/validator/register_validator";
    if ((prepares || registers) && gloas && manners_.is(Client::kPrysm)) return empty_reply();
    if (registers && world_.builder_every == 0 && manners_.of(Quirk::kNoBuilder) > 0)
        return net::make_error(manners_.of(Quirk::kNoBuilder), "External builder not configured");
    // OffchainLabs/prysm v7.1.6 rpc/eth/validator/handlers.go.
    if (registers && manners_.is(Client::kPrysm) && request.message.body == "[]")
        return net::make_error(400, "Validator registration request is empty");
    if (path.starts_with("/eth/v1/validator/duties/")) return duties_of_make(request);
    if (path == "/eth/v1/validator/beacon_committee_subscriptions") return subscribe_of_make(request);
    if (manners_.of(Quirk::kMalformedAlone) > 0) return take_singly(request);
    return std::nullopt;
}

// Teku produces one block per slot, regardless of the caller and the RANDAO reveal.
HttpResponse Node::one_block(const net::ServerRequest& request) {
    const bool ssz = wants_ssz(request);
    if (made_ && made_->path == request.path && made_->ssz == ssz) return made_->response;
    HttpResponse response = *route_get(request, split(request.path, '/'));
    if (response.status == 200) made_ = Made{request.path, ssz, response};
    return response;
}

void Node::dress(const net::ServerRequest& request, HttpResponse& response, bool had_block) const {
    if (manners_.is(Client::kNone)) return;
    const std::string& path = request.path;
    const auto status = [&](Quirk quirk) {
        if (manners_.of(quirk) > 0) response = net::make_error(manners_.of(quirk), message_of(response));
    };
    const bool post = request.message.method == "POST";
    const bool no_route = response.status == 405 || (response.status == 404 && message_of(response).empty());
    if (no_route && manners_.is(Client::kLighthouse)) {
        response = unsupported_route(manners_.build(), request);
    } else if (post && (path == "/eth/v2/beacon/blocks" || path == "/eth/v2/beacon/blinded_blocks")) {
        // The rejection reasons in desk_blocks.cpp have these prefixes; decoding errors do not.
        const std::string message = response.status == 400 ? message_of(response) : std::string{};
        if (message.starts_with("block ") || message.starts_with("a second block")) status(Quirk::kRefusedBlock);
        if (response.status == 200 && had_block) status(Quirk::kKnownBlock);
    } else if (response.status == 404 &&
               (path == "/eth/v2/validator/aggregate_attestation" || path == "/eth/v1/validator/sync_committee_contribution")) {
        status(Quirk::kNoAggregate);
    } else if (response.status == 204 && path == kPayloadDataPath) {
        status(Quirk::kNoPayloadData);
    } else if (response.status == 200 && manners_.of(Quirk::kHeadIsNextRoot) > 0 &&
               path == "/eth/v1/validator/duties/proposer/" + to_string(current_epoch() + 1)) {
        Json::Value body = parse_object(response.body).value();
        body["dependent_root"] = to_hex(head_->root);
        response = json_reply(one_line(body));
    }
}

void Node::forget() {
    told_.clear();
    live_.clear();
    registered_.clear();
    aggregated_.clear();
    made_.reset();
    frozen_.reset();
    world_.desk.preparation().forget(number_);
    preferences_since_ = world_.desk.preparation().preferences_taken();
}

std::optional<Address> Node::prepared_payee(ValidatorIndex proposer) const {
    const auto epochs = static_cast<std::uint64_t>(manners_.of(Quirk::kFeeRecipientEpochs));
    const auto told = told_.find(proposer.value);
    if (epochs > 0 && told != told_.end() && told->second + epochs < current_epoch()) return std::nullopt;
    return world_.desk.preparation().payee(number_, proposer);
}

}  // namespace holdfast::sim

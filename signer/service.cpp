#include "signer/service.hpp"

#include <json/value.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <memory>
#include <optional>
#include <utility>

#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/text.hpp"
#include "shared/beacon/json_decode.hpp"
#include "shared/net/browser_guard.hpp"

namespace holdfast::signer {

namespace {

constexpr std::string_view kSign = "/api/v1/eth2/sign";
constexpr std::string_view kKeystores = "/eth/v1/keystores";
constexpr std::size_t kSmallBodyBytesMax = 4096;
// Larger bodies are decoded on a worker thread, to keep the I/O loop responsive.
constexpr std::size_t kInlineDecodeBytesMax = 64U << 10U;
constexpr std::size_t kKnownMax = 256;
constexpr std::size_t kIdentifiersMax = 200'000;
constexpr std::size_t kIdentifierSizeMax = 200;

constexpr int kOk = 200;
constexpr int kAccepted = 202;
constexpr int kNotFound = 404;
constexpr int kMethodNotAllowed = 405;
constexpr int kConflict = 409;
constexpr int kUnsupported = 415;
constexpr int kUnavailable = 503;

net::HttpResponse json(int status, std::string text) { return net::make_response(status, "application/json", std::move(text)); }

// Nimbus reads the `error` field; other clients read `message` or the whole body.
Json::Value error_value(const Failure& failure) {
    Json::Value value;
    value["code"] = status_of(failure.result_code);
    value["message"] = failure.message;
    value["error"] = failure.message;
    return value;
}

net::HttpResponse to_response(const Outcome& outcome, bool wants_json) {
    if (const auto* failure = std::get_if<Failure>(&outcome)) {
        return json(status_of(failure->result_code), json_line(error_value(*failure)));
    }
    const std::string signature = to_hex(std::get<Signature>(outcome));
    if (wants_json) {
        JsonWriter writer;
        writer.object([&] { writer.member("signature", signature); });
        return json(kOk, writer.take());
    }
    return net::make_response(kOk, "text/plain; charset=utf-8", signature);
}

bool wants_json(const net::ServerRequest& request) {
    const std::string accept = lower(net::find_header(request.message.headers, "accept").value_or(std::string_view{}));
    return accept.contains("application/json") || accept.contains("*/*");
}

// A cross-site page can make a browser send any content type except JSON without a preflight request. Browsers identify such
// requests in their headers.
bool is_simple_browser_request(const net::ServerRequest& request) {
    const auto type = net::find_header(request.message.headers, "content-type").value_or(std::string_view{});
    return net::is_from_web_page(request.message.headers) && !lower(type).starts_with("application/json");
}

// Users often end the signer's URL with a slash, and clients append another.
std::string without_needless_slashes(std::string path) {
    const auto both = [](char a, char b) { return a == '/' && b == '/'; };
    path.erase(std::unique(path.begin(), path.end(), both), path.end());
    if (path.size() > 1 && path.ends_with('/')) path.pop_back();
    return path;
}

net::HttpResponse not_json() {
    return net::make_error(kUnsupported, "requests from web pages must have the content type application/json");
}

// Formats as "2026-12-23T15:00:00Z"; null for an unset time.
Json::Value time_value(WallTime time) {
    if (time == WallTime{}) return {};
    const std::time_t seconds = std::chrono::duration_cast<std::chrono::seconds>(time.time_since_epoch()).count();
    std::tm utc{};
    gmtime_r(&seconds, &utc);
    std::array<char, 32> text{};
    std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%SZ", &utc);
    return text.data();
}

// In the format of the Keymanager API.
std::string describe_keystores(const std::vector<PublicKey>& keys) {
    JsonWriter writer;
    writer.object([&] {
        writer.list("data", keys, [&](const PublicKey& key) {
            writer.object([&] {
                writer.member("validating_pubkey", key);
                writer.member("derivation_path", "");
                writer.member("readonly", true);
            });
        });
    });
    return writer.take();
}

ResultCode result_code_of(const Error& error) {
    return error.code == ErrorCode::kRefused ? ResultCode::kWrongRoot : ResultCode::kMalformed;
}

}  // namespace

struct Service::Read {
    std::string_view type{"unknown"};
    Result<SigningRequest> request{failure(ErrorCode::kMalformed, "the request has not been decoded")};
    std::vector<std::string> identifiers{};  // batch requests only
};

Service::Service(ServiceDependencies dependencies) : deps_{std::move(dependencies)} {}
Service::~Service() = default;

namespace {

Result<std::vector<std::string>> identifiers_of(const Json::Value& body) {
    HOLDFAST_TRY(const Json::Value* list, beacon::array_field(body, "identifiers", kIdentifiersMax));
    std::vector<std::string> identifiers;
    for (const Json::Value& one : *list) {
        if (!one.isString() || one.asString().size() > kIdentifierSizeMax) {
            return failure(ErrorCode::kMalformed, "field 'identifiers' contains an element that is not a public key");
        }
        identifiers.push_back(one.asString());
    }
    if (identifiers.empty()) return failure(ErrorCode::kMalformed, "field 'identifiers' is empty");
    return identifiers;
}

}  // namespace

std::size_t Service::body_bytes_max(std::string_view path) {
    return without_needless_slashes(std::string{path}).starts_with(kSign) ? kPayloadBodyBytesMax : kSmallBodyBytesMax;
}

Task<net::Reply> Service::handle(net::ServerRequest request) {
    request.path = without_needless_slashes(std::move(request.path));
    std::optional<net::HttpResponse> refusal;
    // Load balancers have no password, and these endpoints reveal nothing sensitive.
    if (request.path != "/upcheck" && request.path != "/healthcheck") refusal = deps_.access.refuse(request);
    if (refusal) co_return std::move(*refusal);
    const bool get = request.message.method == "GET" || request.message.method == "HEAD";
    const bool post = request.message.method == "POST";
    if (request.path == "/reload" && post) {
        if (is_simple_browser_request(request)) co_return not_json();
        co_return begin_reload();
    }
    const bool many = request.path == kSign;
    const bool one = request.path.starts_with(kSign) && request.path.substr(kSign.size()).starts_with('/');
    if ((many || one) && !post) co_return net::make_error(kMethodNotAllowed, "signing requests must use POST");
    if (many || one) {
        if (is_simple_browser_request(request)) co_return not_json();
        Task<net::Reply> work = many ? sign_many(std::move(request)) : sign_one(std::move(request));
        net::Reply reply = co_await std::move(work);
        co_return reply;
    }
    if (!get && request.path == kKeystores) {
        co_return net::make_error(
            kMethodNotAllowed,
            "keys cannot be changed through this API: run `holdfast keys import` or `holdfast keys delete` on the"
            " --keystores directory, then POST /reload");
    }
    net::HttpResponse response = handle_get(request);
    if (!get && response.status != kNotFound) co_return net::make_error(kMethodNotAllowed, "this endpoint is read-only");
    co_return response;
}

net::HttpResponse Service::handle_get(const net::ServerRequest& request) const {
    if (request.path == "/upcheck") return net::make_response(kOk, "text/plain; charset=utf-8", "OK");
    if (request.path == "/healthcheck") return health_response(deps_.health());
    if (request.path == "/api/v1/eth2/publicKeys") return json(kOk, deps_.keys.keys()->listed);
    if (request.path == kKeystores) return json(kOk, describe_keystores(deps_.keys.keys()->signer->keys()));
    if (request.path == "/api/v1/eth2/highWatermark") return json(kOk, "{}");
    if (request.path == "/reload") return describe_reload(kOk);
    return net::make_error(kNotFound, "not found: send signing requests to " + std::string{kSign} + "/PUBLIC_KEY");
}

net::HttpResponse Service::begin_reload() {
    if (!deps_.keys.begin_reload()) return net::make_error(kConflict, "a key reload is already in progress");
    return describe_reload(kAccepted);
}

net::HttpResponse Service::describe_reload(int status) const {
    const KeyRing::Reload& reload = deps_.keys.reload();
    Json::Value value;
    value["status"] = reload.status;
    value["lastOperationTime"] = time_value(reload.ended);
    value["lastError"] = reload.error.empty() ? Json::Value{} : Json::Value{reload.error};
    return json(status, json_line(value));
}

Service::Read Service::parse(const Decoder& decoder, const std::string& body, bool many) {
    Read result;
    const Result<Json::Value> parsed = parse_body(body);
    if (!parsed) {
        result.request = parsed.error();
        return result;
    }
    const Json::Value* request = &parsed.value();
    if (many) {
        Result<std::vector<std::string>> identifiers = identifiers_of(*request);
        const Result<const Json::Value*> inner = beacon::object_field(*request, "signing_request");
        if (!identifiers || !inner) {
            result.request = identifiers ? inner.error() : identifiers.error();
            return result;
        }
        result.identifiers = std::move(identifiers).value();
        request = inner.value();
    }
    result.type = type_of(*request);
    result.request = decoder.decode(*request);
    return result;
}

Task<Service::Read> Service::read(std::string body, bool many) {
    const bool small = body.size() <= kSmallBodyBytesMax;
    const auto known = many || !small ? known_.end() : known_.find(body);
    if (known != known_.end()) co_return *known->second;
    const bool payload = may_have_payload(body);
    if (!many && !payload && body.size() > kBodyBytesMax) {
        Read refused;
        refused.request =
            failure(ErrorCode::kMalformed, "the request is larger than 1 MiB, which is allowed only for execution payloads");
        co_return refused;
    }
    if (body.size() > kInlineDecodeBytesMax) {
        const auto urgency = static_cast<std::size_t>(payload ? signing::Urgency::kBlock : signing::Urgency::kAttestation);
        // The work may outlive this object.
        auto work = [decoder = deps_.decoder, many, body = std::move(body)] { return parse(decoder, body, many); };
        Read result = co_await deps_.workers.run(std::move(work), urgency);
        co_return result;
    }
    Read result = parse(deps_.decoder, body, many);
    if (many || !result.request || !small) co_return result;
    const auto [place, is_new] = known_.emplace(std::move(body), std::make_unique<const Read>(result));
    if (is_new) known_order_.push_back(&place->first);
    if (known_order_.size() > kKnownMax) {
        known_.erase(known_.find(*known_order_.front()));
        known_order_.pop_front();
    }
    co_return result;
}

// `read.request` must hold a value. outcomes[i] belongs to identifiers[i].
Task<std::vector<Outcome>> Service::sign(Read read, std::vector<std::string> identifiers) {
    const std::shared_ptr<const KeySet> known = deps_.keys.keys();
    std::vector<Outcome> outcomes(identifiers.size(), Failure{});
    std::vector<PublicKey> keys;
    std::vector<std::size_t> indices;
    for (std::size_t i = 0; i < identifiers.size(); ++i) {
        const auto key = parse_hex<PublicKey>(identifiers[i]);
        const bool ours = key && known->known.contains(key.value());
        if (ours && deps_.refuse_exits && read.type == kVoluntaryExitType) {
            outcomes[i] = Failure{ResultCode::kRefused, "voluntary exits are refused; set refuse-exits = false to sign them"};
        } else if (ours) {
            keys.push_back(key.value());
            indices.push_back(i);
        } else {
            outcomes[i] = Failure{ResultCode::kUnknownKey, "this signer has no key '" + identifiers[i] + "'"};
        }
    }
    if (!keys.empty()) {
        SigningRequest request = std::move(read.request).value();
        const std::vector<Outcome> made = co_await deps_.signatures.sign(std::move(request), std::move(keys));
        for (std::size_t i = 0; i < indices.size(); ++i) outcomes[indices[i]] = made[i];
    }
    for (std::size_t i = 0; i < identifiers.size(); ++i) {
        deps_.reports.on_outcome(read.type, identifiers[i], outcomes[i], deps_.signatures.slot());
    }
    co_return outcomes;
}

Task<net::Reply> Service::sign_one(net::ServerRequest request) {
    const SteadyTime start = deps_.clock.steady();
    const bool as_json = wants_json(request);
    std::string identifier = request.path.substr(kSign.size() + 1).substr(0, kIdentifierSizeMax);
    std::string body = std::move(request.message.body);
    Read read_now = co_await read(std::move(body), false);
    const std::string_view type = read_now.type;
    Outcome outcome;
    if (read_now.request) {
        std::vector<std::string> identifiers{std::move(identifier)};
        const std::vector<Outcome> outcomes = co_await sign(std::move(read_now), std::move(identifiers));
        outcome = outcomes.front();
    } else {
        outcome = Failure{result_code_of(read_now.request.error()), read_now.request.error().message};
        deps_.reports.on_outcome(type, identifier, outcome, deps_.signatures.slot());
    }
    deps_.reports.on_duration(type, deps_.clock.steady() - start);
    co_return to_response(outcome, as_json);
}

Task<net::Reply> Service::sign_many(net::ServerRequest request) {
    const SteadyTime start = deps_.clock.steady();
    std::string body = std::move(request.message.body);
    Read read_now = co_await read(std::move(body), true);
    const std::string_view type = read_now.type;
    if (!read_now.request) {
        const Outcome outcome = Failure{result_code_of(read_now.request.error()), read_now.request.error().message};
        deps_.reports.on_outcome(type, {}, outcome, deps_.signatures.slot());
        co_return to_response(outcome, true);
    }
    const std::vector<std::string> identifiers = read_now.identifiers;
    std::vector<std::string> wanted = identifiers;
    const std::vector<Outcome> outcomes = co_await sign(std::move(read_now), std::move(wanted));
    Json::Value list{Json::arrayValue};
    for (std::size_t i = 0; i < identifiers.size(); ++i) {
        Json::Value one;
        one["identifier"] = identifiers[i];
        if (const auto* failure = std::get_if<Failure>(&outcomes[i])) {
            one["error"] = error_value(*failure);
            one["error"].removeMember("error");
        } else {
            one["signature"] = to_hex(std::get<Signature>(outcomes[i]));
        }
        list.append(std::move(one));
    }
    deps_.reports.on_duration(type, deps_.clock.steady() - start);
    co_return json(kOk, json_line(list));
}

net::HttpResponse health_response(const HealthFacts& facts) {
    return json(facts.healthy() ? kOk : kUnavailable, render(facts));
}

}  // namespace holdfast::signer

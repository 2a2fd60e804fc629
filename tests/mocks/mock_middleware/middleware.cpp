#include "tests/mocks/mock_middleware/middleware.hpp"

#include <json/json.h>

#include <algorithm>
#include <memory>
#include <set>

#include "shared/base/channel.hpp"

namespace holdfast::testing {
namespace {

using net::HttpRequest;
using net::HttpResponse;

constexpr Duration kCharonTimeout = std::chrono::seconds{10};  // Charon's timeout for every request
constexpr std::size_t kKeyText = 2 + 2 * PublicKey::kSize;

Json::Value parse(const std::string& text) {
    Json::Value value;
    const std::unique_ptr<Json::CharReader> reader{Json::CharReaderBuilder{}.newCharReader()};
    std::string errors;
    reader->parse(text.data(), text.data() + text.size(), &value, &errors);
    return value;
}

std::string write(const Json::Value& value) {
    Json::StreamWriterBuilder builder;
    builder["indentation"] = "";
    return Json::writeString(builder, value);
}

HttpResponse json_response(const std::string& body) { return net::make_response(200, "application/json", body); }

bool is_digit(char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F'); }

// Replaces every public key in `text` that has an entry in `names`.
std::string rename_keys(std::string text, const std::unordered_map<std::string, std::string>& names) {
    for (std::size_t at = text.find("0x"); at != std::string::npos; at = text.find("0x", at + 2)) {
        if (text.size() < at + kKeyText || (text.size() > at + kKeyText && is_digit(text[at + kKeyText]))) continue;
        const auto found = names.find(text.substr(at, kKeyText));
        if (found != names.end()) text.replace(at, kKeyText, found->second);
    }
    return text;
}

// Headers that describe the connection and must not be forwarded.
bool is_hop_by_hop(const std::string& name) {
    static const std::set<std::string> kNames{"host",   "connection", "content-length",  "transfer-encoding",
                                              "expect", "keep-alive", "accept-encoding", "user-agent"};
    std::string lower = name;
    std::ranges::transform(lower, lower.begin(), [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
    return kNames.contains(lower);
}

Task<void> pump(net::HttpClient& client, HttpRequest request, std::function<bool(std::string_view)> on_data) {
    static_cast<void>(co_await client.stream(std::move(request), std::chrono::hours{1}, std::move(on_data)));
}

}  // namespace

Middleware::Middleware(const distributed::ClusterLock& lock, MiddlewareOptions options, Executor executor, Clock& clock,
                       net::HttpClient& client)
    : options_{std::move(options)},
      clock_{clock},
      client_{client},
      tasks_{std::move(executor)},
      shares_{lock.definition.threshold},
      shares_of_(lock.definition.operators.size()) {
    for (const auto& validator : lock.validators) {
        for (std::size_t node = 0; node < shares_of_.size(); ++node) {
            const std::string share = to_hex(validator.public_shares[node]);
            shares_of_[node].emplace(to_hex(validator.key), share);
            validator_keys_.emplace(share, to_hex(validator.key));
        }
    }
}

Task<net::Reply> Middleware::answer(std::size_t node, net::ServerRequest request) {
    const std::string& path = request.path;
    const bool posted = request.message.method == "POST";
    if (path == "/eth/v1/events") {
        net::StreamResponse stream{net::make_response(200, "text/event-stream", ""), {}};
        stream.body = [this, url = request.message.url](net::StreamWriter& writer) { return follow_events(writer, url); };
        co_return stream;
    }
    // The cluster defines fee recipients and registrations, so Charon accepts and ignores these requests.
    if (path.ends_with("/prepare_beacon_proposer") || path.ends_with("/register_validator")) co_return json_response("{}");
    if (path == "/eth/v1/node/version") co_return json_response(R"({"data":{"version":"obolnetwork/charon/stand-in"}})");
    if (path.ends_with("_committee_selections")) co_return co_await combine_selections(node, std::move(request));
    if (path == "/eth/v1/validator/attestation_data") co_return co_await attestation_data(std::move(request));
    if (path.starts_with("/eth/v3/validator/blocks/")) co_return co_await propose(node, std::move(request));
    if (path.ends_with("/aggregate_attestation") || path.ends_with("/sync_committee_contribution")) {
        std::string instance = request.message.url;
        co_return co_await agree(std::move(instance), std::move(request.message));
    }
    if (posted && (path.ends_with("/beacon/blocks") || path.ends_with("/beacon/blinded_blocks")))
        co_return co_await take_block(node, std::move(request));
    const bool list = path.ends_with("/pool/attestations") || path.ends_with("/pool/sync_committees") ||
                      path.ends_with("/aggregate_and_proofs") || path.ends_with("/contribution_and_proofs");
    if (posted && list) co_return co_await take_list(node, std::move(request));
    co_return co_await proxy(node, std::move(request.message));
}

Task<HttpResponse> Middleware::forward(HttpRequest request) {
    request.url = options_.beacon_node + request.url;
    std::erase_if(request.headers, [](const net::Header& header) { return is_hop_by_hop(header.name); });
    Result<HttpResponse> response = co_await client_.send(std::move(request), clock_.steady() + kCharonTimeout);
    if (!response) co_return net::make_error(503, response.error().message);
    std::erase_if(response.value().headers, [](const net::Header& header) { return is_hop_by_hop(header.name); });
    co_return std::move(response).value();
}

Task<HttpResponse> Middleware::proxy(std::size_t node, HttpRequest request) {
    request.url = rename_keys(std::move(request.url), validator_keys_);
    request.body = rename_keys(std::move(request.body), validator_keys_);
    const bool proposers = request.url.contains("/duties/proposer/");
    const bool block = request.url.contains("/beacon/blocks/") || request.url.contains("/beacon/blinded_blocks/");
    HttpResponse response = co_await forward(std::move(request));
    // As Charon 1.11 responded: its proxy hides the status of errors, and its duties cache holds only the cluster's proposers.
    if (block && !response.ok()) co_return net::make_error(500, "Internal server error");
    if (proposers && response.ok()) {
        Json::Value body = parse(response.body);
        Json::Value ours{Json::arrayValue};
        for (const Json::Value& duty : body["data"]) {
            if (shares_of_[node].contains(duty["pubkey"].asString())) ours.append(duty);
        }
        body["data"] = ours;
        response.body = write(body);
    }
    response.body = rename_keys(std::move(response.body), shares_of_[node]);
    co_return response;
}

Task<HttpResponse> Middleware::agree(std::string instance, HttpRequest request) {
    const auto known = agreed_.find(instance);
    if (known != agreed_.end()) co_return known->second;
    HttpResponse response = co_await forward(std::move(request));
    if (!response.ok()) co_return response;
    co_return agreed_.emplace(instance, std::move(response)).first->second;  // another node's response may have come first
}

// Responds no earlier than one third into the slot.
Task<HttpResponse> Middleware::attestation_data(net::ServerRequest request) {
    const auto slot = parse_decimal(request.parameter("slot").value_or(""));
    if (!slot) co_return net::make_error(400, "no slot");
    co_await sleep_until(clock_,
                         options_.genesis + options_.slot * static_cast<std::int64_t>(slot.value()) + options_.slot / 3);
    std::string instance = request.message.url;
    co_return co_await agree(std::move(instance), std::move(request.message));
}

Task<HttpResponse> Middleware::propose(std::size_t node, net::ServerRequest request) {
    const std::string share = request.parameter("randao_reveal").value_or("");
    const auto reveal = parse_hex<Signature>(share);
    if (!reveal) co_return net::make_error(400, "no randao_reveal");
    const std::string what = "randao " + request.path;
    shares_.add(what, node, reveal.value());
    const std::optional<Signature> whole = co_await shares_.whole(what, clock_, clock_.steady() + kCharonTimeout);
    if (!whole) co_return net::make_error(408, "too few nodes have sent a RANDAO reveal");
    std::string& url = request.message.url;
    url.replace(url.find(share), share.size(), to_hex(*whole));
    std::string instance = "block " + request.path;
    co_return co_await agree(std::move(instance), std::move(request.message));
}

Task<HttpResponse> Middleware::combine_selections(std::size_t node, net::ServerRequest request) {
    Json::Value selections = parse(request.message.body);
    std::vector<std::string> selection_ids;
    for (const Json::Value& selection : selections) {
        const auto share = parse_hex<Signature>(selection["selection_proof"].asString());
        if (!share) co_return net::make_error(400, "no selection_proof");
        Json::Value selection_id = selection;
        selection_id.removeMember("selection_proof");
        selection_ids.push_back(request.path + write(selection_id));
        shares_.add(selection_ids.back(), node, share.value());
    }
    const SteadyTime deadline = clock_.steady() + kCharonTimeout;
    for (Json::ArrayIndex i = 0; i < selections.size(); ++i) {
        const std::optional<Signature> whole = co_await shares_.whole(selection_ids[i], clock_, deadline);
        if (!whole) co_return net::make_error(408, "too few nodes have signed a selection");
        selections[i]["selection_proof"] = to_hex(*whole);
    }
    Json::Value answer;
    answer["data"] = selections;
    co_return json_response(write(answer));
}

// Returns true if this partial signature reached the threshold; the object then carries the aggregated signature.
bool Middleware::add(std::size_t node, const std::string& path, Json::Value& signed_object) {
    const auto share = parse_hex<Signature>(signed_object["signature"].asString());
    if (!share) return false;
    Json::Value message = signed_object;
    message.removeMember("signature");
    const std::optional<Signature> whole = shares_.add(path + write(message), node, share.value());
    if (whole) signed_object["signature"] = to_hex(*whole);
    return whole.has_value();
}

Task<HttpResponse> Middleware::take_list(std::size_t node, net::ServerRequest request) {
    Json::Value complete{Json::arrayValue};
    for (Json::Value& object : parse(request.message.body)) {
        if (add(node, request.path, object)) complete.append(object);
    }
    if (complete.empty()) co_return json_response("{}");
    request.message.body = write(complete);
    co_return co_await forward(std::move(request.message));
}

Task<HttpResponse> Middleware::take_block(std::size_t node, net::ServerRequest request) {
    const auto type = net::find_header(request.message.headers, "content-type");
    if (type.value_or("").contains("octet-stream")) co_return net::make_error(415, "JSON only");
    Json::Value block = parse(request.message.body);
    Json::Value& signed_block = block.isMember("signed_block") ? block["signed_block"] : block;
    if (!add(node, request.path, signed_block)) co_return json_response("{}");
    request.message.body = write(block);
    co_return co_await forward(std::move(request.message));
}

Task<void> Middleware::follow_events(net::StreamWriter& writer, std::string url) {
    auto pieces = std::make_shared<Channel<std::string>>();
    HttpRequest request;
    request.url = options_.beacon_node + url;
    request.headers.push_back({"accept", "text/event-stream"});
    std::function<bool(std::string_view)> on_data = [pieces](std::string_view data) {
        pieces->push(std::string{data});
        return true;
    };
    TaskGroup follower{tasks_.executor()};
    follower.spawn("events", pump(client_, std::move(request), std::move(on_data)));
    bool open = true;
    while (open) {
        std::string piece = co_await pieces->pop();
        open = co_await writer.write(std::move(piece));
    }
}

}  // namespace holdfast::testing

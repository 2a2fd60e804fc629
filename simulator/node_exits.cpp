// Voluntary exits at a simulated node. Paths and responses: beacon-APIs, apis/beacon/pool/voluntary_exits.yaml.
#include <spdlog/fmt/fmt.h>

#include "simulator/attestation_json.hpp"
#include "simulator/node.hpp"
#include "simulator/replies.hpp"

namespace holdfast::sim {
namespace {

using net::HttpResponse;

Result<std::uint64_t> number_in(const Json::Value& object, const char* name) {
    if (object.isObject() && object[name].isString()) return parse_decimal(object[name].asString());
    return failure(ErrorCode::kMalformed, std::string{name} + " is required");
}

Result<ethereum::SignedVoluntaryExit> parse_exit(const std::string& body) {
    HOLDFAST_TRY(const Json::Value json, parse_object(body));
    ethereum::SignedVoluntaryExit exit;
    HOLDFAST_TRY(exit.message.epoch.value, number_in(json["message"], "epoch"));
    HOLDFAST_TRY(exit.message.validator_index.value, number_in(json["message"], "validator_index"));
    if (!json["signature"].isString()) return failure(ErrorCode::kMalformed, "signature is required");
    HOLDFAST_TRY(exit.signature, parse_hex<Signature>(json["signature"].asString()));
    return exit;
}

}  // namespace

Task<HttpResponse> Node::post_exit(net::ServerRequest request) {
    if (auto refused = no_content_type(request)) co_return std::move(*refused);
    const Result<ethereum::SignedVoluntaryExit> exit = parse_exit(request.message.body);
    if (!exit) co_return net::make_error(400, "Could not decode request body: " + exit.error().message);
    if (loses_posts()) co_return empty_reply();
    const Desk::Posted posted = co_await world_.desk.post_exit(exit.value());
    co_return posted.status == 200 ? empty_reply() : net::make_error(posted.status, posted.message);
}

HttpResponse Node::waiting_exits() const {
    std::string list = "[";
    for (const ethereum::SignedVoluntaryExit& exit : world_.desk.exits().waiting(*head_->state.exits)) {
        if (list.back() == '}') list += ',';
        list += fmt::format(R"({{"message":{{"epoch":"{}","validator_index":"{}"}},"signature":"{}"}})",
                            exit.message.epoch.value, exit.message.validator_index.value, to_hex(exit.signature));
    }
    return json_reply(R"({"data":)" + list + "]}");
}

}  // namespace holdfast::sim

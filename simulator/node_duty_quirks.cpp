// Client-specific handling of duties and subscriptions.
#include <json/value.h>

#include "simulator/attestation_json.hpp"
#include "simulator/node.hpp"
#include "simulator/replies.hpp"

namespace holdfast::sim {

using net::HttpResponse;

// GET /eth/v1/validator/attestation_data
bool Node::serves_data_of(Slot slot, Slot current) const {
    if (slot >= current) return slot == current;
    switch (manners_.of(Quirk::kPastData)) {
        case 1: return config().epoch_of(slot) >= head_->state.finality.finalized.epoch;
        case 2: return slot + config().slots_per_epoch >= current;
        case 3: return config().epoch_of(slot) + 1 >= config().epoch_of(head_->slot);
        case 4: return true;
        default: return false;
    }
}

// POST /eth/v1/validator/duties/{attester,sync,ptc}/{epoch}
std::optional<HttpResponse> Node::duties_of_make(const net::ServerRequest& request) {
    const std::vector<std::string> parts = split(request.path, '/');
    const auto requested = parse_strings(request.message.body);
    const auto epoch = parse_decimal(parts.back());
    if (!requested || !epoch) return std::nullopt;
    const Epoch gloas = world_.chain.config().gloas_epoch;
    const bool at_gloas = request.path.contains("/ptc/") && Epoch{epoch.value()} == gloas && current_epoch() < gloas;
    if (at_gloas && manners_.of(Quirk::kDutiesAtGloas) == 400)
        return net::make_error(400, "PTC duties are not available before Gloas");
    const Duration epoch_time = world_.time.slot() * static_cast<std::int64_t>(config().slots_per_epoch);
    const bool early = request.path.contains("/attester/") && world_.clock.now() < world_.time.genesis() - epoch_time;
    if (early && manners_.of(Quirk::kLongBeforeGenesis) > 0)
        return net::make_error(manners_.of(Quirk::kLongBeforeGenesis), "Cannot get duties for epoch more than one ahead");
    if (requested.value().empty() && manners_.of(Quirk::kEmptyValidatorList) != 200) return std::nullopt;

    Json::Value known = Json::arrayValue;
    for (const std::string& one : requested.value()) {
        const auto index = parse_decimal(one);
        if (!index) return std::nullopt;
        if (in_registry(index.value())) {
            known.append(one);
        } else if (manners_.of(Quirk::kUnknownValidator) != 200) {
            if (manners_.of(Quirk::kUnknownValidator) == 0) return std::nullopt;
            return net::make_error(manners_.of(Quirk::kUnknownValidator), "validatorIndex " + one + " too high");
        }
    }
    const bool no_duties = known.empty() || (at_gloas && manners_.of(Quirk::kDutiesAtGloas) == 200);
    if (known.empty()) known.append(std::to_string(config().first_index));  // to obtain the other response fields
    net::ServerRequest right = request;
    right.message.body = one_line(known);
    std::optional<HttpResponse> response = route_post(right, parts);
    if (!no_duties || !response || response->status != 200) return response;
    Json::Value body = parse_object(response->body).value();
    body["data"] = Json::arrayValue;
    return json_reply(one_line(body));
}

// POST /eth/v1/validator/beacon_committee_subscriptions
std::optional<HttpResponse> Node::subscribe_of_make(const net::ServerRequest& request) {
    const auto list = parse_array(request.message.body);
    if (!list) return std::nullopt;
    const Slot now = world_.time.slot_at(world_.clock.now());
    std::erase_if(aggregated_, [now](const auto& one) { return one.first + 32 < now; });
    for (const Json::Value& one : list.value()) {
        const auto text = [&one](const char* name) {
            return one.isObject() && one[name].isString() ? one[name].asString() : std::string{};
        };
        const auto slot = parse_decimal(text("slot"));
        const auto committee = parse_decimal(text("committee_index"));
        if (!slot || !committee) return net::make_error(400, "Could not decode request body");
        if (Slot{slot.value()} + 1 < now && manners_.of(Quirk::kLateSubscription) > 0)
            return net::make_error(manners_.of(Quirk::kLateSubscription), "Requested slot from the past");
        if (one["is_aggregator"].isBool() && one["is_aggregator"].asBool())
            aggregated_.insert({Slot{slot.value()}, committee.value()});
    }
    return std::nullopt;
}

}  // namespace holdfast::sim

// Routes from Gloas on: block production with a builder configuration, and builder preferences.
#include <utility>

#include "simulator/attestation_json.hpp"
#include "simulator/node.hpp"
#include "simulator/replies.hpp"

namespace holdfast::sim {
namespace {

using net::HttpResponse;

}  // namespace

std::optional<HttpResponse> Node::not_for_gloas(const net::ServerRequest& request) const {
    if (auto refused = no_content_type(request)) return refused;
    if (faults_.json_only && sends_ssz(request)) return plain_reply(415, "Unsupported media type\n");
    const auto version = net::find_header(request.message.headers, "eth-consensus-version");
    if (!version) return net::make_error(400, "Eth-Consensus-Version header is required");
    if (*version != "gloas") return net::make_error(400, "Invalid version: " + std::string{*version});
    return std::nullopt;
}

// POST /eth/v4/validator/blocks/{slot}
Task<HttpResponse> Node::produce_gloas_block(net::ServerRequest request) {
    if (auto refused = not_for_gloas(request)) co_return *refused;
    Result<BuilderConfig> wanted = read_builder_config(request.message.body, sends_ssz(request));
    if (!wanted) co_return net::make_error(400, wanted.error().message);
    const std::string slot_text = split(request.path, '/').back();
    const auto slot = parse_decimal(slot_text);
    BuilderConfig asked = std::move(wanted.value());
    const BuilderConfig answered = co_await world_.desk.ask_builders(std::move(asked), Slot{slot ? slot.value() : 0});
    HttpResponse response = produce_block(request, slot_text, &answered);
    co_return response;
}

// POST /eth/v1/validator/builder_preferences
Task<HttpResponse> Node::post_builder_preferences(net::ServerRequest request) {
    if (auto refused = not_for_gloas(request)) co_return *refused;
    auto entries = read_builder_preferences(request.message.body, sends_ssz(request), config());
    if (!entries) co_return net::make_error(400, entries.error().message);
    if (loses_posts()) co_return empty_reply();
    std::vector<Result<BuilderPreferencesEntry>> list = std::move(entries.value());
    const std::vector<std::optional<std::string>> faults = co_await world_.desk.submit_builder_preferences(std::move(list));
    std::vector<Failure> failures;
    for (std::size_t i = 0; i < faults.size(); ++i) {
        if (faults[i]) failures.push_back({i, *faults[i]});
    }
    HttpResponse response = failures.empty() ? empty_reply() : failures_reply(failures);
    co_return response;
}

// GET /eth/v1/validator/execution_payload_envelopes/{slot}/{beacon_block_root}, for the payload that this node has built in the
// current slot.
HttpResponse Node::own_envelope(const net::ServerRequest& request, const std::string& slot, const std::string& root) const {
    const auto block_root = parse_hex<Root>(root);
    if (!parse_decimal(slot) || !block_root) return net::make_error(400, "Invalid slot or block root");
    const Offer* const offer = own_offer(block_root.value());
    if (offer == nullptr || to_string(offer->slot) != slot || offer->slot != world_.time.slot_at(world_.clock.now()))
        return net::make_error(404, "Execution payload envelope not available for slot");
    return versioned(request, *offer->forged.envelope, {{"eth-consensus-version", "gloas"}});
}

const Offer* Node::own_offer(const Root& block) const {
    const Offer* const offer = world_.desk.proposals().find(block);
    const bool own = offer != nullptr && offer->node == number_ && offer->forged.envelope;
    return own ? offer : nullptr;
}

}  // namespace holdfast::sim

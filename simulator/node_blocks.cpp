// Blocks at a simulated node: made for proposers, taken from them, and given to whoever asks.
#include <spdlog/fmt/fmt.h>

#include <utility>

#include "simulator/attestation_json.hpp"
#include "simulator/digest.hpp"
#include "simulator/node.hpp"
#include "simulator/replies.hpp"

namespace holdfast::sim {
namespace {

using net::HttpResponse;

const Address kForeignPayee{{0xBA, 0xD0, 0xBA, 0xD0}};

// In Gwei; other at each node and in each slot, in some order of the nodes.
std::uint64_t value_of(const char* what, Slot slot, std::size_t node, bool high = false) {
    const Root hash = digest(what, {slot.value, node});
    return ((high ? 100U : 1U) + hash.bytes[0] % 50U) * std::uint64_t{1'000'000} + hash.bytes[1] * std::uint64_t{1'000};
}
std::string wei(std::uint64_t gwei) { return std::to_string(gwei) + "000000000"; }

}  // namespace

Result<Node::BlockWish> Node::read_wish(const net::ServerRequest& request, const std::string& slot_text, bool gloas) {
    const auto refuse = [](std::string why) { return failure(ErrorCode::kInvalidArgument, std::move(why)); };
    const auto slot = parse_decimal(slot_text);
    if (!slot) return refuse("slot is invalid: " + slot_text);
    const auto reveal = parse_hex<Signature>(request.parameter("randao_reveal").value_or(""));
    if (!reveal) return refuse("randao_reveal is required");
    const auto graffiti = parse_hex<Root>(request.parameter("graffiti").value_or(to_hex(Root{})));
    if (!graffiti) return refuse("graffiti is invalid");
    const std::string payload = request.parameter("include_payload").value_or("");
    if (gloas && payload != "true" && payload != "false") return refuse("include_payload is required");
    return BlockWish{Slot{slot.value()}, reveal.value(), graffiti.value(), payload == "true"};
}

// GET /eth/v3/validator/blocks/{slot}, and POST of v4 from Gloas on.
HttpResponse Node::produce_block(const net::ServerRequest& request, const std::string& slot_text, const BuilderConfig* wanted) {
    const Result<BlockWish> wish = read_wish(request, slot_text, wanted != nullptr);
    if (!wish) return net::make_error(400, wish.error().message);
    const Slot slot = wish.value().slot;
    if ((config().epoch_of(slot) >= config().gloas_epoch) != (wanted != nullptr))
        return net::make_error(400, "slot " + slot_text + " is of a fork that has another version of this call");
    if (is_optimistic())
        return net::make_error(503, "Beacon node is currently syncing and not serving request on that endpoint");
    if (faults_.el_offline || faults_.el_syncing || faults_.refuses_blocks)
        return net::make_error(500, "Could not produce a block: the execution client returned no payload");
    const Slot now = world_.time.slot_at(world_.clock.now());
    if (slot > now + 1) return net::make_error(400, "slot " + slot_text + " is too far in the future");
    if (slot <= head_->slot) return net::make_error(500, "Could not get head state: slot is not after the head's");
    return wanted == nullptr ? offer_block(request, wish.value()) : offer_gloas_block(request, wish.value(), *wanted);
}

Offer Node::make_offer(const BlockWish& wish, bool blinded, const std::optional<Bid>& bid) const {
    Offer offer{wish.slot, number_, {}, blinded, {}, {}, {}, bid ? bid->url : std::string{}};
    BlockDraft draft = world_.desk.draft(*head_, wish.slot, offer.inclusion, branch_);
    offer.branch = branch_;
    const Epoch epoch = config().epoch_of(wish.slot);
    if (!forks_.follows(epoch)) draft.attestations.clear();  // those of the chain aren't its own
    if (faults_.disconnected) {
        offer.inclusion.clear();
        draft.attestations.clear();
        draft.sync_bits.assign(draft.sync_bits.size(), false);
    }
    offer.proposer = draft.proposer;
    offer.payee = payee_of(draft.proposer, wish.slot);
    if (blinded && config().realistic()) {
        offer.payee = world_.desk.preparation().registrations().at(draft.proposer.value).fee_recipient;
    }
    offer.leaving = draft.leaving();
    draft.randao_reveal = wish.randao_reveal;
    draft.graffiti = wish.graffiti;
    draft.payee = offer.payee;
    draft.flavour = number_ + 1;
    draft.parent = shown(draft.parent);
    if (draft.parent_hash) draft.parent_hash = world_.desk.execution_head(*head_, shows_payload(*head_));
    // A node that has seen the committee reject a payload does not extend it.
    if (shows_payload(*head_) && !head_->payload) draft.parent_timely.reset();
    if (faults_.wrong_block) ++draft.proposer;
    draft.by_builder = bid.has_value();
    if (bid) draft.bid_gwei = bid->gwei;
    offer.forged = forge(types_at(epoch), draft);
    return offer;
}

bool Node::builders_bid(Slot slot) const { return world_.builder_every > 0 && slot.value % world_.builder_every == 0; }

HttpResponse Node::offer_block(const net::ServerRequest& request, const BlockWish& wish) {
    const auto boost = parse_decimal(request.parameter("builder_boost_factor").value_or("100"));
    if (!boost) return net::make_error(400, "builder_boost_factor is invalid");
    const Slot slot = wish.slot;
    Offer offer = make_offer(wish, gets_builder_block(slot) && boost.value() > 0, std::nullopt);
    const ethereum::BlockTypes& types = types_at(config().epoch_of(slot));
    const Object object = offer.blinded ? blinded(types, offer.forged.block) : contents(types, offer.forged);
    net::Headers headers{{"eth-consensus-version", fork_at(config(), config().epoch_of(slot)).name},
                         {"eth-consensus-block-value", wei(value_of("consensus value", slot, number_))},
                         {"eth-execution-payload-blinded", offer.blinded ? "true" : "false"},
                         {"eth-execution-payload-value", wei(value_of("payload value", slot, number_, offer.blinded))}};
    world_.desk.proposals().offer(std::move(offer));
    return versioned(request, object, std::move(headers));
}

HttpResponse Node::offer_gloas_block(const net::ServerRequest& request, const BlockWish& wish, const BuilderConfig& wanted) {
    const Slot slot = wish.slot;
    // A block that skips a payload can include its transactions.
    const std::uint64_t own = value_of("payload value", slot, number_, head_->payload && !shows_payload(*head_));
    std::optional<Bid> bid;
    if (builders_bid(slot)) bid = best_bid(wanted, own, value_of("payload value", slot, number_, true));
    Offer offer = make_offer(wish, false, bid);
    const bool with_payload = !bid && wish.include_payload;
    const Object object = with_payload ? contents(types_at(config().epoch_of(slot)), offer.forged) : offer.forged.block;
    net::Headers headers{{"eth-consensus-version", "gloas"},
                         {"eth-consensus-block-value", wei(value_of("consensus value", slot, number_))},
                         {"eth-execution-payload-value", wei(bid ? bid->gwei : own)},
                         {"eth-execution-payload-included", with_payload ? "true" : "false"}};
    world_.desk.proposals().offer(std::move(offer));
    HttpResponse response = versioned(request, object, std::move(headers));
    if (bid && !bid->url.empty()) response.headers.push_back({"eth-builder-url", bid->url});
    return response;
}

// What the headers say stands in the JSON, too.
HttpResponse Node::versioned(const net::ServerRequest& request, const Object& object, net::Headers headers) const {
    HttpResponse response;
    if (wants_ssz(request) && !faults_.json_only) {
        response = ssz_reply(object.bytes);
    } else {
        std::string body = "{";
        for (const net::Header& header : headers) {
            std::string name = header.name == "eth-consensus-version"       ? "version"
                               : header.name == "eth-consensus-block-value" ? "consensus_block_value"
                                                                            : header.name.substr(4);
            for (char& c : name) c = c == '-' ? '_' : c;
            const bool flag = header.value == "true" || header.value == "false";
            body += fmt::format(R"("{}":{}{}{},)", name, flag ? "" : "\"", header.value, flag ? "" : "\"");
        }
        response = json_reply(body + R"("data":)" + one_line(to_json(*object.type, object.bytes)) + "}");
    }
    for (net::Header& header : headers) response.headers.push_back(std::move(header));
    return response;
}

Address Node::payee_of(ValidatorIndex proposer, Slot slot) const {
    if (faults_.foreign_payee) return kForeignPayee;
    if (config().epoch_of(slot) < config().gloas_epoch || manners_.of(Quirk::kPaysPrepared) != 0)
        return prepared_payee(proposer).value_or(Address{});
    return world_.desk.preparation().preferred_payee(slot, proposer, preferences_since_).value_or(Address{});
}

// POST /eth/v2/beacon/blocks and blinded_blocks.
Task<HttpResponse> Node::post_block(net::ServerRequest request, bool is_blinded) {
    const auto version = net::find_header(request.message.headers, "eth-consensus-version");
    if (!version) co_return net::make_error(400, "Eth-Consensus-Version header is required");
    if (auto refused = no_content_type(request)) co_return *refused;
    if (faults_.json_only && sends_ssz(request)) co_return plain_reply(415, "Unsupported media type\n");
    Result<Object> read = read_block(request, std::string{*version}, is_blinded);
    if (!read) co_return net::make_error(400, read.error().message);
    // A relay publishes its block itself.
    if (discards_posts() || (faults_.gossip_loss_percent >= 100 && !is_blinded)) co_return empty_reply();
    Object signed_block = std::move(read.value());
    const Block* const parent = world_.chain.find(signed_block.find({"message", "parent_root"}).as_bytes<Root>());
    const bool importable = parent == nullptr || world_.chain.on_branch(*parent, branch_);
    std::string builder_url{net::find_header(request.message.headers, "eth-builder-url").value_or("")};
    const Desk::Posted posted = co_await world_.desk.post_block(number_, std::move(signed_block), std::move(builder_url));
    if (posted.status == 200 && !importable) {
        const int status = manners_.is(Client::kPrysm) || manners_.is(Client::kLodestar) ? 500 : 202;
        co_return net::make_error(status, "block was broadcast, but its parent is unknown");
    }
    if (posted.status == 200) co_return empty_reply();
    HttpResponse response = net::make_error(posted.status, posted.message);
    co_return response;
}

// The signed block in a body; without its blobs.
Result<Object> Node::read_block(const net::ServerRequest& request, const std::string& version, bool is_blinded) const {
    const ChainConfig& config = this->config();
    const Epoch epoch = config.epoch_of(world_.time.slot_at(world_.clock.now()));
    if (version != fork_at(config, epoch).name) return failure(ErrorCode::kMalformed, "Invalid version: " + version);
    const ethereum::BlockTypes& types = types_at(epoch);
    const bool with_contents = !is_blinded && types.signed_block_contents != nullptr;
    const ethereum::schema::TypePtr type = is_blinded      ? types.signed_blinded_block
                                           : with_contents ? types.signed_block_contents
                                                           : types.signed_block;
    if (!type) return failure(ErrorCode::kMalformed, "There are no blinded blocks in " + version);
    HOLDFAST_TRY(Object object, read_object(request, type));
    if (!with_contents) return object;
    if (!has_its_blobs(object, object.find({"signed_block", "message"})))
        return failure(ErrorCode::kMalformed, "The blobs or proofs do not match the commitments");
    return Object{types.signed_block, copy(object.find({"signed_block"}))};
}

Result<Object> Node::read_object(const net::ServerRequest& request, const ethereum::schema::TypePtr& type) {
    const std::string& body = request.message.body;
    if (sends_ssz(request)) return Object::make(type, Bytes(body.begin(), body.end()));
    HOLDFAST_TRY(const Json::Value json, parse_object(body));
    return from_json(type, json);
}

// GET /eth/v1/beacon/blocks/{id}/root
HttpResponse Node::block_root(const std::string& id) const {
    const Block* const block = block_of(id);
    if (block == nullptr) return net::make_error(404, "Block not found: no blocks found for " + id);
    return json_reply(fmt::format(R"({{"data":{{"root":"{}"}},"execution_optimistic":{},"finalized":false}})",
                                  to_hex(shown(block->root)), is_optimistic()));
}

// GET /eth/v2/beacon/blocks/{id} and /eth/v1/beacon/blinded_blocks/{id}
HttpResponse Node::block(const net::ServerRequest& request, const std::string& id, bool is_blinded) const {
    const Block* const found = block_of(id);
    const Object* object = found == nullptr ? nullptr : world_.desk.signed_block(found->root);
    if (object == nullptr) return net::make_error(404, "Block not found: no blocks found for " + id);
    std::optional<Object> altered;
    if (faults_.false_attestations) object = &altered.emplace(with_false_attestation(*found, *object));
    const ChainConfig& config = this->config();
    const Epoch epoch = config.epoch_of(found->slot);
    const std::string fork = fork_at(config, epoch).name;
    if (is_blinded && epoch < config.gloas_epoch) {
        Object without_payload = signed_blinded(types_at(epoch), *object);
        object = &altered.emplace(std::move(without_payload));
    } else if (is_blinded && manners_.of(Quirk::kNoBlindedGloas) > 0) {
        return net::make_error(manners_.of(Quirk::kNoBlindedGloas), "Gloas has no blinded blocks");
    }
    HttpResponse response;
    if (wants_ssz(request) && !faults_.json_only) {
        response = ssz_reply(object->bytes);
    } else {
        response = json_reply(fmt::format(R"({{"version":"{}","execution_optimistic":{},"finalized":false,"data":{}}})", fork,
                                          is_optimistic(), one_line(to_json(*object->type, object->bytes))));
    }
    response.headers.push_back({"eth-consensus-version", fork});
    return response;
}

}  // namespace holdfast::sim

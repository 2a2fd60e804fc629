// Block endpoints and, from Gloas on, payload endpoints. The client receives what the DV cluster agreed on; only the signatures
// are taken from what it sends back.
#include <functional>
#include <utility>

#include "distributed/duties/shared_block.hpp"
#include "distributed/validator_api/client_api.hpp"
#include "distributed/validator_api/handler_support.hpp"
#include "distributed/validator_api/json_body.hpp"
#include "distributed/validator_api/returned_block.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/beacon/messages/proposers.hpp"
#include "shared/beacon/ssz_json.hpp"
#include "shared/duties/proposal/block_choice.hpp"
#include "shared/duties/proposal/signed_block.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/ssz.hpp"
#include "shared/ethereum/validator_messages.hpp"

namespace holdfast::validator_api {

using beacon::ProducedBlock;
using ethereum::BeaconBlockHeader;
using ethereum::ForkName;
using ethereum::ProposerPreferences;
using ethereum::schema::Part;
using net::HttpResponse;
using net::ServerRequest;
using signing::SignedKey;

namespace {

constexpr distributed::ConsensusId block_at(Slot slot) { return {distributed::ConsensusKind::kBlock, slot}; }

// Encodes the object in the format that the client accepts. `more` writes JSON fields before the object.
HttpResponse object_response(const ServerRequest& request, ForkName fork, const Part& object,
                             const std::function<void(JsonWriter& json)>& more = {}) {
    const std::string name{ethereum::to_string(fork)};
    HttpResponse response;
    if (wants_ssz(request)) {
        response = net::make_response(200, "application/octet-stream", {object.bytes.begin(), object.bytes.end()});
    } else {
        JsonWriter json;
        json.object([&] {
            json.member("version", name);
            if (more) more(json);
            json.begin("data");
            beacon::write_json(*object.type, object.bytes, json);
        });
        response = net::make_response(200, "application/json", json.take());
    }
    response.headers.push_back({"eth-consensus-version", name});
    return response;
}

// The response of produceBlockV3 and V4. The block is not compared with others, so its values are placeholders.
HttpResponse block_response(const ServerRequest& request, const ProducedBlock& block) {
    const bool gloas = block.fork >= ForkName::kGloas;
    const bool flag = gloas ? block.with_contents : block.blinded;
    const auto more = [gloas, flag](JsonWriter& json) {
        json.member(gloas ? "execution_payload_included" : "execution_payload_blinded", flag);
        json.decimal("execution_payload_value", 1);
        json.decimal("consensus_block_value", 1);
    };
    HttpResponse response = object_response(request, block.fork, {block.object.type.get(), block.object.bytes}, more);
    response.headers.push_back(
        {gloas ? "eth-execution-payload-included" : "eth-execution-payload-blinded", flag ? "true" : "false"});
    response.headers.push_back({"eth-execution-payload-value", "1"});
    response.headers.push_back({"eth-consensus-block-value", "1"});
    return response;
}

}  // namespace

Domain ClientApi::domain_of(DomainType type, Slot slot) const {
    const ethereum::ChainSpec spec = deps_.nodes.spec();
    return ethereum::domain_at(spec, deps_.nodes.genesis().validators_root, type, spec.epoch_of(slot));
}

// Accepts the partial RANDAO reveal from which the block's reveal is aggregated. The proposer's key is known once the engine
// requests the reveal. Returns an error response, or nullopt on success.
Task<std::optional<HttpResponse>> ClientApi::take_reveal(Slot slot, Signature reveal) {
    const Epoch epoch = deps_.nodes.spec().epoch_of(slot);
    const Root signing_root =
        ethereum::compute_signing_root(ethereum::ssz::hash_tree_root(epoch), domain_of(ethereum::kDomainRandao, slot));
    DelegatingSigner::Predicate requested = [signing_root](const PendingMessage& wanted) {
        return wanted.signing_root == signing_root;
    };
    const auto wanted = co_await deps_.client_signer.wanted(std::move(requested), into_slot(slot, 1));
    if (!wanted) co_return std::nullopt;
    std::vector<SignedKey> shares;
    for (const PublicKey& key : deps_.client_signer.keys_for(signing_root)) shares.push_back({key, reveal});
    const std::size_t valid = co_await deps_.client_signer.take(signing_root, std::move(shares));
    if (valid > 0) co_return std::nullopt;
    co_return net::make_error(400, "randao_reveal: not a valid signature by this node's key share");
}

// Returns the block without its contents.
Result<ProducedBlock> ClientApi::agreed_block(Slot slot) const {
    const auto agreed = deps_.consensus.agreed(block_at(slot));
    if (!agreed) return failure(ErrorCode::kNotFound, "the DV cluster has not agreed on a block for this slot");
    const ForkName fork = fork_at(slot);
    HOLDFAST_TRY(distributed::SharedBlock shared, distributed::decode_shared(*agreed, fork, deps_.nodes.types()->of(fork)));
    return std::move(shared).block;
}

// From Gloas on: the agreed block with its payload, which the peer that produced it sends to all others. Nullopt if the payload
// has not arrived by `until` or belongs to a builder.
Task<std::optional<ProducedBlock>> ClientApi::block_with_payload(Slot slot, SteadyTime until) {
    const Result<ProducedBlock> agreed = agreed_block(slot);
    if (!agreed || agreed.value().fork < ForkName::kGloas || duties::is_from_builder(agreed.value())) co_return std::nullopt;
    const ForkName fork = agreed.value().fork;
    const ethereum::TypeTablePtr types = deps_.nodes.types();
    const Root root = ethereum::ssz::hash_tree_root(duties::header_of(agreed.value().block()));
    distributed::Consensus::ContentsCheck fits = distributed::contents_of(root, fork, types);
    const auto contents = co_await deps_.consensus.contents(block_at(slot), std::move(fits), until);
    if (!contents) co_return std::nullopt;
    Result<distributed::SharedBlock> whole = distributed::decode_shared(*contents, fork, types->of(fork));
    if (!whole || !whole.value().block.with_contents) co_return std::nullopt;
    co_return std::move(whole).value().block;
}

Task<HttpResponse> ClientApi::block(ServerRequest request) {
    const auto number = parse_slot(path_segment(request.path));
    const auto reveal = parse_hex<Signature>(request.parameter("randao_reveal").value_or(""));
    if (!number || !reveal) co_return net::make_error(400, "expected a slot and a randao_reveal");
    const Slot slot = *number;
    const std::optional<HttpResponse> refused = co_await take_reveal(slot, reveal.value());
    if (refused) co_return *refused;
    DelegatingSigner::Predicate fits = object_at<BeaconBlockHeader>(slot);
    const auto found = co_await deps_.client_signer.wanted(std::move(fits), into_slot(slot, 2));
    const Result<ProducedBlock> agreed = agreed_block(slot);
    if (!found || (!agreed && agreed.error().code == ErrorCode::kNotFound)) co_return no_consensus(slot, "the block");
    if (!agreed) co_return net::make_error(500, agreed.error().message);
    // The payload arrives slightly later. Rather than delay the block, return it alone; the client can fetch the payload
    // separately.
    if (request.parameter("include_payload") == "true") {
        const SteadyTime until = deps_.clock.steady() + deps_.nodes.spec().slot_duration() / 12;
        const std::optional<ProducedBlock> whole = co_await block_with_payload(slot, until);
        if (whole) co_return block_response(request, *whole);
    }
    co_return block_response(request, agreed.value());
}

Task<HttpResponse> ClientApi::signed_block(ServerRequest request) {
    const ethereum::TypeTablePtr types = deps_.nodes.types();
    const Result<ReturnedBlock> block = read_returned_block(request, *types);
    if (!block) co_return net::make_error(400, block.error().message);
    const auto wanted = deps_.client_signer.find(object_at<BeaconBlockHeader>(block.value().slot));
    std::size_t valid = 0;
    if (wanted) {
        std::vector<SignedKey> made;
        for (const PublicKey& key : wanted->keys) made.push_back({key, block.value().signature});
        valid = co_await deps_.client_signer.take(wanted->signing_root, std::move(made));
    }
    if (valid > 0) co_return net::make_response(200, "application/json", "{}");
    co_return net::make_error(400, "not a valid signature by this node's key share of the block that the DV cluster agreed on");
}

// For clients that fetch the block and its payload separately.
Task<HttpResponse> ClientApi::envelope(ServerRequest request) {
    const auto slot = parse_slot(path_segment(request.path, 1));
    const auto root = parse_hex<Root>(path_segment(request.path));
    if (!slot || !root) co_return net::make_error(400, "expected a slot and the root of its block");
    const Result<ProducedBlock> agreed = agreed_block(*slot);
    if (agreed && ethereum::ssz::hash_tree_root(duties::header_of(agreed.value().block())) == root.value()) {
        const SteadyTime due = deps_.clock.steady_at(slots_.start_of(*slot) + deps_.nodes.spec().payload_due(*slot));
        const std::optional<ProducedBlock> whole = co_await block_with_payload(*slot, due);
        if (whole) co_return object_response(request, whole->fork, duties::payload_envelope(*whole));
    }
    co_return net::make_error(
        404,
        "no payload is available for this block: the DV cluster agreed on another block or on none, a builder"
        " has the payload, or the peer that produced it has not sent it");
}

// The envelope is not slashable, so its signature is accepted before the engine requests it.
Task<HttpResponse> ClientApi::signed_envelope(ServerRequest request) {
    const ethereum::TypeTablePtr types = deps_.nodes.types();
    const Result<ReturnedEnvelope> returned = read_returned_envelope(request, *types);
    if (!returned) co_return net::make_error(400, returned.error().message);
    const auto block = deps_.client_signer.find([&root = returned.value().block](const PendingMessage& wanted) {
        const auto* header = std::get_if<BeaconBlockHeader>(&wanted.what);
        return header != nullptr && ethereum::ssz::hash_tree_root(*header) == root;
    });
    std::size_t valid = 0;
    if (block) {
        const Slot slot = std::get<BeaconBlockHeader>(block->what).slot;
        const std::optional<ProducedBlock> whole = co_await block_with_payload(slot, deps_.clock.steady());
        if (whole) {
            const Part envelope = duties::payload_envelope(*whole);
            const Root signing_root = ethereum::compute_signing_root(hash_tree_root(*envelope.type, envelope.bytes),
                                                                     domain_of(ethereum::kDomainBeaconBuilder, slot));
            std::vector<SignedKey> made;
            for (const PublicKey& key : block->keys) made.push_back({key, returned.value().signature});
            valid = co_await deps_.client_signer.take(signing_root, std::move(made));
        }
    }
    if (valid > 0) co_return net::make_response(200, "application/json", "{}");
    co_return net::make_error(
        400, "not a valid signature by this node's key share of the payload of a block that the DV cluster agreed on");
}

// From Gloas on, proposer preferences replace fee recipients and registrations. Each client signs its own, so their partial
// signatures combine only if all use the cluster's values.
Task<HttpResponse> ClientApi::preferences(ServerRequest request) {
    const Result<Json::Value> body = parse_json_body(request);
    if (const auto refused = refuse_body(request, body)) co_return *refused;
    const ethereum::TypeTablePtr types = deps_.nodes.types();
    const ethereum::schema::TypePtr type = types->of(ForkName::kGloas).proposer_preferences;
    const auto shares = shares_by_index();
    std::string problem;
    for (const Json::Value& one : body.value()) {
        const auto bytes = beacon::encode_json(*type, part(one, "message"));
        const auto signature = parse_hex<Signature>(text_in(one, "signature"));
        if (!bytes || !signature) co_return net::make_error(400, "expected signed proposer preferences");
        const auto decoded = ethereum::ssz::deserialize<ProposerPreferences>(bytes.value());
        if (!decoded) co_return net::make_error(400, decoded.error().message);
        const ProposerPreferences& submitted = decoded.value();
        const std::string who = "validator " + to_string(submitted.validator_index);
        const auto share = shares.find(submitted.validator_index.value);
        if (share == shares.end()) {
            problem = who + " is not a validator of this node";
            continue;
        }
        const auto agreed = deps_.registrations.find(deps_.keys.validator_key_of(share->second));
        if (agreed != deps_.registrations.end()) {
            const ethereum::ValidatorRegistration& used = agreed->second.message;
            if (submitted.fee_recipient != used.fee_recipient || submitted.target_gas_limit != used.gas_limit) {
                problem = who + ": the cluster uses fee recipient " + to_hex(used.fee_recipient) + " and gas limit " +
                          std::to_string(used.gas_limit) + "; configure this validator client with the same values";
                continue;
            }
        }
        const Root root = ethereum::compute_signing_root(
            ethereum::ssz::hash_tree_root(submitted), domain_of(ethereum::kDomainProposerPreferences, submitted.proposal_slot));
        std::vector<SignedKey> made{{share->second, signature.value()}};
        const std::size_t valid = co_await deps_.client_signer.take(root, std::move(made));
        if (valid == 0) problem = who + ": not a valid signature by this node's key share";
    }
    if (problem.empty()) co_return net::make_response(200, "application/json", "{}");
    co_return net::make_error(400, problem);
}

}  // namespace holdfast::validator_api

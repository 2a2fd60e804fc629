#include "shared/beacon/http_beacon_node.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/log.hpp"
#include "shared/base/offload.hpp"
#include "shared/beacon/attesting_encode.hpp"
#include "shared/beacon/chain_encode.hpp"
#include "shared/beacon/clients/unsupported_route.hpp"
#include "shared/beacon/committees_decode.hpp"
#include "shared/beacon/committees_encode.hpp"
#include "shared/beacon/event_stream.hpp"
#include "shared/beacon/http_link.hpp"
#include "shared/beacon/messages/attesting_decode.hpp"
#include "shared/beacon/messages/blocks_decode.hpp"
#include "shared/beacon/messages/chain_decode.hpp"
#include "shared/beacon/messages/exits.hpp"
#include "shared/beacon/messages/proposers.hpp"
#include "shared/beacon/messages/request_bodies.hpp"
#include "shared/beacon/messages/rewards.hpp"

namespace holdfast::beacon {

class HttpBeaconNode final : public BeaconNode {
public:
    HttpBeaconNode(net::HttpClient& client, Clock& clock, std::string url, HttpBeaconNodeOptions options)
        : link_{client, NodeAddress{std::move(url), options.headers, options.shown}},
          client_{client},
          clock_{clock},
          options_{std::move(options)} {}

    [[nodiscard]] const std::string& url() const override { return link_.shown(); }

    Task<Result<ethereum::ChainSpec>> spec(SteadyTime deadline) override;
    Task<Result<ethereum::Genesis>> genesis(SteadyTime deadline) override;
    Task<Result<std::string>> version(SteadyTime deadline) override;
    Task<Result<PeerCount>> peer_count(SteadyTime deadline) override;
    Task<Result<SyncStatus>> syncing(SteadyTime deadline) override;
    Task<Result<Root>> block_root(std::string block_id, SteadyTime deadline) override;
    Task<Result<BlockHeader>> block_header(std::string block_id, SteadyTime deadline) override;
    Task<Result<std::vector<Validator>>> validators(std::vector<PublicKey> keys, SteadyTime deadline) override;
    Task<Result<AttesterDuties>> attester_duties(Epoch epoch, std::vector<ValidatorIndex> indices,
                                                 SteadyTime deadline) override;
    Task<Result<ProposerDuties>> proposer_duties(Epoch epoch, SteadyTime deadline) override;
    Task<Result<std::vector<SyncDuty>>> sync_duties(Epoch epoch, std::vector<ValidatorIndex> indices,
                                                    SteadyTime deadline) override;
    Task<Result<ethereum::AttestationData>> attestation_data(Slot slot, SteadyTime deadline) override;
    Task<Result<void>> subscribe_committees(std::vector<CommitteeSubscription> subscriptions, SteadyTime deadline) override;
    Task<Result<Refusals>> publish_attestations(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                                SteadyTime deadline) override;
    void use_types(ethereum::TypeTablePtr types) override { types_ = std::move(types); }

    Task<Result<ProducedBlock>> produce_block(BlockRequest request, SteadyTime deadline) override;
    Task<Result<BlockReceipt>> publish_block(std::shared_ptr<const SignedBlock> block, SteadyTime deadline) override;
    Task<Result<void>> publish_envelope(std::shared_ptr<const SignedEnvelope> envelope, SteadyTime deadline) override;
    Task<Result<ethereum::schema::Object>> payload_envelope(Slot slot, ethereum::ForkName fork, Root block,
                                                            SteadyTime deadline) override;
    Task<Result<ChainBlock>> block(std::string block_id, SteadyTime deadline) override;

    Task<Result<Aggregate>> aggregate(Slot slot, CommitteeIndex committee, Root data_root, SteadyTime deadline) override;
    Task<Result<Refusals>> publish_aggregates(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                              SteadyTime deadline) override;
    Task<Result<Refusals>> publish_sync_messages(std::shared_ptr<const std::string> body, SteadyTime deadline) override;
    Task<Result<SyncContribution>> sync_contribution(Slot slot, std::uint64_t subcommittee, Root block,
                                                     SteadyTime deadline) override;
    Task<Result<Refusals>> publish_contributions(std::shared_ptr<const std::string> body, SteadyTime deadline) override;
    Task<Result<void>> subscribe_sync_committees(std::vector<SyncSubscription> subscriptions, SteadyTime deadline) override;
    Task<Result<void>> prepare_proposers(std::vector<ProposerPreparation> preparations, SteadyTime deadline) override;
    Task<Result<void>> register_validators(std::shared_ptr<const std::string> body, SteadyTime deadline) override;
    Task<Result<std::vector<Liveness>>> liveness(Epoch epoch, std::vector<ValidatorIndex> indices,
                                                 SteadyTime deadline) override;
    Task<Result<AttestationRewards>> attestation_rewards(Epoch epoch, std::vector<ValidatorIndex> indices,
                                                         SteadyTime deadline) override;
    Task<Result<BlockReward>> block_reward(Slot slot, SteadyTime deadline) override;
    Task<Result<std::vector<SyncReward>>> sync_rewards(Slot slot, std::vector<ValidatorIndex> indices,
                                                       SteadyTime deadline) override;
    Task<Result<void>> publish_exit(std::shared_ptr<const std::string> body, SteadyTime deadline) override;
    Task<Result<Leaving>> leaving(SteadyTime deadline) override;
    Task<Result<PtcDuties>> ptc_duties(Epoch epoch, std::vector<ValidatorIndex> indices, SteadyTime deadline) override;
    Task<Result<ethereum::PayloadAttestationData>> payload_attestation_data(Slot slot, SteadyTime deadline) override;
    Task<Result<Refusals>> publish_payload_attestations(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                                        SteadyTime deadline) override;
    Task<Result<void>> publish_builder_preferences(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                                   SteadyTime deadline) override;
    Task<Result<void>> publish_preferences(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                           SteadyTime deadline) override;

    Task<Result<std::vector<Selection>>> combine_selections(std::vector<Selection> shares, SteadyTime deadline) override;

    Task<Result<void>> follow_events(std::function<void(NodeEvent)> on_event) override;

private:
    HttpLink link_;
    net::HttpClient& client_;
    Clock& clock_;
    HttpBeaconNodeOptions options_;
    ethereum::TypeTablePtr types_;
    // What this node has shown that it doesn't do; forgotten when it is asked for its genesis anew, as it may be another
    // version.
    bool get_validators_{false};             // the POST form of validators
    std::optional<Epoch> old_proposers_in_;  // version 2 of proposer duties: the last epoch for which it was not known
    bool payload_by_path_{false};            // the slot of payload_attestation_data stands in the path
    bool json_answers_{false};               // SSZ in answers, as one of two forms
    bool json_blocks_{false};                // SSZ in blocks sent to it
    std::size_t topics_{0};                  // which wish for topics is next, or was granted
    bool needs_committee_index_{false};      // in requests for attestation data, from Gloas on too
    std::optional<Slot> gloas_from_;         // by the node's own fork schedule
    std::optional<SteadyTime> told_of_malformed_events_;
    SteadyTime full_blocks_until_{SteadyTime::min()};  // reading blinded ones has failed
    bool blinded_timed_out_{false};                    // the last request for one did, and the full block came

    template <class T>
    Task<Result<T>> ask(const char* path, Result<T> (*decode)(std::string_view), SteadyTime deadline);
    Task<Result<std::vector<Validator>>> some_validators(std::vector<PublicKey> keys, SteadyTime deadline);
    // Asks for SSZ or JSON; a node that takes no such list (406) is asked for JSON from then on.
    // `request` says nothing of what it accepts yet.
    Task<Result<net::HttpResponse>> ask_either(net::HttpRequest request, SteadyTime deadline);
    Task<Result<net::HttpResponse>> ask_either(std::string path, SteadyTime deadline);
    Task<Result<net::HttpResponse>> ask_for_block(const BlockRequest& request, SteadyTime deadline);
    Task<Result<ChainBlock>> read_block(std::string block_id, bool blinded, SteadyTime deadline);
    Task<Result<net::HttpResponse>> request_attestation_data(std::string path, Slot slot, SteadyTime deadline);
    // As SSZ, or as JSON to a node that doesn't take it; `request` has neither body nor type yet.
    Task<Result<BlockReceipt>> publish_object(net::HttpRequest request, const SignedObject& sent, SteadyTime deadline);
    [[nodiscard]] Error no_types(std::string_view path) const;
    [[nodiscard]] Error nobody(std::string_view path) const;
    Task<Result<void>> follow_topics(const std::string& path, EventStream& stream);
    void note_malformed_events(const EventStream& stream);
};

template <class T>
Task<Result<T>> HttpBeaconNode::ask(const char* path, Result<T> (*decode)(std::string_view), SteadyTime deadline) {
    net::HttpRequest request = get_request(path);
    const Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    co_return link_.decoded(path, decode(response.value().body));
}

Error HttpBeaconNode::nobody(std::string_view path) const {
    return with_context(link_.context(path), failure(ErrorCode::kInvalidArgument, "the request lists no validators"));
}
Error HttpBeaconNode::no_types(std::string_view path) const {
    return with_context(link_.context(path),
                        failure(ErrorCode::kInvalidArgument, "the chain specification has not been loaded yet"));
}

Task<Result<net::HttpResponse>> HttpBeaconNode::ask_either(std::string path, SteadyTime deadline) {
    net::HttpRequest request;
    request.url = std::move(path);
    return ask_either(std::move(request), deadline);
}

Task<Result<net::HttpResponse>> HttpBeaconNode::ask_either(net::HttpRequest request, SteadyTime deadline) {
    const std::string path = request.url;
    if (!json_answers_) {
        net::HttpRequest either = request;
        either.headers.push_back({"accept", kSszOrJson});
        Result<net::HttpResponse> response = co_await link_.send(std::move(either), deadline);
        if (!response) co_return response;
        if (response.value().ok()) co_return response;
        if (response.value().status != 406) co_return link_.status_error(path, response.value());
        json_answers_ = true;
    }
    request.headers.push_back({"accept", kJson});
    co_return co_await link_.send_ok(std::move(request), deadline);
}

std::unique_ptr<BeaconNode> make_http_beacon_node(net::HttpClient& client, Clock& clock, std::string url,
                                                  HttpBeaconNodeOptions options) {
    return std::make_unique<HttpBeaconNode>(client, clock, std::move(url), std::move(options));
}

// The node, its chain and validators.

Task<Result<ethereum::ChainSpec>> HttpBeaconNode::spec(SteadyTime deadline) {
    Result<ethereum::ChainSpec> spec = co_await ask("/eth/v1/config/spec", decode_spec, deadline);
    if (!spec) co_return spec;
    const std::vector<ethereum::Fork> forks = spec.value().forks();
    const auto gloas = std::ranges::find(forks, ethereum::ForkName::kGloas, &ethereum::Fork::name);
    gloas_from_.reset();
    if (gloas != forks.end()) gloas_from_ = spec.value().first_slot(gloas->epoch);
    co_return spec;
}
Task<Result<ethereum::Genesis>> HttpBeaconNode::genesis(SteadyTime deadline) {
    get_validators_ = payload_by_path_ = json_answers_ = json_blocks_ = needs_committee_index_ = false;
    old_proposers_in_.reset();
    co_return co_await ask("/eth/v1/beacon/genesis", decode_genesis, deadline);
}
Task<Result<std::string>> HttpBeaconNode::version(SteadyTime deadline) {
    co_return co_await ask("/eth/v1/node/version", decode_version, deadline);
}
Task<Result<PeerCount>> HttpBeaconNode::peer_count(SteadyTime deadline) {
    co_return co_await ask("/eth/v1/node/peer_count", decode_peer_count, deadline);
}
Task<Result<SyncStatus>> HttpBeaconNode::syncing(SteadyTime deadline) {
    const std::string path = "/eth/v1/node/syncing";
    net::HttpRequest request = get_request(path);
    request.patient = true;
    const Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    co_return link_.decoded(path, decode_syncing(response.value().body));
}

Task<Result<Root>> HttpBeaconNode::block_root(std::string block_id, SteadyTime deadline) {
    if (!parse_decimal(block_id)) {
        const std::string path = "/eth/v1/beacon/blocks/" + block_id + "/root";
        co_return co_await ask(path.c_str(), decode_block_root, deadline);
    }
    // For blocks/{slot}/root, Lodestar returns the previous block if the slot is empty, and Prysm before 7.1.3 an orphan.
    const Result<BlockHeader> header = co_await block_header(std::move(block_id), deadline);
    if (!header) co_return header.error();
    co_return header.value().root;
}

Task<Result<BlockHeader>> HttpBeaconNode::block_header(std::string block_id, SteadyTime deadline) {
    const std::string path = "/eth/v1/beacon/headers/" + block_id;
    Result<BlockHeader> header = co_await ask(path.c_str(), decode_block_header, deadline);
    const Result<std::uint64_t> slot = parse_decimal(block_id);
    if (header && slot && header.value().slot.value != slot.value())
        co_return with_context(link_.context(path), failure(ErrorCode::kNotFound, "the slot is empty"));
    co_return header;
}

// Sends one request, by POST, or by GET if the node does not support POST.
Task<Result<std::vector<Validator>>> HttpBeaconNode::some_validators(std::vector<PublicKey> keys, SteadyTime deadline) {
    std::string path = "/eth/v1/beacon/states/head/validators";
    net::HttpRequest request;
    if (get_validators_) {
        std::string query = "?id=";
        for (const PublicKey& key : keys) query += (query.size() > 4 ? "," : "") + to_hex(key);
        request = get_request(path + query);
    } else {
        request = post_request(path, encode_ids(keys));
    }
    const Result<net::HttpResponse> response = co_await link_.send(std::move(request), deadline);
    if (!response) co_return response.error();
    if (is_unsupported_route(response.value().status, response.value().body)) get_validators_ = true;
    if (!response.value().ok()) co_return link_.status_error(path, response.value());
    co_return link_.decoded(path, decode_validators(response.value().body, keys));
}

Task<Result<std::vector<Validator>>> HttpBeaconNode::validators(std::vector<PublicKey> keys, SteadyTime deadline) {
    std::vector<Validator> all;
    std::size_t done = 0;
    while (done < keys.size()) {
        const bool by_get = get_validators_;
        const std::size_t most = by_get ? options_.validators_per_get : options_.validators_per_request;
        const auto first = keys.begin() + static_cast<std::ptrdiff_t>(done);
        const std::size_t count = std::min(most, keys.size() - done);
        std::vector<PublicKey> some{first, first + static_cast<std::ptrdiff_t>(count)};
        Result<std::vector<Validator>> answer = co_await some_validators(std::move(some), deadline);
        if (!answer && !by_get && get_validators_) continue;
        if (!answer) co_return std::move(answer).error();
        std::ranges::move(answer.value(), std::back_inserter(all));
        done += count;
    }
    co_return all;
}

Task<Result<std::vector<Liveness>>> HttpBeaconNode::liveness(Epoch epoch, std::vector<ValidatorIndex> indices,
                                                             SteadyTime deadline) {
    const std::string path = "/eth/v1/validator/liveness/" + to_string(epoch);
    if (indices.empty()) co_return nobody(path);
    net::HttpRequest request = post_request(path, encode_indices(indices));
    const Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    co_return link_.decoded(path, decode_liveness(response.value().body, indices));
}

// Attestations.

Task<Result<AttesterDuties>> HttpBeaconNode::attester_duties(Epoch epoch, std::vector<ValidatorIndex> indices,
                                                             SteadyTime deadline) {
    const std::string path = "/eth/v1/validator/duties/attester/" + to_string(epoch);
    if (indices.empty()) co_return nobody(path);
    net::HttpRequest request = post_request(path, encode_indices(indices));
    const Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    co_return link_.decoded(path, decode_attester_duties(response.value().body, epoch, indices));
}

// committee_index is required before Gloas and should be omitted from then on (beacon-APIs, attestation_data.yaml). A node that
// still requires it rejects the request, and gets the parameter from then on.
Task<Result<net::HttpResponse>> HttpBeaconNode::request_attestation_data(std::string path, Slot slot, SteadyTime deadline) {
    const bool omit = gloas_from_ && slot >= *gloas_from_ && !needs_committee_index_;
    if (omit) {
        Result<net::HttpResponse> without = co_await ask_either(path, deadline);
        if (without || without.error().code != ErrorCode::kRefused) co_return without;
    }
    path += "&committee_index=0";
    Result<net::HttpResponse> response = co_await ask_either(path, deadline);
    if (omit && response) needs_committee_index_ = true;
    co_return response;
}

Task<Result<ethereum::AttestationData>> HttpBeaconNode::attestation_data(Slot slot, SteadyTime deadline) {
    const std::string path = "/eth/v1/validator/attestation_data?slot=" + to_string(slot);
    const Result<net::HttpResponse> response = co_await request_attestation_data(path, slot, deadline);
    if (!response) co_return response.error();
    const std::string& body = response.value().body;
    Result<ethereum::AttestationData> data =
        is_ssz(response.value()) ? decode_attestation_data_ssz(body) : decode_attestation_data(body);
    if (!data) co_return with_context(link_.context(path), std::move(data).error());
    if (data.value().slot != slot) {
        std::string text =
            "the attestation data is for slot " + to_string(data.value().slot) + " instead of " + to_string(slot);
        co_return with_context(link_.context(path), failure(ErrorCode::kMalformed, std::move(text)));
    }
    co_return data;
}

Task<Result<void>> HttpBeaconNode::subscribe_committees(std::vector<CommitteeSubscription> subscriptions, SteadyTime deadline) {
    if (subscriptions.empty()) co_return success();
    net::HttpRequest request =
        post_request("/eth/v1/validator/beacon_committee_subscriptions", encode_subscriptions(subscriptions));
    co_return co_await link_.tell(std::move(request), deadline);
}

Task<Result<Refusals>> HttpBeaconNode::publish_attestations(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                                            SteadyTime deadline) {
    net::HttpRequest request = post_request("/eth/v2/beacon/pool/attestations", std::move(body));
    add_fork(request, fork);
    co_return co_await link_.tell_list(std::move(request), deadline);
}

// Proposers.

// Version 1 is tried after any error response to version 2: a rejection that is not recognised must not cost every proposal.
// Only a recognised one is remembered, for the two epochs that are requested at a time.
Task<Result<ProposerDuties>> HttpBeaconNode::proposer_duties(Epoch epoch, SteadyTime deadline) {
    const std::string route = "/validator/duties/proposer/" + to_string(epoch);
    const bool old = old_proposers_in_ && (epoch == *old_proposers_in_ || epoch + 1 == *old_proposers_in_);
    std::optional<Error> v2_error;
    if (!old) {
        old_proposers_in_.reset();
        const std::string v2_path = "/eth/v2" + route;
        net::HttpRequest v2_request = get_request(v2_path);
        const Result<net::HttpResponse> v2 = co_await link_.send(std::move(v2_request), deadline);
        if (!v2) co_return v2.error();
        if (v2.value().ok()) co_return link_.decoded(v2_path, decode_proposer_duties(v2.value().body, epoch, 2));
        if (is_unsupported_route(v2.value().status, v2.value().body)) {
            old_proposers_in_ = epoch;
        } else {
            v2_error = link_.status_error(v2_path, v2.value());
        }
    }
    const std::string path = "/eth/v1" + route;
    net::HttpRequest request = get_request(path);
    const Result<net::HttpResponse> v1 = co_await link_.send_ok(std::move(request), deadline);
    if (!v1) co_return v2_error.value_or(v1.error());
    co_return link_.decoded(path, decode_proposer_duties(v1.value().body, epoch, 1));
}

Task<Result<void>> HttpBeaconNode::prepare_proposers(std::vector<ProposerPreparation> preparations, SteadyTime deadline) {
    if (preparations.empty()) co_return success();
    net::HttpRequest request = post_request("/eth/v1/validator/prepare_beacon_proposer", encode_preparations(preparations));
    co_return co_await link_.tell(std::move(request), deadline);
}

Task<Result<void>> HttpBeaconNode::register_validators(std::shared_ptr<const std::string> body, SteadyTime deadline) {
    net::HttpRequest request = post_request("/eth/v1/validator/register_validator", std::move(body));
    co_return co_await link_.tell(std::move(request), deadline);
}

Task<Result<void>> HttpBeaconNode::publish_builder_preferences(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                                               SteadyTime deadline) {
    net::HttpRequest request = post_request("/eth/v1/validator/builder_preferences", std::move(body));
    add_fork(request, fork);
    co_return co_await link_.tell(std::move(request), deadline);
}

Task<Result<void>> HttpBeaconNode::publish_preferences(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                                       SteadyTime deadline) {
    net::HttpRequest request = post_request("/eth/v1/validator/proposer_preferences", std::move(body));
    add_fork(request, fork);
    co_return co_await link_.tell(std::move(request), deadline);
}

// Blocks.

namespace {

using ethereum::ForkName;

std::string path_of(const BlockRequest& request) {
    const bool gloas = request.fork >= ForkName::kGloas;
    // A request without a reveal only probes the route. Prysm would build a block with a zero one.
    const std::string reveal = request.randao_reveal == Signature{} ? "" : to_hex(request.randao_reveal);
    std::string path = std::string{gloas ? "/eth/v4" : "/eth/v3"} + "/validator/blocks/" + to_string(request.slot) +
                       "?randao_reveal=" + reveal;
    if (request.graffiti) path += "&graffiti=" + to_hex(*request.graffiti);
    // With the payload, so that every node can publish what any of them has made.
    if (gloas) path += "&include_payload=true";
    return path;
}

// In JSON, because any node may respond with it. A blob has 128 KiB, and 128 proofs of 48 bytes.
std::size_t expected_response_bytes(std::uint64_t blobs) {
    constexpr std::size_t kBlockBytes = 1U << 20U;
    constexpr std::size_t kBlobBytes = 270U << 10U;
    constexpr std::uint64_t kBlobsMax = 128;
    return kBlockBytes + std::min(blobs, kBlobsMax) * kBlobBytes;
}

net::HttpRequest post_of_fork(const char* path, ForkName fork) {
    net::HttpRequest request = get_request(path);
    request.method = "POST";
    add_fork(request, fork);
    return request;
}

using Body = std::shared_ptr<const RequestBody>;

// The object is encoded, and the encoding freed, on a worker thread.
Task<Result<net::HttpResponse>> post_object(const HttpLink& link, WorkerPool* workers, net::HttpRequest request,
                                            const SignedObject& sent, bool json, SteadyTime deadline) {
    auto encode = [&sent, json] { return sent.bodies.encode(sent.object, sent.blobs, json); };
    Result<Body> encoded = co_await offload(workers, encode, kProposalUrgency);
    if (!encoded) co_return link.failed(request.url, std::move(encoded).error());
    Body body = std::move(encoded).value();
    request.headers.push_back({"content-type", json ? kJson : kSsz});
    request.shared_body = {body, &body->head};
    request.tail = body->tail;
    Result<net::HttpResponse> response = co_await link.send(std::move(request), deadline);
    discard(workers, std::move(body));
    co_return response;
}

}  // namespace

// From Gloas on, the request is a POST with the operator's builders in its body (beacon-APIs, validator/block.v4.yaml).
Task<Result<net::HttpResponse>> HttpBeaconNode::ask_for_block(const BlockRequest& request, SteadyTime deadline) {
    net::HttpRequest call;
    call.url = path_of(request);
    call.expected_bytes = expected_response_bytes(request.blobs_max);
    if (request.fork >= ForkName::kGloas) {
        call.method = "POST";
        add_fork(call, request.fork);
        call.headers.push_back({"content-type", kJson});
        call.body = encode_builder_config(request.builders);
    } else if (request.builder_boost_factor) {
        call.url += "&builder_boost_factor=" + std::to_string(*request.builder_boost_factor);
    }
    return ask_either(std::move(call), deadline);
}

Task<Result<ProducedBlock>> HttpBeaconNode::produce_block(BlockRequest request, SteadyTime deadline) {
    const std::string path = path_of(request);
    if (!types_) co_return no_types(path);
    Result<net::HttpResponse> response = co_await ask_for_block(request, deadline);
    if (!response) co_return response.error();
    auto decode = [&response, &request, types = types_] {
        return decode_produced_block(std::move(response).value(), request, *types);
    };
    Result<ProducedBlock> produced = co_await offload(options_.workers, std::move(decode), kProposalUrgency);
    co_return link_.decoded(path, std::move(produced));
}

// No caller needs the transactions, which are most of a block. Only the route for full blocks says that a block is missing: a
// proxy, or Nimbus from Gloas on, responds to the other route with the same 404.
Task<Result<ChainBlock>> HttpBeaconNode::block(std::string block_id, SteadyTime deadline) {
    constexpr Duration kFullBlocksFor = std::chrono::minutes{10};
    const bool timed_out_before = blinded_timed_out_;
    std::optional<ErrorCode> blinded_error;
    if (const SteadyTime now = clock_.steady(); now >= full_blocks_until_) {
        // A proxy may never respond on this route.
        const SteadyTime halfway = now + (deadline - now) / 2;
        Result<ChainBlock> blinded = co_await read_block(block_id, true, halfway);
        if (blinded) {
            blinded_timed_out_ = false;
            co_return blinded;
        }
        blinded_error = blinded.error().code;
    }
    Result<ChainBlock> full = co_await read_block(std::move(block_id), false, deadline);
    if (full && blinded_error) {
        // A timeout may be a stall of the whole node, unless it repeats after the node has responded.
        blinded_timed_out_ = blinded_error == ErrorCode::kTimeout;
        if (!blinded_timed_out_ || timed_out_before) full_blocks_until_ = clock_.steady() + kFullBlocksFor;
    }
    // This route is no better.
    if (!full && full.error().http_status != 0) full_blocks_until_ = SteadyTime::min();
    // From Gloas on, blocks have no payload.
    if (full && full.value().fork >= ForkName::kGloas) full_blocks_until_ = SteadyTime::max();
    co_return full;
}

Task<Result<ChainBlock>> HttpBeaconNode::read_block(std::string block_id, bool blinded, SteadyTime deadline) {
    const std::string path = (blinded ? "/eth/v1/beacon/blinded_blocks/" : "/eth/v2/beacon/blocks/") + block_id;
    if (!types_) co_return no_types(path);
    Result<net::HttpResponse> response = co_await ask_either(path, deadline);
    if (!response) co_return response.error();
    auto decode = [&response, types = types_, blinded] {
        const net::HttpResponse freed_here = std::move(response).value();
        return decode_chain_block(freed_here, *types, blinded);
    };
    Result<ChainBlock> found = co_await offload(options_.workers, std::move(decode), WorkerPool::kMiddle);
    co_return link_.decoded(path, std::move(found));
}

Task<Result<BlockReceipt>> HttpBeaconNode::publish_object(net::HttpRequest request, const SignedObject& sent,
                                                          SteadyTime deadline) {
    const std::string path = request.url;
    const bool ssz_first = !json_blocks_;
    Result<net::HttpResponse> response = co_await post_object(link_, options_.workers, request, sent, json_blocks_, deadline);
    if (!response) co_return std::move(response).error();
    if (ssz_first && (response.value().status == 415 || response.value().status == 406)) {
        json_blocks_ = true;
        response = co_await post_object(link_, options_.workers, std::move(request), sent, true, deadline);
        if (!response) co_return std::move(response).error();
    }
    // Teku rejects a valid envelope that it already has, typically from gossip.
    const bool known = response.value().body.find("Already received execution payload envelope") != std::string::npos;
    if (!response.value().ok() && !known) co_return link_.status_error(path, response.value());
    co_return response.value().status == 202 ? BlockReceipt::kSentOn : BlockReceipt::kTaken;
}

Task<Result<BlockReceipt>> HttpBeaconNode::publish_block(std::shared_ptr<const SignedBlock> block, SteadyTime deadline) {
    net::HttpRequest request =
        post_of_fork(block->blinded ? "/eth/v2/beacon/blinded_blocks" : "/eth/v2/beacon/blocks", block->fork);
    if (!block->builder_url.empty()) request.headers.push_back({"eth-builder-url", block->builder_url});
    co_return co_await publish_object(std::move(request), *block, deadline);
}

Task<Result<void>> HttpBeaconNode::publish_envelope(std::shared_ptr<const SignedEnvelope> envelope, SteadyTime deadline) {
    net::HttpRequest request = post_of_fork("/eth/v1/beacon/execution_payload_envelopes", envelope->fork);
    request.headers.push_back({"eth-blob-data-included", envelope->with_blobs ? "true" : "false"});
    const std::string path = request.url;
    const Result<BlockReceipt> receipt = co_await publish_object(std::move(request), *envelope, deadline);
    if (!receipt) co_return receipt.error();
    if (receipt.value() == BlockReceipt::kTaken) co_return success();
    co_return with_context(link_.context(path),
                           failure(ErrorCode::kRefused, "status 202: broadcast, but failed the node's validation"));
}

Task<Result<ethereum::schema::Object>> HttpBeaconNode::payload_envelope(Slot slot, ForkName fork, Root block,
                                                                        SteadyTime deadline) {
    const std::string path = "/eth/v1/validator/execution_payload_envelopes/" + to_string(slot) + "/" + to_hex(block);
    if (!types_) co_return no_types(path);
    const Result<net::HttpResponse> response = co_await ask_either(path, deadline);
    if (!response) co_return response.error();
    auto decode = [&response, types = types_, fork] { return decode_envelope(response.value(), types->of(fork)); };
    Result<ethereum::schema::Object> envelope = co_await offload(options_.workers, std::move(decode), kProposalUrgency);
    co_return link_.decoded(path, std::move(envelope));
}

// Aggregates, sync committees and payload attestations.

Task<Result<Aggregate>> HttpBeaconNode::aggregate(Slot slot, CommitteeIndex committee, Root data_root, SteadyTime deadline) {
    const std::string path = "/eth/v2/validator/aggregate_attestation?attestation_data_root=" + to_hex(data_root) +
                             "&slot=" + to_string(slot) + "&committee_index=" + std::to_string(committee.value);
    if (!types_) co_return no_types(path);
    const Result<net::HttpResponse> response = co_await ask_either(path, deadline);
    if (!response) co_return response.error();
    co_return link_.decoded(path, decode_aggregate(response.value(), committee, data_root, *types_));
}

Task<Result<Refusals>> HttpBeaconNode::publish_aggregates(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                                          SteadyTime deadline) {
    net::HttpRequest request = post_request("/eth/v2/validator/aggregate_and_proofs", std::move(body));
    add_fork(request, fork);
    co_return co_await link_.tell_list(std::move(request), deadline);
}

Task<Result<std::vector<SyncDuty>>> HttpBeaconNode::sync_duties(Epoch epoch, std::vector<ValidatorIndex> indices,
                                                                SteadyTime deadline) {
    const std::string path = "/eth/v1/validator/duties/sync/" + to_string(epoch);
    if (indices.empty()) co_return nobody(path);
    net::HttpRequest request = post_request(path, encode_indices(indices));
    const Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    co_return link_.decoded(path, decode_sync_duties(response.value().body, indices));
}

Task<Result<Refusals>> HttpBeaconNode::publish_sync_messages(std::shared_ptr<const std::string> body, SteadyTime deadline) {
    net::HttpRequest request = post_request("/eth/v1/beacon/pool/sync_committees", std::move(body));
    co_return co_await link_.tell_list(std::move(request), deadline);
}

Task<Result<SyncContribution>> HttpBeaconNode::sync_contribution(Slot slot, std::uint64_t subcommittee, Root block,
                                                                 SteadyTime deadline) {
    const std::string path = "/eth/v1/validator/sync_committee_contribution?slot=" + to_string(slot) +
                             "&subcommittee_index=" + std::to_string(subcommittee) + "&beacon_block_root=" + to_hex(block);
    if (!types_) co_return no_types(path);
    net::HttpRequest request = get_request(path);
    const Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    co_return link_.decoded(path, decode_contribution(response.value(), slot, subcommittee, block, *types_));
}

Task<Result<Refusals>> HttpBeaconNode::publish_contributions(std::shared_ptr<const std::string> body, SteadyTime deadline) {
    net::HttpRequest request = post_request("/eth/v1/validator/contribution_and_proofs", std::move(body));
    co_return co_await link_.tell_list(std::move(request), deadline);
}

Task<Result<void>> HttpBeaconNode::subscribe_sync_committees(std::vector<SyncSubscription> subscriptions, SteadyTime deadline) {
    if (subscriptions.empty()) co_return success();
    net::HttpRequest request =
        post_request("/eth/v1/validator/sync_committee_subscriptions", encode_sync_subscriptions(subscriptions));
    co_return co_await link_.tell(std::move(request), deadline);
}

Task<Result<PtcDuties>> HttpBeaconNode::ptc_duties(Epoch epoch, std::vector<ValidatorIndex> indices, SteadyTime deadline) {
    const std::string path = "/eth/v1/validator/duties/ptc/" + to_string(epoch);
    if (indices.empty()) co_return nobody(path);
    net::HttpRequest request = post_request(path, encode_indices(indices));
    const Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    co_return link_.decoded(path, decode_ptc_duties(response.value().body, epoch, indices));
}

Task<Result<ethereum::PayloadAttestationData>> HttpBeaconNode::payload_attestation_data(Slot slot, SteadyTime deadline) {
    const std::string call = "/eth/v1/validator/payload_attestation_data";
    const std::string by_query = call + "?slot=" + to_string(slot);
    const std::string by_path = call + "/" + to_string(slot);
    std::string path = payload_by_path_ ? by_path : by_query;
    Result<net::HttpResponse> response = co_await ask_either(path, deadline);
    // Lighthouse and Prysm may expect the slot in the path (shared/beacon/README.md, "Gloas").
    if (!response && response.error().code == ErrorCode::kNotFound) {
        path = payload_by_path_ ? by_query : by_path;
        Result<net::HttpResponse> other = co_await ask_either(path, deadline);
        if (other || other.error().code != ErrorCode::kNotFound) payload_by_path_ = !payload_by_path_;
        response = std::move(other);
    }
    if (!response) co_return response.error();
    co_return link_.decoded(path, decode_payload_attestation_data(response.value(), slot));
}

Task<Result<Refusals>> HttpBeaconNode::publish_payload_attestations(std::shared_ptr<const std::string> body,
                                                                    ethereum::ForkName fork, SteadyTime deadline) {
    net::HttpRequest request = post_request("/eth/v1/beacon/pool/payload_attestations", std::move(body));
    add_fork(request, fork);
    co_return co_await link_.tell_list(std::move(request), deadline);
}

Task<Result<std::vector<Selection>>> HttpBeaconNode::combine_selections(std::vector<Selection> shares, SteadyTime deadline) {
    const bool sync = !shares.empty() && shares.front().subcommittee.has_value();
    const std::string path = std::string{"/eth/v1/validator/"} + (sync ? "sync" : "beacon") + "_committee_selections";
    if (shares.empty()) co_return nobody(path);
    net::HttpRequest request = post_request(path, encode_selections(shares));
    const Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    co_return link_.decoded(path, decode_selections(response.value().body, shares));
}

// Rewards.

// An empty list is never sent: it would request the rewards of the whole network.
Task<Result<AttestationRewards>> HttpBeaconNode::attestation_rewards(Epoch epoch, std::vector<ValidatorIndex> indices,
                                                                     SteadyTime deadline) {
    const std::string path = "/eth/v1/beacon/rewards/attestations/" + to_string(epoch);
    if (indices.empty()) co_return nobody(path);
    net::HttpRequest request = post_request(path, encode_indices(indices));
    const Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    co_return link_.decoded(path, decode_attestation_rewards(response.value().body, indices));
}

Task<Result<BlockReward>> HttpBeaconNode::block_reward(Slot slot, SteadyTime deadline) {
    const std::string path = "/eth/v1/beacon/rewards/blocks/" + to_string(slot);
    co_return co_await ask(path.c_str(), decode_block_reward, deadline);
}

Task<Result<std::vector<SyncReward>>> HttpBeaconNode::sync_rewards(Slot slot, std::vector<ValidatorIndex> indices,
                                                                   SteadyTime deadline) {
    const std::string path = "/eth/v1/beacon/rewards/sync_committee/" + to_string(slot);
    if (indices.empty()) co_return nobody(path);
    net::HttpRequest request = post_request(path, encode_indices(indices));
    const Result<net::HttpResponse> response = co_await link_.send_ok(std::move(request), deadline);
    if (!response) co_return response.error();
    co_return link_.decoded(path, decode_sync_rewards(response.value().body, indices));
}

// Exits.

Task<Result<void>> HttpBeaconNode::publish_exit(std::shared_ptr<const std::string> body, SteadyTime deadline) {
    net::HttpRequest request = post_request("/eth/v1/beacon/pool/voluntary_exits", std::move(body));
    co_return co_await link_.tell(std::move(request), deadline);
}

// Failures are ignored. Not all clients support these routes, and the results are only advisory: the node validates the exit
// again on submission.
Task<Result<Leaving>> HttpBeaconNode::leaving(SteadyTime deadline) {
    Leaving leaving;
    auto waiting = co_await ask("/eth/v1/beacon/pool/voluntary_exits", decode_waiting_exits, deadline);
    if (waiting) leaving.waiting = std::move(waiting).value();
    auto withdrawing = co_await ask("/eth/v1/beacon/states/head/pending_partial_withdrawals", decode_withdrawals, deadline);
    if (withdrawing) leaving.withdrawing = std::move(withdrawing).value();
    auto moving = co_await ask("/eth/v1/beacon/states/head/pending_consolidations", decode_consolidations, deadline);
    if (moving) leaving.consolidations = std::move(moving).value();
    co_return leaving;
}

// Events.

namespace {

// What we would like to hear, and with how much less we can do; each in both forms of a list.
std::vector<std::string> queries_of_topics(bool gloas) {
    std::vector<std::vector<std::string>> wishes{{"head", "chain_reorg", "proposer_slashing", "attester_slashing"},
                                                 {"head", "chain_reorg"}};
    if (gloas) {
        wishes.insert(wishes.begin(), wishes[0]);
        wishes[0].insert(wishes[0].end(), {"head_v2", "execution_payload_available"});
    }
    std::vector<std::string> queries;
    for (const auto& topics : wishes) {
        std::string comma;
        std::string repeated;
        for (const std::string& topic : topics) {
            comma += (comma.empty() ? "topics=" : ",") + topic;
            repeated += (repeated.empty() ? "topics=" : "&topics=") + topic;
        }
        queries.push_back(comma);
        queries.push_back(repeated);
    }
    return queries;
}

}  // namespace

Task<Result<void>> HttpBeaconNode::follow_topics(const std::string& path, EventStream& stream) {
    net::HttpRequest request = link_.addressed(get_request(path, "text/event-stream"));
    std::function<bool(std::string_view)> on_data = [&stream](std::string_view piece) { return stream.feed(piece); };
    Result<void> ended = co_await client_.stream(std::move(request), options_.events_silence_max, std::move(on_data));
    note_malformed_events(stream);
    if (stream.broken()) co_return link_.failed(path, *stream.broken());
    if (!ended) co_return link_.failed(path, std::move(ended).error());
    co_return success();
}

Task<Result<void>> HttpBeaconNode::follow_events(std::function<void(NodeEvent)> on_event) {
    EventStream stream{std::move(on_event)};
    const std::vector<std::string> queries = queries_of_topics(gloas_from_.has_value());
    Result<void> ended = success();
    for (std::size_t tried = 0; tried < queries.size(); ++tried) {
        const std::string path = "/eth/v1/events?" + queries[topics_ % queries.size()];
        ended = co_await follow_topics(path, stream);
        const bool refused = !ended && !stream.any() && ended.error().code == ErrorCode::kRefused;
        if (!refused) {
            // A node that can't be reached may come back as another version of itself.
            if (!ended && !stream.any()) topics_ = 0;
            break;
        }
        ++topics_;
    }
    co_return ended;
}

void HttpBeaconNode::note_malformed_events(const EventStream& stream) {
    constexpr Duration kQuiet = std::chrono::minutes{1};
    if (stream.malformed() == 0) return;
    const SteadyTime now = clock_.steady();
    if (told_of_malformed_events_ && now < *told_of_malformed_events_ + kQuiet) return;
    told_of_malformed_events_ = now;
    log_warn("Beacon node {} sent {} malformed events; first error: {}", link_.shown(), stream.malformed(),
             stream.first_problem());
}

}  // namespace holdfast::beacon

#include <algorithm>

#include "shared/base/offload.hpp"
#include "shared/beacon/blocks_decode.hpp"
#include "shared/beacon/http_node.hpp"
#include "shared/beacon/request_bodies.hpp"

namespace holdfast::beacon {
namespace {

using ethereum::ForkName;

std::string path_of(const BlockRequest& request) {
    const bool gloas = request.fork >= ForkName::kGloas;
    std::string path = std::string{gloas ? "/eth/v4" : "/eth/v3"} + "/validator/blocks/" + to_string(request.slot) +
                       "?randao_reveal=" + to_hex(request.randao_reveal);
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

// From Gloas on the operator's builders stand in a body, and the call is a POST. It was a GET with a boost factor alone until
// August 2026 (beacon-APIs, validator/block.v4.yaml), and is one at nodes of before.
Task<Result<net::HttpResponse>> HttpBeaconNode::ask_for_block(const BlockRequest& request, SteadyTime deadline) {
    net::HttpRequest call;
    call.url = path_of(request);
    call.expected_bytes = expected_response_bytes(request.blobs_max);
    const bool gloas = request.fork >= ForkName::kGloas;
    if (gloas && !get_blocks_) {
        call.method = "POST";
        add_fork(call, request.fork);
        call.headers.push_back({"content-type", kJson});
        call.body = encode_builder_config(request.builders);
    } else {
        const std::optional<std::uint64_t> factor =
            gloas ? request.builders.builder_boost_factor : request.builder_boost_factor;
        if (factor) call.url += "&builder_boost_factor=" + std::to_string(*factor);
    }
    return ask_either(std::move(call), deadline);
}

Task<Result<ProducedBlock>> HttpBeaconNode::produce_block(BlockRequest request, SteadyTime deadline) {
    const std::string path = path_of(request);
    if (!types_) co_return no_types(path);
    Result<net::HttpResponse> response = co_await ask_for_block(request, deadline);
    if (!response && request.fork >= ForkName::kGloas && response.error().code == ErrorCode::kNotFound) {
        get_blocks_ = !get_blocks_;
        response = co_await ask_for_block(request, deadline);
    }
    if (!response) co_return response.error();
    auto decode = [&response, &request, types = types_] {
        return decode_produced_block(std::move(response).value(), request, *types);
    };
    Result<ProducedBlock> produced = co_await offload(options_.workers, std::move(decode), kProposalUrgency);
    co_return link_.decoded(path, std::move(produced));
}

Task<Result<ChainBlock>> HttpBeaconNode::block(std::string block_id, SteadyTime deadline) {
    const std::string path = "/eth/v2/beacon/blocks/" + block_id;
    if (!types_) co_return no_types(path);
    Result<net::HttpResponse> response = co_await ask_either(path, deadline);
    if (!response) co_return response.error();
    auto decode = [&response, types = types_] {
        const net::HttpResponse freed_here = std::move(response).value();
        return decode_chain_block(freed_here, *types);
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
    request.headers.push_back({"eth-blob-data-included", "true"});
    const std::string path = request.url;
    // Prysm 7.1 wants to be told that the payload is whole by a header that the standard doesn't have (its handlers_gloas.go,
    // PublishExecutionPayloadEnvelope).
    net::HttpRequest of_prysm = request;
    of_prysm.headers.push_back({"eth-execution-payload-blinded", "false"});
    net::HttpRequest first = envelope_of_prysm_ ? of_prysm : std::move(request);
    Result<BlockReceipt> receipt = co_await publish_object(std::move(first), *envelope, deadline);
    if (!receipt && receipt.error().code == ErrorCode::kRefused && !envelope_of_prysm_) {
        Result<BlockReceipt> again = co_await publish_object(std::move(of_prysm), *envelope, deadline);
        if (again) {
            envelope_of_prysm_ = true;
            receipt = std::move(again);
        }
    }
    if (!receipt) co_return receipt.error();
    if (receipt.value() == BlockReceipt::kTaken) co_return success();
    co_return with_context(link_.context(path),
                           failure(ErrorCode::kRefused, "status 202: broadcast, but failed the node's validation"));
}

}  // namespace holdfast::beacon

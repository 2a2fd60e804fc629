#include "shared/beacon/messages/blocks_decode.hpp"

#include <memory>
#include <string>
#include <utility>

#include "shared/beacon/http_link.hpp"
#include "shared/beacon/messages/response_decode.hpp"

namespace holdfast::beacon {
namespace {

using ethereum::BlockTypes;
using ethereum::ForkName;
using ethereum::schema::Part;
using ethereum::schema::TypePtr;

TypePtr type_of_block(const BlockTypes& types, const ProducedBlock& block) {
    if (block.blinded) return types.blinded_block;
    return block.with_contents ? types.block_contents : types.block;
}

bool holds_blobs(const ethereum::schema::Object& contents) {
    return !contents.find({"kzg_proofs"}).bytes.empty() || !contents.find({"blobs"}).bytes.empty();
}

}  // namespace

Result<ProducedBlock> decode_produced_block(net::HttpResponse response, const BlockRequest& request,
                                            const ethereum::TypeTable& types) {
    ProducedBlock block;
    const bool ssz = is_ssz(response);
    const TypePtr& contents = types.of(request.fork).block_contents;
    const auto body = std::make_shared<const std::string>(std::exchange(response.body, {}));
    if (!ssz) {
        std::optional<std::string> rest = cut_json_blobs(*contents, *body, block.blobs);
        response.body = rest ? std::move(*rest) : std::string{*body};
    }
    HOLDFAST_TRY(const ResponseReader reader, ResponseReader::read(response));
    HOLDFAST_TRY(block.fork, reader.fork(types));
    if (block.fork != request.fork) {
        return malformed("the block is for fork " + std::string{to_string(block.fork)} + " instead of " +
                         std::string{to_string(request.fork)});
    }
    if (block.fork >= ForkName::kGloas) {
        HOLDFAST_TRY(block.with_contents, reader.flag("execution_payload_included", "eth-execution-payload-included"));
        block.builder_url = net::find_header(response.headers, "eth-builder-url").value_or("");
    } else {
        HOLDFAST_TRY(block.blinded, reader.flag("execution_payload_blinded", "eth-execution-payload-blinded"));
        block.with_contents = !block.blinded;
    }
    HOLDFAST_TRY(block.payload_value, reader.value("execution_payload_value", "eth-execution-payload-value"));
    HOLDFAST_TRY(block.consensus_value, reader.value("consensus_block_value", "eth-consensus-block-value"));
    if (ssz && block.with_contents) {
        HOLDFAST_TRY(block.object, cut_ssz_blobs(contents, *body, block.blobs));
    } else {
        if (ssz) response.body = *body;
        HOLDFAST_TRY(block.object, reader.object(type_of_block(types.of(block.fork), block)));
    }
    if (block.with_contents && !holds_blobs(block.object) && (ssz || block.blobs.json)) block.blobs.owner = body;
    const Part found = block.block();
    HOLDFAST_TRY(expect_slot(ethereum::schema::find(*found.type, found.bytes, {"slot"}), request.slot));
    return block;
}

Result<ethereum::schema::Object> decode_envelope(const net::HttpResponse& response, const BlockTypes& types) {
    HOLDFAST_TRY(const ResponseReader reader, ResponseReader::read(response));
    return reader.object(types.execution_payload_envelope);
}

Result<ChainBlock> decode_chain_block(const net::HttpResponse& response, const ethereum::TypeTable& types, bool blinded) {
    HOLDFAST_TRY(const ResponseReader reader, ResponseReader::read(response));
    ChainBlock block;
    HOLDFAST_TRY(block.fork, reader.fork(types));
    const BlockTypes& of_fork = types.of(block.fork);
    HOLDFAST_TRY(block.object,
                 reader.object(blinded && of_fork.signed_blinded_block ? of_fork.signed_blinded_block : of_fork.signed_block));
    return block;
}

}  // namespace holdfast::beacon

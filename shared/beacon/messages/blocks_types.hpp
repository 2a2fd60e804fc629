// Produced, signed and on-chain blocks and payloads. Paths and fields: ethereum/beacon-APIs.
#pragma once

#include <cstdint>
#include <optional>

#include "shared/base/types.hpp"
#include "shared/beacon/messages/builder_config.hpp"
#include "shared/beacon/messages/request_bodies.hpp"
#include "shared/ethereum/chain_spec.hpp"
#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/schema.hpp"

namespace holdfast::beacon {

// 10^-18 of the chain's currency. 128 bits hold the total supply.
__extension__ using Wei = unsigned __int128;

// GET /eth/v3/validator/blocks/{slot}; from Gloas on POST /eth/v4/... with include_payload=true
struct BlockRequest {
    Slot slot;
    ethereum::ForkName fork{};  // active at the slot; selects the API version
    Signature randao_reveal;
    std::optional<Root> graffiti;                       // unset: the node's default
    std::optional<std::uint64_t> builder_boost_factor;  // up to Fulu; unset: the node's default
    BuilderConfig builders;                             // from Gloas on
    std::uint64_t blobs_max{0};                         // sizes the buffer for the response
};
struct ProducedBlock {
    ethereum::ForkName fork{};
    bool blinded{false};
    bool with_contents{false};  // block contents (blobs and proofs; from Gloas on the payload's envelope), not a bare block
    Wei consensus_value{0};
    Wei payload_value{0};             // 0 if the node omits it
    std::string builder_url;          // from Gloas on, if the block's bid came from a builder that the node queried
    ethereum::schema::Object object;  // block_contents, block or blinded_block of the fork's types, checked
    BlobData blobs{};                 // if cut out of `object`

    // The contained block, blinded or not. Valid for the lifetime of `object`.
    [[nodiscard]] ethereum::schema::Part block() const;
};

inline ethereum::schema::Part ProducedBlock::block() const {
    if (!with_contents) return {object.type.get(), object.bytes};
    return object.find({"block"});
}

// What is published.
struct SignedObject {
    ethereum::ForkName fork{};
    ethereum::schema::Object object;
    BlobData blobs{};  // if cut out of `object`
    RequestBodies bodies{};
};
// POST /eth/v2/beacon/blocks, /eth/v2/beacon/blinded_blocks: signed_block_contents (up to Fulu, not blinded), signed_block or
// signed_blinded_block
struct SignedBlock : SignedObject {
    bool blinded{false};
    std::string builder_url{};  // from the produced block; the node forwards the block to that builder
};
// The outcome for a block that the node does not reject. kSentOn (202): the block was broadcast but is not in the node's
// database. This happens for builder blocks that the relay publishes and, with some clients, for blocks that are already known.
enum class BlockReceipt { kTaken, kSentOn };
// POST /eth/v1/beacon/execution_payload_envelopes: signed_envelope_contents, or signed_execution_payload_envelope for the node
// that has built the payload and kept its blobs
struct SignedEnvelope : SignedObject {
    bool with_blobs{true};
};

// GET /eth/v1/beacon/blinded_blocks/{block_id} or /eth/v2/beacon/blocks/{block_id}
struct ChainBlock {
    ethereum::ForkName fork{};
    ethereum::schema::Object object;  // signed_blinded_block or signed_block: do not read its payload
};

}  // namespace holdfast::beacon

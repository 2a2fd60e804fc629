// Makes the blocks of the simulated chain: valid containers of their fork, with made-up contents where nobody looks. Pure.
#pragma once

#include <optional>
#include <vector>

#include "simulator/chain.hpp"
#include "simulator/forms.hpp"
#include "simulator/mainnet_profile.hpp"

namespace holdfast::sim {

// What a block says; `flavour` makes one node's block another than its neighbour's.
struct BlockDraft {
    Slot slot;
    ValidatorIndex proposer;
    Root parent;
    Signature randao_reveal;
    Root graffiti;
    Address payee;
    std::uint64_t gas_limit{45'000'000};
    std::uint64_t flavour{0};
    std::uint64_t timestamp{0};
    std::vector<Bytes> attestations;
    std::vector<ethereum::SignedVoluntaryExit> exits;
    std::vector<bool> sync_bits;
    bool by_builder{false};  // from Gloas on: the bid is somebody else's
    std::uint64_t bid_gwei{1'000'000};
    PayloadSize payload_size{};
    // From Gloas on: the execution block that the payload extends, and what the whole payload timeliness committee says of the
    // parent's payload.
    std::optional<Root> parent_hash{};
    std::optional<bool> parent_timely{};

    [[nodiscard]] std::vector<ValidatorIndex> leaving() const {
        std::vector<ValidatorIndex> all;
        for (const ethereum::SignedVoluntaryExit& exit : exits) all.push_back(exit.message.validator_index);
        return all;
    }
};

struct Forged {
    Object block;
    std::optional<Object> envelope;  // from Gloas on: of a payload that the node has made itself
};
[[nodiscard]] Forged forge(const ethereum::BlockTypes& types, const BlockDraft& draft);
// The same block with the header of its payload, up to Fulu; its root is the block's.
[[nodiscard]] Object blinded(const ethereum::BlockTypes& types, const Object& block);
[[nodiscard]] Object signed_blinded(const ethereum::BlockTypes& types, const Object& signed_block);
// With the blobs and proofs that the block commits to; from Gloas on also with the envelope.
[[nodiscard]] Object contents(const ethereum::BlockTypes& types, const Forged& forged);
// Whether the signed contents of a block or envelope still have the blobs and proofs that contents() gave for `block`.
[[nodiscard]] bool has_its_blobs(const Object& signed_contents, const Part& block);

// An attestation of these validators, who all attest in data's slot: the committees that they sit in, and their bits.
[[nodiscard]] Bytes attestation(const Type& type, const Committees& committees, const ethereum::AttestationData& data,
                                const std::vector<std::uint32_t>& validators, const Signature& signature);
// The same with the bits of validators without keys.
[[nodiscard]] Bytes attestation(const Type& type, const Committees& committees, const Included& group,
                                const Signature& signature);

// A signature that nobody has made: the point at infinity.
[[nodiscard]] Signature no_signature();

}  // namespace holdfast::sim

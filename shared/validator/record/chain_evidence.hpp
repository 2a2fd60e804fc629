// What the chain's blocks show of one slot. InclusionBook finds it, and the record of duties keeps it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/duties/missed_reasons.hpp"

namespace holdfast::validator {

// The chain lacks a duty once this many later blocks are there: one may leave out a late aggregate, or be reorged.
inline constexpr std::size_t kBlocksToJudge = 2;

// What a failed attestation means for the judgement of this instance.
enum class Loss : std::uint8_t {
    kNone,       // it is routine, or was not this instance's to perform
    kExplained,  // a failing check accounts for it
    kUnexplained,
};

struct AttesterOnChain {
    std::uint8_t distance{0};  // in slots; 0 if no block has it
    bool wrong_head_block : 1 {false};
    bool wrong_payload_status : 1 {false};
    bool wrong_target : 1 {false};
    bool uncertain : 1 {false};  // a block may have it, depending on the sizes of other committees
};

// One validator's attestation duty. It is small, because the record has one for each validator and epoch.
struct Attester {
    ValidatorIndex validator;
    std::uint16_t position{0};  // in the committee
    std::uint8_t committee{0};
    std::optional<duties::MissedReason> failure{};  // as this instance has reported it
    AttesterOnChain chain{};
    Loss loss : 2 {Loss::kNone};
    bool published : 1 {false};       // by this instance
    bool failed_in_slot : 1 {false};  // `failure` is not that of a later attempt
    bool suspended : 1 {false};
    bool known_late : 1 {false};  // the duty became known after its slot
};

// The attestations of all validators of a slot, including ours.
struct SlotParticipation {
    std::size_t due{0};
    std::size_t included{0};    // with the correct target, except in an epoch's first slot
    std::size_t wrong_head{0};  // those of `included` that vote for another head block than the chain has
};

struct AttestationEvidence {
    Slot head{};                  // of the chain that was searched
    std::size_t later_blocks{0};  // that could have included the attestations
    SlotParticipation all{};
    bool knows_head{false};  // the blocks that the head and target votes should name are known
    bool knows_target{false};
    bool reorged{false};                // we voted for a block that was in the chain and has left it
    std::optional<Root> complete_at{};  // only blocks after this one can change the attesters' results
    std::uint64_t version{0};           // counts the searches that may have changed them
};

struct ChainSlot {
    Slot head{};
    std::size_t later_blocks{0};
    std::optional<ValidatorIndex> proposer{};  // nothing if the slot is empty; the other members describe its block
    Root root{};
    bool self_built{false};             // from Gloas on
    std::optional<bool> has_payload{};  // from Gloas on, once there is a later block
    std::vector<std::uint8_t> sync_bits{};
};

}  // namespace holdfast::validator

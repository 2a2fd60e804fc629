// The protector's rules: may this validator sign this message? Pure: no clock, no disk. EIP-3076, minimal conditions, plus one
// exception: exactly the message that is recorded is approved again, so that retries and takeovers are harmless.
#pragma once

#include <compare>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "shared/base/types.hpp"
#include "shared/ethereum/attestation.hpp"

namespace holdfast::protection {

// What the rules look at in an attestation. A zero signing root is an unknown one: it equals nothing, not even itself.
struct AttestationMark {
    Epoch source;
    Epoch target;
    Root signing_root;
    friend bool operator==(const AttestationMark&, const AttestationMark&) = default;
};

struct BlockMark {
    Slot slot;
    Root signing_root;
    friend bool operator==(const BlockMark&, const BlockMark&) = default;
};

// Missing history (bound.hpp): records may be incomplete up to this epoch and slot. It counts as an attestation with source
// `target` - 1 and this target, and as a block in this slot. Zero means that nothing is missing.
struct Bound {
    Epoch target;
    Slot slot;
    friend constexpr auto operator<=>(const Bound&, const Bound&) = default;

    [[nodiscard]] constexpr bool is_set() const { return target.value > 0; }
    // Requires is_set().
    [[nodiscard]] AttestationMark attestation() const { return {target - 1, target, Root{}}; }
    [[nodiscard]] bool refuses_source(Epoch source) const { return is_set() && source < target - 1; }
};

// The last messages that one validator was allowed to sign.
struct ValidatorRecord {
    std::optional<AttestationMark> attestation;
    // Of `attestation`, when the client sent it: for an instance that takes over. Shared by the validators of a slot.
    std::shared_ptr<const ethereum::AttestationData> data;
    std::optional<BlockMark> block;
    bool halted{false};    // refused to everyone until an operator lifts it
    bool enrolled{false};  // imported or enrolled: known where unknown validators are refused
    Bound bound{};         // from its last import or lift
    Slot complete_at{};    // handover receipts proved that nothing was missing in this slot

    // Whether this installation has neither imported the key nor approved an attestation of it.
    [[nodiscard]] bool is_new() const { return !attestation && !enrolled && !bound.is_set(); }
};

// Where the chain is by the protector's clock.
struct ChainTime {
    Epoch epoch;
    Slot slot;
};

// After a rejoin nothing at or below is voted; both are {0} otherwise, and then mean nothing.
struct Floor {
    Epoch target;
    Slot slot;
    friend bool operator==(const Floor&, const Floor&) = default;
};
// Refuses what either of them does.
[[nodiscard]] constexpr Floor higher(const Floor& a, const Floor& b) {
    return {a.target < b.target ? b.target : a.target, a.slot < b.slot ? b.slot : a.slot};
}

// What a verdict depends on besides the validator's record.
struct VotingTerms {
    ChainTime latest;  // latest_approvable(): anything later is too far ahead
    Floor floor;
    bool refuse_unknown{false};
    Bound bound{};          // the protector's loss bound, for all keys
    Bound new_key_bound{};  // for keys that are new here: from when the client loaded them
    Bound restart_bound{};  // the protector's, for all keys
    Slot live_slot{};       // of the request: see kLiveSlotParameter
};

// `bound` if it counts for this key; otherwise none. A protector's loss bound does not if the records were proved complete
// since, and its restart bound does not once the key has attested above it.
[[nodiscard]] Bound loss_bound_for(const ValidatorRecord& record, const Bound& bound);
[[nodiscard]] Bound restart_bound_for(const ValidatorRecord& record, const Bound& bound);
// The highest of the protector's own bounds that limits the source of this key's request.
[[nodiscard]] Bound own_source_bound(const ValidatorRecord& record, const VotingTerms& terms);

enum class Outcome : std::uint8_t {
    kUnknown = 0,  // no verdict: do not sign
    kApproved,     // newer than what is recorded; to be recorded before anybody is told
    kRepeated,     // exactly what is recorded already
    kRefused,
};

enum class Reason : std::uint8_t {
    kNone = 0,
    kSourceAfterTarget,
    kTargetInFuture,
    kOtherVoteForTarget,  // double vote
    kTargetBelowRecord,   // might be surrounded by what is recorded
    kSourceBelowRecord,   // might surround what is recorded
    kSlotInFuture,
    kOtherBlockForSlot,
    kSlotBelowRecord,
    kHalted,
    kBelowFloor,  // at or below the floor of a rejoin, or a bound of missing history
    kUnknownValidator,
    kFenced,     // a higher generation is in force
    kWrongMode,  // generation 0 in a fenced cluster, another in a shared one, or one that leaps
    kNotVoting,  // starting, older than its peers have seen it, or (attestations) a checkpoint dispute is open
};

struct Verdict {
    Outcome outcome{Outcome::kUnknown};
    Reason reason{Reason::kNone};
    // The record that stands in the way, if it is a record.
    std::variant<std::monostate, AttestationMark, BlockMark> record;

    [[nodiscard]] bool yes() const { return outcome == Outcome::kApproved || outcome == Outcome::kRepeated; }
};

[[nodiscard]] Verdict decide_attestation(const ValidatorRecord& record, const AttestationMark& asked, const VotingTerms& terms);
[[nodiscard]] Verdict decide_block(const ValidatorRecord& record, const BlockMark& asked, const VotingTerms& terms);

// "approved", "repeated", "refused", "unknown": the words of the API.
[[nodiscard]] std::string_view to_string(Outcome outcome);

// Why it was refused, as a sentence that names the record; empty if it was not.
[[nodiscard]] std::string explain(const Verdict& verdict, const AttestationMark& asked);
[[nodiscard]] std::string explain(const Verdict& verdict, const BlockMark& asked);

}  // namespace holdfast::protection

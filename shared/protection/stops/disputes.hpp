// Checkpoint disputes: an instance, the witness, saw its beacon nodes on conflicting branches without a threshold for either.
// The valid branch is unknown, and every later checkpoint descends from one of them, so no attestation from the disputed
// epoch on is signed while a dispute is open. Pure.
//
// There is one record per witness. Records only move forward, by sequence and then by state, so that copies can be merged in
// any order: instances and protectors exchange all they know (POST /v1/disputes), which also repairs a protector that was down.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/ethereum/attestation.hpp"

namespace holdfast::protection {

inline constexpr std::size_t kDisputesMax = 64;
inline constexpr std::size_t kDisputeClaimsMax = 16;

struct Dispute {
    // In the order in which they supersede each other.
    enum class State : std::uint8_t {
        kOpen,
        kDismissed,  // by an operator; the witness opens no other until its nodes have agreed again
        kResolved,   // a threshold of the witness's nodes agrees again, or another instance's has confirmed `agreed`
    };
    // The checkpoints of one side.
    struct Claim {
        ethereum::Checkpoint source;
        ethereum::Checkpoint target;
        friend bool operator==(const Claim&, const Claim&) = default;
    };

    std::string witness;
    std::uint64_t sequence{0};  // higher for each new dispute of the witness
    State state{State::kOpen};
    std::vector<Claim> claims;  // at least two
    // The target that resolved it. While it is open: the target of the witness's only live branch, if the others have ended.
    std::optional<ethereum::Checkpoint> agreed{};

    [[nodiscard]] Epoch epoch() const { return claims.front().target.epoch; }
    [[nodiscard]] bool open() const { return state == State::kOpen; }
    friend bool operator==(const Dispute&, const Dispute&) = default;
};

[[nodiscard]] const char* to_string(Dispute::State state);
// Names the witness, the epoch and the checkpoints.
[[nodiscard]] std::string describe(const Dispute& dispute);
// The command line that dismisses it.
[[nodiscard]] std::string dismiss_command(const Dispute& dispute);

class Disputes {
public:
    // Returns the records that were new or changed.
    std::vector<Dispute> merge(const std::vector<Dispute>& others);

    [[nodiscard]] const std::vector<Dispute>& all() const { return records_; }
    // Null if there is none. Pointers are valid until the next merge().
    [[nodiscard]] const Dispute* of(const std::string& witness) const;
    // An open dispute that forbids attestations with this target epoch.
    [[nodiscard]] const Dispute* blocking(Epoch target) const;
    // A dispute that covered this target's epoch and was resolved for another target. For attestations that were decided
    // earlier and are signed late.
    [[nodiscard]] const Dispute* resolved_against(const ethereum::Checkpoint& target) const;

private:
    std::vector<Dispute> records_;

    [[nodiscard]] bool make_room_for(const Dispute& dispute);
};

// What may be merged into `known`, of the `copies` of several protectors. One protector's word opens a dispute of the present
// epoch or an earlier one, but changes no open one. `sequence_max` leaves room for later disputes.
[[nodiscard]] std::vector<Dispute> without_unconfirmed_changes(const std::vector<Dispute>& known,
                                                               const std::vector<std::vector<Dispute>>& copies,
                                                               std::size_t quorum, Epoch now, std::uint64_t sequence_max);

// The outcome of sending disputes to all protectors.
struct DisputeExchange {
    std::vector<Dispute> disputes;  // the union of their disputes
    bool recorded{false};           // a quorum has stored the disputes that were sent
};

}  // namespace holdfast::protection

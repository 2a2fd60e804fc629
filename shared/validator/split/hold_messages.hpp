// A hold in the data directory and at the protectors, in heartbeats and in messages for the operator. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "shared/beacon/beacon_nodes.hpp"
#include "shared/validator/split/hold_rule.hpp"

namespace holdfast::validator {

// An instance and the result of its describe_split_nodes(). Either is empty if it is unknown.
struct SplitSide {
    std::string instance{};
    std::string nodes{};
    friend bool operator==(const SplitSide&, const SplitSide&) = default;
};

struct StoredHold {
    // Each slot has room for this many revisions, so they also rise when the stored ones are lost.
    static constexpr std::uint64_t kRevisionsPerSlot = 1000;

    Root genesis_validators_root{};
    HoldState state{};
    SplitSide other{};  // during a hold
    std::uint64_t revision{0};
    friend bool operator==(const StoredHold&, const StoredHold&) = default;
};
[[nodiscard]] std::string render_stored_hold(const StoredHold& stored);
// Reads versions 1 and 2. kMalformed, also for another version.
[[nodiscard]] Result<StoredHold> parse_stored_hold(std::string_view json);

// In the heartbeats of an instance that has yet to read the protectors' copies of its hold.
inline constexpr std::string_view kUnknownHoldNote = "unknown";
// For a heartbeat: "SINCE-PERCENT" or "accepted-SLOT", followed by "-COMMON_SLOT" if there is one. After that, a hold has the
// slot of an acceptance, if any. Empty without either.
[[nodiscard]] std::string render_hold_note(const HoldState& state);
// Without a hold if the text is malformed.
[[nodiscard]] HoldState parse_hold_note(std::string_view text);

// "Teku at http://10.0.0.1:5052", for each node. It has no credentials, and fits in a heartbeat.
[[nodiscard]] std::string describe_split_nodes(const std::vector<beacon::NodeState>& nodes);
// Why the instance `held` holds. Both instances show this text. Empty without a hold.
[[nodiscard]] std::string describe_hold(const HoldState& state, const SplitSide& held, const SplitSide& other,
                                        std::uint64_t slots_per_epoch);

}  // namespace holdfast::validator

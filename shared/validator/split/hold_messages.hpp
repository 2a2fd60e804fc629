// A hold in the data directory, in heartbeats and in messages for the operator. Pure.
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
    static constexpr std::uint64_t kVersion = 1;

    Root genesis_validators_root{};
    HoldState state{};
    SplitSide other{};  // during a hold
    std::uint64_t version{kVersion};
};
[[nodiscard]] std::string render_stored_hold(const StoredHold& stored);
// kMalformed, also for another version.
[[nodiscard]] Result<StoredHold> parse_stored_hold(std::string_view json);

// For a heartbeat: "SINCE-PERCENT" or "accepted-SLOT", followed by "-COMMON_SLOT" if there is one. Empty without a hold or
// suspension.
[[nodiscard]] std::string render_hold_note(const HoldState& state);
// Without a hold if the text is malformed.
[[nodiscard]] HoldState parse_hold_note(std::string_view text);

// "Teku at http://10.0.0.1:5052", for each node. It has no credentials, and fits in a heartbeat.
[[nodiscard]] std::string describe_split_nodes(const std::vector<beacon::NodeState>& nodes);
// Why the instance `held` holds. Both instances show this text. Empty without a hold.
[[nodiscard]] std::string describe_hold(const HoldState& state, const SplitSide& held, const SplitSide& other,
                                        std::uint64_t slots_per_epoch);

}  // namespace holdfast::validator

// Matches each lockout with an accepted limit of invariant S6 (docs/concepts/chain-splits.md#limits).
#pragma once

#include <string_view>
#include <vector>

#include "tests/world/judge/timeline.hpp"

namespace holdfast::world {

// The right side is the instance that did not sign, with its beacon nodes.
enum class LockoutLimit : std::uint8_t {
    kNotGuarded,        // not a pair, not the mainnet preset, or a split that does not divide the stake
    kLargeBranch,       // it had over 87 % of the online stake before a hold could be critical
    kLowParticipation,  // below 74 % before the split
    kCommonBug,         // both sides accepted the invalid block
    kResynced,          // both sides were on the invalid branch later
    kRightSideDown,     // and had not been up while the other side could see the split
    kRightNodeStuck,    // on a block before the last common one
    kNone,
};
[[nodiscard]] std::string_view name_of(LockoutLimit limit);

struct Lockout {
    const Recording::Attestation* first{nullptr};
    LockoutLimit limit{};
};
// One for each split that locks a key out.
[[nodiscard]] std::vector<Lockout> find_lockouts(const Timeline& timeline);

}  // namespace holdfast::world

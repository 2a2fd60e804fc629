// Fork readiness warnings: beacon nodes that do not know a fork, and forks that this version does not support. Pure.
#pragma once

#include <string>
#include <vector>

#include "shared/beacon/chain_vote.hpp"

namespace holdfast::beacon {

struct ForkWarning {
    Epoch epoch;  // when the fork activates
    // Duties have stopped because the chain is on a fork that this version does not support.
    bool stops_duties{false};
    std::string text;  // names the fork, its epoch and the action to take
};

// The warnings at epoch `now`, earliest fork first. `chain` is the followed chain, and `names` are the nodes' display names.
[[nodiscard]] std::vector<ForkWarning> fork_warnings(const ChainVote& vote, const ChainIdentity& chain, Epoch now,
                                                     const std::vector<std::string>& names);

}  // namespace holdfast::beacon

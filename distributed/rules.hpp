// Consensus rules whose necessity only a whole cluster can show; unit tests cover the rules for single messages. The mutation
// test (tests/simulation/qbft) switches them off: see shared/base/rule_switch.hpp.
#pragma once

#include <cstdint>

#include "shared/base/rule_switch.hpp"

namespace holdfast::distributed {

enum class Rule : std::uint8_t {
    kNone = 0,
    // message validity and quorums
    kOfThisInstance,
    kSignatureIsVerified,
    kDistinctAuthors,
    kQuorumPrepares,
    kQuorumCommits,
    // proposals
    kProposalNeedsChanges,
    kValueIsChecked,
    // restarts and progress
    kSilentAfterRestart,
    kFollowsHigherRound,
    kDecisionIsShared,
    kRoundEnds,
    kRoundBeginsTogether,
    kSuspectIsSkipped,
    // partial signatures
    kShareAfterRecord,
    kLast = kShareAfterRecord,
};

}  // namespace holdfast::distributed

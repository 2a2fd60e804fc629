// The rules that move duty between the instances. Mutation tests switch them off: see shared/base/rule_switch.hpp.
#pragma once

#include <cstdint>

#include "shared/base/rule_switch.hpp"

namespace holdfast::healthcheck {

enum class FailoverRule : std::uint8_t {
    kNone = 0,
    // health
    kFallNeedsSeveral,  // one bad sample is nothing
    kRiseNeedsSeveral,
    // takeover and handover
    kOnlyArmedTakesOver,
    kWitnessesAsked,
    kWitnessesBelieved,
    kUnhealthyCounts,  // a primary that answers, but says it isn't well
    kRefusedCountsAtOnce,
    kSilenceWitnessedCountsAtOnce,  // one silent poll is enough if no quorum hears it either
    kHungUpIsGone,                  // a primary that refuses, and whose connections to protectors have closed
    kDrainedTakenAtOnce,
    kStartGrace,
    kFencedStandsDown,
    kFailbackWaits,
    kFailbackWaitsLonger,     // after each takeover
    kFailbackWaitsForRepair,  // after a try
    kUnansweredHandoverGoesOn,
    kPausedDoesNothing,
    kLooksBeforeDuty,
    kVacancyTaken,
    kUnwellHolderReplaced,
    kHandoverOnlyIfOtherReady,
    // drain
    kDrainWaitsForDuties,
    kDrainWaitsForProposal,
    // comparison and outcome
    kLaggingHeadMovesDuty,
    kFarBehindAlwaysMovesDuty,  // whatever the earlier moves were
    kFewerKeysMoveDuty,
    kImpairmentMovesDuty,
    kAdvantageMustLast,
    kBranchWithMoreBlocksIsBetter,
    kLateNodesAreWorse,
    kPoorOutcomeStartsTrial,
    kTrialsBackOff,
    kRefusedBlockMovesDuty,
    kSharedRefusalBacksOff,
    kLast = kSharedRefusalBacksOff,
};

}  // namespace holdfast::healthcheck

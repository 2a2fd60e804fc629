// The rules that keep the quorum safe and available. Mutation tests switch them off: see shared/base/rule_switch.hpp.
#pragma once

#include <cstdint>

#include "shared/base/rule_switch.hpp"

namespace holdfast::protection {

enum class Rule : std::uint8_t {
    kNone = 0,
    // verdict
    kSourceAfterTarget,
    kTargetInFuture,
    kOtherVoteForTarget,
    kTargetBelowRecord,
    kSourceBelowRecord,
    kUnknownRootEqualsNothing,
    kSlotInFuture,
    kOtherBlockForSlot,
    kSlotBelowRecord,
    kHaltedRefused,
    kImportNeverLowers,
    // fence
    kLowerGenerationFenced,
    kHigherGenerationLearned,
    kAcquireOnlyHigher,
    kGenerationDurable,
    // quorum count
    kQuorumOverHalf,
    kQuorumCounted,
    kLateResponseIgnored,  // more than a slot after the request
    // adoption
    kAdoptionTakesRecorded,
    // rejoin and staleness
    kRejoinReadsEnough,
    kRejoinTakesHighest,
    kRejoinSetsFloor,
    kRejoinIgnoresRejoining,
    kRejoinChecksClock,
    kRejoinWaits,  // two slots, for requests in flight
    kStaleRefuses,
    // changes of members
    kChangeOverlaps,
    kChangeWaitsForQuorum,
    kOneSuccessor,
    kQuorumAgrees,
    kAgreeingLeavesBefore,
    kChangeTakesRecords,
    kRejoinAfterChange,
    // missing history
    kBoundLimitsTarget,
    kBoundLimitsSource,
    kBoundLimitsSlot,
    kImportSetsBound,
    kLiftSetsBound,
    kNewKeyBounded,
    kNewDatabaseBounded,
    kUnconfirmedStartBounded,
    kGapBounded,
    kPeerBoundInherited,
    kRejoinTakesBound,
    kWaiverNeedsLaterBlock,
    kLossNotWaived,
    // one protector's word
    kLiftNeedsSecondProtector,
    kSignedLiftCounts,
    kDisputeEndNeedsSecondProtector,
    kPeerCopyNotInFuture,
    // disputes
    kDisputeBlocksAttestations,
    kLast = kDisputeBlocksAttestations,
};

}  // namespace holdfast::protection

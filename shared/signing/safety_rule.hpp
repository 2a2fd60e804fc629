// The rules by which an instance decides whether a key may sign, and with which settings. See shared/base/rule_switch.hpp, and
// shared/validator/safety/README.md for the invariants. The protectors' rules are in shared/protection/rules.hpp.
#pragma once

#include <cstdint>

#include "shared/base/rule_switch.hpp"

namespace holdfast {

enum class SafetyRule : std::uint8_t {
    kNone = 0,
    // S2: halts
    kSearchWhileSigning,
    kProofHalts,
    kDenialPreventsProof,
    kUndeniedEvidenceIsProof,
    kDenialNeedsRecentState,
    kDenialsAreStored,
    kProofHaltsInstallation,
    kOtherKeyHaltsAlone,  // a key that was not permitted to sign here
    kWeakEvidenceWaits,
    kInstanceStoresHalts,
    kSlashingHaltsInstallation,
    // S3: waits
    kImportWaits,
    kLivenessRestartsWait,
    kRestartSearchesBlocks,
    kSilenceNeedsCurrentHead,
    kClearanceExpires,
    kWaitsFollowClock,
    kGapNeedsRecords,
    kCatchUpNeedsLaterBlock,
    kImportEndsShortcuts,
    kQuickCheckExpires,
    kAbsenceLooksBack,
    kWaitFollowsOutage,
    kClearanceIsStored,
    // S4: files and settings
    kEmptySettingsRejected,
    kLastValidSettingsApply,
    kLaterChangeWins,
    kPeerExclusionsApply,
    // S6: chain splits
    kHoldRefusesNewSource,
    kHoldNeedsReport,
    kHoldOutlastsSilence,
    kHoldIsStored,
    kLaterLossIsNoSplit,
    kNextBlockIsSkipped,
    kSyncingNodeHasHead,
    kCommonBlockIsChecked,
    kEarlierCommonBlockApplies,
    kLackingCommonBlockIsMissing,
    kFirstUseNeedsTest,
    kFailedTestPostpones,  // also while the other instance's head is newer
    kReportedBlockNeedsNoTest,
    kSilenceNeedsQuorum,
    kDoubtOutlastsSilence,
    kPassedTestEndsHold,
    kCriticalHoldNeedsOther,
    kHoldIsCopied,
    kLoneCopyEndsByTest,
    kSlowNodeHasHead,
    kOwnSeatsAreLeftOut,
    kAcceptanceNamesHead,
    kAcceptanceNamesOtherBranch,
    kAcceptanceBindsOther,
    // One protector's word
    kHeadNeedsSecondProtector,
    kOwnRecordNeedsQuorum,
    kAdoptedSourceIsChecked,
    // Disputes
    kDisagreementOpensDispute,
    kDisputeNeedsLiveBranch,
    kAgreementEndsDispute,
    kLast = kAgreementEndsDispute,
};

}  // namespace holdfast

// The table of everything that can be wrong with an installation: what the operator is told, when, and what to do. The status,
// its page, `holdfast check`, notifications, the metric holdfast_problem and the manual all take their words from it. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string_view>

#include "shared/health/checks.hpp"

namespace holdfast::health {

// Among equally severe problems, an operator should look at them in this order.
enum class ProblemCode : std::uint8_t {
    kChainSplit,
    kRejectedBranch,
    kKeysRemoved,
    kPauseBlocksTakeover,
    kDuplicateInstance,
    kSlashed,
    kSlashingReported,
    kSlashingDenied,
    kHalted,
    kCheckpointDispute,
    kDuplicateProtector,
    kGrowthUnfinished,
    kPaused,
    kPauseDiffers,
    kIsolated,
    kMachineDown,
    kDiskFull,
    kDiskSlow,
    kStartFailed,
    kClockWrong,
    kClockJumped,
    kTooFewNodes,
    kNodeDown,
    kExecutionOffline,
    kNodeSyncing,
    kNodeWithoutPeers,
    kNodeOnOtherNetwork,
    kNodeErrors,
    kDifferentBranches,
    kNodeBehind,
    kNoRecentBlock,
    kNodeLate,
    kBlocksLate,
    kNodeRefusesMessages,
    kBlockRefused,
    kNoQuorum,
    kNoQuorumForBlocks,
    kLinkDown,
    kInstanceDown,
    kStarting,
    kStalled,
    kWorkersStalled,
    kNoKeys,
    kSignerDown,
    kSignerLacksKeys,
    kKeysMissing,
    kHistoryMissing,
    kSignerRefuses,
    kSignerFault,
    kForkUnsupported,
    kUpgradeDue,
    kNodeLacksFork,
    kDutiesUnknown,
    kSomeDutiesUnknown,
    kTooFewDvPeers,
    kLockedOut,
    kRefused,
    kRefusedAfterMove,
    kSecondSignerSuspected,
    kLongAbsence,
    kMissingKeys,
    kFeesBurned,
    kWrongFeeRecipient,
    kNotIncluded,
    kDutiesFailing,
    kAttestationsFailing,
    kSyncMessagesFailing,
    kRecurringLosses,
    kFailedOnDuty,
    kProposalsFailing,
    kWrongHeads,
    kDutyKeepsFailing,
    kLowParticipation,
    kNoHeadEvents,
    kPreparationRejected,
    kFeeRecipientRejected,
    kBuilderRejected,
    kValidatorsUnknown,
    kKeysNotSynchronized,
    kSettingsDiffer,
    kOtherCluster,
    kUnsupportedRelease,
    kSettingsNotUpdated,
    kDvSettingsDiffer,
    kReplacementUnfinished,
    kEditNotLoaded,
    kNoFeeRecipient,
    kUnsafeFeeRecipient,
    kChangesMissing,
    kDataDirReadOnly,
    kFewerKeys,
    kStandbyNotReady,
    kNoInstanceHeard,
    kUnhealthyOnDuty,
    kProtectorDisk,
    kProtectorDown,
    kProtectorLinkDown,
    kProtectorUnavailable,
    kProtectorClockWrong,
    kProtectorWouldRefuse,
    kProtectorWaits,
    kExtraProtectorDown,
    kNoSpareProtector,
    kDvPeerDown,
    kSpareNodeDown,
    kSpareSignerDown,
    kCertificateExpires,
    kCaExpires,
    kCertificateUnusable,
    kSecretReadable,
    kLogBlocked,
    kMevBoostEnds,
    kGasLimitDiffers,
    kGasLimitIgnored,
    kUnknown,
    kPlannedWait,
    kProcessSuspended,
    kMissedDuties,
    kNotificationsOneSided,
    kNoNotifications,
    kNotificationsFail,
    kNoPing,
    kPingsFail,
};

// What a problem does to the duties, from the least to the worst.
enum class Effect : std::uint8_t { kNone, kNoSpare, kSomeLost, kUnknown, kStopped };
[[nodiscard]] std::string_view to_string(Effect effect);

// kCritical: duties are lost, or the operator must act now. kInfo: no action is needed.
enum class Severity : std::uint8_t { kInfo, kWarning, kCritical };
[[nodiscard]] std::string_view to_string(Severity severity);

// What has to be repaired. Problems of one component on one machine are one fault: the first explains the others, and the
// operator is notified once. That does not apply to kStop and kOther, whose problems are each a fault of their own.
enum class Component : std::uint8_t {
    kOther,
    kStop,
    kSplit,
    kSlashing,
    kMachine,
    kInstance,
    kNetwork,
    kClock,
    kDisk,
    kNode,
    kQuorum,
    kProtector,
    kSigner,
    kFork,
    kDuties,
    kResults,
    kSettings,
    kStandby,
    kAlarms,
};

class Components {
public:
    constexpr Components(std::initializer_list<Component> list = {}) {
        for (const Component one : list) bits_ |= bit(one);
    }
    [[nodiscard]] constexpr bool contains(Component one) const { return (bits_ & bit(one)) != 0; }

private:
    std::uint32_t bits_{0};
    static constexpr std::uint32_t bit(Component one) { return 1U << static_cast<unsigned>(one); }
};

enum class Urgency : std::uint8_t {
    kByEffect,  // critical if duties are lost, otherwise a warning
    kCritical,  // the operator must act now, also at a standby
    kWarning,
    kAdvice,  // a warning about the setup: it is shown below the line `Action`, and fails no check
};

// In the texts, {machine}, {subject} and {value} stand for those fields of the problem.
struct ProblemRow {
    ProblemCode code;
    std::string_view name;         // in JSON and metrics
    std::optional<Check> check{};  // its first row is what a failure of that check means by default
    std::string_view id{};         // in /status, if that is neither the name of the check nor `name`
    Component component{Component::kOther};
    Components causes{};  // a problem of these on the same machine explains it
    Effect effect{};      // at the instance on duty; at a standby, any loss becomes kNoSpare
    Urgency urgency{Urgency::kByEffect};
    bool shared{false};                          // it binds both instances, whichever finds it
    bool during_reboot{false};                   // a reboot or announced maintenance explains it, unless duties are lost
    std::chrono::seconds delay{60};              // before it is notified, and shows in the metric
    std::string_view event{"check"};             // of its notifications; empty if it has none
    std::string_view alert{"HoldfastCheckBad"};  // in packaging/prometheus; empty if it has none
    std::string_view sentence;                   // follows "On the primary's machine,"; no full stop
    std::string_view action;                     // complete sentences
    std::string_view ended{};                    // like `sentence`, for the all-clear
    bool needs_detail{false};                    // the action cannot be taken without it, so notifications have it too
};

[[nodiscard]] std::span<const ProblemRow> problem_rows();
[[nodiscard]] const ProblemRow& row_of(ProblemCode code);
// kUnknown for a name of a later release.
[[nodiscard]] ProblemCode parse_problem_code(std::string_view name);
// What a failure of this check means, unless the check says more.
[[nodiscard]] ProblemCode default_problem(Check check);

}  // namespace holdfast::health

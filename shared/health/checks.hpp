// The table of health checks. Failover and the manual read it.
// problems.hpp has what the operator is told about a failure. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace holdfast::health {

enum class Check : std::uint8_t {
    kBeaconNodes,
    kProtectors,
    kSigner,
    kRemoteSigners,
    kExpectedKeys,
    kHistory,
    kDuties,
    kDutyLoop,
    kWorkers,
    kForks,
    kExecutionClients,
    kLastDuties,
    kInclusion,
    kClock,
    kHeadEvents,
    kProposals,
    kChainHead,
    kMissedAttestations,
    kSyncCommittee,
    kAllDuties,
    kPreparation,
    kProposerSettings,
    kValidators,
    kClusterNodes,
    kStandby,
    kMissingKeys,
    kAlarm,
    kKeymanager,
    kDataDir,
    kCheckpoints,
    kChainSplit,
    kLockedOut,
    kHalts,
    kConfiguration,
    kRefusals,
    kPairChain,
    kDoppelganger,
    kSlashing
};

// Defined in problems.hpp, so that a new problem recompiles only the code that names one.
enum class ProblemCode : std::uint8_t;
enum class Effect : std::uint8_t;
enum class Severity : std::uint8_t;

// The effect of a failing check on failover.
enum class Impact : std::uint8_t {
    // The instance cannot sign: it does not take over, and any instance that can sign replaces it.
    kUnable,
    // Degraded. With any of these three, the instance still replaces one that is down or unable to sign.
    kLosesDuties,  // its duties fail or are not included in the chain: the other instance is tried
    kImpaired,     // reduced performance: a secondary that is not impaired replaces the primary
    kWarning,      // causes no failover
    // The instance refuses to sign on purpose, and the other one must too. Causes no failover.
    kSafetyStop,
};

// A lesser way for a check to fail.
struct Partial {
    Impact impact;
    std::string_view when;
};

struct CheckRow {
    Check id;
    std::string_view name;  // in JSON and metrics
    Impact impact;
    std::optional<Partial> partial{};
    bool fails_health{false};        // it costs attestations, so /healthz fails even if no duty moves; not if partial
    bool needs_beacon_nodes{false};  // it is not listed while `beacon_nodes` fails
    std::string_view passes;         // follows "Passes when"
    bool stop{false};                // a failure stops signing
};

[[nodiscard]] std::span<const CheckRow> check_rows();
[[nodiscard]] const CheckRow& row_of(Check check);
// Null for a check of another release.
[[nodiscard]] const CheckRow* find_row(std::string_view name);

[[nodiscard]] constexpr bool moves_duty(Impact impact) { return impact != Impact::kWarning && impact != Impact::kSafetyStop; }
// "unable", "degraded" or "safety_stop".
[[nodiscard]] std::string_view class_of(Impact impact);

}  // namespace holdfast::health

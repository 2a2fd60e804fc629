#include "shared/health/checks.hpp"

#include <algorithm>
#include <array>

namespace holdfast::health {

namespace {

// scripts/manual/checks.py reads these rows, so they hold only literals.
constexpr std::array kCheckRows{
    CheckRow{.id = Check::kBeaconNodes,
             .name = "beacon_nodes",
             .impact = Impact::kUnable,
             .passes = "a threshold of beacon nodes is synced and usable",
             .stop = true},
    CheckRow{.id = Check::kProtectors,
             .name = "protectors",
             .impact = Impact::kUnable,
             .partial = Partial{Impact::kWarning, "only blocks lack a quorum"},
             .fails_health = true,
             .passes = "a quorum is available; a rejoined protector counts once its wait has ended",
             .stop = true},
    CheckRow{.id = Check::kSigner, .name = "signer", .impact = Impact::kUnable, .passes = "keys are loaded", .stop = true},
    CheckRow{.id = Check::kRemoteSigners,
             .name = "remote_signers",
             .impact = Impact::kUnable,
             .partial = Partial{Impact::kWarning, "only some keys lack a signer, or a signer refuses"},
             .passes = "the signer of every remote key works, and no usable signer reports a fault or, on duty, has refused "
                       "the last block or attestation",
             .stop = true},
    CheckRow{.id = Check::kExpectedKeys,
             .name = "expected_keys",
             .impact = Impact::kWarning,
             .passes = "every keystore opens, and every key of an active validator that this instance has loaded is still at "
                       "its source, unless it was deleted, disabled or halted",
             .stop = true},
    CheckRow{.id = Check::kHistory,
             .name = "history",
             .impact = Impact::kSafetyStop,
             .passes = "with `--require-history`: no key is stopped for lack of its slashing-protection data",
             .stop = true},
    CheckRow{.id = Check::kDuties,
             .name = "duties",
             .impact = Impact::kUnable,
             .partial = Partial{Impact::kImpaired, "only the next epoch's are unknown"},
             .needs_beacon_nodes = true,
             .passes = "this epoch's attester duties are known, and in its second half also the next epoch's",
             .stop = true},
    CheckRow{.id = Check::kDutyLoop,
             .name = "duty_loop",
             .impact = Impact::kUnable,
             .passes = "the scheduler has run within 2.5 s",
             .stop = true},
    CheckRow{.id = Check::kWorkers,
             .name = "workers",
             .impact = Impact::kUnable,
             .passes = "the worker threads, which sign, have completed a job within a slot, or within 5 s if slots are shorter",
             .stop = true},
    CheckRow{.id = Check::kForks,
             .name = "forks",
             .impact = Impact::kUnable,
             .partial = Partial{Impact::kWarning, "the fork is still ahead"},
             .passes = "all beacon nodes and this version of Holdfast support the upcoming forks",
             .stop = true},
    CheckRow{.id = Check::kExecutionClients,
             .name = "execution_clients",
             .impact = Impact::kLosesDuties,
             .needs_beacon_nodes = true,
             .passes = "the threshold needs no beacon node that has reported an optimistic head or an offline execution client "
                       "for a quarter of the last two slots"},
    CheckRow{.id = Check::kLastDuties,
             .name = "last_duties",
             .impact = Impact::kLosesDuties,
             .passes = "the last two slots with duties did not both fail, apart from causes that other checks show"},
    CheckRow{
        .id = Check::kInclusion,
        .name = "inclusion",
        .impact = Impact::kLosesDuties,
        .passes = "on duty: the outcome shows no continuing loss, apart from misses that another failing check accounts for"},
    CheckRow{.id = Check::kClock,
             .name = "clock",
             .impact = Impact::kLosesDuties,
             .partial = Partial{Impact::kWarning, "duties use a corrected clock"},
             .passes = "the local slot matches the synced beacon nodes', none of the last four blocks arrived before its slot, "
                       "and not all of the last eight arrived after mid-slot. Nodes beyond the threshold cannot fail it",
             .stop = true},
    CheckRow{
        .id = Check::kHeadEvents,
        .name = "head_events",
        .impact = Impact::kImpaired,
        .partial = Partial{Impact::kWarning, "only spare nodes send none"},
        .needs_beacon_nodes = true,
        .passes =
            "all synced beacon nodes send head events. While a threshold of them does, it only warns: no 503 and no failover"},
    CheckRow{
        .id = Check::kProposals,
        .name = "proposals",
        .impact = Impact::kImpaired,
        .partial = Partial{Impact::kWarning, "duty has moved for a block that these beacon nodes refused"},
        .passes =
            "the beacon nodes or the signer did not fail the last two blocks or payloads, or that was over four epochs ago, or "
            "`beacon_nodes`, `execution_clients` or, on standby, `chain_head` has shown the cause since"},
    // One instance cannot distinguish a stuck node from empty slots. The two instances' heads are compared instead.
    CheckRow{.id = Check::kChainHead,
             .name = "chain_head",
             .impact = Impact::kWarning,
             .fails_health = true,
             .needs_beacon_nodes = true,
             .passes = "the beacon nodes' head is at most 8 slots old"},
    CheckRow{.id = Check::kMissedAttestations,
             .name = "missed_attestations",
             .impact = Impact::kWarning,
             .passes =
                 "signing or publishing did not fail in two consecutive epochs, and no active validator has been in a "
                 "doppelganger wait since an earlier epoch. On standby: `inclusion` has not failed in this or the last epoch"},
    CheckRow{.id = Check::kSyncCommittee,
             .name = "sync_committee",
             .impact = Impact::kWarning,
             .needs_beacon_nodes = true,
             .passes = "signing or publishing sync committee messages did not fail in each of the last three slots"},
    CheckRow{.id = Check::kAllDuties,
             .name = "all_duties",
             .impact = Impact::kWarning,
             .needs_beacon_nodes = true,
             .passes = "this epoch's attester, proposer, sync committee and payload timeliness duties are known"},
    CheckRow{.id = Check::kPreparation,
             .name = "preparation",
             .impact = Impact::kWarning,
             .needs_beacon_nodes = true,
             .passes = "the beacon nodes accept fee recipients, registrations and preferences, and the optional parts of block "
                       "requests; the chosen block pays your fee recipient"},
    CheckRow{.id = Check::kProposerSettings,
             .name = "proposer_settings",
             .impact = Impact::kWarning,
             .passes = "every settings file or URL, and a DV node's overrides file, is readable and valid, no edit is "
                       "overridden or lost, and DV peers have the same fee recipients and builder settings"},
    CheckRow{.id = Check::kValidators,
             .name = "validators",
             .impact = Impact::kWarning,
             .needs_beacon_nodes = true,
             .passes = "the beacon nodes know all validators that were active"},
    CheckRow{.id = Check::kClusterNodes,
             .name = "cluster_nodes",
             .impact = Impact::kWarning,
             .passes = "with `--dv-node-dir`: enough DV nodes can sign for consensus and the threshold",
             .stop = true},
    CheckRow{.id = Check::kStandby,
             .name = "standby",
             .impact = Impact::kWarning,
             .passes =
                 "on duty: the other instance, if one is expected, was ready within the last 10 s, and not behind, short of "
                 "keys or on another branch"},
    CheckRow{.id = Check::kMissingKeys,
             .name = "missing_keys",
             .impact = Impact::kWarning,
             .passes = "on the secondary: it is on standby, or has at least as many keys as the primary last had",
             .stop = true},
    CheckRow{.id = Check::kAlarm,
             .name = "alarm",
             .impact = Impact::kWarning,
             .passes = "no pause prevents a needed takeover, and no other process has this instance's name",
             .stop = true},
    CheckRow{.id = Check::kKeymanager,
             .name = "keymanager",
             .impact = Impact::kWarning,
             .passes = "the other instance has confirmed all keys and settings, and every stored keystore is in use"},
    CheckRow{.id = Check::kDataDir, .name = "data_dir", .impact = Impact::kWarning, .passes = "the data directory is writable"},
    CheckRow{.id = Check::kCheckpoints,
             .name = "checkpoints",
             .impact = Impact::kSafetyStop,
             .fails_health = true,
             .passes = "no instance has an open checkpoint dispute",
             .stop = true},
    CheckRow{.id = Check::kChainSplit,
             .name = "chain_split",
             .impact = Impact::kSafetyStop,
             .passes = "this instance has not held for eight slots, or is a standby without a beacon node or on a "
                       "private branch. It is listed only during a hold, and after `accept-branch`",
             .stop = true},
    CheckRow{.id = Check::kLockedOut,
             .name = "locked_out",
             .impact = Impact::kSafetyStop,
             .fails_health = true,
             .passes = "on duty: the protectors would accept the chain's source checkpoint for every key",
             .stop = true},
    CheckRow{.id = Check::kHalts,
             .name = "halts",
             .impact = Impact::kSafetyStop,
             .partial = Partial{Impact::kSafetyStop, "only some validators are halted"},
             .fails_health = true,
             .passes = "neither the installation nor a loaded active validator is halted, apart from slashed ones",
             .stop = true},
    CheckRow{.id = Check::kConfiguration,
             .name = "configuration",
             .impact = Impact::kSafetyStop,
             .partial = Partial{Impact::kWarning, "it blocks no takeover"},
             .passes = "on the secondary: no difference from the primary needs attention",
             .stop = true},
    CheckRow{.id = Check::kRefusals,
             .name = "refusals",
             .impact = Impact::kSafetyStop,
             .passes = "the protectors refused no attestation in this or the last epoch, and would not refuse the next ones",
             .stop = true},
    CheckRow{.id = Check::kPairChain,
             .name = "pair_chain",
             .impact = Impact::kWarning,
             .passes = "the instances follow the same branch, or have differed for less than two slots"},
    CheckRow{.id = Check::kDoppelganger,
             .name = "doppelganger",
             .impact = Impact::kSafetyStop,
             .passes = "no other signer was detected, and no key waits after a long absence or longer than announced",
             .stop = true},
    CheckRow{.id = Check::kSlashing,
             .name = "slashing",
             .impact = Impact::kSafetyStop,
             .passes = "no validator was slashed since the start, or is stopped by a report of a slashing",
             .stop = true},
};

constexpr bool follows_the_enum() {
    for (std::size_t i = 0; i < kCheckRows.size(); ++i) {
        if (kCheckRows.at(i).id != static_cast<Check>(i)) return false;
    }
    return true;
}
static_assert(follows_the_enum());

}  // namespace

std::span<const CheckRow> check_rows() { return kCheckRows; }

const CheckRow& row_of(Check check) { return kCheckRows.at(static_cast<std::size_t>(check)); }

const CheckRow* find_row(std::string_view name) {
    const auto* row = std::ranges::find(kCheckRows, name, &CheckRow::name);
    return row == kCheckRows.end() ? nullptr : row;
}

std::string_view class_of(Impact impact) {
    if (impact == Impact::kUnable) return "unable";
    return impact == Impact::kSafetyStop ? "safety_stop" : "degraded";
}

}  // namespace holdfast::health

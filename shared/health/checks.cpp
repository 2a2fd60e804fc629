#include "shared/health/checks.hpp"

#include <algorithm>
#include <array>

namespace holdfast::health {

namespace {

// scripts/manual/stops.py reads these rows, so they hold only literals.
constexpr std::array kCheckRows{
    CheckRow{.id = Check::kBeaconNodes,
             .name = "beacon_nodes",
             .impact = Impact::kUnable,
             .passes = "a threshold of beacon nodes is synced and usable",
             .stop = Stop{"Too few beacon nodes", StopEnd::kCause,
                          "Fewer beacon nodes than the threshold are reachable, synced and on the right chain."}},
    CheckRow{.id = Check::kProtectors,
             .name = "protectors",
             .impact = Impact::kUnable,
             .partial = Partial{Impact::kWarning, "only blocks lack a quorum"},
             .fails_health = true,
             .passes = "a quorum is available; a rejoined protector counts once its wait has ended",
             .stop = Stop{"No quorum", StopEnd::kCause,
                          "Too few protectors are available: they are down, unreachable, out of disk space, damaged or "
                          "rejoining, or a certificate has expired."}},
    CheckRow{.id = Check::kSigner,
             .name = "signer",
             .impact = Impact::kUnable,
             .passes = "keys are loaded",
             .stop = Stop{"No keys", StopEnd::kCause, "No key is loaded and enabled."}},
    CheckRow{
        .id = Check::kRemoteSigners,
        .name = "remote_signers",
        .impact = Impact::kUnable,
        .partial = Partial{Impact::kWarning, "only some keys lack a signer"},
        .passes = "every remote key has a working signer, no active key has vanished, and no usable signer reports a fault",
        .stop = Stop{"No remote signer", StopEnd::kCause, "No key has a working remote signer."}},
    CheckRow{.id = Check::kDuties,
             .name = "duties",
             .impact = Impact::kUnable,
             .partial = Partial{Impact::kImpaired, "only the next epoch's are unknown"},
             .needs_beacon_nodes = true,
             .passes = "this epoch's attester duties are known, and in its second half also the next epoch's",
             .stop = Stop{"Unknown duties", StopEnd::kCause, "No beacon node returns this epoch's attester duties."}},
    CheckRow{.id = Check::kDutyLoop,
             .name = "duty_loop",
             .impact = Impact::kUnable,
             .passes = "the scheduler has run within 2.5 s",
             .stop = Stop{"Stalled process", StopEnd::kCause, "The scheduler has not run for 2.5 s."}},
    CheckRow{.id = Check::kForks,
             .name = "forks",
             .impact = Impact::kUnable,
             .partial = Partial{Impact::kWarning, "the fork is still ahead"},
             .passes = "all beacon nodes and this version of Holdfast support the upcoming forks",
             .stop = Stop{"Unknown fork", StopEnd::kOperator,
                          "The chain has reached a fork that this version or the beacon nodes do not support."}},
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
             .stop = Stop{"Wrong clock", StopEnd::kCause,
                          "The system clock is so far off that beacon nodes or protectors reject the duties."}},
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
            "`beacon_nodes` or `execution_clients` has shown the cause since"},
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
                       "overridden or lost, and DV peers have the same fee recipients"},
    CheckRow{.id = Check::kValidators,
             .name = "validators",
             .impact = Impact::kWarning,
             .needs_beacon_nodes = true,
             .passes = "the beacon nodes know all validators that were active"},
    CheckRow{.id = Check::kClusterNodes,
             .name = "cluster_nodes",
             .impact = Impact::kWarning,
             .passes = "with `--dv-node-dir`: enough DV nodes can sign for consensus and the threshold",
             .stop = Stop{"Too few DV peers", StopEnd::kCause,
                          "Too few nodes of the distributed validator can sign, or this node's key shares are stopped."}},
    CheckRow{
        .id = Check::kStandby,
        .name = "standby",
        .impact = Impact::kWarning,
        .passes = "on duty: the other instance, if one is expected, was ready within the last 10 s, and not behind, short of "
                  "keys or on another branch",
        .other_stop = Stop{"Refused start", StopEnd::kStart,
                           "Settings, Keymanager data, required slashing-protection data or the other instance's disabled keys "
                           "cannot be read, and there is no valid copy.",
                           "Correct what the last lines of the log name, and start the instance.", "HoldfastNobodyOnDuty"}},
    CheckRow{
        .id = Check::kMissingKeys,
        .name = "missing_keys",
        .impact = Impact::kWarning,
        .passes = "on the secondary: it is on standby, or has at least as many keys as the primary last had",
        .stop = Stop{"Missing keys", StopEnd::kCause, "The secondary is on duty, and has fewer keys than the primary had."}},
    CheckRow{.id = Check::kAlarm,
             .name = "alarm",
             .impact = Impact::kWarning,
             .passes = "no pause prevents a needed takeover, and no other process has this instance's name",
             .stop = Stop{"Pause or duplicate name", StopEnd::kOperator,
                          "A pause prevents a takeover that is needed, or two processes have the same instance name."}},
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
             .stop = Stop{"Checkpoint dispute", StopEnd::kCause,
                          "An instance's beacon nodes follow two live branches, and neither has a threshold of them."}},
    CheckRow{.id = Check::kChainSplit,
             .name = "chain_split",
             .impact = Impact::kSafetyStop,
             .passes = "this instance has neither held nor waited for a readable test for eight slots, or is a standby on a "
                       "private branch. It is listed only during a hold or such a wait, and after `accept-branch`",
             .stop = Stop{"Chain split hold", StopEnd::kCause,
                          "The chain lost more than a tenth of its stake where the other instance stopped following it, or the "
                          "blocks that would show this cannot be read. Attestations with a newer source are not signed."}},
    CheckRow{.id = Check::kLockedOut,
             .name = "locked_out",
             .impact = Impact::kSafetyStop,
             .fails_health = true,
             .passes = "on duty: the protectors would accept the chain's source checkpoint for every key",
             .stop = Stop{"Locked out", StopEnd::kCause,
                          "A key has signed, or may have signed, a later source checkpoint than this chain has justified."}},
    CheckRow{.id = Check::kHalts,
             .name = "halts",
             .impact = Impact::kSafetyStop,
             .partial = Partial{Impact::kSafetyStop, "only some validators are halted"},
             .fails_health = true,
             .passes = "neither the installation nor a loaded active validator is halted, apart from slashed ones",
             .stop = Stop{"Halt", StopEnd::kOperator,
                          "A second signer was proven, a slashing halted all keys, or an operator halted, moved or replaced a "
                          "key that is still loaded."}},
    CheckRow{.id = Check::kConfiguration,
             .name = "configuration",
             .impact = Impact::kSafetyStop,
             .partial = Partial{Impact::kWarning, "it blocks no takeover"},
             .passes = "on the secondary: no difference from the primary needs attention",
             .stop = Stop{"Different cluster or chain", StopEnd::kOperator,
                          "The secondary has another protector cluster or chain than the primary, so it does not take over."}},
    CheckRow{
        .id = Check::kRefusals,
        .name = "refusals",
        .impact = Impact::kSafetyStop,
        .passes = "the protectors refused no attestation in this or the last epoch, and would not refuse the next ones",
        .stop =
            Stop{"Refusal", StopEnd::kCause,
                 "The protectors refused an attestation in this or the last epoch because of a conflicting record or a halt."},
        .other_stop = Stop{"Incomplete records", StopEnd::kTime,
                           "After an import, a lift, a new key, a new protector database, or a protector start that too few "
                           "peers confirm, the protectors refuse (`below_floor`).",
                           "Signing resumes in the next epoch. Refusals in a third epoch count as lost attestations.",
                           "HoldfastDutiesMissed"}},
    CheckRow{.id = Check::kPairChain,
             .name = "pair_chain",
             .impact = Impact::kWarning,
             .passes = "the instances follow the same branch, or have differed for less than two slots"},
    CheckRow{.id = Check::kDoppelganger,
             .name = "doppelganger",
             .impact = Impact::kSafetyStop,
             .passes = "no other signer was detected, and no key waits after a long absence or longer than announced",
             .stop = Stop{"Possible second signer", StopEnd::kCause,
                          "There is evidence of another signer, or a doppelganger wait cannot finish."},
             .other_stop = Stop{"Doppelganger wait", StopEnd::kTime,
                                "A key is new, was lifted or has not signed for 32 epochs, the machine may be a clone, or the "
                                "recent blocks cannot be checked.",
                                "The key signs after two to three epochs without a sign of another signer.",
                                "HoldfastValidatorsHeldBack"}},
    CheckRow{.id = Check::kSlashing,
             .name = "slashing",
             .impact = Impact::kSafetyStop,
             .passes = "no validator was slashed since the start, or is stopped by a report of a slashing",
             .stop = Stop{"Slashing", StopEnd::kOperator, "A validator was slashed, or a beacon node reports that it was."}},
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

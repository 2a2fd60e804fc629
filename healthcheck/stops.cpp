#include "healthcheck/stops.hpp"

#include <algorithm>
#include <array>

namespace holdfast::healthcheck {

namespace {

// scripts/manual/stops.py reads these rows, so they hold only literals. A failing check reports one of them.
constexpr std::array kStops{
    Stop{"No quorum", StopEnd::kCause, "protectors", "HoldfastNoQuorum",
         "Too few protectors are available: they are down, unreachable, out of disk space, damaged or rejoining, or a "
         "certificate has expired.",
         "Run `holdfast protection status`, and start, repair or rejoin the protectors that it names, or renew the "
         "certificates."},
    Stop{"Too few beacon nodes", StopEnd::kCause, "beacon_nodes", "HoldfastNoBeaconNodes",
         "Fewer beacon nodes than the threshold are reachable, synced and on the right chain.",
         "Start the beacon nodes, let them sync, or repair the network."},
    Stop{"No keys", StopEnd::kCause, "signer", "HoldfastCannotSign", "No key is loaded and enabled.",
         "If the keys were moved to another client, stop Holdfast. Otherwise import or enable keys. The startup log says what "
         "was loaded."},
    Stop{"No remote signer", StopEnd::kCause, "remote_signers", "HoldfastCannotSign", "No key has a working remote signer.",
         "Start or repair the remote signers."},
    Stop{"Unknown duties", StopEnd::kCause, "duties", "HoldfastCannotSign",
         "No beacon node returns this epoch's attester duties.", "Check the logs of the beacon nodes."},
    Stop{"Stalled process", StopEnd::kCause, "duty_loop", "HoldfastCannotSign", "The scheduler has not run for 2.5 s.",
         "Check CPU, memory and swap. The systemd watchdog restarts a stalled process."},
    Stop{"Unknown fork", StopEnd::kOperator, "forks", "HoldfastCannotSign",
         "The chain has reached a fork that this version or the beacon nodes do not support.",
         "Upgrade the software that the check names."},
    Stop{"Wrong clock", StopEnd::kCause, "clock", "HoldfastAttestationsLost",
         "The system clock is so far off that beacon nodes or protectors reject the duties.",
         "Correct the clock; see `chronyc tracking` or `timedatectl`."},
    Stop{"Too few DV peers", StopEnd::kCause, "cluster_nodes", "HoldfastDistributedCannotSign",
         "Too few nodes of the distributed validator can sign, or this node's key shares are stopped.",
         "Start the nodes that `holdfast distributed status` names."},
    Stop{"Missing keys", StopEnd::kCause, "missing_keys", "HoldfastSigningStopped",
         "The secondary is on duty, and has fewer keys than the primary had.",
         "Restore the primary, or give the secondary the keys. If they were removed on purpose, set `accept-drift` to `keys`."},
    Stop{"Doppelganger wait", StopEnd::kTime, "doppelganger", "HoldfastValidatorsHeldBack",
         "A key is new or was lifted, the machine may be a clone, or the recent blocks cannot be checked.",
         "The key signs after two to three epochs without a sign of another signer."},
    Stop{"Possible second signer", StopEnd::kCause, "doppelganger", "HoldfastSigningStopped",
         "There is evidence of another signer, or a doppelganger wait cannot finish.",
         "Stop any other client with these keys, and check that the beacon nodes follow the chain and report liveness. The "
         "wait then ends by itself; a halt must be lifted."},
    Stop{"Halt", StopEnd::kOperator, "halts", "HoldfastSigningStopped",
         "A second signer was proven, a slashing halted all keys, or an operator halted, moved or replaced a key that is still "
         "loaded.",
         "Read the reason with `holdfast protection halts`, remove the cause, and run `holdfast protection lift`. Never lift "
         "the halt of a moved key or a replaced key share: remove it from every instance."},
    Stop{"Slashing", StopEnd::kOperator, "slashing", "HoldfastValidatorSlashed",
         "A validator was slashed, or a beacon node reports that it was.",
         "Find and stop the other client before you lift any halt. A report that another node denies ends after two epochs."},
    Stop{"Incomplete records", StopEnd::kTime, "refusals", "HoldfastDutiesMissed",
         "After an import, a lift, a new key, a new protector database, or a protector start that too few peers confirm, the "
         "protectors refuse (`below_floor`).",
         "Signing resumes in the next epoch. Refusals in a third epoch count as lost attestations."},
    Stop{"Refusal", StopEnd::kCause, "refusals", "HoldfastSigningStopped",
         "The protectors refused an attestation in this or the last epoch because of a conflicting record or a halt.",
         "Run `holdfast protection halts`. If nothing is halted, look for another client with the same keys."},
    Stop{"Locked out", StopEnd::kCause, "locked_out", "HoldfastSigningStopped",
         "A key has signed, or may have signed, a later source checkpoint than this chain has justified.",
         "Wait until the named epoch is justified. After an import, a lift or a protector restart, run `holdfast protection "
         "complete` if you are sure that the records are complete. Never delete the slashing-protection data."},
    Stop{"Checkpoint dispute", StopEnd::kCause, "checkpoints", "HoldfastSigningStopped",
         "An instance's beacon nodes follow two live branches, and neither has a threshold of them.",
         "Repair or remove the beacon nodes on the invalid branch. The dispute ends when the nodes agree or the rival branch "
         "is dead, or with the command that the check names."},
    Stop{"Chain split", StopEnd::kCause, "pair_chain", "HoldfastSigningStopped",
         "The two instances follow different branches. Duty stays where it is.",
         "Find out which branch is valid, and move duty there with `holdfast failback` or `holdfast failover --force`. The "
         "stop ends when the branches join, or one has had no block for two epochs."},
    Stop{"Pause or duplicate name", StopEnd::kOperator, "alarm", "HoldfastSigningStopped",
         "A pause prevents a takeover that is needed, or two processes have the same instance name.",
         "End the pause with `holdfast resume`, or stop one of the two processes."},
    Stop{"Different cluster or chain", StopEnd::kOperator, "configuration", "HoldfastSigningStopped",
         "The secondary has another protector cluster or chain than the primary, so it does not take over.",
         "Give both instances the same cluster file. During a change of the protectors, set `accept-drift` to `cluster`."},
    Stop{"Refused start", StopEnd::kStart, "standby", "HoldfastNobodyOnDuty",
         "Settings, Keymanager data, required slashing-protection data or the other instance's disabled keys cannot be read, "
         "and there is no valid copy.",
         "Correct what the last lines of the log name, and start the instance."},
};

}  // namespace

std::span<const Stop> stops() { return kStops; }

const Stop* stop_of(const CheckState& check) {
    if (check.ok || check.planned_until || !has_full_impact(check.name, check.impact)) return nullptr;
    const auto* found = std::ranges::find_if(kStops, [&check](const Stop& stop) {
        return stop.check == check.name && (stop.end == StopEnd::kCause || stop.end == StopEnd::kOperator);
    });
    return found == kStops.end() ? nullptr : found;
}

}  // namespace holdfast::healthcheck

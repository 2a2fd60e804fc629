#include "healthcheck/page/advice.hpp"

#include <algorithm>
#include <array>

namespace holdfast::healthcheck {

namespace {

constexpr std::array kTexts{
    CheckText{"beacon_nodes", "too few beacon nodes are synced",
              "Start the beacon nodes, let them sync, or check the network connection to them."},
    CheckText{"protectors", "too few protectors are available",
              "Nothing is signed without a quorum. Start the missing protectors; holdfast protection status "
              "shows why each one is unavailable."},
    CheckText{"signer", "no key is loaded", "The key folder is empty or unreadable: the startup log has the cause."},
    CheckText{"remote_signers", "a remote signer is failing",
              "The detail shows each signer's error. Local keys and those of other signers are not affected."},
    CheckText{"cluster_nodes", "the DV cluster cannot sign",
              "Start the missing nodes, or check the network connection to them: holdfast distributed status shows which "
              "peers are connected."},
    CheckText{"duties", "the validators' duties are not known",
              "The beacon nodes do not return the duties. If they are synced, check their logs."},
    CheckText{"all_duties", "some duties are not known",
              "Unknown duties are missed. The detail shows the beacon node's error; check its log."},
    CheckText{"duty_loop", "this process is stalled",
              "The process is blocked or gets no CPU time: check top, memory and swap. systemd restarts it automatically."},
    CheckText{"last_duties", "the last duties failed",
              "The detail shows the reason; the status page's table of missed duties says what to check."},
    CheckText{"clock", "the clock is wrong",
              "Check chronyc tracking or timedatectl. A clock that is off by half a second costs attestation rewards."},
    CheckText{"head_events", "beacon nodes announce no blocks",
              "Attestations may be late. Check whether a proxy in front of the beacon nodes buffers their events."},
    CheckText{
        "chain_head", "the beacon nodes have no recent block",
        "Compare their head with a block explorer's. If it is older, check the logs of the consensus and execution clients."},
    CheckText{"inclusion", "attestations are not reaching the chain, or have a wrong head",
              "If the beacon nodes accept them and no block includes them, check the nodes' peer counts and P2P ports. "
              "Wrong head votes mean that the nodes import blocks late: check their disks and load. The "
              "status page's table of missed duties has all other reasons."},
    CheckText{"proposals", "block proposals keep failing",
              "The detail shows the reason. Check the execution clients and MEV-Boost."},
    CheckText{"sync_committee", "sync committee messages keep failing",
              "The detail shows the error of the beacon node or the signer; check its log."},
    CheckText{
        "missed_attestations", "some validators keep missing attestations",
        "The status page's table of missed duties has the reason. Unless it is a doppelganger wait, check the signers of these "
        "validators."},
    CheckText{
        "refusals", "the protectors refuse attestations",
        "holdfast protection halts lists halted validators. If none is halted, look for another client with the same keys."},
    CheckText{"halts", "validators are halted",
              "They sign nothing. Find the cause first, then list the halts with holdfast protection halts and end them with "
              "holdfast protection lift. Never lift the halt of a key that you moved to another client, or of a replaced "
              "key share."},
    CheckText{"locked_out", "validators are locked out of this chain",
              "Wait until the named epoch is justified. Do not delete the slashing-protection data: the validators would be "
              "slashed."},
    CheckText{"standby", "no standby is ready", "Start the other instance, or check its status to see why it is not ready."},
    CheckText{
        "pair_chain", "the two instances follow different branches",
        "Find out which branch is valid. holdfast failback or failover --force moves duty to the instance that follows it."},
    CheckText{"configuration", "the two instances are configured differently",
              "Configure both the same way, or accept the difference with --accept-drift."},
    CheckText{"missing_keys", "some of the primary's keys are missing",
              "Those validators miss their duties. Restore the primary, or give this instance the keys."},
    CheckText{"alarm", "operator action is needed", "The detail says what to do."},
    CheckText{"keymanager", "some keys or settings are not synchronized or not in use",
              "Both instances must run and reach each other. After a machine was reinstalled, run holdfast keys pair on it. "
              "Repeat an interrupted import."},
    CheckText{"data_dir", "the data directory is not writable",
              "Duties continue, but changes are lost in a restart. Free space, or repair the file system or its permissions."},
    CheckText{"forks", "an upgrade is due", "Upgrade the software before that epoch."},
    CheckText{"doppelganger", "some validators are suspended",
              "Another client may be using their keys: stop it before anything else, then lift the halts that holdfast "
              "protection halts lists."},
    CheckText{"slashing", "a validator was slashed",
              "Stop every other client that has this key. holdfast protection halts shows what is halted."},
    CheckText{"checkpoints", "beacon nodes are on conflicting branches",
              "No attestations are signed. Find out which chain is valid, and repair or remove the nodes on the other."},
    CheckText{"preparation", "the beacon nodes reject fee recipients, builder registrations or a part of the block request",
              "The detail shows the node's error. If you use a builder, check that the node has one configured and that the "
              "relay is reachable."},
    CheckText{"proposer_settings", "the proposer settings cannot be updated",
              "The previous settings stay in use. Correct the file, server or stored value that the detail names."},
    CheckText{"validators", "the beacon nodes do not know all validators",
              "The beacon nodes' validator lists are incomplete: check their logs. Duties continue."},
};

}  // namespace

const CheckText* text_for(std::string_view check) {
    const auto* found = std::ranges::find(kTexts, check, &CheckText::name);
    return found == kTexts.end() ? nullptr : found;
}

}  // namespace holdfast::healthcheck

#include "shared/duties/missed_reasons.hpp"

#include <algorithm>
#include <array>

#include "shared/base/assert.hpp"

namespace holdfast::duties {

namespace {

constexpr std::array kReasons{
    MissedReasonText{MissedReason::kTooFewNodes, "too_few_nodes", "fewer beacon nodes than the threshold were synced",
                     "Beacon nodes are down, syncing, optimistic or on the wrong network. The log names each excluded node"
                     " and the cause. Restore enough of them to reach the threshold."},
    MissedReasonText{MissedReason::kNoData, "no_data", "fewer beacon nodes than the threshold returned attestation data",
                     "Beacon nodes are reachable, but are slow or return errors or invalid data. This reason also appears "
                     "if a reorg changed the attester duties and no beacon node returned the new ones in time. Check the "
                     "load and the logs of the beacon nodes."},
    MissedReasonText{MissedReason::kNoAgreement, "no_agreement",
                     "too few beacon nodes or distributed-validator peers agreed on attestation data",
                     "The beacon nodes report different checkpoints, because one lags at an epoch boundary or follows "
                     "another chain. In a distributed validator, the cause can also be that too few peers agreed (they are"
                     " offline, unreachable or on another chain), or that the peers decided on checkpoints that this "
                     "node's beacon nodes do not support. The slot's log line names the cause."},
    MissedReasonText{MissedReason::kNoQuorum, "no_quorum", "too few protectors approved in time",
                     "Protectors are down, slow or unreachable. No attestation or block is signed without a quorum; duties"
                     " resume when it is restored. Check `holdfast protection status`."},
    MissedReasonText{MissedReason::kRefused, "refused", "the protectors refused the attestation or block",
                     "The message conflicts with the slashing-protection data, or the validator is halted. The slot's log "
                     "line quotes the refusal. For a conflict, look for another validator client that uses the same keys."},
    MissedReasonText{MissedReason::kLockedOut, "locked_out", "the source checkpoint is older than one already signed",
                     "The validators have attested with a later source checkpoint than this chain has justified, so a new "
                     "attestation would be a surround vote. They resume when the epoch named in the log is justified. Do "
                     "not delete the slashing-protection data: the validators would be slashed. If the keys were imported or "
                     "lifted, or the protectors were restarted, while the chain was not finalizing, and you are sure that the "
                     "records are complete, run `holdfast protection complete`."},
    MissedReasonText{MissedReason::kFenced, "fenced", "another instance has gone on duty",
                     "A quorum of protectors has granted duty to another instance, so this instance has "
                     "stopped signing. This is normal during a failover. The log and `/healthz` name the instance that is "
                     "on duty."},
    MissedReasonText{MissedReason::kNotAdoptable, "not_adoptable",
                     "the previous instance recorded an attestation that cannot be republished",
                     "After a failover or an import, the protectors hold an attestation for this epoch without its data, or "
                     "for a different duty. A second attestation for the epoch would be refused, so none is signed. The "
                     "previous instance or client may have published the recorded one."},
    MissedReasonText{MissedReason::kSigningFailed, "signing_failed", "the message could not be signed",
                     "The signer refused or failed, or the key is not loaded. Check the signer's log. The slot's log line "
                     "contains the error."},
    MissedReasonText{MissedReason::kPublishFailed, "publish_failed", "no beacon node accepted the signed message",
                     "On every attempt, each beacon node was unreachable or rejected the message. This reason also appears"
                     " if a block was accepted by a relay or only broadcast, and did not reach the chain. The slot's log "
                     "line contains the errors."},
    MissedReasonText{MissedReason::kTooLate, "too_late", "the duty could not be started before its deadline",
                     "The process was stopped or paused, the machine was asleep, or the system clock jumped forward. Check"
                     " the machine's load and time synchronization."},
    MissedReasonText{MissedReason::kNoRandao, "no_randao", "the RANDAO reveal could not be signed",
                     "A block cannot be requested without the RANDAO reveal. The key is not loaded, or the signer failed. "
                     "The slot's log line contains the error."},
    MissedReasonText{MissedReason::kNoBlock, "no_block", "no valid block was available to sign",
                     "The beacon nodes are down, slow or not synced, their execution clients returned no payload, or their"
                     " blocks were invalid. In a distributed validator, too few peers may have agreed on a block, or this "
                     "node refused the block. The slot's log line contains the errors."},
    MissedReasonText{MissedReason::kAlreadyRecorded, "already_recorded",
                     "the protectors have already recorded another block for this slot",
                     "The instance that was previously on duty had a block approved, or another validator client uses the "
                     "same keys. No second block is signed. The recorded block may have been published by whichever client"
                     " signed it."},
    MissedReasonText{MissedReason::kNoPayload, "no_payload", "the beacon node returned the block without its execution payload",
                     "Applies from Gloas on. The beacon node built a payload but did not return it, so Holdfast cannot "
                     "sign and publish it. The block remains without a payload."},
    MissedReasonText{MissedReason::kNoVote, "no_vote", "there was no attestation or sync committee message to aggregate",
                     "No attestation data, or no head block for the sync committee, was selected before the slot was "
                     "nearly over. The log line for that slot's attestations or sync committee messages gives the cause."},
    MissedReasonText{MissedReason::kNoAggregate, "no_aggregate",
                     "no aggregate or sync committee contribution was available to sign",
                     "The beacon nodes have seen no message from the committee that matches the validator's, or they are "
                     "down or slow. In a distributed validator, too few peers may have agreed on one. The slot's log line "
                     "contains the last error."},
    MissedReasonText{MissedReason::kNoHead, "no_head", "no head block was available for the sync committee messages",
                     "The beacon nodes are down, syncing, optimistic or slow. In a distributed validator, the peers may "
                     "have decided on no attestation data that this node accepts. Check the beacon nodes and peers."},
    MissedReasonText{MissedReason::kNoPayloadStatus, "no_payload_status",
                     "no beacon node reported whether the execution payload arrived in time",
                     "Applies from Gloas on. The slot has a block, but the beacon nodes are down, slow or not synced, so "
                     "the members of the payload timeliness committee signed nothing. In a distributed validator, too few "
                     "peers may have agreed on the payload status."},
    MissedReasonText{MissedReason::kUnknownFork, "unknown_fork",
                     "the chain is on a fork that this version of Holdfast does not support",
                     "Holdfast does not know the fork's rules for duties and signatures, so it signs nothing. Upgrade "
                     "Holdfast. The log and `/healthz` warn of such a fork as soon as a beacon node has it in its "
                     "schedule."},
    MissedReasonText{MissedReason::kDisputedCheckpoints, "disputed_checkpoints",
                     "an instance's beacon nodes are on conflicting branches",
                     "As a safety measure, no instance attests while the dispute is open. The health check `checkpoints` "
                     "lists the conflicting checkpoints and explains how to end the dispute."},
    MissedReasonText{MissedReason::kBelowFloor, "below_floor", "the protectors' records may be incomplete up to this epoch",
                     "After an import, a lift, a new key, a new protector database or a restart of most protectors, they "
                     "refuse for the rest of the epoch. Signing resumes by itself."},
    MissedReasonText{MissedReason::kChainSplit, "chain_split", "the source checkpoint may belong to an invalid branch",
                     "The chain lost stake where the other instance stopped following it, so this instance signs no new "
                     "source. While that lasts, the health check `chain_split` names the beacon nodes and says how to decide."},
    MissedReasonText{MissedReason::kSuspended, "suspended", "the instance could not rule out a second signer",
                     "The validator is halted or in a doppelganger wait, or the clock is more than half an epoch behind the "
                     "chain. A wait ends by itself. A halt must be lifted, and a wrong clock corrected."},
    MissedReasonText{MissedReason::kNotSigned, "not_signed", "the duty was not signed in time",
                     "The instance was on duty, but the duty did not finish or was not known in its slot. Check whether the "
                     "signer, the disk or a beacon node hangs."},
    MissedReasonText{MissedReason::kNotIncluded, "not_included", "the message was published but is not in the chain",
                     "Check the beacon node's peer count, load and log."},
    MissedReasonText{MissedReason::kOffDuty, "off_duty", "the other instance was on duty, or none was",
                     "This instance was on standby or not running. If the other instance was on duty, `holdfast validators "
                     "INDEX` on its machine shows the reason."},
};

}  // namespace

std::span<const MissedReasonText> missed_reasons() { return kReasons; }

const MissedReasonText& text_of(MissedReason reason) {
    const auto* text = std::ranges::find(kReasons, reason, &MissedReasonText::reason);
    HOLDFAST_ASSERT(text != kReasons.end());
    return *text;
}

}  // namespace holdfast::duties

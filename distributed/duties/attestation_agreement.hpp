// Attestations of a distributed validator: the peers decide on the same data, and each signs it only if its own beacon nodes
// support the checkpoints. Slots that were missed for lack of peers are attested late.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "distributed/qbft/consensus.hpp"
#include "shared/base/task_group.hpp"
#include "shared/duties/attestation/consensus_run.hpp"
#include "shared/duties/duty_parts.hpp"

namespace holdfast::distributed {

// What this node's beacon nodes know of the blocks in a peer's attestation data.
struct KnownBlocks {
    bool head{false};    // they have had its block as their head lately
    bool target{false};  // the threshold of them have had its target as their head lately
};

// Whether the beacon nodes gave this source, and either this target or another one after they had validated this target's
// block. The latter happens when an epoch's first block is late. Nothing else may be signed, whatever the peers decide.
[[nodiscard]] bool is_supported(const duties::DataEvidence& evidence, KnownBlocks known);
[[nodiscard]] Validation validate_attestation(const duties::DataEvidence& evidence, std::uint64_t round, KnownBlocks known);

struct AttestationHooks {
    std::function<KnownBlocks(const ethereum::AttestationData&)> known_blocks;
    // The threshold of this node's beacon nodes have just agreed on this target.
    std::function<void(const ethereum::Checkpoint& target)> on_confirmed;
    // Obtains approval for the attestations of a past slot, signs and publishes them.
    std::function<Task<void>(ethereum::AttestationData)> attest_late;
    // For every share that is due, by the records that this node knows.
    std::function<bool(const ethereum::AttestationData&)> is_slashable;
    // Once a slot: whether different checkpoints of the peers prevented the attestation.
    std::function<void(bool)> on_conflict;
};

class AttestationAgreement {
public:
    // `parts` and `consensus` must outlive the object.
    AttestationAgreement(const duties::DutyParts& parts, Consensus& consensus, AttestationHooks hooks);

    // The checkpoint cache of `run` must exist until stop() has returned.
    Task<duties::ConsensusOutcome> agree(std::shared_ptr<duties::ConsensusRun> run);
    // Cancels the late attestations.
    Task<void> stop();

private:
    const duties::DutyParts& parts_;
    Consensus& consensus_;
    AttestationHooks hooks_;
    std::map<Slot, ethereum::AttestationData> left_over_;  // our candidates of slots in which too few peers agreed
    std::optional<Epoch> previous_requested_;              // our nodes were asked for this past epoch's checkpoints
    TaskGroup late_;

    Task<void> confirm_previous_epoch(duties::CheckpointCache& cache, Epoch previous);
    Task<void> agree_late(duties::CheckpointCache& cache, Slot now);
};

}  // namespace holdfast::distributed

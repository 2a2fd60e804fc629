// Connects the duties to QBFT: partial signatures combine only if all peers sign the same value, so the peers decide on one of
// their candidates.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "distributed/duties/attestation_agreement.hpp"
#include "distributed/duties/block_agreement.hpp"
#include "distributed/qbft/consensus.hpp"
#include "shared/duties/agreement/agreement.hpp"
#include "shared/duties/duty_parts.hpp"

namespace holdfast::distributed {

inline constexpr duties::DutyPolicy kClusterPolicy{
    .decide_every_slot = true,           // peers may need this node for their quorum
    .keep_previous_epoch = true,         // a node that has just returned takes part in late attestations
    .early_payload_attestation = false,  // the peers begin their consensus together, at the deadline
    .signer_may_be_late = true,          // a peer's validator client may sign only when the slot or its epoch has begun
    .standby_can_sign = false,           // only the instance on duty exchanges partial signatures
};

class ClusterAgreement final : public duties::Agreement {
public:
    struct Hooks {
        AttestationHooks attestation;
        // The attestation data of a slot, once it is decided and this node accepts it.
        std::function<std::optional<ethereum::AttestationData>(Slot)> attestation_data;
        BlockAgreement::IsSlashable is_slashable_block;
    };

    // `consensus` must outlive the object.
    ClusterAgreement(duties::DutyParts parts, Consensus& consensus, const duties::ProposalOptions& options, Hooks hooks);

    Task<duties::ConsensusOutcome> attestation(std::shared_ptr<duties::ConsensusRun> run) override;
    Task<Result<Root>> sync_head(Slot slot, SteadyTime end, Task<std::optional<Root>> candidate) override;
    Task<duties::PayloadStatus> payload_status(Slot slot, SteadyTime end, duties::PayloadStatus candidate) override;
    Task<void> aggregates(const duties::AggregateSteps& steps, TaskGroup& tasks) override;
    Task<bool> block(std::shared_ptr<duties::Proposal> proposal, Task<void> choose) override;
    Task<bool> block_contents(duties::Proposal& proposal, WaitForInclusion wait_for_inclusion) override;
    [[nodiscard]] Result<void> check_payload(const duties::Proposal& proposal) const override;

    [[nodiscard]] duties::DutyPolicy policy() const override { return kClusterPolicy; }
    // A peer's proposal may be waiting for that block.
    void on_head(Slot slot) override { consensus_.revalidate({ConsensusKind::kAttestation, slot}); }
    Task<void> stop() override { return attestations_.stop(); }

private:
    duties::DutyParts parts_;
    Consensus& consensus_;
    std::function<std::optional<ethereum::AttestationData>(Slot)> attestation_data_;
    AttestationAgreement attestations_;
    BlockAgreement blocks_;
};

}  // namespace holdfast::distributed

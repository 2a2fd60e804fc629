// An instance's role in checkpoint disputes (protection/disputes.hpp), on duty and on standby. It opens one when its beacon
// nodes are on two live branches, and exchanges all disputes with the protectors. A branch is live while a node follows it and
// its head is at most two epochs old.
//
// A dispute is resolved when a threshold of the witness's nodes agrees. If the witness has only one live branch left but no
// threshold, it publishes that branch's target, and any instance whose threshold confirms the same target resolves the dispute.
// The witness cannot do that alone: the other instance's nodes may still follow the rival branch.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/duties/attestation/attestation_consensus.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/protection/stops/disputes.hpp"

namespace holdfast::duties {

class DisputeWatch {
public:
    DisputeWatch(DutyParts parts, protection::QuorumClient& quorum) : parts_{std::move(parts)}, quorum_{quorum} {}

    // Both run until they are cancelled.
    Task<void> keep_in_sync();
    Task<void> examine_disagreements();

    // Takes AttestationConsensus::disagreement(). Opens a dispute unless the nodes merely lag behind each other.
    void on_disagreement(std::vector<NodeData> answers);
    // A threshold of nodes has just confirmed this target.
    void on_agreement(const ethereum::Checkpoint& target);
    // A slot has ended without a threshold. Takes AttestationConsensus::responses().
    void on_no_agreement(std::vector<NodeData> responses);
    // An attestation with this target was given up because of obstacle_for().
    void on_refusal(const ethereum::Checkpoint& target);
    // Queries the protectors now instead of in the next slot.
    void refresh();

    // Why no attestation with this target epoch may be signed.
    [[nodiscard]] std::optional<std::string> obstacle(Epoch target) const;
    // Like obstacle(). Also refuses a target that lost a dispute, unless a threshold of nodes has confirmed it since.
    [[nodiscard]] std::optional<std::string> obstacle_for(const ethereum::Checkpoint& target) const;
    // Cached checkpoints do not suffice: a threshold of nodes must confirm them in this slot.
    [[nodiscard]] bool needs_confirmation() const;
    // For one slot after a target that lost a dispute was refused: that target.
    [[nodiscard]] std::optional<ethereum::Checkpoint> recently_refused() const;
    [[nodiscard]] const protection::Disputes& disputes() const { return disputes_; }
    // Our own dispute is open, and no quorum of protectors has confirmed it.
    [[nodiscard]] bool unrecorded() const;

private:
    DutyParts parts_;
    protection::QuorumClient& quorum_;
    protection::Disputes disputes_;
    std::vector<NodeData> to_examine_;
    std::optional<std::vector<NodeData>> to_review_;
    std::vector<std::uint64_t> absences_;            // per node: consecutive slots of our dispute in which it was gone
    std::optional<ethereum::Checkpoint> confirmed_;  // the latest target that a threshold confirmed, since the last resolution
    std::optional<std::pair<ethereum::Checkpoint, SteadyTime>> refused_;
    std::uint64_t agreements_{0};
    std::optional<std::uint64_t> recorded_sequence_;  // of our own dispute
    bool refresh_wanted_{false};
    Notifier refresh_;
    Notifier disagreement_;

    [[nodiscard]] const protection::Dispute* own() const { return disputes_.of(quorum_.instance()); }
    [[nodiscard]] bool awaits_agreement() const;
    [[nodiscard]] bool has_live_head(std::size_t node) const;
    void merge(const std::vector<protection::Dispute>& disputes);
    void open(const std::vector<NodeData>& answers);
    Task<void> exchange();
    Task<bool> conflicting(std::vector<NodeData> answers);
    Task<void> review(std::vector<NodeData> responses);
    Task<std::optional<ethereum::Checkpoint>> remaining_target(std::vector<NodeData> responses);
    [[nodiscard]] bool note_absences(const std::vector<beacon::NodeState>& nodes);
};

// Describes the dispute, its consequence and how to end it.
[[nodiscard]] std::string explain_open_dispute(const protection::Dispute& dispute);

}  // namespace holdfast::duties

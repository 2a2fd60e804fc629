// Connects the engine to a DV node: its duties decide through QBFT, and the peers learn whether this node can sign.
#pragma once

#include <cstddef>

#include "distributed/node.hpp"
#include "shared/validator/agreement_peers.hpp"

namespace holdfast::distributed {

class EnginePeers final : public validator::AgreementPeers {
public:
    // Both must outlive the object.
    EnginePeers(Clock& clock, DistributedNode& node) : clock_{clock}, node_{node} {}

    [[nodiscard]] std::unique_ptr<duties::Agreement> make_agreement(validator::EngineDuties& duties,
                                                                    const duties::DutyParts& parts,
                                                                    const duties::ProposalOptions& options) override;
    Task<void> run() override { return node_.run(); }
    void begin_slot(Slot slot, bool participates) override { node_.begin_slot(slot, participates); }
    void on_turn(const validator::Engine& engine) override;
    void on_stop() override;
    [[nodiscard]] validator::HealthCheck check(std::optional<WallTime> own_wait) const override;

private:
    Clock& clock_;
    DistributedNode& node_;
    std::size_t conflicting_slots_{0};  // in a row, in which the peers' checkpoints prevented the attestation
};

}  // namespace holdfast::distributed

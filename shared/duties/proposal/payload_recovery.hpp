// From Gloas on: publishes the payload of a block whose proposer died before it could. That needs the beacon node that built
// the payload, which keeps it for the rest of the slot (Beacon API, getExecutionPayloadEnvelope). An envelope is not slashable,
// and must match a bid that is already in the chain, so it needs neither the quorum nor the gate.
#pragma once

#include <optional>

#include "shared/duties/proposal/proposal_duty.hpp"

namespace holdfast::duties {

class PayloadRecovery {
public:
    // `proposer_at`: our validator that proposes in a slot, whether or not its block is there. `proposal` and `workers`, which
    // may be null, must outlive the object.
    PayloadRecovery(DutyParts parts, const ProposalDuty& proposal, ProposalDuty::ProposerAt proposer_at, WorkerPool* workers,
                    DutyObserver observer);

    // Acts only if this process has started or gone on duty during `slot`, and until the payload is due.
    Task<void> perform(Slot slot);
    // The program ends: no block is waited for any more.
    void stop() { stopped_ = true; }

private:
    DutyParts parts_;
    const ProposalDuty& proposal_;
    ProposalDuty::ProposerAt proposer_at_;
    WorkerPool* workers_;
    DutyObserver observer_;
    bool is_first_slot_{true};
    bool stopped_{false};

    Task<std::optional<beacon::ChainBlock>> find_block(Slot slot, SteadyTime deadline);
    Task<void> recover(beacon::ProposerDuty duty, beacon::ChainBlock block, SteadyTime deadline);
    Task<Result<void>> publish(beacon::ProposerDuty duty, std::size_t node, ethereum::schema::Object envelope,
                               SteadyTime deadline);
};

}  // namespace holdfast::duties

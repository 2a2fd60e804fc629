// Blocks of a distributed validator: each peer produces a candidate, and all sign and publish the one that is decided.
#pragma once

#include <map>
#include <memory>

#include "shared/distributed/qbft/consensus.hpp"
#include "shared/duties/agreement/agreement.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/duties/proposal/proposal_duty.hpp"

namespace holdfast::distributed {

// Implements the block methods of duties::Agreement.
class BlockAgreement {
public:
    // `parts` and `consensus` must outlive the object.
    BlockAgreement(const duties::DutyParts& parts, Consensus& consensus, const duties::ProposalOptions& options)
        : parts_{parts}, consensus_{consensus}, workers_{options.workers}, retry_{options.retry} {}

    // Sets `proposal.best` to the block that all peers sign, possibly only in its light form. False if there is none.
    Task<bool> agree(std::shared_ptr<duties::Proposal> proposal, Task<void> choose);
    Task<bool> wait_for_contents(duties::Proposal& proposal, duties::Agreement::WaitForInclusion wait_for_inclusion);
    [[nodiscard]] Result<void> check_payload(const duties::Proposal& proposal) const;

private:
    struct PeerBlock {
        bool by_builder{false};  // it needs no contents to be published
    };

    const duties::DutyParts& parts_;
    Consensus& consensus_;
    WorkerPool* workers_;
    Duration retry_;
    std::map<Slot, PeerBlock> peer_blocks_;  // the recent slots whose decided block is not our candidate
};

}  // namespace holdfast::distributed

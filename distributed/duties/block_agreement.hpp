// Blocks of a distributed validator: each peer produces a candidate, and all sign and publish the one that is decided.
#pragma once

#include <map>
#include <memory>

#include "distributed/qbft/consensus.hpp"
#include "shared/duties/agreement/agreement.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/duties/proposal/proposal_duty.hpp"

namespace holdfast::distributed {

// Implements the block methods of duties::Agreement.
class BlockAgreement {
public:
    using IsSlashable = std::function<bool(const PublicKey&, const ethereum::BeaconBlockHeader&)>;

    // `parts` and `consensus` must outlive the object.
    BlockAgreement(const duties::DutyParts& parts, Consensus& consensus, const duties::ProposalOptions& options,
                   IsSlashable is_slashable)
        : parts_{parts},
          consensus_{consensus},
          workers_{options.workers},
          retry_{options.retry},
          is_slashable_{std::move(is_slashable)} {}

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
    IsSlashable is_slashable_;
    std::map<Slot, PeerBlock> peer_blocks_;  // the recent slots whose decided block is not our candidate
};

}  // namespace holdfast::distributed

// Decides whether attestation data belongs to a live chain, so that the protectors may waive the source of a restart bound
// (shared/protection/bound.hpp). The beacon nodes are asked only while such a bound refuses the data's source. The caller
// checks for disputes.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "shared/duties/duty_parts.hpp"
#include "shared/protection/quorum_client.hpp"

namespace holdfast::duties {

class LiveChain {
public:
    using IsOurs = std::function<bool(ValidatorIndex)>;

    LiveChain(DutyParts parts, protection::QuorumClient& quorum, IsOurs is_ours)
        : parts_{std::move(parts)}, quorum_{quorum}, is_ours_{std::move(is_ours)} {}

    // The slot of a block by another proposer. 0 if no waiver is needed, or in any doubt.
    Task<Slot> waiver_for(ethereum::AttestationData data);

private:
    struct OtherHeads {
        protection::ChainHead newest;
        std::optional<protection::ChainHead> previous;
    };

    DutyParts parts_;
    protection::QuorumClient& quorum_;
    IsOurs is_ours_;
    std::map<std::string, OtherHeads> other_heads_;  // by instance
    // The last result of find_foreign_block(), and the source of its chain.
    ethereum::Checkpoint source_;
    Slot foreign_slot_;

    [[nodiscard]] Slot now() const { return parts_.slots.slot_at(parts_.clock.now()); }
    [[nodiscard]] std::vector<OtherHeads> update_other_heads();
    Task<bool> is_latest_source(Epoch source, std::set<std::size_t> recent);
    Task<bool> contains(std::vector<OtherHeads> others, Slot head);
    Task<Slot> find_foreign_block(Root head, Slot after);
};

}  // namespace holdfast::duties

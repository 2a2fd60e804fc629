// Reads the roots and sync committee bits that the stake test needs, from a beacon node that has our head. What it has read
// stays valid while new heads extend the chain. One call at a time.
#pragma once

#include <optional>
#include <vector>

#include "shared/beacon/beacon_nodes.hpp"
#include "shared/protection/witness.hpp"
#include "shared/validator/split/stake_loss.hpp"

namespace holdfast::validator {

class ChainReader {
public:
    // The references must outlive the object.
    ChainReader(Clock& clock, beacon::BeaconNodes& nodes) : clock_{clock}, nodes_{nodes} {}

    // Selects the chain for the calls below, without a request. `sources`: the nodes that have it, at least one.
    void follow(const protection::ChainHead& head, const std::vector<std::size_t>& sources);
    // Nothing for an empty slot, and for one that is older than the node's blocks.
    Task<Result<std::optional<Root>>> root_at(Slot slot);
    // Whether the node has a block in this slot or the epoch before it. If not, it was probably synced from a later checkpoint.
    Task<Result<bool>> reaches_back_to(Slot slot);
    // Whether the next few blocks descend from one that root_at() has returned. Prysm also serves orphans by slot, once a
    // finalized checkpoint has removed them from its fork choice.
    Task<Result<bool>> is_built_on(protection::ChainHead block);
    Task<StakeResult> run(StakeTest test);
    // Why the last result was kUnreadable.
    [[nodiscard]] const std::string& problem() const { return problem_; }

private:
    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    protection::ChainHead head_{};
    std::size_t node_{0};
    std::size_t failures_{0};  // each moves on to the next source
    KnownChain chain_;
    std::string problem_;

    Task<Result<void>> extend();
    Task<Result<std::optional<Root>>> request_root(Slot slot);
    Task<Result<void>> read(StakeStep step);
    [[nodiscard]] SteadyTime deadline() const { return clock_.steady() + nodes_.spec().slot_duration(); }
};

// Whether the block is in the node's chain. False also if the node does not say.
Task<bool> is_canonical(beacon::BeaconNode& node, Root block, SteadyTime deadline);

}  // namespace holdfast::validator

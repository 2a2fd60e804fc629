// Reads the roots and sync committee bits that the stake test needs, from a beacon node that has our head. What it has read
// stays valid while new heads extend the chain. One call at a time.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "shared/beacon/beacon_nodes.hpp"
#include "shared/protection/witness.hpp"
#include "shared/validator/split/stake_loss.hpp"

namespace holdfast::validator {

class ChainReader {
public:
    // Our validators' positions in the sync committee of that epoch.
    using OwnSeats = std::function<std::set<std::uint64_t>(Epoch)>;

    // The references must outlive the object.
    ChainReader(Clock& clock, beacon::BeaconNodes& nodes, OwnSeats own_seats)
        : clock_{clock}, nodes_{nodes}, own_seats_{std::move(own_seats)} {}

    // Selects the chain for the calls below, without a request. `sources`: the nodes that have it, at least one.
    void follow(const protection::ChainHead& head, const std::vector<std::size_t>& sources);
    // Nothing for an empty slot, and for one that is older than the node's blocks.
    Task<Result<std::optional<Root>>> root_at(Slot slot);
    // As BeaconNode::is_on_chain().
    Task<Result<bool>> contains(Slot slot, Root root);
    // Whether the node still has the selected head on its chain, so that what was read belongs to that chain.
    Task<Result<bool>> confirm_head();
    // kUnreadable while the head is before `earliest_head`: a node that syncs again has yet to show which branch it follows.
    Task<StakeResult> run(StakeTest test, Slot earliest_head);
    // The cause of the latest error or kUnreadable.
    [[nodiscard]] const std::string& problem() const { return problem_; }

private:
    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    OwnSeats own_seats_;
    protection::ChainHead head_{};
    std::size_t node_{0};
    std::size_t failures_{0};  // each moves on to the next source
    KnownChain chain_;
    std::map<std::pair<Slot, Root>, bool> contained_;  // valid as long as chain_.roots
    std::string problem_;

    Task<Result<void>> extend();
    Task<Result<std::optional<Root>>> request_root(Slot slot);
    Task<Result<bool>> request_contains(Slot slot, Root root);
    Task<Result<void>> read(StakeStep step);
    Error note_failure(Error error);
    [[nodiscard]] SteadyTime deadline() const { return clock_.steady() + nodes_.spec().slot_duration(); }
};

}  // namespace holdfast::validator

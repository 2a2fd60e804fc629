// The requests to one beacon node for one epoch's rewards, sent one at a time. Their failures do not count against the node.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "instance/earnings/record.hpp"
#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/beacon/beacon_node.hpp"

namespace holdfast::instance {

// The duties of our validators only.
struct EpochDuties {
    std::vector<beacon::ProposerDuty> proposals;
    std::vector<beacon::SyncDuty> sync;
};

struct FetchedBlocks {
    BlockIncome income;
    std::optional<Error> error{};  // why the income is not complete
};

class RewardsFetcher {
public:
    static constexpr Duration kRequestTimeout = std::chrono::seconds{30};

    // `node` and `clock` must outlive the object. `wait` is awaited before each request.
    RewardsFetcher(beacon::BeaconNode& node, Clock& clock, std::function<Task<void>()> wait)
        : node_{node}, clock_{clock}, wait_{std::move(wait)} {}

    // `indices` must be sorted, and not empty.
    Task<Result<EpochDuties>> duties(Epoch epoch, std::vector<ValidatorIndex> indices);
    // In requests of at most `batch` validators. kMalformed if the node knows none of them.
    Task<Result<beacon::AttestationRewards>> attestations(Epoch epoch, std::vector<ValidatorIndex> indices, std::size_t batch);
    // Covers `slots` slots, starting at `first`.
    Task<FetchedBlocks> blocks(Slot first, std::uint64_t slots, EpochDuties duties);

    // The time spent waiting for responses so far.
    [[nodiscard]] Duration busy() const { return busy_; }
    // How long the current request has been open; zero between requests.
    [[nodiscard]] Duration pending() const { return started_ ? clock_.steady() - *started_ : Duration::zero(); }

private:
    // For each member in EpochDuties::sync: its positions that are set in a block, less those that are not.
    using SyncBalance = std::vector<std::int64_t>;

    beacon::BeaconNode& node_;
    Clock& clock_;
    std::function<Task<void>()> wait_;
    Duration busy_{};
    std::optional<SteadyTime> started_;

    // Returns the request's deadline.
    Task<SteadyTime> begin_request();
    void end_request() {
        busy_ += pending();
        started_.reset();
    }
    // Nothing for an empty slot.
    Task<Result<std::optional<beacon::ChainBlock>>> block_at(Slot slot);
    // A node also reports a block that it no longer has, or not yet, as not found. So a slot is known to be empty only if the
    // node has an earlier block, which is looked for in the `slots` slots before it.
    Task<Result<void>> confirm_empty(Slot slot, std::uint64_t slots);
    // Whether the next block, which is looked for in the `slots` slots after `slot`, does not build on this payload.
    Task<Result<bool>> is_payload_missed(Slot slot, Root payload, std::uint64_t slots);
    // Adds our validator's proposal in that slot, unless the block is another validator's.
    Task<Result<void>> add_proposal(beacon::ProposerDuty duty, const std::optional<beacon::ChainBlock>& block,
                                    std::uint64_t slots, BlockIncome& income);
    Task<Result<std::int64_t>> proposal_reward(Slot slot, ValidatorIndex proposer);
    // The reward for one position in one block. `balance`, the member's in that block, must not be 0.
    Task<Result<std::int64_t>> sync_position_reward(Slot slot, ValidatorIndex member, std::int64_t balance);
    [[nodiscard]] static SyncBalance sync_balance(const beacon::ChainBlock& block,
                                                  const std::vector<beacon::SyncDuty>& members);
};

}  // namespace holdfast::instance

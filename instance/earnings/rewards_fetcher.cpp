#include "instance/earnings/rewards_fetcher.hpp"

#include <algorithm>
#include <string>

namespace holdfast::instance {

namespace {

constexpr std::uint64_t kEpochsSearched = 4;
constexpr std::uint64_t kSelfBuiltIndex = ~std::uint64_t{0};

// From Gloas on.
ethereum::schema::Part bid_field(const beacon::ChainBlock& block, const char* name) {
    return block.object.find({"message", "body", "signed_execution_payload_bid", "message", name});
}

}  // namespace

Task<SteadyTime> RewardsFetcher::begin_request() {
    co_await wait_();
    started_ = clock_.steady();
    co_return clock_.steady() + kRequestTimeout;
}

Task<Result<EpochDuties>> RewardsFetcher::duties(Epoch epoch, std::vector<ValidatorIndex> indices) {
    SteadyTime deadline = co_await begin_request();
    const Result<beacon::ProposerDuties> proposers = co_await node_.proposer_duties(epoch, deadline);
    end_request();
    if (!proposers) co_return proposers.error();
    EpochDuties ours;
    for (const beacon::ProposerDuty& duty : proposers.value().duties) {
        if (std::ranges::binary_search(indices, duty.validator_index)) ours.proposals.push_back(duty);
    }
    deadline = co_await begin_request();
    Result<std::vector<beacon::SyncDuty>> sync = co_await node_.sync_duties(epoch, std::move(indices), deadline);
    end_request();
    if (!sync) co_return sync.error();
    ours.sync = std::move(sync).value();
    std::erase_if(ours.sync, [](const beacon::SyncDuty& duty) { return duty.positions.empty(); });
    co_return ours;
}

Task<Result<beacon::AttestationRewards>> RewardsFetcher::attestations(Epoch epoch, std::vector<ValidatorIndex> indices,
                                                                      std::size_t batch) {
    beacon::AttestationRewards all;
    for (std::size_t done = 0; done < indices.size(); done += batch) {
        const auto first = indices.begin() + static_cast<std::ptrdiff_t>(done);
        std::vector<ValidatorIndex> some(first, first + static_cast<std::ptrdiff_t>(std::min(batch, indices.size() - done)));
        const SteadyTime deadline = co_await begin_request();
        const Result<beacon::AttestationRewards> part = co_await node_.attestation_rewards(epoch, std::move(some), deadline);
        end_request();
        if (!part) co_return part.error();
        all.ideal.insert(all.ideal.end(), part.value().ideal.begin(), part.value().ideal.end());
        all.total.insert(all.total.end(), part.value().total.begin(), part.value().total.end());
    }
    if (all.total.empty()) co_return failure(ErrorCode::kMalformed, node_.url() + " returned no rewards for our validators");
    co_return all;
}

Task<Result<std::optional<beacon::ChainBlock>>> RewardsFetcher::block_at(Slot slot) {
    const SteadyTime deadline = co_await begin_request();
    std::string id = to_string(slot);
    Result<beacon::ChainBlock> block = co_await node_.block(std::move(id), deadline);
    end_request();
    if (!block && block.error().code != ErrorCode::kNotFound) co_return block.error();
    std::optional<beacon::ChainBlock> found;
    if (block && block.value().object.find({"message", "slot"}).as_uint() == slot.value) found = std::move(block).value();
    co_return found;
}

Task<Result<void>> RewardsFetcher::confirm_empty(Slot slot, std::uint64_t slots) {
    for (std::uint64_t back = 1; back <= slots; ++back) {
        if (back >= slot.value) co_return success();  // genesis
        const Result<std::optional<beacon::ChainBlock>> found = co_await block_at(slot - back);
        if (!found) co_return found.error();
        if (found.value()) co_return success();
    }
    co_return failure(ErrorCode::kNotFound, node_.url() + " has no blocks from the time of slot " + to_string(slot));
}

Task<Result<bool>> RewardsFetcher::is_payload_missed(Slot slot, Root payload, std::uint64_t slots) {
    for (Slot later = slot + 1; later <= slot + slots; ++later) {
        const Result<std::optional<beacon::ChainBlock>> found = co_await block_at(later);
        if (!found) co_return found.error();
        if (const std::optional<beacon::ChainBlock>& next = found.value())
            co_return bid_field(*next, "parent_block_hash").as_bytes<Root>() != payload;
    }
    co_return failure(ErrorCode::kNotFound, node_.url() + " has no block after slot " + to_string(slot));
}

Task<Result<void>> RewardsFetcher::add_proposal(beacon::ProposerDuty duty, const std::optional<beacon::ChainBlock>& block,
                                                std::uint64_t slots, BlockIncome& income) {
    if (block && block->object.find({"message", "proposer_index"}).as_uint() != duty.validator_index.value) co_return success();
    ProposalResult proposal{duty.slot, duty.validator_index, block.has_value()};
    // A builder's payload is not our duty.
    if (block && block->fork >= ethereum::ForkName::kGloas && bid_field(*block, "builder_index").as_uint() == kSelfBuiltIndex) {
        const auto payload = bid_field(*block, "block_hash").as_bytes<Root>();
        const Result<bool> missed = co_await is_payload_missed(duty.slot, payload, slots);
        if (!missed) co_return missed.error();
        proposal.payload_missed = missed.value();
    }
    income.proposals.push_back(proposal);
    co_return success();
}

Task<Result<std::int64_t>> RewardsFetcher::proposal_reward(Slot slot, ValidatorIndex proposer) {
    const SteadyTime deadline = co_await begin_request();
    const Result<beacon::BlockReward> reward = co_await node_.block_reward(slot, deadline);
    end_request();
    if (!reward) co_return reward.error();
    if (reward.value().proposer != proposer) {
        co_return failure(ErrorCode::kMalformed,
                          node_.url() + " returned another proposer's reward for slot " + to_string(slot));
    }
    co_return reward.value().total;
}

Task<Result<std::int64_t>> RewardsFetcher::sync_position_reward(Slot slot, ValidatorIndex member, std::int64_t balance) {
    std::vector<ValidatorIndex> indices(1, member);
    const SteadyTime deadline = co_await begin_request();
    const Result<std::vector<beacon::SyncReward>> rewards = co_await node_.sync_rewards(slot, std::move(indices), deadline);
    end_request();
    if (!rewards) co_return rewards.error();
    if (rewards.value().empty() || rewards.value().front().reward / balance < 0) {
        co_return failure(ErrorCode::kMalformed,
                          node_.url() + " returned a sync committee reward that contradicts block " + to_string(slot));
    }
    co_return rewards.value().front().reward / balance;
}

RewardsFetcher::SyncBalance RewardsFetcher::sync_balance(const beacon::ChainBlock& block,
                                                         const std::vector<beacon::SyncDuty>& members) {
    const auto bits = block.object.find({"message", "body", "sync_aggregate", "sync_committee_bits"}).bytes;
    SyncBalance balance;
    for (const beacon::SyncDuty& member : members) {
        std::int64_t sum = 0;
        for (const std::uint64_t position : member.positions) {
            if (position / 8 >= bits.size()) continue;
            sum += (bits[position / 8] & (1U << (position % 8))) != 0 ? 1 : -1;
        }
        balance.push_back(sum);
    }
    return balance;
}

// Each position in the sync committee earns or loses the same amount in every block of an epoch (process_sync_aggregate). So
// one rewards request and the blocks' bits replace a request, and a state for the node to load, in every slot.
Task<FetchedBlocks> RewardsFetcher::blocks(Slot first, std::uint64_t slots, EpochDuties duties) {
    FetchedBlocks fetched;
    SyncBalance total(duties.sync.size());
    std::optional<std::size_t> sample_member;
    Slot sample_slot;
    std::int64_t sample_balance = 0;
    bool has_blocks = false;
    // The genesis block has no proposer.
    for (Slot slot = std::max(first, Slot{1}); slot < first + slots; slot = slot + 1) {
        const auto duty = std::ranges::find(duties.proposals, slot, &beacon::ProposerDuty::slot);
        const bool ours = duty != duties.proposals.end();
        if (!ours && duties.sync.empty()) continue;
        const Result<std::optional<beacon::ChainBlock>> found = co_await block_at(slot);
        if (!found) {
            fetched.error = found.error();
            co_return fetched;
        }
        const std::optional<beacon::ChainBlock>& block = found.value();
        if (!block && !has_blocks) {
            const Result<void> empty = co_await confirm_empty(slot, kEpochsSearched * slots);
            if (!empty) {
                fetched.error = empty.error();
                co_return fetched;
            }
        }
        has_blocks = true;
        if (ours) {
            const Result<void> added = co_await add_proposal(*duty, block, slots, fetched.income);
            if (!added) {
                fetched.error = added.error();
                co_return fetched;
            }
        }
        if (!block) continue;
        const SyncBalance balance = sync_balance(*block, duties.sync);
        for (std::size_t member = 0; member < balance.size(); ++member) {
            total[member] += balance[member];
            if (balance[member] == 0) continue;
            // The last block's state is the most likely to be cached.
            sample_member = member;
            sample_slot = slot;
            sample_balance = balance[member];
        }
    }
    for (ProposalResult& proposal : fetched.income.proposals) {
        if (!proposal.proposed) continue;
        const Result<std::int64_t> reward = co_await proposal_reward(proposal.slot, proposal.validator);
        if (reward) {
            proposal.reward = reward.value();
            continue;
        }
        fetched.error = reward.error();
        if (reward.error().code == ErrorCode::kTimeout) co_return fetched;
    }
    if (sample_member) {
        const ValidatorIndex sampled = duties.sync[*sample_member].validator_index;
        const Result<std::int64_t> unit = co_await sync_position_reward(sample_slot, sampled, sample_balance);
        if (!unit) {
            fetched.error = unit.error();
            co_return fetched;
        }
        for (std::size_t member = 0; member < total.size(); ++member) {
            fetched.income.sync_rewards.push_back({duties.sync[member].validator_index, total[member] * unit.value()});
        }
    }
    fetched.income.complete = !fetched.error;
    co_return fetched;
}

}  // namespace holdfast::instance

// The rewards routes of a simulated node. Paths and responses: beacon-APIs, apis/beacon/rewards. Amounts: consensus-specs,
// altair/beacon-chain.md, get_flag_index_deltas, get_inactivity_penalty_deltas and process_sync_aggregate.
#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include "simulator/node.hpp"
#include "simulator/replies.hpp"

namespace holdfast::sim {
namespace {

constexpr std::int64_t kGweiOfEth = 1'000'000'000;
constexpr std::uint64_t kEthOfEach = 32;
constexpr std::uint64_t kEthMax = 2048;
constexpr std::int64_t kBaseRewardFactor = 64;
constexpr std::int64_t kWeights = 64;                            // of all duties together
constexpr std::array<std::int64_t, 3> kFlagWeights{14, 26, 14};  // source, target, head
constexpr std::int64_t kSyncWeight = 2;
constexpr std::int64_t kProposerWeight = 8;
constexpr std::int64_t kInactivityQuotient = 1 << 24;
constexpr std::uint64_t kCachedStates = 64;

std::int64_t signed_number(std::uint64_t number) { return static_cast<std::int64_t>(number); }

std::int64_t staked_eth(const ChainConfig& config) { return signed_number((config.validators + config.others) * kEthOfEach); }

std::int64_t base_reward_per_eth(const ChainConfig& config) {
    const auto root = static_cast<std::int64_t>(std::sqrt(static_cast<double>(staked_eth(config) * kGweiOfEth)));
    return kGweiOfEth * kBaseRewardFactor / root;
}

// The share of one block in an epoch's base rewards, for duties of this weight.
std::int64_t reward_per_block(const ChainConfig& config, std::int64_t weight) {
    return base_reward_per_eth(config) * staked_eth(config) * weight / kWeights / signed_number(config.slots_per_epoch);
}

std::array<bool, 3> timely_flags(const ChainConfig& config, const Vote& vote) {
    const std::uint64_t distance = vote.distance;
    return {distance > 0 && distance * distance <= config.slots_per_epoch, vote.right_target, vote.right_head && distance == 1};
}

// `state` is at the end of the epoch after the one that is rewarded.
class EpochRewards {
public:
    EpochRewards(const ChainConfig& config, BranchState state) : config_{config}, state_{std::move(state)} {
        const auto active = signed_number(config.validators + config.others_in(state_.epoch - 1));
        attesters_.fill(config.realistic() ? signed_number(state_.others_previous) : active);
        active_ = active;
        if (!config.realistic()) return;
        for (const Vote& vote : *state_.previous) {
            const std::array<bool, 3> flags = timely_flags(config, vote);
            for (std::size_t flag = 0; flag < flags.size(); ++flag) attesters_[flag] += flags[flag] ? 1 : 0;
        }
    }

    // The JSON fields of a row for a validator of `eth` with these flags.
    [[nodiscard]] std::string members(std::uint64_t eth, const std::array<bool, 3>& flags) const {
        const std::int64_t base = signed_number(eth) * base_reward_per_eth(config_);
        std::array<std::int64_t, 3> amounts{};
        for (std::size_t flag = 0; flag < flags.size(); ++flag) {
            const std::int64_t full = base * kFlagWeights[flag];
            if (flags[flag] && !state_.leaking()) amounts[flag] = full * attesters_[flag] / active_ / kWeights;
            if (!flags[flag] && flag != 2) amounts[flag] = -full / kWeights;
        }
        // As if the validator had been offline throughout the leak.
        const std::int64_t leaked = state_.leaking() && !flags[1] ? signed_number(state_.leaked_epochs) : 0;
        return fmt::format(R"("source":"{}","target":"{}","head":"{}","inactivity":"{}")", amounts[0], amounts[1], amounts[2],
                           -signed_number(eth) * kGweiOfEth * leaked / kInactivityQuotient);
    }
    [[nodiscard]] std::array<bool, 3> flags_of(std::uint64_t validator) const {
        return timely_flags(config_, state_.previous->at(validator - config_.first_index));
    }

private:
    const ChainConfig& config_;
    BranchState state_;
    std::array<std::int64_t, 3> attesters_{};
    std::int64_t active_{1};
};

// `rule`: the value of Manner::kFewIdealRewards.
bool lists_ideal_reward(int rule, std::uint64_t eth, const std::set<std::uint64_t>& requested) {
    if ((rule == 1 || rule == 2) && eth > kEthOfEach) return false;
    return (rule != 1 && rule != 3) || requested.contains(eth);
}

net::HttpResponse rewards_reply(bool optimistic, const std::string& data) {
    return json_reply(fmt::format(R"({{"execution_optimistic":{},"finalized":false,"data":{}}})", optimistic, data));
}

void append_row(std::string& list, const std::string& row) { list += (list.empty() ? "" : ",") + row; }

}  // namespace

std::optional<net::HttpResponse> Node::missing_state(Slot slot, bool for_attestations) const {
    const int rule = manners_.of(Quirk::kRewardStates);
    const bool finalized = slot < config().first_slot(head_->state.finality.finalized.epoch);
    const bool pruned = (rule == 1 && finalized) || (rule == 2 && slot + kCachedStates < head_->slot);
    if (!pruned && slot >= world_.chain.genesis().slot && world_.chain.ancestor(*head_, slot).state.current)
        return std::nullopt;
    const int status = manners_.of(Quirk::kNoRewardState);
    // Only Lodestar treats the other routes in the same way.
    const bool own_status = status == 500 || (status > 0 && for_attestations);
    return net::make_error(own_status ? status : 404, "missing state at slot " + to_string(slot));
}

net::HttpResponse Node::attestation_rewards(const net::ServerRequest& request, const std::string& epoch_text) const {
    if (auto refused = no_content_type(request)) return *refused;
    const Result<Epoch> parsed = epoch_up_to(epoch_text, current_epoch());
    if (!parsed) return net::make_error(400, parsed.error().message);
    const Epoch epoch = parsed.value();
    if (epoch + 1 >= current_epoch())
        return net::make_error(404, "Attestation rewards are available after two epoch transitions");
    const auto indices = asked_validators(request.message.body);
    if (!indices) return net::make_error(400, indices.error().message);
    const Slot slot = config().last_slot(epoch + 1);
    if (auto missing = missing_state(slot, true)) return *missing;
    const BranchState state = world_.chain.state_at(world_.chain.ancestor(*head_, slot), epoch + 1);
    const EpochRewards rewards{config(), state};

    std::set<std::uint64_t> balances;
    std::string total;
    for (const std::uint64_t index : indices.value()) {
        const std::uint64_t eth = state.exits->facts(index, slot, false).balance_eth;
        balances.insert(eth);
        const bool active = state.exits->is_active(index, epoch);
        if (!active && manners_.of(Quirk::kOmitsInactive) > 0) continue;
        const std::string members = rewards.members(active ? eth : 0, rewards.flags_of(index));
        append_row(total, fmt::format(R"({{"validator_index":"{}",{}}})", index, members));
    }
    std::string ideal;
    const std::uint64_t largest = config().mainnet ? kEthMax : std::max(kEthOfEach, *balances.rbegin());
    for (std::uint64_t eth = 1; eth <= largest; ++eth) {
        if (!lists_ideal_reward(manners_.of(Quirk::kFewIdealRewards), eth, balances)) continue;
        append_row(ideal,
                   fmt::format(R"({{"effective_balance":"{}000000000",{}}})", eth, rewards.members(eth, {true, true, true})));
    }
    return rewards_reply(is_optimistic(), fmt::format(R"({{"ideal_rewards":[{}],"total_rewards":[{}]}})", ideal, total));
}

// Every block earns the reward of a block with all attestations and sync committee messages.
net::HttpResponse Node::block_reward(const std::string& id) const {
    const Block* const block = block_of(id);
    const Object* const object = block == nullptr ? nullptr : world_.desk.signed_block(block->root);
    if (object == nullptr || block->parent == nullptr)
        return net::make_error(404, "Block not found: no blocks found for " + id);
    if (auto missing = missing_state(block->parent->slot, false)) return *missing;
    const std::int64_t total = reward_per_block(config(), kProposerWeight);
    const std::int64_t sync = total * kSyncWeight / (kWeights - kProposerWeight);
    return rewards_reply(is_optimistic(),
                         fmt::format(R"({{"proposer_index":"{}","total":"{}","attestations":"{}","sync_aggregate":"{}",)"
                                     R"("proposer_slashings":"0","attester_slashings":"0"}})",
                                     object->find({"message", "proposer_index"}).as_uint(), total, total - sync, sync));
}

net::HttpResponse Node::sync_rewards(const net::ServerRequest& request, const std::string& id) const {
    if (auto refused = no_content_type(request)) return *refused;
    const Block* const block = block_of(id);
    const Object* const object = block == nullptr ? nullptr : world_.desk.signed_block(block->root);
    if (object == nullptr || block->parent == nullptr)
        return net::make_error(404, "Block not found: no blocks found for " + id);
    const auto indices = asked_validators(request.message.body);
    if (!indices) return net::make_error(400, indices.error().message);
    if (auto missing = missing_state(block->parent->slot, false)) return *missing;
    const std::int64_t reward = reward_per_block(config(), kSyncWeight) / signed_number(config().sync_committee_size);
    const auto bits = object->find({"message", "body", "sync_aggregate", "sync_committee_bits"}).bytes;
    const std::vector<ValidatorIndex> members = world_.chain.sync_committee(config().epoch_of(block->slot));
    std::map<std::uint64_t, std::int64_t> rewards;
    for (std::size_t position = 0; position < members.size(); ++position) {
        rewards[members[position].value] += (bits[position / 8] & (1U << (position % 8))) != 0 ? reward : -reward;
    }
    std::string rows;
    for (const std::uint64_t index : indices.value()) {
        if (rewards.contains(index))
            append_row(rows, fmt::format(R"({{"validator_index":"{}","reward":"{}"}})", index, rewards[index]));
    }
    return rewards_reply(is_optimistic(), "[" + rows + "]");
}

}  // namespace holdfast::sim

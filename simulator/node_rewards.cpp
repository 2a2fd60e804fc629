// The rewards routes of a simulated node. Paths and responses: beacon-APIs, apis/beacon/rewards.
#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <set>

#include "simulator/node.hpp"
#include "simulator/replies.hpp"
#include "simulator/rewards.hpp"

namespace holdfast::sim {
namespace {

constexpr std::uint64_t kPhase0BalanceMaxEth = 32;
constexpr std::uint64_t kEthMax = 2048;
constexpr std::uint64_t kCachedStates = 64;

std::string json_fields(const AttestationAmounts& amounts) {
    return fmt::format(R"("source":"{}","target":"{}","head":"{}","inactivity":"{}")", amounts.source, amounts.target,
                       amounts.head, amounts.inactivity);
}

// `rule`: the value of Manner::kFewIdealRewards.
bool lists_ideal_reward(int rule, std::uint64_t eth, const std::set<std::uint64_t>& requested) {
    if ((rule == 1 || rule == 2) && eth > kPhase0BalanceMaxEth) return false;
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
    const Slot oldest = std::max(world_.chain.genesis().slot, Slot{faults_.checkpoint_slot});
    if (!pruned && slot >= oldest && world_.chain.ancestor(*head_, slot).state.current) return std::nullopt;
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
        const std::string members = json_fields(rewards.amounts(active ? eth : 0, rewards.flags_of(index)));
        append_row(total, fmt::format(R"({{"validator_index":"{}",{}}})", index, members));
    }
    std::string ideal;
    const std::uint64_t largest = config().mainnet ? kEthMax : std::max(kPhase0BalanceMaxEth, *balances.rbegin());
    for (std::uint64_t eth = 1; eth <= largest; ++eth) {
        if (!lists_ideal_reward(manners_.of(Quirk::kFewIdealRewards), eth, balances)) continue;
        append_row(ideal, fmt::format(R"({{"effective_balance":"{}000000000",{}}})", eth,
                                      json_fields(rewards.amounts(eth, {true, true, true}))));
    }
    return rewards_reply(is_optimistic(), fmt::format(R"({{"ideal_rewards":[{}],"total_rewards":[{}]}})", ideal, total));
}

net::HttpResponse Node::block_reward(const std::string& id) const {
    const Block* const block = block_of(id);
    const Object* const object = block == nullptr ? nullptr : world_.desk.signed_block(block->root);
    if (object == nullptr || block->parent == nullptr)
        return net::make_error(404, "Block not found: no blocks found for " + id);
    if (auto missing = missing_state(block->parent->slot, false)) return *missing;
    const auto [total, sync] = proposer_reward(config());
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
    const auto bits = object->find({"message", "body", "sync_aggregate", "sync_committee_bits"}).bytes;
    const std::vector<ValidatorIndex> members = world_.chain.sync_committee(config().epoch_of(block->slot));
    const std::map<std::uint64_t, std::int64_t> rewards = sync_committee_rewards(config(), members, bits);
    std::string rows;
    for (const std::uint64_t index : indices.value()) {
        if (rewards.contains(index))
            append_row(rows, fmt::format(R"({{"validator_index":"{}","reward":"{}"}})", index, rewards.at(index)));
    }
    return rewards_reply(is_optimistic(), "[" + rows + "]");
}

}  // namespace holdfast::sim

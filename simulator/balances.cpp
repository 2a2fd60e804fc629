#include "simulator/balances.hpp"

#include <algorithm>

#include "simulator/chain.hpp"
#include "simulator/rewards.hpp"

namespace holdfast::sim {

std::int64_t Balances::surplus(const ChainConfig& config, std::uint64_t validator) const {
    const std::int64_t settled = settled_ ? settled_->at(validator - config.first_index) : 0;
    const auto found = std::ranges::lower_bound(in_epoch_, validator, {}, [](const auto& entry) { return entry.first; });
    return settled + (found != in_epoch_.end() && found->first == validator ? found->second : 0);
}

std::uint64_t Balances::gwei(const ChainConfig& config, std::uint64_t validator, std::uint64_t eth) const {
    if (eth == 0) return 0;  // withdrawn in full
    const std::int64_t balance = (static_cast<std::int64_t>(eth) * kGweiOfEth) + surplus(config, validator);
    return static_cast<std::uint64_t>(std::max<std::int64_t>(0, balance));
}

void Balances::add(const ChainConfig& config, const std::map<std::uint64_t, std::int64_t>& amounts) {
    std::map<std::uint64_t, std::int64_t> sums{in_epoch_.begin(), in_epoch_.end()};
    for (const auto& [validator, amount] : amounts) {
        if (config.keyed().contains(validator)) sums[validator] += amount;
    }
    in_epoch_.assign(sums.begin(), sums.end());
}

void Balances::end_epoch(const ChainConfig& config, const BranchState& state) {
    std::vector<std::int64_t> next = settled_ ? *settled_ : std::vector<std::int64_t>(config.validators);
    for (const auto& [validator, amount] : in_epoch_) next.at(validator - config.first_index) += amount;
    const LifeCycle& life = *state.exits->life;
    for (const LifeCycle::TopUp& top_up : life.top_ups()) {
        if (top_up.epoch == state.epoch + 1)
            next.at(top_up.validator - config.first_index) += static_cast<std::int64_t>(top_up.gwei);
    }
    // The attestations before the oldest block are unknown.
    const bool has_rewards = state.epoch > config.epoch_of(config.anchor_slot());
    const EpochRewards rewards{config, state};
    for (std::uint64_t validator = config.first_index; validator < config.keyed().end(); ++validator) {
        std::int64_t& amount = next.at(validator - config.first_index);
        const ValidatorFacts facts = state.exits->facts(validator, config.last_slot(state.epoch), false);
        if (has_rewards && state.exits->is_active(validator, state.epoch - 1))
            amount += rewards.amounts(facts.balance_eth, rewards.flags_of(validator)).total();
        if (life.is_swept(validator, state.epoch + 1))
            amount = std::min(amount, static_cast<std::int64_t>(facts.balance_max_eth() - facts.balance_eth) * kGweiOfEth);
    }
    settled_ = std::make_shared<const std::vector<std::int64_t>>(std::move(next));
    in_epoch_.clear();
}

}  // namespace holdfast::sim

#include "simulator/life_cycle.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "simulator/mainnet_profile.hpp"

namespace holdfast::sim {
namespace {

constexpr std::uint64_t kActivationBalanceEth = 32;
constexpr std::uint64_t kCompoundingBalanceMaxEth = 2048;
constexpr std::uint64_t kScheduledEpochsMax = 1'000'000;
constexpr std::uint64_t kDepositMinGwei = 1'000'000'000;
constexpr std::uint64_t kValidatorsSweptPerEpoch = 512;  // as on mainnet

Result<void> invalid_request(std::uint64_t validator, const std::string& reason) {
    return failure(ErrorCode::kInvalidArgument, "validator " + std::to_string(validator) + " " + reason);
}

std::string_view status_in(const ValidatorFacts& facts, Epoch epoch) {
    if (epoch < facts.activation) return facts.eligibility == kFarFutureEpoch ? "pending_initialized" : "pending_queued";
    if (epoch < facts.exit && facts.slashed) return "active_slashed";
    if (epoch < facts.exit) return facts.exit == kFarFutureEpoch ? "active_ongoing" : "active_exiting";
    if (epoch < facts.withdrawable) return facts.slashed ? "exited_slashed" : "exited_unslashed";
    return facts.balance_eth > 0 ? "withdrawal_possible" : "withdrawal_done";
}

}  // namespace

std::uint64_t ValidatorFacts::balance_max_eth() const {
    return compounding ? kCompoundingBalanceMaxEth : kActivationBalanceEth;
}

LifeCycle::LifeCycle(ChainConfig config) : config_{std::move(config)} {
    const auto set = [this](IndexRange range, const Record& initial) {
        for (std::uint64_t validator = range.first; validator < range.end(); ++validator) records_[validator] = initial;
    };
    set(config_.undeposited, {std::nullopt, kFarFutureEpoch, kFarFutureEpoch, {}});
    set(config_.queued, {config_.anchor_slot(), kFarFutureEpoch, kFarFutureEpoch, {}});
    set(config_.exited, {.exit = {Epoch{0}}});
}

LifeCycle::Record LifeCycle::record(std::uint64_t validator) const {
    const auto found = records_.find(validator);
    return found == records_.end() ? Record{} : found->second;
}

Result<void> LifeCycle::check_request(std::uint64_t validator, Slot now, std::optional<Epoch> epoch) const {
    if (!config_.keyed().contains(validator)) return invalid_request(validator, "has no key");
    const Epoch first = config_.epoch_of(now) + 2;
    const Epoch last = first + kScheduledEpochsMax;
    if (!epoch || (*epoch >= first && *epoch <= last)) return success();
    return failure(ErrorCode::kInvalidArgument, "epoch must be a number from " + to_string(first) + " to " + to_string(last));
}

Result<void> LifeCycle::check_ongoing(std::uint64_t validator, Slot now) const {
    const Record found = record(validator);
    if (found.activation.epoch > config_.epoch_of(now)) return invalid_request(validator, "is not active");
    if (found.exit.epoch != kFarFutureEpoch) return invalid_request(validator, "has already initiated its exit");
    return success();
}

Result<void> LifeCycle::deposit(std::uint64_t validator, Slot now) {
    HOLDFAST_TRY(check_request(validator, now, std::nullopt));
    if (record(validator).deposit) return invalid_request(validator, "already has a deposit");
    records_[validator].deposit = now + 1;
    return success();
}

Result<void> LifeCycle::activate(std::uint64_t validator, Slot now, std::optional<Epoch> epoch) {
    HOLDFAST_TRY(check_request(validator, now, epoch));
    Record changed = record(validator);
    if (!changed.deposit || changed.registered != kFarFutureEpoch) return invalid_request(validator, "has no queued deposit");
    changed.registered = config_.epoch_of(now) + 1;
    changed.eligibility = epoch ? changed.registered : changed.registered + 1;
    if (epoch) changed.activation = {*epoch, now + 1};
    records_[validator] = changed;
    return success();
}

Result<void> LifeCycle::exit(std::uint64_t validator, Slot now, std::optional<Epoch> epoch) {
    HOLDFAST_TRY(check_request(validator, now, epoch));
    HOLDFAST_TRY(check_ongoing(validator, now));
    records_[validator].exit = {epoch.value_or(config_.epoch_of(now + 1) + 1 + kMaxSeedLookahead), now + 1};
    return success();
}

Result<void> LifeCycle::consolidate(std::uint64_t source, std::uint64_t target, Slot now, std::optional<Epoch> epoch) {
    if (source == target) return invalid_request(source, "cannot be its own target");
    HOLDFAST_TRY(check_request(target, now, epoch));
    HOLDFAST_TRY(check_ongoing(target, now));
    HOLDFAST_TRY(exit(source, now, epoch));
    records_[source].target = target;
    return success();
}

Result<void> LifeCycle::top_up(std::uint64_t validator, std::uint64_t gwei, Slot now, std::optional<Epoch> epoch) {
    HOLDFAST_TRY(check_request(validator, now, epoch));
    if (record(validator).registered > config_.epoch_of(now)) return invalid_request(validator, "is not in the registry");
    if (gwei < kDepositMinGwei || gwei > kCompoundingBalanceMaxEth * kDepositMinGwei)
        return failure(ErrorCode::kInvalidArgument, "gwei must be an amount from 1 to 2,048 ETH");
    top_ups_.push_back({validator, gwei, now + 1, epoch.value_or(config_.epoch_of(now) + 2)});
    return success();
}

Result<void> LifeCycle::sweep(std::uint64_t validator, Slot now, std::optional<Epoch> epoch) {
    HOLDFAST_TRY(check_request(validator, now, epoch));
    sweeps_.emplace(validator, epoch.value_or(config_.epoch_of(now) + 1));
    return success();
}

bool LifeCycle::is_swept(std::uint64_t validator, Epoch epoch) const {
    return epoch.value % kSweepEpochs == validator / kValidatorsSweptPerEpoch % kSweepEpochs ||
           sweeps_.contains({validator, epoch});
}

// The transition into the block's epoch has finalized the checkpoint.
void LifeCycle::on_block(Slot slot, Epoch finalized) {
    for (auto& [validator, one] : records_) {
        if (one.activation.epoch == kFarFutureEpoch && one.eligibility <= finalized)
            one.activation = {config_.epoch_of(slot) + kMaxSeedLookahead, slot};
    }
}

// A target is not exiting when it is named, so the recursion ends.
std::uint64_t LifeCycle::staked_eth(std::uint64_t validator, Epoch epoch) const {
    std::uint64_t eth = effective_balance_eth(config_, validator);
    for (const auto& [source, one] : records_) {
        if (one.target == validator && one.exit.epoch + kWithdrawabilityDelay <= epoch) eth += staked_eth(source, epoch);
    }
    return std::min(eth, kCompoundingBalanceMaxEth);
}

ValidatorFacts LifeCycle::facts(std::uint64_t validator, Slot slot, std::optional<Epoch> signed_exit, bool slashed) const {
    const Epoch epoch = config_.epoch_of(slot);
    const Record found = record(validator);
    const auto names_it = [&](const auto& entry) {
        return entry.second.target == validator && entry.second.exit.known <= slot;
    };
    ValidatorFacts result;
    result.eligibility = found.eligibility <= epoch ? found.eligibility : kFarFutureEpoch;
    result.activation = found.activation.in_state(slot);
    result.exit = std::min(found.exit.in_state(slot), signed_exit.value_or(kFarFutureEpoch));
    result.balance_eth = staked_eth(validator, epoch);
    result.compounding = result.balance_eth > kActivationBalanceEth || std::ranges::any_of(records_, names_it);
    result.slashed = slashed;
    if (result.exit != kFarFutureEpoch) {
        result.withdrawable = result.exit + kWithdrawabilityDelay;
        if (epoch >= result.withdrawable + (found.target ? 0 : kSweepEpochs)) result.balance_eth = 0;
    }
    if (found.registered <= epoch) result.status = status_in(result, epoch);
    return result;
}

std::vector<std::uint64_t> LifeCycle::pending_deposits(Slot slot) const {
    std::vector<std::uint64_t> queue;
    for (const auto& [validator, one] : records_) {
        if (one.deposit && *one.deposit <= slot && config_.epoch_of(slot) < one.registered) queue.push_back(validator);
    }
    std::ranges::stable_sort(queue, {}, [this](std::uint64_t validator) { return record(validator).deposit; });
    return queue;
}

std::vector<std::uint64_t> LifeCycle::pending_consolidations(Slot slot) const {
    std::vector<std::uint64_t> queue;
    for (const auto& [source, one] : records_) {
        if (one.target && one.exit.known <= slot && config_.epoch_of(slot) < one.exit.epoch + kWithdrawabilityDelay)
            queue.push_back(source);
    }
    std::ranges::stable_sort(queue, {}, [this](std::uint64_t source) { return record(source).exit.known; });
    return queue;
}

}  // namespace holdfast::sim

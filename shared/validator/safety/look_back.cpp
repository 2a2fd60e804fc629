#include "shared/validator/safety/look_back.hpp"

#include <algorithm>
#include <cmath>
#include <string_view>

namespace holdfast::validator {

namespace {

constexpr double kEth = 1e9;
constexpr std::uint64_t kActivationBalance = 32'000'000'000;
constexpr double kCompoundingBalanceMax = 2048 * kEth;
constexpr double kDepositMin = kEth;

// Shares of the base reward.
constexpr double kAttestationShare = 54.0 / 64;
constexpr double kPenaltyShare = 40.0 / 64;
constexpr double kProposerShare = 8.0 / 64;
constexpr double kSyncShare = 2.0 / 64;

// The total stake of any public network is in this range: from the minimum for a genesis to twice all ether.
constexpr double kStakeMin = 0x1p19 * kEth;
constexpr double kStakeMax = 0x1p28 * kEth;
// The total stake changes by less than this factor during an absence.
constexpr double kStakeDrift = 2;
// Our own duties that a baseline may lack: it can be from the previous epoch, which still lacks two epochs' rewards, and we may
// sign until the end of the next one.
constexpr double kUnpaidEpochs = 5;
// A block after empty slots earns their attestations too, in up to eight aggregates.
constexpr double kSlotsPerBlockMax = 8;

double as_real(std::uint64_t number) { return static_cast<double>(number); }

bool is_compounding(const beacon::Validator& validator) {
    return validator.withdrawal_credentials && validator.withdrawal_credentials->bytes[0] == 2;
}

// Bounds of the amounts per epoch, in Gwei.
struct EpochAmounts {
    double penalty_min;
    double penalty_max;
    double attestation_max;
    double sync_seat_max;
    double block_max;  // for one block
};

// Rewards depend on the total stake, which no small response contains. A reported penalty reveals it.
EpochAmounts epoch_amounts(const AbsentValidator& absence, double effective_min, double effective_max,
                           const RewardRules& rules) {
    const double factor = as_real(rules.base_reward_factor);
    double stake_min = kStakeMin;
    double stake_max = kStakeMax;
    double leak = 0;
    if (absence.penalty) {
        const double base_reward = -static_cast<double>(absence.penalty->source + absence.penalty->target) / kPenaltyShare;
        const double stake = std::pow(effective_max * factor / base_reward, 2);
        stake_min = stake / kStakeDrift;
        stake_max = stake * kStakeDrift;
        leak = std::abs(static_cast<double>(absence.penalty->inactivity));
    }
    const double base_min = effective_min * factor / std::sqrt(stake_max);
    const double base_max = effective_max * factor / std::sqrt(stake_min);
    const double network_max = factor * std::sqrt(stake_max);
    return {.penalty_min = base_min * kPenaltyShare,
            .penalty_max = (base_max * kPenaltyShare) + leak,
            .attestation_max = base_max * kAttestationShare,
            .sync_seat_max = network_max * kSyncShare / as_real(rules.sync_committee_size),
            .block_max = network_max * kProposerShare / as_real(rules.slots_per_epoch) * kSlotsPerBlockMax};
}

enum class Excess : std::uint8_t { kNone, kRewardsOrSweptDeposit, kRewards };

// What the balance has beyond an idle validator's, unless a deposit explains it.
Excess excess_of(const AbsentValidator& absence, const beacon::Validator& validator, Epoch epoch, const RewardRules& rules) {
    if (!absence.baseline || !absence.is_comparable() || !validator.attests()) return Excess::kNone;
    const Baseline& baseline = *absence.baseline;
    const auto [effective_min, effective_max] = std::minmax(baseline.effective_balance, validator.effective_balance);
    const Epoch idle_after = std::max({absence.since, baseline.epoch, validator.activates.value_or(Epoch{})});
    if (effective_min == Gwei{} || epoch <= idle_after + 2) return Excess::kNone;
    const EpochAmounts amounts = epoch_amounts(absence, as_real(effective_min.value), as_real(effective_max.value), rules);
    const double before = as_real(baseline.balance.value);
    const double balance = as_real(validator.balance.value);

    // Withdrawals only lower a balance, so they need not be known.
    const double own = (kUnpaidEpochs * (amounts.attestation_max + (baseline.sync_seats * amounts.sync_seat_max))) +
                       (baseline.proposals * amounts.block_max) + as_real(baseline.queued.value);
    const double gain_max = own - (as_real(epoch - idle_after - 2) * amounts.penalty_min);
    if (balance <= before + gain_max) return Excess::kNone;

    // Past deposits and consolidations are in states that nodes have pruned, but each adds at least kDepositMin.
    const double epochs = as_real(epoch - baseline.epoch) + kUnpaidEpochs;
    const double sync_epochs = std::min(epochs, as_real(rules.sync_period_epochs)) * std::max(1U, baseline.sync_seats);
    const double loss_max = (epochs * amounts.penalty_max) + (sync_epochs * amounts.sync_seat_max);
    if (balance >= before + kDepositMin - loss_max) return Excess::kNone;

    // A sweep may have withdrawn most of such a deposit.
    const auto was_swept_to = [&](double limit) {
        return balance >= limit - loss_max && balance <= limit + std::max(0.0, gain_max);
    };
    const bool may_be_swept = (!baseline.compounding && was_swept_to(as_real(kActivationBalance))) ||
                              (is_compounding(validator) && was_swept_to(kCompoundingBalanceMax));
    return may_be_swept ? Excess::kRewardsOrSweptDeposit : Excess::kRewards;
}

}  // namespace

Baseline next_baseline(const Baseline* previous, const beacon::Validator& validator, Epoch epoch) {
    Baseline baseline{.epoch = epoch,
                      .duties_until = epoch,
                      .balance = validator.balance,
                      .effective_balance = validator.effective_balance,
                      .compounding = is_compounding(validator)};
    if (previous == nullptr) return baseline;
    if (baseline.compounding && !previous->compounding) {
        baseline.queued.value = previous->balance.value - std::min(previous->balance.value, kActivationBalance);
    } else if (baseline.balance < previous->balance + previous->queued.value) {
        baseline.queued = previous->queued;
    }
    return baseline;
}

RewardRules RewardRules::of(const ethereum::ChainSpec& spec) {
    const auto read = [&spec](std::string_view name, std::uint64_t& into) {
        const Result<std::uint64_t> value = spec.number(name);
        if (value && value.value() > 0) into = value.value();
    };
    RewardRules rules{.slots_per_epoch = spec.slots_per_epoch()};
    read("BASE_REWARD_FACTOR", rules.base_reward_factor);
    read("SYNC_COMMITTEE_SIZE", rules.sync_committee_size);
    read("EPOCHS_PER_SYNC_COMMITTEE_PERIOD", rules.sync_period_epochs);
    return rules;
}

std::vector<Epoch> epochs_to_sample(Epoch since, Epoch now) {
    std::vector<Epoch> epochs;
    if (now <= since + 2) return epochs;
    const Epoch newest = now - 2;
    for (std::uint64_t age = 0; age < newest - since; age = std::max<std::uint64_t>(1, 2 * age)) epochs.push_back(newest - age);
    return epochs;
}

bool balance_shows_client(const AbsentValidator& absence, const beacon::Validator& validator, Epoch epoch,
                          const RewardRules& rules) {
    return excess_of(absence, validator, epoch, rules) == Excess::kRewards;
}

bool balance_shows_client_or_sweep(const AbsentValidator& absence, const beacon::Validator& validator, Epoch epoch,
                                   const RewardRules& rules) {
    return excess_of(absence, validator, epoch, rules) != Excess::kNone;
}

bool balance_shows_idle(const AbsentValidator& absence, const beacon::Validator& validator, Epoch epoch,
                        const RewardRules& rules) {
    if (!absence.baseline || !absence.is_comparable() || epoch <= absence.baseline->epoch) return false;
    const Baseline& baseline = *absence.baseline;
    const auto [effective_min, effective_max] = std::minmax(baseline.effective_balance, validator.effective_balance);
    if (effective_min == Gwei{}) return false;
    const EpochAmounts amounts = epoch_amounts(absence, as_real(effective_min.value), as_real(effective_max.value), rules);
    const double epochs = as_real(epoch - baseline.epoch);
    // Half of the penalties leave room for our own last rewards.
    const auto has_fallen_from = [&](double start) {
        const double loss = start - as_real(validator.balance.value);
        return loss >= epochs * amounts.penalty_min / 2 && loss <= (epochs + kUnpaidEpochs) * amounts.penalty_max;
    };
    const double before = as_real(baseline.balance.value);
    const double sweep_limit = baseline.compounding ? kCompoundingBalanceMax : as_real(kActivationBalance);
    return has_fallen_from(before) || (before > sweep_limit && has_fallen_from(sweep_limit));
}

}  // namespace holdfast::validator

#include "simulator/exits.hpp"

#include <algorithm>

namespace holdfast::sim {
namespace {

constexpr std::uint64_t kIncrement = 1'000'000'000;

// get_balance_churn_limit, with MIN_PER_EPOCH_CHURN_LIMIT_ELECTRA and CHURN_LIMIT_QUOTIENT
std::uint64_t churn_of(const ChainConfig& config) {
    const bool minimal = config.preset == "minimal";
    const std::uint64_t least = (minimal ? 64U : 128U) * kIncrement;
    const std::uint64_t churn = std::max(least, (config.validators + config.others) * kBalanceGwei / (minimal ? 32U : 65'536U));
    return churn - churn % kIncrement;
}

}  // namespace

std::optional<Epoch> ExitQueue::exit_of(std::uint64_t validator) const {
    const auto found = exits.find(validator);
    const Epoch exit = std::min(life->record(validator).exit.epoch, found == exits.end() ? kFarFutureEpoch : found->second);
    return exit == kFarFutureEpoch ? std::nullopt : std::optional{exit};
}

bool ExitQueue::is_active(std::uint64_t validator, Epoch epoch) const {
    return life->record(validator).activation.epoch <= epoch && epoch < exit_of(validator).value_or(kFarFutureEpoch);
}

std::set<std::uint64_t> ExitQueue::inactive_in(Epoch epoch) const {
    std::set<std::uint64_t> all;
    for (const auto& [validator, exit] : exits) all.insert(validator);
    for (const auto& [validator, record] : life->records()) all.insert(validator);
    std::erase_if(all, [&](std::uint64_t validator) { return is_active(validator, epoch); });
    return all;
}

ValidatorFacts ExitQueue::facts(std::uint64_t validator, Slot slot, bool slashed) const {
    const auto found = exits.find(validator);
    return life->facts(validator, slot, found == exits.end() ? std::nullopt : std::optional{found->second}, slashed);
}

void ExitQueue::initiate(const ChainConfig& config, std::uint64_t validator, Epoch now) {
    if (exits.contains(validator)) return;
    const std::uint64_t churn = churn_of(config);
    const Epoch soonest = std::max(earliest, now + 1 + kMaxSeedLookahead);
    if (earliest < soonest) left_gwei = churn;
    earliest = soonest;
    if (kBalanceGwei > left_gwei) {
        const std::uint64_t more = (kBalanceGwei - left_gwei - 1) / churn + 1;
        earliest = earliest + more;
        left_gwei += more * churn;
    }
    left_gwei -= kBalanceGwei;
    exits.emplace(validator, earliest);
}

std::optional<std::string_view> ExitPool::fault_of(const ethereum::VoluntaryExit& exit, const ChainConfig& config,
                                                   const ExitQueue& queue, Epoch now) const {
    const std::uint64_t validator = exit.validator_index.value;
    if (!config.keyed().contains(validator)) return "validator index out of range";
    if (!queue.is_active(validator, now)) return "validator is not active";
    if (queue.exit_of(validator)) return "validator has already initiated exit";
    if (now < exit.epoch) return "voluntary exit epoch is in the future";
    if (now < queue.life->record(validator).activation.epoch + kShardCommitteePeriod)
        return "validator has not been active long enough";
    if (withdrawals_.contains(validator)) return "validator has pending partial withdrawals";
    return std::nullopt;
}

std::vector<ethereum::SignedVoluntaryExit> ExitPool::waiting(const ExitQueue& queue) const {
    std::vector<ethereum::SignedVoluntaryExit> all;
    for (const auto& [validator, exit] : waiting_) {
        if (!queue.exit_of(validator)) all.push_back(exit);
    }
    return all;
}

}  // namespace holdfast::sim

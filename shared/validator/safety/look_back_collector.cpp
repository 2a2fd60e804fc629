#include "shared/validator/safety/look_back_collector.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>

namespace holdfast::validator {

namespace {

// Each request for rewards makes the node load a past state.
constexpr std::size_t kRewardsPerRequest = 10'000;
constexpr Duration kRewardsTimeout = std::chrono::seconds{30};
constexpr std::size_t kBalancesPerRequest = 1000;

template <class T>
std::span<T> batch_at(std::span<T> all, std::size_t first, std::size_t size) {
    return all.subspan(first, std::min(size, all.size() - first));
}

std::string since_last_use(const AbsentValidator& absence) {
    return ", although this installation has not used it since epoch " + to_string(absence.since);
}

}  // namespace

LookBackCollector::LookBackCollector(Clock& clock, beacon::BeaconNodes& nodes, Duration call_timeout,
                                     std::vector<AbsentValidator> absences, Slot now)
    : clock_{clock},
      nodes_{nodes},
      call_timeout_{call_timeout},
      absences_{std::move(absences)},
      epoch_{nodes.spec().epoch_of(now)} {
    // An earlier state lacks the penalties that the comparison expects.
    for (const beacon::NodeState& node : nodes.states()) {
        if (node.fitness == beacon::Fitness::kFit && nodes.spec().epoch_of(node.head_slot) >= epoch_)
            sources_.push_back({node.index});
    }
}

Task<Result<LookBackResult>> LookBackCollector::run() {
    if (sources_.empty()) co_return failure(ErrorCode::kUnavailable, "no beacon node has a block of this epoch");
    const ethereum::ChainSpec spec = nodes_.spec();
    // Slow nodes must not prolong the wait.
    const SteadyTime rewards_until = clock_.steady() + spec.slot_duration() * spec.slots_per_epoch();
    const std::span<AbsentValidator> all{absences_};
    Epoch oldest = epoch_;
    for (const AbsentValidator& absence : all) oldest = std::min(oldest, absence.since);
    const std::vector<Epoch> epochs = epochs_to_sample(oldest, epoch_);
    for (const Epoch epoch : epochs) {
        for (std::size_t first = 0; first < all.size(); first += kRewardsPerRequest) {
            if (clock_.steady() >= rewards_until || std::ranges::none_of(sources_, &Source::serves_rewards)) break;
            co_await check_rewards(epoch, batch_at(all, first, kRewardsPerRequest));
        }
    }
    // The other client was running in the sampled epochs, and did not attest with these keys.
    for (const AbsentValidator& absence : all) {
        if (absence.penalty && !result_.signs.empty()) result_.idle.insert(absence.key);
    }
    for (std::size_t first = 0; first < all.size(); first += kBalancesPerRequest) {
        const bool checked = co_await check_balances(batch_at(all, first, kBalancesPerRequest));
        if (!checked) co_return failure(ErrorCode::kUnavailable, "no beacon node reports the validators' balances");
    }
    if (signs_unless_swept_.size() > 1) result_.signs.merge(signs_unless_swept_);
    co_return std::move(result_);
}

Task<void> LookBackCollector::check_rewards(Epoch epoch, std::span<AbsentValidator> batch) {
    std::unordered_map<std::uint64_t, std::pair<AbsentValidator*, SignTally>> open;
    std::vector<ValidatorIndex> indices;
    for (AbsentValidator& absence : batch) {
        if (absence.since >= epoch || result_.signs.contains(absence.key)) continue;
        open.try_emplace(absence.index.value, &absence, SignTally{});
        indices.push_back(absence.index);
    }
    if (open.empty()) co_return;
    for (Source& source : sources_) {
        if (!source.serves_rewards) continue;
        std::vector<ValidatorIndex> request = indices;
        const Result<beacon::AttestationRewards> rewards =
            co_await nodes_.node(source.node).attestation_rewards(epoch, std::move(request), clock_.steady() + kRewardsTimeout);
        source.serves_rewards = rewards.has_value();
        if (!rewards) continue;
        result_.has_rewards = true;
        for (const beacon::AttestationReward& reward : rewards.value().total) {
            auto& [absence, tally] = open.at(reward.validator.value);
            tally.add(is_rewarded(reward));
            if (is_penalized(reward) && !absence->penalty) absence->penalty = reward;
        }
    }
    for (const auto& [index, entry] : open) {
        const auto& [absence, tally] = entry;
        if (!tally.is_sign()) continue;
        result_.signs.emplace(absence->key, "validator " + std::to_string(index) + " earned an attestation reward in epoch " +
                                                to_string(epoch) + since_last_use(*absence));
    }
}

Task<bool> LookBackCollector::check_balances(std::span<const AbsentValidator> batch) {
    struct Tallies {
        const AbsentValidator* absence;
        SignTally client{};
        SignTally client_or_sweep{};
    };
    std::unordered_map<PublicKey, Tallies> open;
    std::vector<PublicKey> keys;
    for (const AbsentValidator& absence : batch) {
        if (!absence.is_comparable() || result_.signs.contains(absence.key)) continue;
        open.try_emplace(absence.key, &absence);
        keys.push_back(absence.key);
    }
    if (open.empty()) co_return true;
    const RewardRules rules = RewardRules::of(nodes_.spec());
    for (Source& source : sources_) {
        if (!source.serves_balances) continue;
        std::vector<PublicKey> request = keys;
        const Result<std::vector<beacon::Validator>> validators =
            co_await nodes_.node(source.node).validators(std::move(request), clock_.steady() + call_timeout_);
        source.serves_balances = validators && validators.value().size() == keys.size();
        if (!source.serves_balances) continue;
        for (const beacon::Validator& validator : validators.value()) {
            auto& [absence, client, client_or_sweep] = open.at(validator.key);
            client.add(balance_shows_client(*absence, validator, epoch_, rules));
            client_or_sweep.add(balance_shows_client_or_sweep(*absence, validator, epoch_, rules));
            if (balance_shows_idle(*absence, validator, epoch_, rules)) result_.idle.insert(validator.key);
        }
    }
    for (const auto& [key, entry] : open) {
        const auto& [absence, client, client_or_sweep] = entry;
        if (!client.is_sign() && !client_or_sweep.is_sign()) continue;
        std::map<PublicKey, std::string>& signs = client.is_sign() ? result_.signs : signs_unless_swept_;
        signs.emplace(key, "the balance of validator " + to_string(absence->index) + " shows that it has attested" +
                               since_last_use(*absence));
    }
    co_return std::ranges::any_of(sources_, &Source::serves_balances);
}

}  // namespace holdfast::validator

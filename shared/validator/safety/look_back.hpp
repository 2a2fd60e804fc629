// Whether another client has attested for a validator while this installation was absent (invariant S3). Pure.
// Amounts: consensus-specs, altair/beacon-chain.md (rewards and penalties) and electra/beacon-chain.md (deposits, withdrawals).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "shared/beacon/messages/chain_types.hpp"
#include "shared/beacon/messages/rewards.hpp"
#include "shared/ethereum/chain_spec.hpp"

namespace holdfast::validator {

// A validator's balance while it was ours alone, and what it could still gain without another client.
struct Baseline {
    Epoch epoch{};         // of the state, or the one after it
    Epoch duties_until{};  // `proposals` and `sync_seats` cover the epochs up to this one
    Gwei balance{};
    Gwei effective_balance{};
    Gwei queued{};  // the excess balance that a switch to compounding credentials has put into the deposit queue
    std::uint32_t proposals{0};
    std::uint32_t sync_seats{0};
    bool compounding{false};

    friend bool operator==(const Baseline&, const Baseline&) = default;
};

// The baseline of `validator` in `epoch`, without its duties. `previous` may be null.
[[nodiscard]] Baseline next_baseline(const Baseline* previous, const beacon::Validator& validator, Epoch epoch);

// A validator that this installation has not used for a long time.
struct AbsentValidator {
    PublicKey key{};
    ValidatorIndex index{};
    Epoch since{};         // the last epoch in which it attested here, or was known to be idle
    Epoch signed_until{};  // no block or sync committee message of ours is later
    std::optional<Baseline> baseline{};
    std::optional<beacon::AttestationReward> penalty{};  // for a recent epoch, if a node has reported one

    // The other instance may have signed long after this one took the baseline.
    [[nodiscard]] bool is_comparable() const { return baseline && signed_until <= baseline->duties_until; }
};

// The chain's constants that the comparison needs.
struct RewardRules {
    std::uint64_t base_reward_factor{64};
    std::uint64_t slots_per_epoch{32};
    std::uint64_t sync_committee_size{512};
    std::uint64_t sync_period_epochs{256};

    [[nodiscard]] static RewardRules of(const ethereum::ChainSpec& spec);
};

// The epochs after `since` whose rewards are requested, newest first. The gaps double, because each needs a past state.
[[nodiscard]] std::vector<Epoch> epochs_to_sample(Epoch since, Epoch now);
[[nodiscard]] inline bool is_rewarded(const beacon::AttestationReward& reward) {
    return reward.source > 0 || reward.target > 0;
}
[[nodiscard]] inline bool is_penalized(const beacon::AttestationReward& reward) {
    return reward.source < 0 && reward.target < 0;
}

// Whether the balance in a state of `epoch` is higher than an idle validator's can be, and no deposit or consolidation explains
// it. False without a comparable baseline.
[[nodiscard]] bool balance_shows_client(const AbsentValidator& absence, const beacon::Validator& validator, Epoch epoch,
                                        const RewardRules& rules);

// The same, but also true if a deposit that a sweep has withdrawn would explain it. That is unlikely for several validators.
[[nodiscard]] bool balance_shows_client_or_sweep(const AbsentValidator& absence, const beacon::Validator& validator,
                                                 Epoch epoch, const RewardRules& rules);

// Whether that balance has fallen as only an idle validator's does. Many balances show neither this nor a client.
[[nodiscard]] bool balance_shows_idle(const AbsentValidator& absence, const beacon::Validator& validator, Epoch epoch,
                                      const RewardRules& rules);

// The nodes' responses to one question. As with other evidence, one node suffices unless another one denies it.
struct SignTally {
    std::size_t shown{0};
    std::size_t denied{0};

    void add(bool shows) { ++(shows ? shown : denied); }
    [[nodiscard]] bool is_sign() const { return shown > 1 || (shown == 1 && denied == 0); }
};

}  // namespace holdfast::validator

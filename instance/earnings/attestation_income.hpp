// Turns a beacon node's attestation rewards into each validator's income and missed amount. Pure.
// Specification: consensus-specs, altair/beacon-chain.md, get_flag_index_deltas and get_inactivity_penalty_deltas.
#pragma once

#include <optional>
#include <vector>

#include "instance/earnings/record.hpp"
#include "shared/base/types.hpp"
#include "shared/beacon/messages/chain_types.hpp"
#include "shared/beacon/messages/rewards.hpp"
#include "shared/validator/reports/participation.hpp"

namespace holdfast::instance {

inline constexpr double kSourceWeight = 14;
inline constexpr double kTargetWeight = 26;
inline constexpr double kHeadWeight = 14;

// A loaded key that is, or was, an active validator, whether or not it may sign.
struct TrackedValidator {
    ValidatorIndex index;
    Gwei effective_balance;
    Epoch first{};               // the first epoch that counts: it was active, and its key was loaded
    Epoch end{kFarFutureEpoch};  // the first epoch without attestation rewards or penalties

    [[nodiscard]] bool eligible(Epoch epoch) const { return first <= epoch && epoch < end; }
};

// Nothing while no activation epoch is set. `loaded`: the first epoch in which the instance had the key.
[[nodiscard]] std::optional<TrackedValidator> track(const beacon::Validator& validator, Epoch loaded);

// The income is the node's own figure. The missed amount needs the ideal reward: the node's row for the validator's effective
// balance, else its highest row scaled to that balance, else what our other validators earned per ETH, else an estimate from
// the base reward and the participation in `network` (full participation if that is empty).
[[nodiscard]] AttestationIncome attestation_income(Epoch epoch, const std::vector<TrackedValidator>& validators,
                                                   const beacon::AttestationRewards& rewards,
                                                   const validator::AttestationCounts& network);

}  // namespace holdfast::instance

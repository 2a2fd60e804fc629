// Consensus rewards and penalties, in Gwei. Paths and fields: ethereum/beacon-APIs, apis/beacon/rewards.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"

namespace holdfast::beacon {

// What a correct and timely attestation earned at this effective balance.
struct IdealReward {
    Gwei effective_balance;
    std::int64_t source{0};
    std::int64_t target{0};
    std::int64_t head{0};
};

// What a validator's attestation earned; penalties are negative.
struct AttestationReward {
    ValidatorIndex validator;
    std::int64_t source{0};
    std::int64_t target{0};
    std::int64_t head{0};
    std::int64_t inactivity{0};
};

// POST /eth/v1/beacon/rewards/attestations/{epoch}
struct AttestationRewards {
    std::vector<IdealReward> ideal;        // clients list different balances, and possibly none
    std::vector<AttestationReward> total;  // an inactive validator is omitted or has zeros
};

// GET /eth/v1/beacon/rewards/blocks/{block_id}
struct BlockReward {
    ValidatorIndex proposer;
    std::int64_t total{0};
};

// POST /eth/v1/beacon/rewards/sync_committee/{block_id}: for all of a member's positions together.
struct SyncReward {
    ValidatorIndex validator;
    std::int64_t reward{0};
};

// Decodes the responses of the rewards routes. One that is marked optimistic is kUnavailable. Pure.

// kMalformed also for a validator that is not in `requested` or appears twice.
[[nodiscard]] Result<AttestationRewards> decode_attestation_rewards(std::string_view body,
                                                                    const std::vector<ValidatorIndex>& requested);
[[nodiscard]] Result<std::vector<SyncReward>> decode_sync_rewards(std::string_view body,
                                                                  const std::vector<ValidatorIndex>& requested);
[[nodiscard]] Result<BlockReward> decode_block_reward(std::string_view body);

}  // namespace holdfast::beacon

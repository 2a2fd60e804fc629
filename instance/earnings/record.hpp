// The data that is recorded for an epoch and read back for a period. Amounts are in Gwei.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "instance/earnings/income.hpp"
#include "shared/base/types.hpp"
#include "shared/beacon/messages/rewards.hpp"
#include "shared/page/number_text.hpp"
#include "shared/validator/reports/participation.hpp"

namespace holdfast::instance {

// A day on mainnet.
inline constexpr std::uint64_t kEpochsPerDay = 225;

// The attestations of all our validators in one epoch, from the rewards API.
struct AttestationTotals {
    std::uint64_t due{0};
    std::uint64_t included{0};  // with a timely source or target
    std::uint64_t source{0};
    std::uint64_t target{0};
    std::uint64_t head{0};
    std::uint64_t head_unknown{0};  // see AttestationResult::head
    std::int64_t reward{0};
    // What correct and timely attestations would have earned.
    std::int64_t ideal_source{0};
    std::int64_t ideal_target{0};
    std::int64_t ideal_head{0};

    [[nodiscard]] std::int64_t ideal() const { return ideal_source + ideal_target + ideal_head; }
    friend bool operator==(const AttestationTotals&, const AttestationTotals&) = default;
};

struct AttestationIncome {
    struct Row {
        ValidatorIndex validator;
        AttestationResult result;
    };
    AttestationTotals totals;
    std::vector<Row> validators;
};

// Our validators' income from the blocks of one epoch.
struct BlockIncome {
    std::vector<ProposalResult> proposals;
    std::vector<beacon::SyncReward> sync_rewards;
    bool complete{false};  // false: some amounts are missing
};

struct EpochRecord {
    Epoch epoch;
    // Counted in blocks while the instance was running; zero otherwise. `ours` covers the keys that were allowed to sign.
    validator::AttestationCounts ours{};
    validator::AttestationCounts all{};
    // Only in records from before schema version 1: the estimated ideal reward of one attestation, in thousandths of a Gwei.
    std::uint64_t value{0};
    std::uint64_t uncounted{0};  // active validators that are not in `ours`

    std::optional<AttestationTotals> attestations{};
    bool blocks_complete{false};
    std::uint64_t proposals_due{0};
    std::uint64_t proposed{0};
    std::int64_t proposal_reward{0};
    std::int64_t sync_reward{0};

    [[nodiscard]] bool complete() const { return attestations && blocks_complete; }
    friend bool operator==(const EpochRecord&, const EpochRecord&) = default;
};

// One validator over a period.
struct ValidatorTotals {
    ValidatorIndex validator;
    std::uint64_t due{0};
    std::uint64_t included{0};
    std::uint64_t proposals_due{0};
    std::uint64_t proposed{0};
    Income income{};

    friend bool operator==(const ValidatorTotals&, const ValidatorTotals&) = default;
};

struct Period {
    Epoch first;
    Epoch last;
    std::vector<EpochRecord> records{};  // oldest first; an epoch of which nothing is known has none
    // By index, for the epochs from `validators_first` on. That is before `first` if only daily sums are left of that time.
    std::vector<ValidatorTotals> validators{};
    Epoch validators_first{};
    page::Currency currency{};

    [[nodiscard]] std::uint64_t epochs() const { return last.value - first.value + 1; }
};

}  // namespace holdfast::instance

// The data that is recorded for an epoch and read back for a period. Amounts are in Gwei.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "instance/earnings/calendar.hpp"
#include "instance/earnings/income.hpp"
#include "shared/base/types.hpp"
#include "shared/beacon/messages/rewards.hpp"
#include "shared/page/number_text.hpp"
#include "shared/validator/reports/participation.hpp"

namespace holdfast::instance {

// The attestations of all our validators in one epoch, from the rewards API.
struct AttestationTotals {
    std::uint64_t due{0};
    std::uint64_t included{0};  // see AttestationResult::included()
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
    std::uint64_t payloads_missed{0};  // of `proposed`

    [[nodiscard]] std::uint64_t proposals_done() const { return proposed - payloads_missed; }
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
    std::uint64_t payloads_missed{0};  // of `proposed`

    [[nodiscard]] std::uint64_t proposals_done() const { return proposed - payloads_missed; }
    friend bool operator==(const ValidatorTotals&, const ValidatorTotals&) = default;
};

struct ValidatorSelection {
    std::vector<ValidatorIndex> indices{};
    std::vector<PublicKey> keys{};
};

struct PeriodQuery {
    std::optional<Epoch> newest{};       // the last epoch whose rewards were due; nothing before the first
    std::uint64_t count{kEpochsPerDay};  // of epochs up to `newest`, unless `first` is given
    bool validators{false};              // also read each validator's totals, and count the misses
    bool duties{false};                  // with `validators`: also list the keys, misses and proposals
    std::optional<Epoch> first{};
    std::optional<Epoch> last{};
    std::optional<ValidatorSelection> selection{};  // with `validators`
};

struct LoadedKey {
    PublicKey key;
    Epoch since;
};

struct Period {
    Epoch first;
    Epoch last;
    std::vector<EpochRecord> records{};  // of all validators, oldest first; an epoch of which nothing is known has none
    // By index, for validator_epochs().
    std::vector<ValidatorTotals> validators{};
    Epoch validators_first{};
    page::Currency currency{};
    Epoch validators_last{};
    // Ascending. It applies to `validators` and to all that follows.
    std::optional<std::vector<ValidatorIndex>> selection{};
    std::vector<PublicKey> keys_without_index{};                                 // of the selection
    std::map<std::pair<std::string, std::string>, std::uint64_t> miss_counts{};  // by duty and reason

    // With PeriodQuery::duties, the period is validator_epochs(), and these are its parts that were not requested.
    std::vector<EpochRange> added{};
    std::map<ValidatorIndex, LoadedKey> keys{};
    std::vector<DutyMiss> misses{};  // oldest first; a very long list is cut off
    std::vector<ProposalResult> proposals{};

    // More than the period, if that begins or ends within a day of which only the sums are left.
    [[nodiscard]] EpochRange validator_epochs() const { return {validators_first, std::max(last, validators_last)}; }
    [[nodiscard]] bool selects(ValidatorIndex index) const {
        return !selection || std::ranges::binary_search(*selection, index);
    }
    [[nodiscard]] std::uint64_t epochs() const { return last.value - first.value + 1; }
};

}  // namespace holdfast::instance

// Recorded income and duties, as the validator pages read them. Income is the consensus layer's, in Gwei, and negative where
// penalties exceed rewards.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "instance/earnings/duty_miss.hpp"
#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"

namespace holdfast::instance {

struct Income {
    std::int64_t attestations{0};  // with penalties and inactivity leaks
    std::int64_t proposals{0};
    std::int64_t sync_committees{0};
    std::int64_t missed{0};  // what correct and timely attestations would have added; not a part of total()

    [[nodiscard]] std::int64_t total() const { return attestations + proposals + sync_committees; }
    void add(const Income& other) {
        attestations += other.attestations;
        proposals += other.proposals;
        sync_committees += other.sync_committees;
        missed += other.missed;
    }
    friend bool operator==(const Income&, const Income&) = default;
};

// The income of the epochs `first` to `last`.
struct IncomeSummary {
    Income income;
    Epoch first;
    Epoch last;
    WallTime from;   // the start of `first`
    WallTime until;  // the end of `last`
    // Epochs of the period whose income is unknown, wholly or in part. If there are any, say so wherever the amount is shown.
    std::uint64_t gaps{0};

    [[nodiscard]] std::uint64_t epochs() const { return last.value - first.value + 1; }
};

// One validator's attestation in one epoch. A flag is true if that part was correct and included in time to be rewarded.
struct AttestationResult {
    Epoch epoch;
    bool source{false};
    bool target{false};
    std::optional<bool> head{};  // unknown during an inactivity leak, when it is neither rewarded nor penalised
    std::int64_t reward{0};
    std::int64_t missed{0};
    bool without_reward{false};  // the record of duties found it in a block, although it earned nothing

    [[nodiscard]] bool included() const { return source || target || without_reward; }
    friend bool operator==(const AttestationResult&, const AttestationResult&) = default;
};

struct ProposalResult {
    Slot slot;
    ValidatorIndex validator;
    bool proposed{false};                  // false: the chain has no block in this slot
    std::optional<std::int64_t> reward{};  // nothing for a missed block, or if no beacon node could compute it
    bool payload_missed{false};
    // On the execution layer; known only if this instance made the block.
    std::optional<beacon::Wei> value{};
    std::optional<Address> payee{};

    [[nodiscard]] bool done() const { return proposed && !payload_missed; }
    friend bool operator==(const ProposalResult&, const ProposalResult&) = default;
};

struct ValidatorIncome {
    // Nothing until an epoch of this validator is recorded.
    std::optional<IncomeSummary> last_day;  // the last 225 epochs
    std::optional<IncomeSummary> all;       // everything that is kept
    // Newest first, of the last 225 epochs. An epoch appears two epochs after its start; a gap has no entry.
    std::vector<AttestationResult> attestations;
    // Newest first, at most 100.
    std::vector<ProposalResult> proposals;
    // Newest first: the last 225 of each duty in the last 1,575 epochs, and those of `proposals`.
    std::vector<DutyMiss> misses;
};

// For the I/O thread.
class IncomeSource {
public:
    IncomeSource() = default;
    IncomeSource(const IncomeSource&) = delete;
    IncomeSource(IncomeSource&&) = delete;
    IncomeSource& operator=(const IncomeSource&) = delete;
    IncomeSource& operator=(IncomeSource&&) = delete;
    virtual ~IncomeSource() = default;

    // All validators over the last 225 epochs (a day on mainnet), from memory. Nothing before the first epoch is complete.
    [[nodiscard]] virtual std::optional<IncomeSummary> last_day() const = 0;
    // Reads the database on a thread of its own, and fails if that cannot be read within a few seconds.
    virtual Task<Result<ValidatorIncome>> of_validator(ValidatorIndex validator) = 0;
};

}  // namespace holdfast::instance

// The figures that all forms of the report show. Amounts are in Gwei. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "instance/earnings/income.hpp"
#include "instance/earnings/record.hpp"
#include "shared/validator/reports/participation.hpp"

namespace holdfast::instance {

// 0 if `of` is 0.
[[nodiscard]] double ratio(std::uint64_t part, std::uint64_t of);

// Our attestations: from the rewards API where the record has it, else as counted in blocks. Use record.ours for distances.
[[nodiscard]] validator::AttestationCounts attestation_counts(const EpochRecord& record);
// The ideal reward less the actual one; nothing if unknown.
[[nodiscard]] std::optional<double> missed_gwei(const EpochRecord& record);
// An estimate of the same for our stake, had it attested like the network's average validator.
[[nodiscard]] std::optional<double> average_missed_gwei(const EpochRecord& record);

// Attestation rewards in percent of the ideal, at least 0.
struct Effectiveness {
    std::optional<double> ours;
    std::optional<double> average;
};
// Weighted by the amounts; by the number of attestations if no amount is known.
[[nodiscard]] Effectiveness effectiveness(const EpochRecord* first, const EpochRecord* end);
[[nodiscard]] Effectiveness effectiveness(const Period& period);

// Leaves `from` and `until` unset.
[[nodiscard]] IncomeSummary summary_of(const Period& period);
// The first and last epoch of each run of epochs whose income is not completely known.
[[nodiscard]] std::vector<std::pair<Epoch, Epoch>> gaps_of(const Period& period);
// At most five with missed rewards, the worst first.
[[nodiscard]] std::vector<EpochRecord> worst_epochs(const Period& period);
// All of them by index if there are at most `count`, else the `count` that missed most.
[[nodiscard]] std::vector<ValidatorTotals> listed_validators(const Period& period, std::size_t count);

// The sum of Period::validators.
[[nodiscard]] ValidatorTotals sum_of_validators(const Period& period);

struct MissTotal {
    std::string duty;
    std::string reason;  // empty if none was recorded
    std::uint64_t count{0};
};
// The largest first. It includes the misses of which only counts are stored.
[[nodiscard]] std::vector<MissTotal> miss_totals(const Period& period);
// How many of those are not in Period::misses.
[[nodiscard]] std::uint64_t unlisted_misses(const Period& period);

// Of the proposals that were done.
struct BlockValues {
    beacon::Wei sum{0};
    std::uint64_t unknown{0};
};
[[nodiscard]] BlockValues block_values(const Period& period);

}  // namespace holdfast::instance

// Stores income and the results of duties in an SQLite database, and deletes the oldest. Each call opens the file and is one
// transaction; it blocks on the disk. Errors: kRefused if the file belongs to another chain or a newer release; kIo and
// kMalformed with SQLite's message.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "instance/earnings/income.hpp"
#include "instance/earnings/record.hpp"
#include "shared/base/result.hpp"
#include "shared/base/types.hpp"

namespace holdfast::instance {

class EarningsDatabase;

// The extent of the recorded data.
struct Recording {
    Epoch first;                   // the first epoch whose income is wanted
    std::set<Epoch> attestations;  // epochs with these rewards, as far back as a backfill goes
    std::set<Epoch> blocks;
    std::unordered_map<PublicKey, Epoch> keys;  // with the first epoch in which each was loaded
};

class EarningsFile {
public:
    // `chain`: the genesis validators root. `keep`: how many epochs are kept, at least 1.
    EarningsFile(std::string path, const Root& chain, std::uint64_t keep, Calendar calendar = {})
        : path_{std::move(path)}, chain_{chain}, keep_{keep}, calendar_{calendar} {}

    // Keys that are new count from `now` on. After a migration, the first keys count from the end of the old records.
    [[nodiscard]] Result<Recording> add_keys(Epoch now, const std::vector<PublicKey>& keys) const;
    // For keys that add_keys() has stored.
    [[nodiscard]] Result<void> add_indices(const std::vector<std::pair<PublicKey, ValidatorIndex>>& indices) const;
    // Stores misses and proposals from the record of duties. Storing one twice changes nothing.
    [[nodiscard]] Result<void> add_outcomes(const std::vector<duties::DutyOutcome>& outcomes) const;
    // Replaces the counts from blocks: `ours`, `all`, `value` and `uncounted`.
    [[nodiscard]] Result<void> add_counts(const EpochRecord& record) const;
    // Does nothing if the epoch has them already. `included` is from the record of duties. A reward proves inclusion too, and
    // removes a stored miss: a process that stops has to judge its last slots early.
    [[nodiscard]] Result<void> add_attestations(Epoch epoch, AttestationIncome income,
                                                std::vector<ValidatorIndex> included = {}) const;
    // Adds to what an earlier, incomplete call has stored. A proposal keeps its result from the record of duties, unless it has
    // a reward.
    [[nodiscard]] Result<void> add_blocks(Epoch epoch, const BlockIncome& income) const;
    // Deletes what may depend on the blocks after that slot, which have left the chain.
    [[nodiscard]] Result<void> remove_after(Slot fork) const;

    // Without the epochs before the recording began, or after `newest`. Nothing if that leaves none. kInvalidArgument if the
    // selection names a validator that the file does not know.
    [[nodiscard]] Result<std::optional<Period>> period(const PeriodQuery& query) const;
    // The summaries end at `last`, and lack their times.
    [[nodiscard]] Result<ValidatorIncome> of_validator(ValidatorIndex validator, std::optional<Epoch> last) const;

private:
    std::string path_;
    Root chain_;
    std::uint64_t keep_;
    Calendar calendar_;

    [[nodiscard]] Result<EarningsDatabase> begin_write() const;
    [[nodiscard]] Result<void> prune_and_commit(const EarningsDatabase& database, Epoch epoch) const;
};

}  // namespace holdfast::instance

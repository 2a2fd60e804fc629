// The reading half of EarningsFile.
#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <string>

#include "instance/earnings/earnings_database.hpp"
#include "instance/earnings/earnings_file.hpp"
#include "instance/earnings/miss_table.hpp"

namespace holdfast::instance {

namespace {

constexpr std::uint64_t kProposalsListed = 100;
constexpr std::uint64_t kMissEpochsListed = 7 * kEpochsPerDay;
constexpr const char* kSelectProposals =
    "SELECT slot, validator, proposed, reward, payload_missed, gwei, wei, payee"
    " FROM proposals LEFT JOIN payments USING (epoch, slot) ";

validator::AttestationCounts read_counts(SqlRow& row) {
    return {row.count(), row.count(), row.count(), row.count(), row.count(), row.count()};
}

Result<void> read_epochs(const EarningsDatabase& database, Period& period) {
    std::map<std::uint64_t, EpochRecord> records;
    // The first column of `sql` is the epoch.
    const auto read = [&](const char* sql, void (*take)(SqlRow&, EpochRecord&)) {
        return database.select(sql, {period.first.value, period.last.value}, [&](SqlRow& row) {
            const std::uint64_t epoch = row.count();
            take(row, records.try_emplace(epoch, EpochRecord{Epoch{epoch}}).first->second);
        });
    };
    const auto counts = [](SqlRow& row, EpochRecord& record) {
        record.value = row.count();
        record.ours = read_counts(row);
        record.all = read_counts(row);
    };
    const auto uncounted = [](SqlRow& row, EpochRecord& record) { record.uncounted = row.count(); };
    const auto attestations = [](SqlRow& row, EpochRecord& record) {
        record.attestations = AttestationTotals{row.count(), row.count(),  row.count(),  row.count(),  row.count(),
                                                row.count(), row.amount(), row.amount(), row.amount(), row.amount()};
    };
    const auto blocks = [](SqlRow& /*row*/, EpochRecord& record) { record.blocks_complete = true; };
    const auto proposals = [](SqlRow& row, EpochRecord& record) {
        record.proposals_due = row.count();
        record.proposed = row.count();
        record.proposal_reward = row.amount();
        record.payloads_missed = row.count();
    };
    const auto sync = [](SqlRow& row, EpochRecord& record) { record.sync_reward = row.amount(); };
    HOLDFAST_TRY(read("SELECT * FROM epochs WHERE epoch BETWEEN ?1 AND ?2", counts));
    HOLDFAST_TRY(read("SELECT * FROM uncounted WHERE epoch BETWEEN ?1 AND ?2", uncounted));
    HOLDFAST_TRY(read("SELECT * FROM attestation_epochs WHERE epoch BETWEEN ?1 AND ?2", attestations));
    HOLDFAST_TRY(read("SELECT * FROM block_epochs WHERE epoch BETWEEN ?1 AND ?2", blocks));
    HOLDFAST_TRY(
        read("SELECT epoch, count(*), sum(proposed), sum(reward), sum(proposed AND payload_missed) FROM proposals"
             " WHERE epoch BETWEEN ?1 AND ?2 GROUP BY epoch",
             proposals));
    HOLDFAST_TRY(read("SELECT epoch, sum(reward) FROM sync_rewards WHERE epoch BETWEEN ?1 AND ?2 GROUP BY epoch", sync));
    period.records.reserve(records.size());
    for (const auto& entry : records) period.records.push_back(entry.second);
    return success();
}

ProposalResult read_proposal(SqlRow& row) {
    ProposalResult result{Slot{row.count()}, ValidatorIndex{row.count()}, row.count() != 0, row.nullable(), row.count() != 0};
    const std::optional<std::int64_t> gwei = row.nullable();
    const std::uint64_t wei = row.count();
    if (gwei) result.value = static_cast<beacon::Wei>(*gwei) * kWeiInGwei + wei;
    result.payee = row.bytes<Address>();
    // A block that is not in the chain has paid nobody.
    if (!result.proposed) {
        result.value.reset();
        result.payee.reset();
    }
    return result;
}

// Calls `take` with rows of validator, due, included, reward and missed. Whole days come from the daily sums. A day that the
// period covers in part comes from its epochs if those are still there; otherwise it extends validator_epochs().
Result<void> read_attestation_sums(const EarningsDatabase& database, Period& period, const std::function<void(SqlRow&)>& take) {
    constexpr const char* kDays =
        "SELECT day, min(epoch), max(epoch) FROM days CROSS JOIN attestation_epochs ON epoch BETWEEN first_epoch AND last_epoch"
        " WHERE last_epoch >= ?1 AND first_epoch <= ?2 GROUP BY day HAVING max(epoch BETWEEN ?1 AND ?2)";
    constexpr const char* kByEpoch =
        "SELECT validator, 1, flags & ?3 != 0, reward, missed FROM validator_epochs"
        " WHERE epoch BETWEEN ?1 AND ?2";
    HOLDFAST_TRY(const std::optional<std::uint64_t> newest, database.number("SELECT max(epoch) FROM attestation_epochs"));
    std::map<std::uint64_t, EpochRange> days;
    const auto take_day = [&](SqlRow& row) {
        const std::uint64_t day = row.count();
        days[day] = {Epoch{row.count()}, Epoch{row.count()}};
    };
    HOLDFAST_TRY(database.select(kDays, {period.first.value, period.last.value}, take_day));
    for (const auto& [day, recorded] : days) {
        const EpochRange part{std::max(recorded.first, period.first), std::min(recorded.last, period.last)};
        if (part != recorded && part.first.value + kDetailEpochs > newest.value_or(0)) {
            HOLDFAST_TRY(database.select(
                kByEpoch, {part.first.value, part.last.value, kSourceBit | kTargetBit | kWithoutRewardBit}, take));
            continue;
        }
        period.validators_first = std::min(period.validators_first, recorded.first);
        period.validators_last = std::max(period.validators_last, recorded.last);
        HOLDFAST_TRY(database.select("SELECT validator, due, due - absent, reward, missed FROM validator_days WHERE day = ?1",
                                     {day}, take));
    }
    return success();
}

// Rows are added up here, because GROUP BY would first sort millions of them in memory.
Result<void> read_validators(const EarningsDatabase& database, Period& period) {
    std::map<ValidatorIndex, ValidatorTotals> all;
    ValidatorTotals unselected;
    const auto totals_of = [&](SqlRow& row) -> ValidatorTotals& {
        const ValidatorIndex index{row.count()};
        return period.selects(index) ? all.try_emplace(index, ValidatorTotals{index}).first->second : unselected;
    };
    const auto attestations = [&](SqlRow& row) {
        ValidatorTotals& totals = totals_of(row);
        totals.due += row.count();
        totals.included += row.count();
        totals.income.attestations += row.amount();
        totals.income.missed += row.amount();
    };
    const auto proposals = [&](SqlRow& row) {
        ValidatorTotals& totals = totals_of(row);
        ++totals.proposals_due;
        totals.proposed += row.count();
        totals.income.proposals += row.amount();
        totals.payloads_missed += row.count();
    };
    const auto sync = [&](SqlRow& row) {
        ValidatorTotals& totals = totals_of(row);
        totals.income.sync_committees += row.amount();
    };
    HOLDFAST_TRY(read_attestation_sums(database, period, attestations));
    const SqlIntegers range{period.validators_first.value, period.validators_last.value};
    HOLDFAST_TRY(database.select(
        "SELECT validator, proposed, reward, proposed AND payload_missed FROM proposals WHERE epoch BETWEEN ?1 AND ?2", range,
        proposals));
    HOLDFAST_TRY(database.select("SELECT validator, reward FROM sync_rewards WHERE epoch BETWEEN ?1 AND ?2", range, sync));
    if (period.selection) {
        for (const ValidatorIndex index : *period.selection) all.try_emplace(index, ValidatorTotals{index});
    }
    for (const auto& entry : all) period.validators.push_back(entry.second);
    return success();
}

Error unknown_validators(const std::vector<std::string>& ids) {
    constexpr std::size_t kNamed = 3;
    std::string text = "validators: the history of this instance does not contain " + ids.front();
    for (std::size_t i = 1; i < std::min(ids.size(), kNamed); ++i) text += ", " + ids[i];
    if (ids.size() > kNamed) text += " and " + std::to_string(ids.size() - kNamed) + " more";
    return failure(ErrorCode::kInvalidArgument, text + "; it has only validators whose keys it has loaded");
}

// Fills `keys`, and resolves the selection.
Result<void> read_keys(const EarningsDatabase& database, const std::optional<ValidatorSelection>& wanted, Period& period) {
    std::set<PublicKey> keys;
    std::set<ValidatorIndex> indices;
    if (wanted) {
        keys.insert(wanted->keys.begin(), wanted->keys.end());
        indices.insert(wanted->indices.begin(), wanted->indices.end());
    }
    const auto take = [&](SqlRow& row) {
        const LoadedKey loaded{row.bytes<PublicKey>().value_or(PublicKey{}), Epoch{row.count()}};
        const std::optional<std::int64_t> stored = row.nullable();
        const bool named = keys.erase(loaded.key) > 0;
        if (!stored) {
            if (named) period.keys_without_index.push_back(loaded.key);
            return;
        }
        const ValidatorIndex index{static_cast<std::uint64_t>(*stored)};
        if (named) indices.insert(index);
        if (!wanted || indices.contains(index)) period.keys.emplace(index, loaded);
    };
    HOLDFAST_TRY(database.select("SELECT key, first_epoch, validator FROM loaded_keys", {}, take));
    if (wanted) period.selection.emplace(indices.begin(), indices.end());
    if (keys.empty()) return success();
    std::vector<std::string> unknown;
    unknown.reserve(keys.size());
    for (const PublicKey& key : keys) unknown.push_back(to_hex(key));
    return unknown_validators(unknown);
}

// A key that was removed before schema version 2 has no stored index, but its figures show that it was ours.
Result<void> check_selected_indices(const Period& period) {
    std::vector<std::string> unknown;
    for (const ValidatorTotals& one : period.validators) {
        if (one == ValidatorTotals{one.validator} && !period.keys.contains(one.validator))
            unknown.push_back(to_string(one.validator));
    }
    if (!unknown.empty()) return unknown_validators(unknown);
    return success();
}

// Extends the period to the validators' epochs, so that its lists and figures cover the same time.
Result<void> read_proposals(const EarningsDatabase& database, Period& period) {
    const EpochRange epochs = period.validator_epochs();
    if (epochs.first < period.first) period.added.push_back({epochs.first, period.first - 1});
    if (epochs.last > period.last) period.added.push_back({period.last + 1, epochs.last});
    period.first = epochs.first;
    period.last = epochs.last;
    const std::string sql = std::string{kSelectProposals} + "WHERE epoch BETWEEN ?1 AND ?2 ORDER BY epoch, slot";
    return database.select(sql.c_str(), {epochs.first.value, epochs.last.value}, [&](SqlRow& row) {
        const ProposalResult proposal = read_proposal(row);
        if (period.selects(proposal.validator)) period.proposals.push_back(proposal);
    });
}

// The misses of the recent epochs, and then those of older proposals.
Result<void> read_own_misses(const EarningsDatabase& database, const Calendar& calendar, ValidatorIndex validator, Epoch first,
                             ValidatorIncome& result) {
    HOLDFAST_TRY(result.misses, misses_of(database, validator, {first, Epoch{std::numeric_limits<std::int64_t>::max()}}));
    for (const ProposalResult& proposal : result.proposals) {
        const Epoch epoch = calendar.epoch_of(proposal.slot);
        if (proposal.done() || epoch >= first) continue;
        HOLDFAST_TRY(const std::vector<DutyMiss> older, misses_of(database, validator, {epoch, epoch}));
        for (const DutyMiss& miss : older) {
            const bool of_proposal = miss.is(duties::DutyKind::kProposal) || miss.is(duties::DutyKind::kEnvelope);
            if (of_proposal && miss.slot == proposal.slot) result.misses.push_back(miss);
        }
    }
    return success();
}

// Adds the validator's income from blocks, and the gaps, to a summary that has its epochs.
Result<void> complete_summary(const EarningsDatabase& database, ValidatorIndex validator, IncomeSummary& summary) {
    constexpr const char* kSql =
        "SELECT (SELECT sum(reward) FROM proposals WHERE epoch BETWEEN ?1 AND ?2 AND validator = ?3),"
        " (SELECT sum(reward) FROM sync_rewards WHERE epoch BETWEEN ?1 AND ?2 AND validator = ?3),"
        " (SELECT count(*) FROM attestation_epochs JOIN block_epochs USING (epoch) WHERE epoch BETWEEN ?1 AND ?2)";
    return database.select(kSql, {summary.first.value, summary.last.value, validator.value}, [&](SqlRow& row) {
        summary.income.proposals = row.amount();
        summary.income.sync_committees = row.amount();
        summary.gaps = summary.epochs() - row.count();
    });
}

AttestationResult read_attestation(SqlRow& row) {
    const Epoch epoch{row.count()};
    const std::uint64_t flags = row.count();
    AttestationResult result{epoch, (flags & kSourceBit) != 0, (flags & kTargetBit) != 0};
    if ((flags & kHeadUnknownBit) == 0) result.head = (flags & kHeadBit) != 0;
    result.without_reward = (flags & kWithoutRewardBit) != 0;
    result.reward = row.amount();
    result.missed = row.amount();
    return result;
}

Epoch first_of(Epoch last, std::uint64_t count) { return Epoch{last.value + 1 - std::min(count, last.value + 1)}; }

}  // namespace

Result<std::optional<Period>> EarningsFile::period(const PeriodQuery& query) const {
    HOLDFAST_TRY(const EarningsDatabase database, EarningsDatabase::open(path_, chain_));
    HOLDFAST_TRY(const std::optional<std::uint64_t> migrated, database.number("SELECT migrated_epoch FROM recording"));
    HOLDFAST_TRY(const std::optional<std::uint64_t> oldest,
                 database.number("SELECT min(epoch) FROM (SELECT first_epoch AS epoch FROM recording"
                                 " UNION ALL SELECT min(epoch) FROM epochs)"));
    const std::optional<Epoch> newest = migrated ? std::max(query.newest.value_or(Epoch{}), Epoch{*migrated}) : query.newest;
    if (!newest || !oldest) return std::optional<Period>{};
    Period period{std::max(Epoch{*oldest}, query.first.value_or(first_of(*newest, std::min(query.count, keep_)))),
                  std::min(*newest, query.last.value_or(*newest))};
    if (period.first > period.last) return std::optional<Period>{};
    period.validators_first = period.first;
    period.validators_last = period.last;
    if (query.duties || query.selection) {
        HOLDFAST_TRY(read_keys(database, query.selection, period));
    }
    if (query.validators) {
        HOLDFAST_TRY(read_validators(database, period));
        HOLDFAST_TRY(read_misses(database, period, query.duties));
    }
    if (query.selection) {
        HOLDFAST_TRY(check_selected_indices(period));
    }
    if (query.duties) {
        HOLDFAST_TRY(read_proposals(database, period));
    }
    HOLDFAST_TRY(read_epochs(database, period));
    return std::optional{std::move(period)};
}

// The joins and subqueries let SQLite look rows up by their primary key, instead of reading those of all validators.
Result<ValidatorIncome> EarningsFile::of_validator(ValidatorIndex validator, std::optional<Epoch> last) const {
    HOLDFAST_TRY(const EarningsDatabase database, EarningsDatabase::open(path_, chain_));
    ValidatorIncome result;
    const std::string proposals = std::string{kSelectProposals} + "WHERE validator = ?1 ORDER BY slot DESC LIMIT ?2";
    const auto take_proposal = [&](SqlRow& row) { result.proposals.push_back(read_proposal(row)); };
    HOLDFAST_TRY(database.select(proposals.c_str(), {validator.value, kProposalsListed}, take_proposal));
    HOLDFAST_TRY(read_own_misses(database, calendar_, validator, first_of(last.value_or(Epoch{}), kMissEpochsListed), result));
    if (!last) return result;

    IncomeSummary all;
    all.first = *last + 1;
    all.last = *last;
    const auto take_day = [&](SqlRow& row) {
        all.first = std::min(all.first, Epoch{row.count()});
        all.income.attestations += row.amount();
        all.income.missed += row.amount();
    };
    HOLDFAST_TRY(
        database.select("SELECT first_epoch + first_offset, reward, missed FROM days CROSS JOIN validator_days USING (day)"
                        " WHERE validator = ?1",
                        {validator.value}, take_day));
    if (all.first > all.last) return result;

    IncomeSummary day;
    day.first = std::max(all.first, first_of(*last, kEpochsPerDay));
    day.last = *last;
    const auto take_attestation = [&](SqlRow& row) {
        const AttestationResult& attestation = result.attestations.emplace_back(read_attestation(row));
        day.income.attestations += attestation.reward;
        day.income.missed += attestation.missed;
    };
    HOLDFAST_TRY(
        database.select("SELECT epoch, flags, reward, missed FROM validator_epochs WHERE epoch IN"
                        " (SELECT epoch FROM attestation_epochs WHERE epoch BETWEEN ?2 AND ?3) AND validator = ?1"
                        " ORDER BY epoch DESC",
                        {validator.value, day.first.value, day.last.value}, take_attestation));
    HOLDFAST_TRY(complete_summary(database, validator, all));
    HOLDFAST_TRY(complete_summary(database, validator, day));
    result.all = all;
    result.last_day = day;
    return result;
}

}  // namespace holdfast::instance

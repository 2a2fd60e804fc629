// The writing half of EarningsFile; earnings_queries.cpp reads.
#include "instance/earnings/earnings_file.hpp"

#include <algorithm>
#include <limits>
#include <string_view>

#include "instance/earnings/earnings_database.hpp"
#include "instance/earnings/fetch_schedule.hpp"
#include "instance/earnings/miss_table.hpp"

namespace holdfast::instance {

namespace {

unsigned flags_of(const AttestationResult& result) {
    const unsigned head = result.head.value_or(false) ? kHeadBit : 0;
    return (result.source ? kSourceBit : 0) | (result.target ? kTargetBit : 0) | (result.head ? head : kHeadUnknownBit) |
           (result.without_reward ? kWithoutRewardBit : 0);
}

// The stored day that contains `epoch`, or else the calendar's day without the epochs of stored ones.
Result<EpochRange> find_day(const EarningsDatabase& database, const Calendar& calendar, Epoch epoch) {
    EpochRange day = calendar.day_of(epoch);
    std::optional<EpochRange> containing;
    const auto take = [&](SqlRow& row) {
        const EpochRange stored{Epoch{row.count()}, Epoch{row.count()}};
        if (stored.last < epoch) {
            day.first = std::max(day.first, stored.last + 1);
        } else if (stored.first > epoch) {
            day.last = std::min(day.last, stored.first - 1);
        } else {
            containing = stored;
        }
    };
    HOLDFAST_TRY(database.select("SELECT first_epoch, last_epoch FROM days WHERE last_epoch >= ?1 AND first_epoch <= ?2",
                                 {day.first.value, day.last.value}, take));
    return containing.value_or(day);
}

// Makes the attestations and the stored misses agree.
Result<void> apply_record(const EarningsDatabase& database, Epoch epoch, std::vector<ValidatorIndex> included,
                          AttestationIncome& income) {
    std::ranges::sort(included);
    DutyMiss absent{epoch, std::nullopt, std::string{duties::to_string(duties::DutyKind::kAttestation)}};
    DutyMiss done = absent;
    for (auto& [validator, result] : income.validators) {
        result.without_reward = !result.included() && std::ranges::binary_search(included, validator);
        if (result.without_reward) ++income.totals.included;
        (result.included() ? done : absent).validators.push_back(validator);
    }
    std::ranges::sort(done.validators);
    std::ranges::sort(absent.validators);
    HOLDFAST_TRY(remove_misses(database, done));
    return store_miss(database, std::move(absent));
}

Result<void> store_payment(const EarningsDatabase& database, Epoch epoch, const duties::DutyOutcome& outcome) {
    const auto& [value, payee] = outcome.payment;
    if (!value && !payee) return success();
    std::optional<std::int64_t> gwei;
    std::optional<std::int64_t> wei;
    if (value && *value / kWeiInGwei <= static_cast<beacon::Wei>(std::numeric_limits<std::int64_t>::max())) {
        gwei = static_cast<std::int64_t>(*value / kWeiInGwei);
        wei = static_cast<std::int64_t>(*value % kWeiInGwei);
    }
    HOLDFAST_TRY(storage::Statement insert,
                 database.prepare("INSERT INTO payments VALUES (?1,?2,?3,?4,?5) ON CONFLICT (epoch, slot) DO UPDATE"
                                  " SET gwei = coalesce(?3, gwei), wei = coalesce(?4, wei), payee = coalesce(?5, payee)"));
    EarningsDatabase::bind(insert, {epoch.value, outcome.slot.value, gwei, wei});
    if (payee) insert.bind_blob(5, payee->bytes.data(), payee->bytes.size());
    return insert.run();
}

Result<void> store_outcome(const EarningsDatabase& database, Epoch epoch, const duties::DutyOutcome& outcome) {
    constexpr const char* kBlock =
        "INSERT INTO proposals (epoch, slot, validator, proposed, recorded) VALUES (?1,?2,?3,?4,1) ON CONFLICT (epoch, slot)"
        " DO UPDATE SET validator = ?3, proposed = ?4, recorded = 1, reward = CASE WHEN ?4 THEN reward END";
    constexpr const char* kLostPayload =
        "INSERT INTO proposals (epoch, slot, validator, proposed, payload_missed) VALUES (?1,?2,?3,1,1)"
        " ON CONFLICT (epoch, slot) DO UPDATE SET payload_missed = 1";
    const bool missed = outcome.result == duties::DutyResult::kMissed;
    if (missed) {
        HOLDFAST_TRY(store_miss(database, to_miss(outcome, epoch)));
    }
    if (outcome.validators.empty() || outcome.result == duties::DutyResult::kPending) return success();
    const std::uint64_t proposer = outcome.validators.front().value;
    if (missed && outcome.kind == duties::DutyKind::kEnvelope) {
        return database.run(kLostPayload, {epoch.value, outcome.slot.value, proposer});
    }
    if (outcome.kind != duties::DutyKind::kProposal) return success();
    if (outcome.result != duties::DutyResult::kUnknown) {
        HOLDFAST_TRY(database.run(kBlock, {epoch.value, outcome.slot.value, proposer, !missed}));
    }
    return store_payment(database, epoch, outcome);
}

Result<void> insert_validator_rows(const EarningsDatabase& database, EpochRange day, Epoch epoch,
                                   const AttestationIncome& income) {
    HOLDFAST_TRY(database.run("INSERT INTO days SELECT NULL, ?1, ?2 WHERE ?1 NOT IN (SELECT first_epoch FROM days)",
                              {day.first.value, day.last.value}));
    HOLDFAST_TRY(const std::optional<std::uint64_t> number,
                 database.number("SELECT day FROM days WHERE first_epoch = ?1", {day.first.value}));
    HOLDFAST_TRY(storage::Statement detail,
                 database.prepare("INSERT OR REPLACE INTO validator_epochs VALUES (?1,?2,?3,?4,?5)"));
    HOLDFAST_TRY(
        storage::Statement daily,
        database.prepare("INSERT INTO validator_days VALUES (?1,?2,?3,1,?4,?5,?6) ON CONFLICT (day, validator) DO UPDATE"
                         " SET first_offset = min(first_offset, ?3), due = due + 1, absent = absent + ?4,"
                         " reward = reward + ?5, missed = missed + ?6"));
    for (const AttestationIncome::Row& row : income.validators) {
        const AttestationResult& result = row.result;
        EarningsDatabase::bind(detail, {epoch.value, row.validator.value, flags_of(result), result.reward, result.missed});
        HOLDFAST_TRY(detail.run());
        EarningsDatabase::bind(daily, {number.value_or(0), row.validator.value, epoch.value - day.first.value,
                                       !result.included(), result.reward, result.missed});
        HOLDFAST_TRY(daily.run());
    }
    return database.run("DELETE FROM validator_epochs WHERE epoch <= (SELECT max(epoch) FROM attestation_epochs) - ?1",
                        {kDetailEpochs});
}

Result<std::set<Epoch>> recorded_epochs(const EarningsDatabase& database, const char* sql) {
    std::set<Epoch> epochs;
    const auto take = [&](SqlRow& row) { epochs.insert(Epoch{row.count()}); };
    HOLDFAST_TRY(database.select(sql, {FetchSchedule::kBackfillEpochsMax}, take));
    return epochs;
}

}  // namespace

Result<EarningsDatabase> EarningsFile::begin_write() const {
    HOLDFAST_TRY(EarningsDatabase database, EarningsDatabase::open(path_, chain_));
    HOLDFAST_TRY(database.run("BEGIN IMMEDIATE"));
    return database;
}

// Whole days are deleted, so that the daily sums and the epochs always cover the same time.
Result<void> EarningsFile::prune_and_commit(const EarningsDatabase& database, Epoch epoch) const {
    HOLDFAST_TRY(const EpochRange oldest, find_day(database, calendar_, epoch - std::min(epoch.value, keep_ + 1)));
    const std::uint64_t first = oldest.first.value;
    for (const std::string_view table : {"epochs", "uncounted", "attestation_epochs", "validator_epochs", "block_epochs",
                                         "proposals", "sync_rewards", "payments", "duty_misses"}) {
        const std::string sql = "DELETE FROM " + std::string{table} + " WHERE epoch < ?1";
        HOLDFAST_TRY(database.run(sql.c_str(), {first}));
    }
    HOLDFAST_TRY(database.run("DELETE FROM validator_days WHERE day IN (SELECT day FROM days WHERE last_epoch < ?1)", {first}));
    HOLDFAST_TRY(database.run("DELETE FROM days WHERE last_epoch < ?1", {first}));
    HOLDFAST_TRY(database.run("UPDATE recording SET first_epoch = ?1 WHERE first_epoch < ?1", {first}));
    return database.run("COMMIT");
}

Result<Recording> EarningsFile::add_keys(Epoch now, const std::vector<PublicKey>& keys) const {
    HOLDFAST_TRY(const EarningsDatabase database, begin_write());
    Recording recording;
    HOLDFAST_TRY(database.run("UPDATE recording SET first_epoch = min(coalesce(first_epoch, ?1), ?1)", {now.value}));
    HOLDFAST_TRY(const std::optional<std::uint64_t> first, database.number("SELECT first_epoch FROM recording"));
    recording.first = Epoch{first.value_or(now.value)};
    const auto take_key = [&](SqlRow& row) {
        const auto key = row.bytes<PublicKey>().value_or(PublicKey{});
        recording.keys.emplace(key, Epoch{row.count()});
    };
    HOLDFAST_TRY(database.select("SELECT key, first_epoch FROM loaded_keys", {}, take_key));
    HOLDFAST_TRY(recording.attestations,
                 recorded_epochs(database, "SELECT epoch FROM attestation_epochs ORDER BY epoch DESC LIMIT ?1"));
    HOLDFAST_TRY(recording.blocks, recorded_epochs(database, "SELECT epoch FROM block_epochs ORDER BY epoch DESC LIMIT ?1"));

    const Epoch since = recording.keys.empty() && recording.blocks.empty() ? recording.first : now;
    HOLDFAST_TRY(storage::Statement insert, database.prepare("INSERT INTO loaded_keys VALUES (?2, ?1, NULL)"));
    for (const PublicKey& key : keys) {
        if (!recording.keys.emplace(key, since).second) continue;
        EarningsDatabase::bind(insert, {since.value});
        insert.bind_blob(2, key.bytes.data(), key.bytes.size());
        HOLDFAST_TRY(insert.run());
    }
    HOLDFAST_TRY(database.run("COMMIT"));
    return recording;
}

Result<void> EarningsFile::add_indices(const std::vector<std::pair<PublicKey, ValidatorIndex>>& indices) const {
    HOLDFAST_TRY(const EarningsDatabase database, begin_write());
    HOLDFAST_TRY(storage::Statement update,
                 database.prepare("UPDATE loaded_keys SET validator = ?1 WHERE key = ?2 AND validator IS NOT ?1"));
    for (const auto& [key, index] : indices) {
        EarningsDatabase::bind(update, {index.value});
        update.bind_blob(2, key.bytes.data(), key.bytes.size());
        HOLDFAST_TRY(update.run());
    }
    return database.run("COMMIT");
}

Result<void> EarningsFile::add_outcomes(const std::vector<duties::DutyOutcome>& outcomes) const {
    if (outcomes.empty()) return success();
    HOLDFAST_TRY(const EarningsDatabase database, begin_write());
    for (const duties::DutyOutcome& outcome : outcomes) {
        HOLDFAST_TRY(store_outcome(database, calendar_.epoch_of(outcome.slot), outcome));
    }
    return prune_and_commit(database, calendar_.epoch_of(outcomes.front().slot));
}

Result<void> EarningsFile::add_counts(const EpochRecord& record) const {
    HOLDFAST_TRY(const EarningsDatabase database, begin_write());
    const validator::AttestationCounts& ours = record.ours;
    const validator::AttestationCounts& all = record.all;
    const SqlIntegers values{record.epoch.value, record.value, ours.due,   ours.included, ours.distance_sum,
                             ours.source,        ours.target,  ours.head,  all.due,       all.included,
                             all.distance_sum,   all.source,   all.target, all.head};
    HOLDFAST_TRY(database.run("INSERT OR REPLACE INTO epochs VALUES (?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11,?12,?13,?14)", values));
    HOLDFAST_TRY(database.run("INSERT OR REPLACE INTO uncounted VALUES (?1,?2)", {record.epoch.value, record.uncounted}));
    return prune_and_commit(database, record.epoch);
}

Result<void> EarningsFile::add_attestations(Epoch epoch, AttestationIncome income, std::vector<ValidatorIndex> included) const {
    HOLDFAST_TRY(const EarningsDatabase database, begin_write());
    HOLDFAST_TRY(const std::optional<std::uint64_t> known,
                 database.number("SELECT epoch FROM attestation_epochs WHERE epoch = ?1", {epoch.value}));
    if (known) return success();
    HOLDFAST_TRY(apply_record(database, epoch, std::move(included), income));
    const AttestationTotals& totals = income.totals;
    const SqlIntegers values{epoch.value,         totals.due,          totals.included,     totals.source,
                             totals.target,       totals.head,         totals.head_unknown, totals.reward,
                             totals.ideal_source, totals.ideal_target, totals.ideal_head};
    HOLDFAST_TRY(database.run("INSERT INTO attestation_epochs VALUES (?1,?2,?3,?4,?5,?6,?7,?8,?9,?10,?11)", values));
    HOLDFAST_TRY(const EpochRange day, find_day(database, calendar_, epoch));
    HOLDFAST_TRY(insert_validator_rows(database, day, epoch, income));
    return prune_and_commit(database, epoch);
}

Result<void> EarningsFile::remove_after(Slot fork) const {
    constexpr const char* kSubtractEpochs =
        "UPDATE validator_days SET due = due - gone.epochs, absent = absent - gone.absences, reward = reward - gone.rewards,"
        " missed = missed - gone.losses FROM (SELECT day, validator, count(*) AS epochs, sum(flags & ?2 = 0) AS absences,"
        " sum(reward) AS rewards, sum(missed) AS losses FROM validator_epochs JOIN days ON epoch BETWEEN first_epoch AND "
        "last_epoch"
        " WHERE epoch >= ?1 GROUP BY day, validator) AS gone"
        " WHERE validator_days.day = gone.day AND validator_days.validator = gone.validator";
    constexpr const char* kDeleteMisses =
        "DELETE FROM duty_misses WHERE epoch >= ?1 AND (duty = ?3 OR (slot >= ?2 AND duty IN (?4, ?5, ?6)))";
    const std::uint64_t attestations = calendar_.first_attestation_epoch_after(fork).value;
    const std::uint64_t blocks = calendar_.epoch_of(fork).value;
    HOLDFAST_TRY(const EarningsDatabase database, begin_write());
    HOLDFAST_TRY(database.run(kSubtractEpochs, {attestations, kSourceBit | kTargetBit | kWithoutRewardBit}));
    HOLDFAST_TRY(database.run(
        "DELETE FROM validator_days WHERE due = 0 AND day IN (SELECT day FROM days WHERE last_epoch >= ?1)", {attestations}));
    const std::initializer_list<std::pair<std::string_view, std::uint64_t>> tables{
        {"epochs", attestations},           {"uncounted", attestations}, {"attestation_epochs", attestations},
        {"validator_epochs", attestations}, {"block_epochs", blocks},    {"sync_rewards", blocks}};
    for (const auto& [table, first] : tables) {
        const std::string sql = "DELETE FROM " + std::string{table} + " WHERE epoch >= ?1";
        HOLDFAST_TRY(database.run(sql.c_str(), {first}));
    }
    HOLDFAST_TRY(database.run("DELETE FROM proposals WHERE epoch >= ?1 AND slot >= ?2", {blocks, fork.value}));
    HOLDFAST_TRY(storage::Statement misses, database.prepare(kDeleteMisses));
    EarningsDatabase::bind(misses, {attestations, fork.value});
    int place = 2;
    using enum duties::DutyKind;
    for (const duties::DutyKind kind : {kAttestation, kProposal, kEnvelope, kSyncMessage})
        misses.bind_text(++place, duties::to_string(kind));
    HOLDFAST_TRY(misses.run());
    return database.run("COMMIT");
}

Result<void> EarningsFile::add_blocks(Epoch epoch, const BlockIncome& income) const {
    constexpr const char* kAddProposal =
        "INSERT INTO proposals (epoch, slot, validator, proposed, reward, payload_missed) VALUES (?1,?2,?3,?4,?5,?6)"
        " ON CONFLICT (epoch, slot) DO UPDATE SET validator = ?3,"
        " proposed = CASE WHEN recorded AND ?5 IS NULL THEN proposed ELSE ?4 END,"
        " reward = CASE WHEN ?4 THEN coalesce(?5, reward) END, payload_missed = payload_missed OR ?6";
    HOLDFAST_TRY(const EarningsDatabase database, begin_write());
    for (const ProposalResult& one : income.proposals) {
        HOLDFAST_TRY(database.run(
            kAddProposal, {epoch.value, one.slot.value, one.validator.value, one.proposed, one.reward, one.payload_missed}));
        if (!one.reward) continue;
        const DutyMiss done{epoch, one.slot, std::string{duties::to_string(duties::DutyKind::kProposal)},
                            "",    "",       {one.validator}};
        HOLDFAST_TRY(remove_misses(database, done));
    }
    for (const beacon::SyncReward& one : income.sync_rewards) {
        HOLDFAST_TRY(database.run("INSERT OR REPLACE INTO sync_rewards VALUES (?1,?2,?3)",
                                  {epoch.value, one.validator.value, one.reward}));
    }
    if (income.complete) {
        HOLDFAST_TRY(database.run("INSERT OR REPLACE INTO block_epochs VALUES (?1)", {epoch.value}));
    }
    return prune_and_commit(database, epoch);
}

}  // namespace holdfast::instance

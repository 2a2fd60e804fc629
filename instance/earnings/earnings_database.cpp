#include "instance/earnings/earnings_database.hpp"

#include <string_view>

namespace holdfast::instance {

namespace {

constexpr int kBusyMs = 2000;
constexpr std::uint64_t kSchemaVersion = 2;

// Releases without a schema version insert into `epochs` by position, so it must not get more columns.
constexpr const char* kVersion0 =
    "CREATE TABLE IF NOT EXISTS chain (root BLOB NOT NULL);"
    "CREATE TABLE IF NOT EXISTS epochs (epoch INTEGER PRIMARY KEY, value INTEGER NOT NULL,"
    " due INTEGER NOT NULL, included INTEGER NOT NULL, distance_sum INTEGER NOT NULL, source INTEGER NOT NULL,"
    " target INTEGER NOT NULL, head INTEGER NOT NULL,"
    " all_due INTEGER NOT NULL, all_included INTEGER NOT NULL, all_distance_sum INTEGER NOT NULL, all_source INTEGER NOT NULL,"
    " all_target INTEGER NOT NULL, all_head INTEGER NOT NULL)";

// recording.first_epoch is the first epoch whose income is wanted; migrated_epoch is the last one of version 0.
constexpr const char* kVersion1 =
    "BEGIN IMMEDIATE;"
    "CREATE TABLE recording (first_epoch INTEGER, migrated_epoch INTEGER);"
    "INSERT INTO recording SELECT max(epoch) + 1, max(epoch) FROM epochs;"
    "CREATE TABLE loaded_keys (key BLOB PRIMARY KEY, first_epoch INTEGER NOT NULL) WITHOUT ROWID;"
    "CREATE TABLE uncounted (epoch INTEGER PRIMARY KEY, validators INTEGER NOT NULL);"
    "CREATE TABLE attestation_epochs (epoch INTEGER PRIMARY KEY, due INTEGER NOT NULL, included INTEGER NOT NULL,"
    " source INTEGER NOT NULL, target INTEGER NOT NULL, head INTEGER NOT NULL, head_unknown INTEGER NOT NULL,"
    " reward INTEGER NOT NULL, ideal_source INTEGER NOT NULL, ideal_target INTEGER NOT NULL, ideal_head INTEGER NOT NULL);"
    "CREATE TABLE validator_epochs (epoch INTEGER, validator INTEGER, flags INTEGER NOT NULL, reward INTEGER NOT NULL,"
    " missed INTEGER NOT NULL, PRIMARY KEY (epoch, validator)) WITHOUT ROWID;"
    "CREATE TABLE validator_days (day INTEGER, validator INTEGER, first_offset INTEGER NOT NULL, due INTEGER NOT NULL,"
    " absent INTEGER NOT NULL, reward INTEGER NOT NULL, missed INTEGER NOT NULL, PRIMARY KEY (day, validator)) WITHOUT ROWID;"
    "CREATE TABLE block_epochs (epoch INTEGER PRIMARY KEY);"
    "CREATE TABLE proposals (epoch INTEGER, slot INTEGER, validator INTEGER NOT NULL, proposed INTEGER NOT NULL,"
    " reward INTEGER, PRIMARY KEY (epoch, slot)) WITHOUT ROWID;"
    "CREATE TABLE sync_rewards (epoch INTEGER, validator INTEGER, reward INTEGER NOT NULL,"
    " PRIMARY KEY (epoch, validator)) WITHOUT ROWID;"
    "PRAGMA user_version = 1;"
    "COMMIT";

// `days` gives the epochs of each validator_days.day: until version 1 they counted from genesis, and now they follow UTC.
// proposals.recorded says that `proposed` is from the record of duties. A block's value is split, because 64 bits hold only
// 9 ETH in Wei. No large table is rewritten.
constexpr const char* kVersion2 =
    "BEGIN IMMEDIATE;"
    "CREATE TABLE days (day INTEGER PRIMARY KEY, first_epoch INTEGER NOT NULL, last_epoch INTEGER NOT NULL);"
    "INSERT INTO days SELECT epoch / 225, epoch / 225 * 225, max(epoch) FROM attestation_epochs GROUP BY epoch / 225;"
    "ALTER TABLE loaded_keys ADD COLUMN validator INTEGER;"
    "ALTER TABLE proposals ADD COLUMN recorded INTEGER NOT NULL DEFAULT 0;"
    "ALTER TABLE proposals ADD COLUMN payload_missed INTEGER NOT NULL DEFAULT 0;"
    "CREATE TABLE payments (epoch INTEGER, slot INTEGER, gwei INTEGER, wei INTEGER, payee BLOB,"
    " PRIMARY KEY (epoch, slot)) WITHOUT ROWID;"
    "CREATE TABLE duty_misses (epoch INTEGER NOT NULL, slot INTEGER, duty TEXT NOT NULL, reason TEXT NOT NULL,"
    " detail TEXT NOT NULL, count INTEGER NOT NULL, validators BLOB NOT NULL);"
    "CREATE INDEX duty_misses_by_time ON duty_misses (epoch, slot);"
    "PRAGMA user_version = 2;"
    "COMMIT";

}  // namespace

std::optional<std::int64_t> SqlRow::nullable() {
    const bool null = statement_.is_null(column_);
    const std::int64_t number = amount();
    return null ? std::nullopt : std::optional{number};
}

Result<EarningsDatabase> EarningsDatabase::open(const std::string& path, const Root& chain) {
    sqlite3* raw = nullptr;
    const int code = sqlite3_open_v2(path.c_str(), &raw, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, nullptr);
    EarningsDatabase database{storage::DatabaseHandle{raw}};
    if (code != SQLITE_OK) return storage::sqlite_failure(raw, "opening " + path);
    sqlite3_busy_timeout(raw, kBusyMs);
    const Result<std::optional<std::uint64_t>> stored = database.number("PRAGMA user_version");
    if (!stored) return with_context(path, stored.error());
    const std::uint64_t version = stored.value().value_or(0);
    if (version > kSchemaVersion) {
        return failure(ErrorCode::kRefused, path + " was written by a newer release; upgrade, or move the file away");
    }
    // Containers may have no writable directory for temporary files.
    HOLDFAST_TRY(database.run("PRAGMA temp_store = MEMORY"));
    if (version == 0) {
        HOLDFAST_TRY(storage::execute(raw, kVersion0));
    }
    HOLDFAST_TRY(database.check_chain(path, chain));
    if (version == 0) {
        HOLDFAST_TRY(storage::execute(raw, kVersion1));
    }
    if (version <= 1) {
        HOLDFAST_TRY(storage::execute(raw, kVersion2));
    }
    return database;
}

Result<void> EarningsDatabase::check_chain(const std::string& path, const Root& chain) const {
    std::optional<std::string> stored;
    HOLDFAST_TRY(select("SELECT root FROM chain", {}, [&](SqlRow& row) { stored = std::string{row.blob()}; }));
    if (!stored) {
        HOLDFAST_TRY(storage::Statement insert, prepare("INSERT INTO chain VALUES (?1)"));
        insert.bind_blob(1, chain.bytes.data(), chain.bytes.size());
        return insert.run();
    }
    if (*stored == std::string_view{reinterpret_cast<const char*>(chain.bytes.data()), chain.bytes.size()}) return success();
    return failure(ErrorCode::kRefused, path + " belongs to another chain; move it away to start a new one");
}

Result<storage::Statement> EarningsDatabase::prepare(const char* sql) const {
    return storage::Statement::prepare(handle_.get(), sql);
}

void EarningsDatabase::bind(storage::Statement& statement, SqlIntegers parameters) {
    int place = 0;
    for (const SqlInteger& parameter : parameters) {
        if (parameter.value()) {
            statement.bind(++place, *parameter.value());
        } else {
            statement.bind_null(++place);
        }
    }
}

Result<void> EarningsDatabase::select(const char* sql, SqlIntegers parameters,
                                      const std::function<void(SqlRow&)>& on_row) const {
    HOLDFAST_TRY(storage::Statement statement, prepare(sql));
    bind(statement, parameters);
    for (;;) {
        HOLDFAST_TRY(const bool more, statement.step());
        if (!more) return success();
        SqlRow row{statement};
        on_row(row);
    }
}

Result<void> EarningsDatabase::run(const char* sql, SqlIntegers parameters) const {
    return select(sql, parameters, [](SqlRow& /*row*/) {});
}

Result<std::optional<std::uint64_t>> EarningsDatabase::number(const char* sql, SqlIntegers parameters) const {
    std::optional<std::uint64_t> result;
    const auto take = [&](SqlRow& row) {
        if (const std::optional<std::int64_t> value = row.nullable()) result = static_cast<std::uint64_t>(*value);
    };
    HOLDFAST_TRY(select(sql, parameters, take));
    return result;
}

}  // namespace holdfast::instance

#include "protector/schema.hpp"

#include <utility>

#include "protector/facts.hpp"
#include "protector/recovery/stored_clusters.hpp"
#include "protector/rows.hpp"
#include "shared/protection/reports/error_message.hpp"

namespace holdfast::protector {

using protection::Cluster;
using protection::MembershipChange;
using Memory = MembershipChange::Memory;

namespace {

constexpr const char* kTables =
    "CREATE TABLE meta(name TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT, WITHOUT ROWID;"
    "CREATE TABLE validators(id INTEGER PRIMARY KEY, pubkey BLOB NOT NULL, source INTEGER, target INTEGER, signing_root BLOB,"
    " data BLOB, slot INTEGER, block_root BLOB, halted INTEGER NOT NULL DEFAULT 0, enrolled INTEGER NOT NULL DEFAULT 0,"
    " bound_target INTEGER NOT NULL DEFAULT 0, bound_slot INTEGER NOT NULL DEFAULT 0,"
    " complete_at INTEGER NOT NULL DEFAULT 0) STRICT;"
    "CREATE TABLE journal(seq INTEGER PRIMARY KEY, changes BLOB NOT NULL, sum INTEGER NOT NULL) STRICT;";

Result<void> add_journal_sums(sqlite3* database) {
    HOLDFAST_TRY(execute(database, "ALTER TABLE journal ADD COLUMN sum INTEGER NOT NULL DEFAULT 0"));
    HOLDFAST_TRY(auto rows, Statement::prepare(database, "SELECT seq, changes FROM journal"));
    HOLDFAST_TRY(auto update, Statement::prepare(database, "UPDATE journal SET sum = ?2 WHERE seq = ?1"));
    while (true) {
        HOLDFAST_TRY(const bool more, rows.step());
        if (!more) return success();
        update.bind(1, rows.number(0));
        update.bind(2, static_cast<std::int64_t>(sum_of(rows.blob(1))));
        HOLDFAST_TRY(update.run());
    }
}

Result<WrittenFacts> facts_of_journal(sqlite3* database) {
    HOLDFAST_TRY(auto ends,
                 Statement::prepare(database, "SELECT coalesce(min(seq) - 1, 0), coalesce(max(seq), 0) FROM journal"));
    HOLDFAST_TRY(const bool row, ends.step());
    WrittenFacts written;
    if (row) written.folded_seq = ends.number(0);
    if (row) written.last_seq = ends.number(1);
    return written;
}

// A row without a bound keeps its checksum.
Result<void> add_bound_columns(sqlite3* database, std::uint64_t version) {
    if (version < 3) {
        HOLDFAST_TRY(execute(database,
                             "ALTER TABLE validators ADD COLUMN bound_target INTEGER NOT NULL DEFAULT 0;"
                             "ALTER TABLE validators ADD COLUMN bound_slot INTEGER NOT NULL DEFAULT 0"));
    }
    return execute(database, "ALTER TABLE validators ADD COLUMN complete_at INTEGER NOT NULL DEFAULT 0");
}

// Version 1 knew neither clusters, halts nor sums: its data belongs to the cluster that opens it first.
Result<void> migrate_from_1(sqlite3* database, const Identity& identity) {
    HOLDFAST_TRY(execute(database, "ALTER TABLE validators ADD COLUMN halted INTEGER NOT NULL DEFAULT 0"));
    HOLDFAST_TRY(execute(database, "ALTER TABLE validators ADD COLUMN enrolled INTEGER NOT NULL DEFAULT 0"));
    HOLDFAST_TRY(add_bound_columns(database, 1));
    HOLDFAST_TRY(add_journal_sums(database));
    HOLDFAST_TRY(const std::uint64_t sum, sum_of_table(database));
    HOLDFAST_TRY(set_meta(database, "table_sum", std::to_string(sum)));
    HOLDFAST_TRY(const WrittenFacts facts, facts_of_journal(database));
    HOLDFAST_TRY(write_facts(database, facts));
    return write_clusters(database, {identity.cluster});
}

Result<void> migrate(sqlite3* database, std::uint64_t version, const Identity& identity) {
    HOLDFAST_TRY(execute(database, "BEGIN IMMEDIATE"));
    HOLDFAST_TRY(version < 2 ? migrate_from_1(database, identity) : add_bound_columns(database, version));
    HOLDFAST_TRY(set_meta(database, "schema_version", std::to_string(kSchemaVersion)));
    return execute(database, "COMMIT");
}

Result<void> check_same(sqlite3* database, const std::string& file, const char* name, const std::string& ours,
                        const std::string& advice = {}) {
    const auto theirs = get_meta(database, name);
    if (!theirs) return unusable(file, theirs.error());
    if (theirs.value() == ours) return success();
    return failure(ErrorCode::kRefused, "the database " + file + " belongs to another " + name + ": '" + theirs.value() +
                                            "', not '" + ours + "'" + (advice.empty() ? "" : ". " + advice));
}

Result<std::uint64_t> read_version(sqlite3* database, const std::string& file) {
    const auto version = get_meta(database, "schema_version");
    if (!version) return unusable(file, version.error());
    const auto number = parse_decimal(version.value());
    if (!number) return corrupt(file, "its schema version is not a number");
    if (number.value() > static_cast<std::uint64_t>(kSchemaVersion)) {
        return failure(ErrorCode::kRefused, "the database " + file + " was written by a newer version (schema " +
                                                version.value() + "; this version supports up to " +
                                                std::to_string(kSchemaVersion) + ")");
    }
    return number.value();
}

Result<Memory> check_cluster(sqlite3* database, const std::string& file, const Cluster& ours, bool may_change) {
    auto remembered = read_clusters(database, ours);
    if (!remembered) return unusable(file, remembered.error());
    const Cluster& theirs = remembered.value().cluster;
    if (!may_change) {
        if (theirs.id() == ours.id()) return remembered;
        return failure(ErrorCode::kRefused, "the database " + file + " belongs to another cluster: " + describe(theirs) +
                                                ", not " + describe(ours) +
                                                "; if you changed the cluster file on purpose, start with --change-cluster");
    }
    auto followed = MembershipChange::follow(remembered.value(), ours);
    if (!followed) {
        return failure(followed.error().code,
                       "the database " + file + " belongs to " + describe(theirs) + ": " + followed.error().message);
    }
    HOLDFAST_TRY(execute(database, "BEGIN IMMEDIATE"));
    HOLDFAST_TRY(write_clusters(database, followed.value()));
    HOLDFAST_TRY(execute(database, "COMMIT"));
    return followed;
}

}  // namespace

Error corrupt(const std::string& file, const std::string& why) {
    return failure(ErrorCode::kMalformed,
                   "the database " + file + " is damaged (" + why +
                       "); do not use it or replace it with an empty one: run `holdfast setup rejoin`, or move it away and "
                       "start with --rejoin "
                       "(`holdfast run` has no such option and prints the required steps at its next start)");
}

Error unusable(const std::string& file, const Error& why) {
    if (why.code == ErrorCode::kMalformed || why.code == ErrorCode::kNotFound) return corrupt(file, why.message);
    return failure(why.code, "cannot read the database " + file + ": " + why.message);
}

Result<void> set_meta(sqlite3* database, std::string_view name, std::string_view value) {
    HOLDFAST_TRY(auto statement, Statement::prepare(database, "REPLACE INTO meta VALUES(?1, ?2)"));
    statement.bind_text(1, name);
    statement.bind_text(2, value);
    return statement.run();
}

Result<std::string> get_meta(sqlite3* database, std::string_view name) {
    HOLDFAST_TRY(auto statement, Statement::prepare(database, "SELECT value FROM meta WHERE name = ?1"));
    statement.bind_text(1, name);
    HOLDFAST_TRY(const bool found, statement.step());
    if (!found) return failure(ErrorCode::kNotFound, "missing metadata entry " + std::string{name});
    return std::string{statement.blob(0)};
}

Result<void> make_schema(sqlite3* database, const Identity& identity) {
    HOLDFAST_TRY(execute(database, kTables));
    HOLDFAST_TRY(set_meta(database, "schema_version", std::to_string(kSchemaVersion)));
    HOLDFAST_TRY(set_meta(database, "node_id", identity.node_id));
    HOLDFAST_TRY(set_meta(database, "genesis_validators_root", to_hex(identity.cluster.chain.genesis_validators_root)));
    HOLDFAST_TRY(set_meta(database, "table_sum", "0"));
    HOLDFAST_TRY(write_facts(database, {}));
    MembershipChange::Memory memory{identity.cluster, identity.before};
    if (identity.before) memory.stage = MembershipChange::Stage::kLeaving;
    return write_clusters(database, memory);
}

Result<Memory> claim_database(sqlite3* database, const std::string& file, const Identity& identity, bool may_change) {
    HOLDFAST_TRY(const std::uint64_t version, read_version(database, file));
    HOLDFAST_TRY(check_same(database, file, "node_id", identity.node_id));
    HOLDFAST_TRY(check_same(database, file, "genesis_validators_root", to_hex(identity.cluster.chain.genesis_validators_root),
                            protection::kNetworkChangeAdvice));
    if (version < static_cast<std::uint64_t>(kSchemaVersion)) {
        if (const auto done = migrate(database, version, identity); !done) return unusable(file, done.error());
    }
    return check_cluster(database, file, identity.cluster, may_change);
}

}  // namespace holdfast::protector

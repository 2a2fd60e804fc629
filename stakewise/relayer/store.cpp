#include "stakewise/relayer/store.hpp"

#include <sys/stat.h>

#include <cstring>
#include <filesystem>

namespace holdfast::relayer {

namespace {

using storage::execute;
using storage::Statement;

constexpr std::string_view kFormat = "1";
constexpr const char* kTables =
    "CREATE TABLE IF NOT EXISTS meta(name TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS requests(key BLOB PRIMARY KEY, validator INTEGER NOT NULL, vault BLOB, type INTEGER, amount "
    "INTEGER,"
    " first INTEGER NOT NULL, last INTEGER NOT NULL) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS exit_shares(key BLOB, validator INTEGER, node INTEGER, signature BLOB NOT NULL, at INTEGER NOT "
    "NULL,"
    " PRIMARY KEY(key, validator, node)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS deposit_shares(key BLOB, vault BLOB, type INTEGER, amount INTEGER, node INTEGER,"
    " signature BLOB NOT NULL, at INTEGER NOT NULL, PRIMARY KEY(key, vault, type, amount, node)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS public_shares(key BLOB, node INTEGER, share BLOB NOT NULL, PRIMARY KEY(key, node)) WITHOUT "
    "ROWID;"
    "CREATE TABLE IF NOT EXISTS deposited(key BLOB PRIMARY KEY) WITHOUT ROWID;";

std::int64_t to_row(WallTime time) { return time.time_since_epoch().count(); }
std::int64_t to_row(std::uint64_t number) { return static_cast<std::int64_t>(number); }
WallTime time_at(const Statement& row, int column) { return WallTime{Duration{row.number(column)}}; }
std::uint64_t number_at(const Statement& row, int column) { return static_cast<std::uint64_t>(row.number(column)); }

template <class Bytes>
void bind(Statement& statement, int position, const Bytes& bytes) {
    statement.bind_blob(position, bytes.data(), Bytes::size());
}

template <class Bytes>
Bytes bytes_at(const Statement& row, int column) {
    Bytes bytes;
    const std::string_view blob = row.blob(column);
    if (blob.size() == Bytes::size()) std::memcpy(bytes.data(), blob.data(), blob.size());
    return bytes;
}

void bind_deposit(Statement& statement, int position, const stakewise::Deposit& deposit) {
    bind(statement, position, deposit.vault);
    statement.bind(position + 1, static_cast<std::int64_t>(deposit.type));
    statement.bind(position + 2, to_row(deposit.amount.value));
}

stakewise::Deposit deposit_at(const Statement& row, int column) {
    return {bytes_at<Address>(row, column), static_cast<stakewise::ValidatorType>(row.number(column + 1)),
            Gwei{number_at(row, column + 2)}};
}

Result<void> run_for(sqlite3* database, const char* sql, const PublicKey& key) {
    HOLDFAST_TRY(Statement statement, Statement::prepare(database, sql));
    bind(statement, 1, key);
    return statement.run();
}

}  // namespace

Result<Store> Store::open(const std::string& folder, std::string_view network) {
    std::error_code error;
    if (std::filesystem::create_directories(folder, error)) {
        std::filesystem::permissions(folder, std::filesystem::perms::owner_all, error);
    }
    const std::string file = folder + "/relayer.db";
    const mode_t before = ::umask(S_IRWXG | S_IRWXO);
    sqlite3* raw = nullptr;
    const int code =
        sqlite3_open_v2(file.c_str(), &raw, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX, nullptr);
    storage::DatabaseHandle handle{raw};
    Store store{std::move(handle)};
    Result<void> prepared =
        code == SQLITE_OK ? store.prepare(network) : storage::sqlite_failure(raw, "cannot open the database");
    ::umask(before);
    if (!prepared) return with_context(file, prepared.error());
    return store;
}

Result<void> Store::prepare(std::string_view network) {
    // Lock exclusively: a second relayer on the same folder would respond from its own, diverging state.
    HOLDFAST_TRY(
        execute(handle_.get(),
                "PRAGMA locking_mode=EXCLUSIVE; PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL; PRAGMA secure_delete=ON"));
    HOLDFAST_TRY(execute(handle_.get(), "BEGIN IMMEDIATE"));
    HOLDFAST_TRY(execute(handle_.get(), kTables));
    HOLDFAST_TRY(const std::string format, meta("format"));
    HOLDFAST_TRY(const std::string its_network, meta("network"));
    if (format.empty()) {
        HOLDFAST_TRY(set_meta("format", kFormat));
        HOLDFAST_TRY(set_meta("network", network));
    } else if (format != kFormat) {
        return failure(ErrorCode::kInvalidArgument,
                       "the database was written by a newer version of holdfast-relayer; run that version");
    } else if (its_network != network) {
        return failure(ErrorCode::kInvalidArgument, "the database is for the chain " + its_network + ", not for " +
                                                        std::string{network} + "; give another --data-dir");
    }
    return execute(handle_.get(), "COMMIT");
}

Result<std::string> Store::meta(const char* name) {
    HOLDFAST_TRY(Statement statement, Statement::prepare(handle_.get(), "SELECT value FROM meta WHERE name = ?1"));
    statement.bind_text(1, name);
    HOLDFAST_TRY(const bool has_row, statement.step());
    return has_row ? std::string{statement.blob(0)} : std::string{};
}

Result<std::uint64_t> Store::number(const char* name) {
    HOLDFAST_TRY(const std::string text, meta(name));
    if (text.empty()) return std::uint64_t{0};
    return parse_decimal(text);
}

Result<void> Store::set_meta(const char* name, std::string_view value) {
    HOLDFAST_TRY(Statement statement, Statement::prepare(handle_.get(), "REPLACE INTO meta VALUES(?1, ?2)"));
    statement.bind_text(1, name);
    statement.bind_text(2, value);
    return statement.run();
}

template <class Write>
Result<void> Store::in_transaction(Write write) {
    HOLDFAST_TRY(execute(handle_.get(), "BEGIN IMMEDIATE"));
    Result<void> written = write();
    if (written) written = execute(handle_.get(), "COMMIT");
    if (!written && sqlite3_get_autocommit(handle_.get()) == 0) (void)execute(handle_.get(), "ROLLBACK");
    return written;
}

Result<std::vector<StoredShare>> Store::read_shares(WallTime since) {
    for (const char* sql : {"DELETE FROM exit_shares WHERE at < ?1", "DELETE FROM deposit_shares WHERE at < ?1"}) {
        HOLDFAST_TRY(Statement statement, Statement::prepare(handle_.get(), sql));
        statement.bind(1, to_row(since));
        HOLDFAST_TRY(statement.run());
    }
    std::vector<StoredShare> shares;
    HOLDFAST_TRY(Statement exits,
                 Statement::prepare(handle_.get(), "SELECT key, validator, node, signature, at FROM exit_shares"));
    for (;;) {
        HOLDFAST_TRY(const bool has_row, exits.step());
        if (!has_row) break;
        shares.push_back({bytes_at<PublicKey>(exits, 0),
                          ValidatorIndex{number_at(exits, 1)},
                          {},
                          {number_at(exits, 2), bytes_at<Signature>(exits, 3)},
                          time_at(exits, 4)});
    }
    HOLDFAST_TRY(Statement deposits,
                 Statement::prepare(handle_.get(), "SELECT key, vault, type, amount, node, signature, at FROM deposit_shares"));
    for (;;) {
        HOLDFAST_TRY(const bool has_row, deposits.step());
        if (!has_row) break;
        shares.push_back({bytes_at<PublicKey>(deposits, 0),
                          std::nullopt,
                          deposit_at(deposits, 1),
                          {number_at(deposits, 4), bytes_at<Signature>(deposits, 5)},
                          time_at(deposits, 6)});
    }
    return shares;
}

Result<std::vector<StoredRequest>> Store::read_requests() {
    std::vector<StoredRequest> requests;
    HOLDFAST_TRY(Statement rows,
                 Statement::prepare(handle_.get(), "SELECT key, validator, first, last, vault, type, amount FROM requests"));
    for (;;) {
        HOLDFAST_TRY(const bool has_row, rows.step());
        if (!has_row) break;
        ValidatorRequest requested{ValidatorIndex{number_at(rows, 1)}, std::nullopt, time_at(rows, 2), time_at(rows, 3)};
        if (!rows.is_null(4)) requested.deposit = deposit_at(rows, 4);
        requests.push_back({bytes_at<PublicKey>(rows, 0), requested});
    }
    return requests;
}

Result<std::vector<StoredSet>> Store::read_sets() {
    std::vector<StoredSet> sets;
    HOLDFAST_TRY(Statement rows,
                 Statement::prepare(handle_.get(), "SELECT key, node, share FROM public_shares ORDER BY key, node"));
    for (;;) {
        HOLDFAST_TRY(const bool has_row, rows.step());
        if (!has_row) return sets;
        const auto key = bytes_at<PublicKey>(rows, 0);
        if (sets.empty() || sets.back().key != key) sets.push_back({key, {}});
        sets.back().shares.push_back({number_at(rows, 1), bytes_at<PublicKey>(rows, 2)});
    }
}

Result<void> Store::save_set(const StoredSet& set) {
    return in_transaction([&]() -> Result<void> {
        HOLDFAST_TRY(run_for(handle_.get(), "DELETE FROM public_shares WHERE key = ?1", set.key));
        HOLDFAST_TRY(Statement row, Statement::prepare(handle_.get(), "INSERT INTO public_shares VALUES(?1, ?2, ?3)"));
        for (const ethereum::PublicKeyShare& share : set.shares) {
            bind(row, 1, set.key);
            row.bind(2, to_row(share.index));
            bind(row, 3, share.key);
            HOLDFAST_TRY(row.run());
        }
        return success();
    });
}

Result<StoredChain> Store::read_chain() {
    StoredChain chain;
    HOLDFAST_TRY(chain.scanned, number("scanned"));
    HOLDFAST_TRY(chain.oracles_cid, meta("oracles-cid"));
    HOLDFAST_TRY(chain.oracles_block, number("oracles-block"));
    HOLDFAST_TRY(chain.oracles, meta("oracles"));
    HOLDFAST_TRY(chain.announced_cid, meta("announced-cid"));
    HOLDFAST_TRY(chain.announced_block, number("announced-block"));
    HOLDFAST_TRY(chain.search_next, number("search-next"));
    HOLDFAST_TRY(Statement rows, Statement::prepare(handle_.get(), "SELECT key FROM deposited"));
    for (;;) {
        HOLDFAST_TRY(const bool has_row, rows.step());
        if (!has_row) return chain;
        chain.deposited.push_back(bytes_at<PublicKey>(rows, 0));
    }
}

Result<void> Store::save_requests(const std::vector<StoredRequest>& requests) {
    return in_transaction([&]() -> Result<void> {
        HOLDFAST_TRY(Statement row,
                     Statement::prepare(handle_.get(),
                                        "REPLACE INTO requests(key, validator, first, last, vault, type, amount) "
                                        "VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7)"));
        for (const auto& [key, requested] : requests) {
            bind(row, 1, key);
            row.bind(2, to_row(requested.index.value));
            row.bind(3, to_row(requested.first));
            row.bind(4, to_row(requested.last));
            if (requested.deposit) {
                bind_deposit(row, 5, *requested.deposit);
            } else {
                for (const int position : {5, 6, 7}) row.bind_null(position);
            }
            HOLDFAST_TRY(row.run());
        }
        return success();
    });
}

Result<void> Store::save_shares(const std::vector<StoredShare>& shares) {
    return in_transaction([&]() -> Result<void> {
        HOLDFAST_TRY(Statement exit, Statement::prepare(handle_.get(), "REPLACE INTO exit_shares VALUES(?1, ?2, ?3, ?4, ?5)"));
        HOLDFAST_TRY(Statement deposit,
                     Statement::prepare(handle_.get(), "REPLACE INTO deposit_shares VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7)"));
        for (const StoredShare& one : shares) {
            Statement& row = one.exit ? exit : deposit;
            int position = 1;
            bind(row, position++, one.key);
            if (one.exit) {
                row.bind(position++, to_row(one.exit->value));
            } else {
                bind_deposit(row, position, one.deposit);
                position += 3;
            }
            row.bind(position++, to_row(one.share.index));
            bind(row, position++, one.share.signature);
            row.bind(position, to_row(one.when));
            HOLDFAST_TRY(row.run());
        }
        return success();
    });
}

Result<void> Store::save_chain(const StoredChain& chain) {
    return in_transaction([&]() -> Result<void> {
        HOLDFAST_TRY(set_meta("scanned", std::to_string(chain.scanned)));
        HOLDFAST_TRY(set_meta("oracles-cid", chain.oracles_cid));
        HOLDFAST_TRY(set_meta("oracles-block", std::to_string(chain.oracles_block)));
        HOLDFAST_TRY(set_meta("oracles", chain.oracles));
        HOLDFAST_TRY(set_meta("announced-cid", chain.announced_cid));
        HOLDFAST_TRY(set_meta("announced-block", std::to_string(chain.announced_block)));
        HOLDFAST_TRY(set_meta("search-next", std::to_string(chain.search_next)));
        for (const PublicKey& key : chain.deposited) {
            for (const char* sql : {"REPLACE INTO deposited VALUES(?1)", "DELETE FROM requests WHERE key = ?1",
                                    "DELETE FROM exit_shares WHERE key = ?1", "DELETE FROM deposit_shares WHERE key = ?1"}) {
                HOLDFAST_TRY(run_for(handle_.get(), sql, key));
            }
        }
        return success();
    });
}

}  // namespace holdfast::relayer

#include "shared/signing/keymanager/registry_database.hpp"

#include <memory>
#include <string>
#include <system_error>

#include "shared/base/file.hpp"
#include "shared/storage/sqlite.hpp"

namespace holdfast::keymanager {

namespace {

constexpr int kRegistryBusyMs = 5000;
constexpr std::int64_t kRegistrySchemaVersion = 1;
constexpr const char* kRegistrySchema =
    "PRAGMA user_version = 1;"
    "CREATE TABLE registry (name TEXT PRIMARY KEY, change INTEGER NOT NULL, content TEXT NOT NULL) WITHOUT ROWID";
// Rows can hold the secrets of URLs, so replaced ones are overwritten.
constexpr const char* kRegistryWriteMode =
    "PRAGMA journal_mode = TRUNCATE; PRAGMA synchronous = FULL; PRAGMA secure_delete = ON; PRAGMA temp_store = MEMORY";

Result<storage::DatabaseHandle> open_sqlite(const std::string& name) {
    sqlite3* raw = nullptr;
    // A reader needs to write too, if it has to roll back an interrupted transaction.
    const int code = sqlite3_open_v2(name.c_str(), &raw, SQLITE_OPEN_READWRITE, nullptr);
    storage::DatabaseHandle database{raw};
    if (code != SQLITE_OK) return storage::sqlite_failure(raw, "opening it");
    sqlite3_busy_timeout(raw, kRegistryBusyMs);
    return database;
}

Result<storage::DatabaseHandle> open_registry_file(const std::filesystem::path& file) {
    std::error_code error;
    const std::filesystem::file_status status = std::filesystem::status(file, error);
    if (!std::filesystem::status_known(status)) return failure(ErrorCode::kIo, error.message());
    if (!std::filesystem::is_regular_file(status)) return failure(ErrorCode::kNotFound, "there is no such file");
    HOLDFAST_TRY(storage::DatabaseHandle database, open_sqlite(std::filesystem::absolute(file, error).string()));
    HOLDFAST_TRY(storage::Statement version, storage::Statement::prepare(database.get(), "PRAGMA user_version"));
    HOLDFAST_TRY(version.step());
    if (version.number(0) > kRegistrySchemaVersion)
        return failure(ErrorCode::kRefused, "a newer release has written it; upgrade");
    if (version.number(0) != kRegistrySchemaVersion) return failure(ErrorCode::kMalformed, "it holds no registry");
    return database;
}

// Closing the database rolls back after a failure.
Result<void> insert_registry_rows(sqlite3* database, const std::vector<StoredRow>& rows) {
    constexpr const char* kUpsert =
        "INSERT INTO registry VALUES (?1, ?2, ?3) "
        "ON CONFLICT (name) DO UPDATE SET change = ?2, content = ?3 WHERE change != ?2 OR content != ?3";
    HOLDFAST_TRY(storage::execute(database, "BEGIN IMMEDIATE"));
    HOLDFAST_TRY(storage::Statement insert, storage::Statement::prepare(database, kUpsert));
    for (const StoredRow& row : rows) {
        insert.bind_text(1, row.name);
        insert.bind(2, static_cast<std::int64_t>(row.change));
        insert.bind_text(3, row.content);
        HOLDFAST_TRY(insert.run());
    }
    return storage::execute(database, "COMMIT");
}

Result<std::vector<StoredRow>> select_registry_rows(const std::filesystem::path& file, bool only_head) {
    HOLDFAST_TRY(const storage::DatabaseHandle database, open_registry_file(file));
    const char* sql =
        only_head ? "SELECT name, change, content FROM registry WHERE name = ?1" : "SELECT name, change, content FROM registry";
    HOLDFAST_TRY(storage::Statement select, storage::Statement::prepare(database.get(), sql));
    if (only_head) select.bind_text(1, kHeadRow);
    std::vector<StoredRow> rows;
    for (;;) {
        HOLDFAST_TRY(const bool found, select.step());
        if (!found) return rows;
        rows.push_back(
            {std::string{select.blob(0)}, static_cast<std::uint64_t>(select.number(1)), std::string{select.blob(2)}});
    }
}

}  // namespace

Result<std::vector<StoredRow>> read_registry_rows(const std::filesystem::path& file, bool only_head) {
    Result<std::vector<StoredRow>> rows = select_registry_rows(file, only_head);
    if (!rows) return with_context("cannot read " + file.string(), rows.error());
    return rows;
}

Result<void> update_registry_rows(const std::filesystem::path& file, const std::vector<StoredRow>& rows) {
    const auto update = [&]() -> Result<void> {
        HOLDFAST_TRY(const storage::DatabaseHandle database, open_registry_file(file));
        HOLDFAST_TRY(storage::execute(database.get(), kRegistryWriteMode));
        return insert_registry_rows(database.get(), rows);
    };
    const Result<void> updated = update();
    if (!updated) return with_context("cannot write " + file.string(), updated.error());
    return success();
}

Result<void> create_registry_database(const std::filesystem::path& file, const std::vector<StoredRow>& rows) {
    HOLDFAST_TRY(const storage::DatabaseHandle database, open_sqlite(":memory:"));
    HOLDFAST_TRY(storage::execute(database.get(), kRegistrySchema));
    HOLDFAST_TRY(insert_registry_rows(database.get(), rows));
    sqlite3_int64 size = 0;
    const std::unique_ptr<unsigned char, void (*)(void*)> image{sqlite3_serialize(database.get(), "main", &size, 0),
                                                                sqlite3_free};
    if (!image) return failure(ErrorCode::kIo, "cannot write " + file.string() + ": out of memory");
    // The journal of an earlier file would be applied to this one.
    std::error_code error;
    std::filesystem::remove(file.string() + "-journal", error);
    if (error) return failure(ErrorCode::kIo, "cannot remove the journal of " + file.string() + ": " + error.message());
    return write_private_file(file.string(), {reinterpret_cast<const char*>(image.get()), static_cast<std::size_t>(size)});
}

}  // namespace holdfast::keymanager

// A connection to earnings.sqlite, and its schema (docs/reference/earnings.md). For the sources of EarningsFile.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <utility>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/storage/sqlite.hpp"

namespace holdfast::instance {

// Each validator's attestations are kept epoch by epoch for this long: a day, and the delay of a report's last epoch.
inline constexpr std::uint64_t kDetailEpochs = 230;

// Bits of validator_epochs.flags.
inline constexpr unsigned kSourceBit = 1;
inline constexpr unsigned kTargetBit = 2;
inline constexpr unsigned kHeadBit = 4;
inline constexpr unsigned kHeadUnknownBit = 8;
inline constexpr unsigned kWithoutRewardBit = 16;

inline constexpr std::uint64_t kWeiInGwei = 1'000'000'000;

// The value of a statement's parameter.
class SqlInteger {
public:
    template <std::integral T>
    SqlInteger(T number) : value_{static_cast<std::int64_t>(number)} {}
    SqlInteger(std::optional<std::int64_t> number) : value_{number} {}

    [[nodiscard]] const std::optional<std::int64_t>& value() const { return value_; }

private:
    std::optional<std::int64_t> value_;
};
using SqlIntegers = std::initializer_list<SqlInteger>;

// The columns of a result row, from left to right.
class SqlRow {
public:
    explicit SqlRow(const storage::Statement& statement) : statement_{statement} {}

    std::int64_t amount() { return statement_.number(column_++); }
    std::uint64_t count() { return static_cast<std::uint64_t>(amount()); }
    std::optional<std::int64_t> nullable();
    std::string_view blob() { return statement_.blob(column_++); }
    // A key or an address; nothing for NULL.
    template <class Bytes>
    std::optional<Bytes> bytes() {
        const std::string_view stored = blob();
        Bytes value;
        if (stored.size() != value.bytes.size()) return std::nullopt;
        std::ranges::copy(stored, value.bytes.begin());
        return value;
    }

private:
    const storage::Statement& statement_;
    int column_{0};
};

class EarningsDatabase {
public:
    // Creates or migrates the file. kRefused if it belongs to another chain or to a newer release.
    [[nodiscard]] static Result<EarningsDatabase> open(const std::string& path, const Root& chain);

    // A transaction that is not committed is rolled back with the connection.
    [[nodiscard]] Result<void> run(const char* sql, SqlIntegers parameters = {}) const;
    [[nodiscard]] Result<void> select(const char* sql, SqlIntegers parameters,
                                      const std::function<void(SqlRow&)>& on_row) const;
    // The first column of the only row; nothing for NULL or no row.
    [[nodiscard]] Result<std::optional<std::uint64_t>> number(const char* sql, SqlIntegers parameters = {}) const;
    // For a statement that runs many times.
    [[nodiscard]] Result<storage::Statement> prepare(const char* sql) const;
    static void bind(storage::Statement& statement, SqlIntegers parameters);

private:
    storage::DatabaseHandle handle_;

    explicit EarningsDatabase(storage::DatabaseHandle handle) : handle_{std::move(handle)} {}
    [[nodiscard]] Result<void> check_chain(const std::string& path, const Root& chain) const;
};

}  // namespace holdfast::instance

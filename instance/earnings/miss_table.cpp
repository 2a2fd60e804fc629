#include "instance/earnings/miss_table.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <string>
#include <string_view>
#include <utility>

namespace holdfast::instance {

namespace {

using IndexList = std::vector<ValidatorIndex>;

// Bounds the size of a report. An entry takes about as much of it as kEntryWeight indices.
constexpr std::uint64_t kListedWeightMax = 2'000'000;
constexpr std::uint64_t kEntryWeight = 40;

// Each index is stored as its difference from the one before, in unsigned LEB128.
std::string encode_indices(const IndexList& indices) {
    std::string bytes;
    std::uint64_t previous = 0;
    for (const ValidatorIndex index : indices) {
        std::uint64_t rest = index.value - std::exchange(previous, index.value);
        for (; rest >= 0x80; rest >>= 7U) bytes.push_back(static_cast<char>(rest | 0x80U));
        bytes.push_back(static_cast<char>(rest));
    }
    return bytes;
}

IndexList decode_indices(std::string_view bytes) {
    IndexList indices;
    std::uint64_t index = 0;
    unsigned shift = 0;
    for (const char next : bytes) {
        const auto byte = static_cast<std::uint8_t>(next);
        index += std::uint64_t{byte & 0x7fU} << (shift % 64);
        shift = byte < 0x80 ? 0 : shift + 7;
        if (byte < 0x80) indices.push_back(ValidatorIndex{index});
    }
    return indices;
}

IndexList indices_without(const IndexList& all, const IndexList& removed) {
    IndexList rest;
    std::ranges::set_difference(all, removed, std::back_inserter(rest));
    return rest;
}

// Reads the columns epoch, slot, duty, reason and detail.
DutyMiss read_miss(SqlRow& row) {
    DutyMiss miss{Epoch{row.count()}};
    if (const std::optional<std::int64_t> slot = row.nullable()) miss.slot = Slot{static_cast<std::uint64_t>(*slot)};
    miss.duty = row.blob();
    miss.reason = row.blob();
    miss.detail = row.blob();
    return miss;
}

SqlInteger slot_parameter(const DutyMiss& miss) {
    return miss.slot ? std::optional{static_cast<std::int64_t>(miss.slot->value)} : std::nullopt;
}

Result<void> insert_miss(const EarningsDatabase& database, const DutyMiss& miss) {
    const std::uint64_t count = miss.validators.size() + miss.unnamed;
    if (count == 0) return success();
    HOLDFAST_TRY(storage::Statement insert, database.prepare("INSERT INTO duty_misses VALUES (?1,?2,?4,?5,?6,?3,?7)"));
    const std::string indices = encode_indices(miss.validators);
    EarningsDatabase::bind(insert, {miss.epoch.value, slot_parameter(miss), count});
    insert.bind_text(4, miss.duty);
    insert.bind_text(5, miss.reason);
    insert.bind_text(6, miss.detail);
    insert.bind_blob(7, indices.data(), indices.size());
    return insert.run();
}

// By rowid: the rows of the same duty and epoch whose slot is accepted by `wanted`.
using StoredMisses = std::map<std::int64_t, DutyMiss>;
Result<StoredMisses> rows_like(const EarningsDatabase& database, const DutyMiss& miss,
                               const std::function<bool(const DutyMiss&)>& wanted) {
    StoredMisses rows;
    const auto take = [&](SqlRow& row) {
        const std::int64_t id = row.amount();
        DutyMiss stored = read_miss(row);
        if (stored.duty != miss.duty || !wanted(stored)) return;
        stored.validators = decode_indices(row.blob());
        rows.emplace(id, std::move(stored));
    };
    HOLDFAST_TRY(
        database.select("SELECT rowid, epoch, slot, duty, reason, detail, validators FROM duty_misses WHERE epoch = ?1",
                        {miss.epoch.value}, take));
    return rows;
}

Result<void> remove_from_row(const EarningsDatabase& database, std::int64_t id, DutyMiss stored, const IndexList& removed) {
    const auto is_removed = [&removed](ValidatorIndex index) { return std::ranges::binary_search(removed, index); };
    if (std::erase_if(stored.validators, is_removed) == 0) return success();
    HOLDFAST_TRY(database.run("DELETE FROM duty_misses WHERE rowid = ?1", {id}));
    return insert_miss(database, stored);
}

}  // namespace

Result<void> store_miss(const EarningsDatabase& database, DutyMiss miss) {
    const auto overlaps = [&miss](const DutyMiss& stored) { return !miss.slot || !stored.slot || stored.slot == miss.slot; };
    HOLDFAST_TRY(const StoredMisses rows, rows_like(database, miss, overlaps));
    for (const auto& [id, stored] : rows) {
        if (miss.slot && !stored.slot) {
            HOLDFAST_TRY(remove_from_row(database, id, stored, miss.validators));
        } else {
            miss.validators = indices_without(miss.validators, stored.validators);
            if (stored.validators.empty() && stored.reason == miss.reason) miss.unnamed = 0;
        }
    }
    return insert_miss(database, miss);
}

Result<void> remove_misses(const EarningsDatabase& database, const DutyMiss& done) {
    const auto overlaps = [&done](const DutyMiss& stored) { return !done.slot || stored.slot == done.slot; };
    HOLDFAST_TRY(const StoredMisses rows, rows_like(database, done, overlaps));
    for (const auto& [id, stored] : rows) {
        HOLDFAST_TRY(remove_from_row(database, id, stored, done.validators));
    }
    return success();
}

Result<std::vector<DutyMiss>> misses_of(const EarningsDatabase& database, ValidatorIndex validator, EpochRange epochs) {
    std::vector<DutyMiss> misses;
    std::map<std::string, std::uint64_t> listed;
    const auto take = [&](SqlRow& row) {
        DutyMiss miss = read_miss(row);
        std::uint64_t& count = listed[miss.duty];
        if (count == kEpochsPerDay || !std::ranges::binary_search(decode_indices(row.blob()), validator)) return;
        ++count;
        miss.validators.push_back(validator);
        misses.push_back(std::move(miss));
    };
    HOLDFAST_TRY(
        database.select("SELECT epoch, slot, duty, reason, detail, validators FROM duty_misses"
                        " WHERE epoch BETWEEN ?1 AND ?2 ORDER BY epoch DESC, slot DESC",
                        {epochs.first.value, epochs.last.value}, take));
    return misses;
}

Result<void> read_misses(const EarningsDatabase& database, Period& period, bool list) {
    std::uint64_t weight = list ? 0 : kListedWeightMax;
    const auto take = [&](SqlRow& row) {
        DutyMiss miss = read_miss(row);
        std::uint64_t count = row.count();
        if (period.selection || weight < kListedWeightMax) {
            miss.validators = decode_indices(row.blob());
            std::erase_if(miss.validators, [&period](ValidatorIndex index) { return !period.selects(index); });
            if (period.selection) count = miss.validators.size();
            miss.unnamed = count - std::min<std::uint64_t>(count, miss.validators.size());
        }
        if (count == 0) return;
        period.miss_counts[{miss.duty, miss.reason}] += count;
        if (weight >= kListedWeightMax) return;
        weight += kEntryWeight + count;
        period.misses.push_back(std::move(miss));
    };
    const EpochRange epochs = period.validator_epochs();
    // Without the last column, SQLite skips most of a long row.
    const std::string sql = std::string{"SELECT epoch, slot, duty, reason, detail, count"} +
                            (list || period.selection ? ", validators" : "") +
                            " FROM duty_misses WHERE epoch BETWEEN ?1 AND ?2 ORDER BY epoch, slot";
    return database.select(sql.c_str(), {epochs.first.value, epochs.last.value}, take);
}

}  // namespace holdfast::instance

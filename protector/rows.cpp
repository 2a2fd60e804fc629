#include "protector/rows.hpp"

#include <cstring>
#include <string>

#include "shared/protection/record_parts.hpp"
#include "shared/protection/wire_parts.hpp"

namespace holdfast::protector {

using protection::AttestationMark;
using protection::BlockMark;

namespace {

// Every bit of a word moves half of the result's bits.
class Summer {
public:
    void add(std::uint64_t word) {
        constexpr std::uint64_t kOdd = 0xD6E8FEB86659FD93U;
        sum_ = (sum_ ^ word) * kOdd;
        sum_ ^= sum_ >> 32U;
    }
    void add(std::string_view bytes) {
        protection::OctetReader reader{bytes};
        while (reader.left() >= sizeof(std::uint64_t)) add(reader.number<std::uint64_t>());
        std::uint64_t rest = 0;
        for (unsigned shift = 0; reader.left() > 0; shift += 8) rest |= std::uint64_t{reader.number<std::uint8_t>()} << shift;
        add(rest);
        add(bytes.size());
    }
    template <class Bytes>
    void add_bytes(const Bytes& bytes) {
        add({reinterpret_cast<const char*>(bytes.data()), Bytes::kSize});
    }
    [[nodiscard]] std::uint64_t sum() const { return sum_; }

private:
    std::uint64_t sum_{0x9E3779B97F4A7C15U};
};

template <class Bytes>
Result<Bytes> bytes_of(std::string_view blob) {
    Bytes value;
    if (blob.size() != Bytes::kSize) return failure(ErrorCode::kMalformed, "a column has the wrong size");
    std::memcpy(value.data(), blob.data(), Bytes::kSize);
    return value;
}

std::uint64_t unsigned_of(const Statement& row, int column) { return static_cast<std::uint64_t>(row.number(column)); }

}  // namespace

std::uint64_t sum_of(std::string_view bytes) {
    Summer summer;
    summer.add(bytes);
    return summer.sum();
}

std::uint64_t sum_of(ValidatorId id, const Validator& validator) {
    const auto& record = validator.record;
    Summer summer;
    summer.add(id);
    summer.add_bytes(validator.key);
    const std::uint8_t parts = protection::parts_of(record);
    summer.add(std::uint64_t{parts});
    if (record.attestation) {
        summer.add(record.attestation->source.value);
        summer.add(record.attestation->target.value);
        summer.add_bytes(record.attestation->signing_root);
    }
    if ((parts & protection::kHasData) != 0) {
        std::string data;
        protection::wire::append_data(data, *record.data);
        summer.add(data);
    }
    if (record.block) {
        summer.add(record.block->slot.value);
        summer.add_bytes(record.block->signing_root);
    }
    if (record.bound.is_set()) {
        summer.add(record.bound.target.value);
        summer.add(record.bound.slot.value);
    }
    if (record.complete_at != Slot{}) summer.add(record.complete_at.value);
    return summer.sum();
}

Result<std::uint64_t> sum_of_table(sqlite3* database) {
    HOLDFAST_TRY(auto rows, Statement::prepare(database, "SELECT * FROM validators"));
    std::uint64_t sum = 0;
    while (true) {
        HOLDFAST_TRY(const bool more, rows.step());
        if (!more) return sum;
        HOLDFAST_TRY(const Validator validator, read_validator(rows));
        sum += sum_of(static_cast<ValidatorId>(rows.number(0)), validator);
    }
}

Result<Validator> read_validator(const Statement& row) {
    Validator validator;
    HOLDFAST_TRY(validator.key, bytes_of<PublicKey>(row.blob(1)));
    if (!row.is_null(3)) {
        AttestationMark mark{Epoch{unsigned_of(row, 2)}, Epoch{unsigned_of(row, 3)}, {}};
        HOLDFAST_TRY(mark.signing_root, bytes_of<Root>(row.blob(4)));
        validator.record.attestation = mark;
        if (!row.is_null(5)) {
            protection::OctetReader data{row.blob(5)};
            validator.record.data = protection::wire::read_data(data);
            if (!data.end()) return failure(ErrorCode::kMalformed, "a column has the wrong size");
        }
    }
    if (!row.is_null(6)) {
        BlockMark mark{Slot{unsigned_of(row, 6)}, {}};
        HOLDFAST_TRY(mark.signing_root, bytes_of<Root>(row.blob(7)));
        validator.record.block = mark;
    }
    validator.record.halted = row.number(8) != 0;
    validator.record.enrolled = row.number(9) != 0;
    validator.record.bound = {Epoch{unsigned_of(row, 10)}, Slot{unsigned_of(row, 11)}};
    validator.record.complete_at = Slot{unsigned_of(row, 12)};
    return validator;
}

Result<void> write_validator(Statement& statement, ValidatorId id, const Validator& validator) {
    const auto& record = validator.record;
    std::string data;
    statement.bind(1, static_cast<std::int64_t>(id));
    statement.bind_blob(2, validator.key.data(), PublicKey::kSize);
    for (int column = 3; column <= 8; ++column) statement.bind_null(column);
    if (record.attestation) {
        statement.bind(3, static_cast<std::int64_t>(record.attestation->source.value));
        statement.bind(4, static_cast<std::int64_t>(record.attestation->target.value));
        statement.bind_blob(5, record.attestation->signing_root.data(), Root::kSize);
        if (record.data) protection::wire::append_data(data, *record.data);
        if (record.data) statement.bind_blob(6, data.data(), data.size());
    }
    if (record.block) {
        statement.bind(7, static_cast<std::int64_t>(record.block->slot.value));
        statement.bind_blob(8, record.block->signing_root.data(), Root::kSize);
    }
    statement.bind(9, record.halted ? 1 : 0);
    statement.bind(10, record.enrolled ? 1 : 0);
    statement.bind(11, static_cast<std::int64_t>(record.bound.target.value));
    statement.bind(12, static_cast<std::int64_t>(record.bound.slot.value));
    statement.bind(13, static_cast<std::int64_t>(record.complete_at.value));
    return statement.run();
}

}  // namespace holdfast::protector

#include "protector/journal.hpp"

#include <utility>

#include "shared/protection/record_parts.hpp"
#include "shared/protection/wire_parts.hpp"

// Numbers are little-endian, and names are length-prefixed (shared/protection/wire_parts.hpp). This is an on-disk format: an
// existing group never changes, and a new kind of group gets its own tag. protector/README.md has the table.
namespace holdfast::protector::journal {

using protection::OctetReader;
using protection::ValidatorRecord;
namespace wire = protection::wire;

namespace {

void write_ids(std::string& to, const Ids& ids) {
    wire::append_count(to, ids.size());
    for (const ValidatorId id : ids) protection::append_number(to, id);
}
Ids read_ids(OctetReader& from) {
    Ids ids(from.count(sizeof(ValidatorId), wire::kNoLimit));
    for (ValidatorId& id : ids) id = from.number<ValidatorId>();
    return ids;
}

void write(std::string& to, const NewValidators& group) {
    to += 'v';
    protection::append_number(to, group.first);
    wire::append_count(to, group.keys.size());
    protection::append_bytes(to, std::span<const PublicKey>{group.keys});
}
NewValidators read_new_validators(OctetReader& from) {
    const auto first = from.number<ValidatorId>();
    return {first, from.list<PublicKey>(from.count(PublicKey::kSize, wire::kNoLimit))};
}

void write(std::string& to, const Votes& group) {
    to += 'a';
    wire::append_mark(to, group.mark);
    wire::append_flag(to, group.data != nullptr);
    if (group.data) wire::append_data(to, *group.data);
    write_ids(to, group.ids);
}
Votes read_votes(OctetReader& from) {
    Votes group;
    wire::read_mark(from, group.mark);
    if (wire::read_flag(from)) group.data = wire::read_data(from);
    group.ids = read_ids(from);
    return group;
}

void write(std::string& to, const Blocks& group) {
    to += 'b';
    wire::append_mark(to, group.mark);
    write_ids(to, group.ids);
}
Blocks read_blocks(OctetReader& from) {
    Blocks group;
    wire::read_mark(from, group.mark);
    group.ids = read_ids(from);
    return group;
}

void write(std::string& to, const Halts& group) {
    to += 'h';
    wire::append_flag(to, group.halted);
    write_ids(to, group.ids);
}
Halts read_halts(OctetReader& from) {
    const bool halted = wire::read_flag(from);
    return {halted, read_ids(from)};
}

void write(std::string& to, const Enrolments& group) {
    to += 'e';
    write_ids(to, group.ids);
}
Enrolments read_enrolments(OctetReader& from) { return {read_ids(from)}; }

void write_record(std::string& to, const Records::One& one) {
    const ValidatorRecord& record = one.record;
    const unsigned parts = protection::parts_of(record);
    protection::append_number(to, one.id);
    protection::append_number(to, static_cast<std::uint8_t>(parts));
    if (record.attestation) wire::append_mark(to, *record.attestation);
    if ((parts & protection::kHasData) != 0) wire::append_data(to, *record.data);
    if (record.block) wire::append_mark(to, *record.block);
    if (record.bound.is_set()) protection::append_bound(to, record.bound);
    if (record.complete_at != Slot{}) protection::append_number(to, record.complete_at.value);
}
Records::One read_record(OctetReader& from) {
    Records::One one{from.number<ValidatorId>(), {}};
    ValidatorRecord& record = one.record;
    const unsigned parts = from.number<std::uint8_t>();
    if (parts >= protection::kRecordPartsEnd) from.fail("invalid record flags");
    if ((parts & protection::kHasAttestation) != 0) wire::read_mark(from, record.attestation.emplace());
    if ((parts & protection::kHasData) != 0) record.data = wire::read_data(from);
    if ((parts & protection::kHasBlock) != 0) wire::read_mark(from, record.block.emplace());
    if ((parts & protection::kHasBound) != 0) record.bound = protection::read_bound(from);
    if ((parts & protection::kHasCompleteAt) != 0) record.complete_at = Slot{from.number<std::uint64_t>()};
    record.halted = (parts & protection::kIsHalted) != 0;
    record.enrolled = (parts & protection::kIsEnrolled) != 0;
    return one;
}

void write(std::string& to, const Records& group) {
    to += 'i';
    wire::append_count(to, group.all.size());
    for (const Records::One& one : group.all) write_record(to, one);
}
Records read_records(OctetReader& from) {
    Records group;
    const std::size_t count = from.count(sizeof(ValidatorId) + 1, wire::kNoLimit);
    for (std::size_t i = 0; i < count && !from.failed(); ++i) group.all.push_back(read_record(from));
    return group;
}

void write(std::string& to, const protection::Tenure& group) {
    to += 'g';
    wire::append_tenure(to, group);
}

void write(std::string& to, const Seen& group) {
    to += 's';
    wire::append_position(to, group.position);
    wire::append_name(to, group.node);
}
Seen read_seen(OctetReader& from) {
    Seen group;
    group.position = wire::read_position(from);
    group.node = wire::read_name(from);
    return group;
}

void write(std::string& to, const Begun& group) {
    to += 'f';
    protection::append_number(to, group.floor.target.value);
    protection::append_number(to, group.floor.slot.value);
    protection::append_number(to, group.incarnation);
}
Begun read_begun(OctetReader& from) {
    Begun group;
    group.floor.target = Epoch{from.number<std::uint64_t>()};
    group.floor.slot = Slot{from.number<std::uint64_t>()};
    group.incarnation = from.number<std::uint64_t>();
    return group;
}

void write(std::string& to, const Bounds& group) {
    to += 'n';
    protection::append_bound(to, group.bound);
    write_ids(to, group.ids);
}
Bounds read_bounds(OctetReader& from) {
    const protection::Bound bound = protection::read_bound(from);
    return {bound, read_ids(from)};
}

void write(std::string& to, const OwnBound& group) {
    to += group.restart ? 'r' : 'o';
    protection::append_bound(to, group.bound);
}

std::optional<Group> read_one(OctetReader& from) {
    switch (from.number<std::uint8_t>()) {
        case 'v': return read_new_validators(from);
        case 'a': return read_votes(from);
        case 'b': return read_blocks(from);
        case 'h': return read_halts(from);
        case 'e': return read_enrolments(from);
        case 'i': return read_records(from);
        case 'g': return wire::read_tenure(from);
        case 's': return read_seen(from);
        case 'f': return read_begun(from);
        case 'n': return read_bounds(from);
        case 'o': return OwnBound{protection::read_bound(from)};
        case 'r': return OwnBound{protection::read_bound(from), true};
        default: return std::nullopt;
    }
}

}  // namespace

void append(std::string& row, const Group& group) {
    std::visit([&row](const auto& which) { write(row, which); }, group);
}

std::optional<Group> read(OctetReader& row) {
    std::optional<Group> group = read_one(row);
    if (row.failed()) return std::nullopt;
    return group;
}

}  // namespace holdfast::protector::journal

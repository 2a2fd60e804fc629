#include <utility>

#include "protector/ledger.hpp"

// What the journal says is taken over again, in order. A row may have been folded into the table already: then nothing here
// changes what is newer.
namespace holdfast::protector {

using protection::ValidatorRecord;

Result<void> Ledger::replay(std::string_view row) {
    protection::OctetReader reader{row};
    while (reader.left() > 0) {
        const std::optional<journal::Group> group = journal::read(reader);
        const bool taken = group && std::visit([this](const auto& which) { return take(which); }, *group);
        if (!taken) return failure(ErrorCode::kMalformed, "a journal row is invalid");
    }
    return success();
}

template <class Change>
bool Ledger::change_each(const journal::Ids& ids, Change change) {
    for (const ValidatorId id : ids) {
        if (id >= validators_.size()) return false;
        change(validators_[id].record);
        note_changed(id);
    }
    return true;
}

// Known already, if the row was folded before the last stop and not yet deleted.
bool Ledger::take(const journal::NewValidators& group) {
    ValidatorId next = group.first;
    for (const PublicKey& key : group.keys) {
        if (id_of(key) != next++) return false;
    }
    return true;
}

bool Ledger::take(const journal::Votes& group) {
    return change_each(group.ids, [&group](ValidatorRecord& record) {
        if (record.attestation && record.attestation->target >= group.mark.target) return;
        record.attestation = group.mark;
        record.data = group.data;
    });
}

bool Ledger::take(const journal::Blocks& group) {
    return change_each(group.ids, [&group](ValidatorRecord& record) {
        if (!record.block || record.block->slot < group.mark.slot) record.block = group.mark;
    });
}

bool Ledger::take(const journal::Halts& group) {
    return change_each(group.ids, [&group](ValidatorRecord& record) { record.halted = group.halted; });
}

bool Ledger::take(const journal::Enrolments& group) {
    return change_each(group.ids, [](ValidatorRecord& record) { record.enrolled = true; });
}

bool Ledger::take(const journal::Records& group) {
    for (const journal::Records::One& one : group.all) {
        if (one.id >= validators_.size()) return false;
        merge_upwards(validators_[one.id].record, one.record);
        note_changed(one.id);
    }
    return true;
}

bool Ledger::take(const protection::Tenure& tenure) {
    if (tenure.generation >= facts_.tenure.generation) facts_.tenure = tenure;
    return true;
}

bool Ledger::take(const journal::Seen& group) {
    facts_.seen.note(group.node, group.position);
    return true;
}

bool Ledger::take(const journal::Begun& group) {
    facts_.floor = group.floor;
    facts_.incarnation = group.incarnation;
    return true;
}

bool Ledger::take(const journal::Bounds& group) {
    return change_each(group.ids, [&group](ValidatorRecord& record) { record.bound = group.bound; });
}

bool Ledger::take(const journal::OwnBound& group) {
    (group.restart ? facts_.restart_bound : facts_.bound) = group.bound;
    return true;
}

}  // namespace holdfast::protector

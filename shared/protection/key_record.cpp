#include "shared/protection/key_record.hpp"

#include <optional>

#include "shared/base/json_reader.hpp"

namespace holdfast::protection {

namespace {

template <class Mark, class ReadOne>
std::optional<Mark> read_mark(JsonReader& reader, ReadOne read_one) {
    Mark mark;
    reader.object([&](std::string_view name) {
        if (name == "signing_root") {
            mark.signing_root = reader.bytes<Root>();
        } else if (!read_one(mark, name)) {
            reader.skip();
        }
    });
    return mark;
}

}  // namespace

Result<MemberRecord> parse_record(std::string_view text) {
    MemberRecord result;
    JsonReader reader{text};
    bool has_key = false;
    reader.object([&](std::string_view name) {
        if (name == "node") {
            result.node = reader.string();
        } else if (name == "pubkey") {
            result.record.key = reader.bytes<PublicKey>();
            has_key = true;
        } else if (name == "attestation") {
            const auto read = [&reader](AttestationMark& mark, std::string_view member) {
                if (member == "source_epoch") {
                    mark.source = Epoch{reader.decimal()};
                } else if (member == "target_epoch") {
                    mark.target = Epoch{reader.decimal()};
                } else {
                    return false;
                }
                return true;
            };
            result.record.record.attestation = read_mark<AttestationMark>(reader, read);
        } else if (name == "halted") {
            result.record.record.halted = reader.boolean();
        } else if (name == "bound_target_epoch") {
            result.record.record.bound.target = Epoch{reader.decimal()};
        } else if (name == "bound_slot") {
            result.record.record.bound.slot = Slot{reader.decimal()};
        } else if (name == "block") {
            const auto read = [&reader](BlockMark& mark, std::string_view member) {
                if (member != "slot") return false;
                mark.slot = Slot{reader.decimal()};
                return true;
            };
            result.record.record.block = read_mark<BlockMark>(reader, read);
        } else {
            reader.skip();
        }
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    if (has_key && !result.node.empty()) return result;
    return failure(ErrorCode::kMalformed, "expected a record with its node and pubkey");
}

}  // namespace holdfast::protection

#include "shared/protection/admin/key_record.hpp"

#include <optional>

#include "shared/base/json_fields.hpp"

namespace holdfast::protection {

namespace {

// Unlike in requests, no field of a mark is required.
void recorded_attestation_fields(json::Fields& fields, AttestationMark& mark) {
    fields.optional("signing_root", mark.signing_root);
    fields.optional("source_epoch", mark.source);
    fields.optional("target_epoch", mark.target);
}

void recorded_block_fields(json::Fields& fields, BlockMark& mark) {
    fields.optional("slot", mark.slot);
    fields.optional("signing_root", mark.signing_root);
}

}  // namespace

Result<MemberRecord> parse_record(std::string_view text) {
    MemberRecord result;
    ValidatorRecord& record = result.record.record;
    std::optional<PublicKey> key;
    JsonReader reader{text};
    json::Fields{reader, {}}.read([&](json::Fields& fields) {
        fields.optional("node", result.node);
        fields.omit_empty("pubkey", key);
        fields.omit_empty("attestation", record.attestation, json::Object{recorded_attestation_fields});
        fields.omit_empty("block", record.block, json::Object{recorded_block_fields});
        fields.optional("halted", record.halted);
        fields.optional("bound_target_epoch", record.bound.target);
        fields.optional("bound_slot", record.bound.slot);
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    if (!key || result.node.empty()) return failure(ErrorCode::kMalformed, "expected a record with its node and pubkey");
    result.record.key = *key;
    return result;
}

}  // namespace holdfast::protection

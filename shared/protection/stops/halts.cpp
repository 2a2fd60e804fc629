#include "shared/protection/stops/halts.hpp"

#include "shared/protection/json_forms.hpp"
#include "shared/protection/stops/halt_messages.hpp"

namespace holdfast::protection {
namespace {

void halted_key_fields(json::Fields& fields, Halt& halt) {
    fields.optional("pubkey", halt.key);
    fields.optional("known", halt.known);
}
constexpr json::Object kHaltedKeyJson{halted_key_fields};

void halts_response_fields(json::Fields& fields, HaltsResponse& answer) {
    fields.required("node", answer.node, kNameJson);
    fields.required("halts", answer.halts, json::List{kHaltedKeyJson});
    fields.omit_empty("records", answer.records, json::List{json::Format<HaltRecord>{read_halt_record, write_halt_record}});
}
constexpr json::Object kHaltsResponseJson{halts_response_fields, kResponseRules};

}  // namespace

std::string render(const HaltsResponse& answer) { return kHaltsResponseJson.render(answer); }
Result<HaltsResponse> parse_halts_response(std::string_view text) { return kHaltsResponseJson.parse(text); }

}  // namespace holdfast::protection

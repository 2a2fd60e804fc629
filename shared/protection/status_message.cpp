// The JSON form of a protector's status.
#include "shared/protection/json_forms.hpp"
#include "shared/protection/messages.hpp"

namespace holdfast::protection {
namespace {

Mode read_mode(JsonReader& reader) {
    const std::string_view word = reader.plain_string();
    if (!reader.failed() && word != "fenced" && word != "shared") reader.fail("expected \"fenced\" or \"shared\"");
    return word == "shared" ? Mode::kShared : Mode::kFenced;
}

void write_mode(JsonWriter& out, const Mode& mode) { out.value(mode == Mode::kShared ? "shared" : "fenced"); }

void status_answer_fields(json::Fields& fields, StatusAnswer& answer) {
    fields.required("node", answer.node, kNameJson);
    fields.optional("version", answer.version);
    fields.required("cluster", answer.cluster);
    fields.required("genesis_validators_root", answer.genesis_validators_root);
    fields.required("mode", answer.mode, json::Format<Mode>{read_mode, write_mode});
    tenure_fields(fields, answer.tenure);
    fields.required("state", answer.state);
    fields.optional("detail", answer.detail);
    fields.omit_empty("change", answer.change);
    fields.optional("slot", answer.slot);
    fields.required("position", answer.position, kPositionJson);
    fields.optional("validators", answer.validators);
    fields.optional("halted", answer.halted);
    fields.optional("approved", answer.approved);
    fields.optional("repeated", answer.repeated);
    fields.optional("refused", answer.refused);
    fields.optional("highest_target_epoch", answer.highest_target);
    fields.optional("highest_block_slot", answer.highest_slot);
    fields.optional("floor_target_epoch", answer.floor.target);
    fields.optional("floor_slot", answer.floor.slot);
    fields.optional("bound_target_epoch", answer.bound.target);
    fields.optional("bound_slot", answer.bound.slot);
    fields.written_if(answer.restart_bound.is_set(), "restart_bound_target_epoch", answer.restart_bound.target);
    fields.written_if(answer.restart_bound.is_set(), "restart_bound_slot", answer.restart_bound.slot);
    fields.omit_empty("refusal", answer.refusal);
    fields.omit_empty("locked_out", answer.locked_out);
    fields.omit_empty("lagging_source_epoch", answer.lagging_source);
    fields.optional("uptime_seconds", answer.uptime_seconds);
    fields.omit_empty("certificate_expires", answer.certificate_expires, kUnixSecondsJson);
    fields.omit_empty("ca_expires", answer.ca_expires, kUnixSecondsJson);
    fields.omit_empty("twin", answer.twin);
    fields.omit_empty("certificate_problem", answer.certificate_problem);
}
constexpr json::Object kStatusAnswerJson{status_answer_fields, kLenientResponseRules};

}  // namespace

std::string render(const StatusAnswer& answer) { return kStatusAnswerJson.render(answer); }
Result<StatusAnswer> parse_status_answer(std::string_view text) { return kStatusAnswerJson.parse(text); }

}  // namespace holdfast::protection

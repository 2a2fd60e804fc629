// The JSON forms of generations, heartbeats, keys, records and peers.
#include <algorithm>
#include <utility>

#include "shared/protection/json_forms.hpp"
#include "shared/protection/messages.hpp"

namespace holdfast::protection {
namespace {

Duration read_age(JsonReader& reader) {
    const std::uint64_t age = reader.decimal();
    if (age / 1000 < kWireTimeMax) return std::chrono::milliseconds{age};
    reader.fail("age out of range");
    return {};
}

std::uint64_t age_ms(Duration age) {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(age / std::chrono::milliseconds{1}, 0));
}

void write_age(JsonWriter& out, const Duration& age) { out.decimal(age_ms(age)); }

// A malformed head counts as none.
constexpr json::Format<std::optional<ChainHead>> kChainHeadJson{
    [](JsonReader& reader) { return parse_chain_head(reader.plain_string()); },
    [](JsonWriter& out, const std::optional<ChainHead>& head) { out.value(to_string(*head)); }};

constexpr json::Format<std::string> kSplitNoteJson{[](JsonReader& reader) { return SplitNote::clean(reader.string()); }};

template <bool kWithAge>
void heard_fields(json::Fields& fields, Heard& heard) {
    fields.required("instance", heard.beat.instance, kNameJson);
    fields.required("generation", heard.beat.generation);
    fields.required("on_duty", heard.beat.on_duty);
    fields.required("well", heard.beat.well);
    if constexpr (kWithAge) fields.required("age_ms", heard.age, json::Format<Duration>{read_age, write_age});
    fields.optional("closed", heard.closed);
    fields.optional("twins", heard.twins);
    fields.written_if(heard.beat.head.has_value(), "head", heard.beat.head, kChainHeadJson);
    fields.omit_empty("hold", heard.beat.split.hold, kSplitNoteJson);
    fields.omit_empty("nodes", heard.beat.split.nodes, kSplitNoteJson);
}

void record_group_fields(json::Fields& fields, RecordGroup& group) {
    mark_fields(fields, group.mark);
    fields.omit_empty("data", group.data, kSharedDataJson);
    fields.required("pubkeys", group.keys, kRequestKeysJson);
}
constexpr json::Object kRecordGroupJson{record_group_fields, {"a group", json::Strictness::kExtensible}};

void acquire_request_fields(json::Fields& fields, AcquireRequest& request) { request_head_fields(fields, request.head); }
constexpr json::Object kAcquireRequestJson{acquire_request_fields, kRequestRules};

void acquire_answer_fields(json::Fields& fields, AcquireAnswer& answer) {
    response_head_fields(fields, answer.head);
    fields.required("promised", answer.promised);
    fields.required("highest_target_epoch", answer.highest_target);
    fields.required("highest_block_slot", answer.highest_slot);
    fields.omit_empty("records_from_epoch", answer.records_from);
    fields.written_if(answer.records_from.has_value(), "groups", answer.groups, json::List{kRecordGroupJson});
}
constexpr json::Object kAcquireAnswerJson{acquire_answer_fields, kResponseRules};

void heartbeat_request_fields(json::Fields& fields, HeartbeatRequest& request) {
    request_head_fields(fields, request.head);
    fields.required("on_duty", request.on_duty);
    fields.required("well", request.well);
}
constexpr json::Object kHeartbeatRequestJson{heartbeat_request_fields, kRequestRules};

template <bool kWithAges>
void heartbeat_answer_fields(json::Fields& fields, HeartbeatAnswer& answer) {
    static constexpr json::Object kHeardJson{heard_fields<kWithAges>, {"a heartbeat", json::Strictness::kExtensible}};
    response_head_fields(fields, answer.head);
    fields.required("heard", answer.heard, json::List{kHeardJson, Heartbeats::kInstancesMax, "too many heartbeats"});
    fields.omit_empty("certificates", answer.certificates);
}
constexpr json::Object kHeartbeatAnswerJson{heartbeat_answer_fields<true>, kResponseRules};
constexpr json::Object kHeartbeatAnswerWithoutAgesJson{heartbeat_answer_fields<false>, kResponseRules};

void keys_request_fields(json::Fields& fields, KeysRequest& request) {
    request_head_fields(fields, request.head);
    fields.required("pubkeys", request.keys, kRequestKeysJson);
}
constexpr json::Object kKeysRequestJson{keys_request_fields, kRequestRules};

void keys_answer_fields(json::Fields& fields, KeysAnswer& answer) {
    fields.required("node", answer.node, kNameJson);
    fields.required("changed", answer.changed);
}
constexpr json::Object kKeysAnswerJson{keys_answer_fields, kResponseRules};

void records_answer_fields(json::Fields& fields, RecordsAnswer& answer) {
    response_head_fields(fields, answer.head);
    fields.required("groups", answer.groups, json::List{kRecordGroupJson});
}
constexpr json::Object kRecordsAnswerJson{records_answer_fields, kResponseRules};

void peer_request_fields(json::Fields& fields, PeerRequest& request) {
    request_head_fields(fields, request.head);
    fields.required("position", request.position, kPositionJson);
}
constexpr json::Object kPeerRequestJson{peer_request_fields, kRequestRules};

void bound_fields(json::Fields& fields, Bound& bound) {
    fields.written_if(bound.is_set(), "bound_target_epoch", bound.target);
    fields.written_if(bound.is_set(), "bound_slot", bound.slot);
}

// The message has the higher of the two bounds. The separate bounds are sent only with a restart bound.
struct PeerAnswerOnWire : PeerAnswer {
    Bound higher_bound;
};

void peer_answer_fields(json::Fields& fields, PeerAnswerOnWire& answer) {
    fields.required("node", answer.node, kNameJson);
    fields.required("position", answer.position, kPositionJson);
    fields.required("seen_of_you", answer.seen_of_you, kPositionJson);
    fields.required("rejoining", answer.rejoining);
    fields.optional("interrupted", answer.interrupted);
    fields.omit_empty("slot", answer.slot);
    fields.omit_empty("twin", answer.twin);
    fields.omit_empty("certificates", answer.certificates);
    bound_fields(fields, answer.higher_bound);
    const bool separate = answer.restart_bound.is_set();
    fields.written_if(separate && answer.bound.is_set(), "loss_bound_target_epoch", answer.bound.target);
    fields.written_if(separate && answer.bound.is_set(), "loss_bound_slot", answer.bound.slot);
    fields.written_if(separate, "restart_bound_target_epoch", answer.restart_bound.target);
    fields.written_if(separate, "restart_bound_slot", answer.restart_bound.slot);
}
constexpr json::Object kPeerAnswerJson{peer_answer_fields, kLenientResponseRules};

}  // namespace

std::string render(const AcquireRequest& request) { return kAcquireRequestJson.render(request); }
std::string render(const AcquireAnswer& answer) { return kAcquireAnswerJson.render(answer); }
std::string render(const HeartbeatRequest& request) { return kHeartbeatRequestJson.render(request); }
std::string render(const HeartbeatAnswer& answer) { return kHeartbeatAnswerJson.render(answer); }
std::string render_without_ages(const HeartbeatAnswer& answer) { return kHeartbeatAnswerWithoutAgesJson.render(answer); }
std::string render(const KeysRequest& request) { return kKeysRequestJson.render(request); }
std::string render(const KeysAnswer& answer) { return kKeysAnswerJson.render(answer); }
std::string render(const RecordsAnswer& answer) { return kRecordsAnswerJson.render(answer); }
std::string render(const PeerRequest& request) { return kPeerRequestJson.render(request); }
std::string render(const PeerAnswer& answer) {
    return kPeerAnswerJson.render({answer, std::max(answer.bound, answer.restart_bound)});
}

std::string render_ages(const HeartbeatAnswer& answer) {
    std::string text;
    for (const Heard& heard : answer.heard) text += (text.empty() ? "" : ",") + std::to_string(age_ms(heard.age));
    return text;
}

std::string render_record(std::string_view node, const PublicKey& key, const ValidatorRecord& record) {
    JsonWriter out;
    out.object([&] {
        out.member("node", node);
        out.member("pubkey", key);
        if (record.attestation) {
            out.object("attestation", [&] {
                write_mark(out, *record.attestation);
                if (record.data) out.object("data", [&] { kAttestationDataJson.write_fields(out, *record.data); });
            });
        }
        if (record.block) out.object("block", [&] { write_mark(out, *record.block); });
        out.member("halted", record.halted);
        out.member("enrolled", record.enrolled);
        json::Object{bound_fields}.write_fields(out, record.bound);
    });
    return out.take();
}

Result<AcquireRequest> parse_acquire_request(std::string_view text) { return kAcquireRequestJson.parse(text); }
Result<AcquireAnswer> parse_acquire_answer(std::string_view text) { return kAcquireAnswerJson.parse(text); }
Result<HeartbeatRequest> parse_heartbeat_request(std::string_view text) { return kHeartbeatRequestJson.parse(text); }
Result<HeartbeatAnswer> parse_heartbeat_answer(std::string_view text) { return kHeartbeatAnswerJson.parse(text); }
Result<KeysRequest> parse_keys_request(std::string_view text) { return kKeysRequestJson.parse(text); }
Result<KeysAnswer> parse_keys_answer(std::string_view text) { return kKeysAnswerJson.parse(text); }
Result<PeerRequest> parse_peer_request(std::string_view text) { return kPeerRequestJson.parse(text); }

Result<HeartbeatAnswer> parse_with_ages(std::string_view text, std::string_view ages) {
    HOLDFAST_TRY(HeartbeatAnswer answer, kHeartbeatAnswerWithoutAgesJson.parse(text));
    std::string_view rest = ages;
    for (Heard& heard : answer.heard) {
        const std::string_view number = rest.substr(0, rest.find(','));
        rest.remove_prefix(std::min(number.size() + 1, rest.size()));
        const Result<std::uint64_t> age = parse_decimal(number);
        if (!age || age.value() / 1000 >= kWireTimeMax) return failure(ErrorCode::kMalformed, "a heartbeat has no valid age");
        heard.age = std::chrono::milliseconds{age.value()};
    }
    if (!rest.empty()) return failure(ErrorCode::kMalformed, "there are more ages than heartbeats");
    return answer;
}

Result<PeerAnswer> parse_peer_answer(std::string_view text) {
    Result<PeerAnswerOnWire> parsed = kPeerAnswerJson.parse(text);
    if (!parsed) return parsed.error();
    PeerAnswer& answer = parsed.value();
    if (!answer.restart_bound.is_set()) answer.bound = parsed.value().higher_bound;
    return std::move(answer);
}

}  // namespace holdfast::protection

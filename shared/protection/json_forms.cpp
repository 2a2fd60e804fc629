#include "shared/protection/json_forms.hpp"

#include <algorithm>

namespace holdfast::protection {
namespace {

std::string read_name(JsonReader& reader) {
    std::string name{reader.plain_string()};
    if (!name.empty() && !good_name(name)) reader.fail("expected a name of 1 to 48 letters, digits, '-', '_' or '.'");
    return name;
}

Position read_position(JsonReader& reader) {
    const std::string_view text = reader.plain_string();
    if (reader.failed()) return {};
    const auto position = parse_position(text);
    if (!position) reader.fail(position.error().message);
    return position ? position.value() : Position{};
}

std::int64_t read_unix_seconds(JsonReader& reader) {
    const std::uint64_t seconds = reader.decimal();
    if (seconds <= kWireTimeMax) return static_cast<std::int64_t>(seconds);
    reader.fail("timestamp out of range");
    return 0;
}

void write_unix_seconds(JsonWriter& out, const std::int64_t& seconds) {
    out.decimal(static_cast<std::uint64_t>(std::max<std::int64_t>(seconds, 0)));
}

constexpr json::Format<WallTime> kUnixTimeJson{
    [](JsonReader& reader) { return WallTime{std::chrono::seconds{read_unix_seconds(reader)}}; },
    [](JsonWriter& out, const WallTime& time) { write_unix_seconds(out, time.time_since_epoch() / std::chrono::seconds{1}); }};

void checkpoint_fields(json::Fields& fields, ethereum::Checkpoint& checkpoint) {
    fields.required("epoch", checkpoint.epoch);
    fields.required("root", checkpoint.root);
}

void attestation_data_fields(json::Fields& fields, ethereum::AttestationData& data) {
    fields.required("slot", data.slot);
    fields.required("index", data.index);
    fields.required("beacon_block_root", data.beacon_block_root);
    fields.required("source", data.source, kCheckpointJson);
    fields.required("target", data.target, kCheckpointJson);
}

std::shared_ptr<const ethereum::AttestationData> read_shared_data(JsonReader& reader) {
    auto data = std::make_shared<ethereum::AttestationData>();
    kAttestationDataJson.read(reader, *data);
    return data;
}

}  // namespace

constexpr json::Format<std::string> kNameJson{read_name};
constexpr json::Format<Position> kPositionJson{
    read_position, [](JsonWriter& out, const Position& position) { out.value(to_string(position)); }};
constexpr json::Format<std::int64_t> kUnixSecondsJson{read_unix_seconds, write_unix_seconds};
constexpr json::Object<ethereum::Checkpoint> kCheckpointJson{checkpoint_fields, {"a checkpoint", json::Strictness::kClosed}};
constexpr json::Object<ethereum::AttestationData> kAttestationDataJson{attestation_data_fields,
                                                                       {"data", json::Strictness::kClosed}};
constexpr json::Format<std::shared_ptr<const ethereum::AttestationData>> kSharedDataJson{
    read_shared_data, [](JsonWriter& out, const auto& data) { kAttestationDataJson.write(out, *data); }};

void request_head_fields(json::Fields& fields, RequestHead& head) {
    fields.required("cluster", head.cluster);
    fields.required("instance", head.instance, kNameJson);
    fields.required("generation", head.generation);
    fields.optional("request_id", head.request_id);
    fields.required("genesis_validators_root", head.genesis_validators_root);
    fields.end_group();
}

void response_head_fields(json::Fields& fields, AnswerHead& head) {
    fields.required("node", head.node, kNameJson);
    fields.required("request_id", head.request_id);
    tenure_fields(fields, head.tenure);
    fields.required("position", head.position, kPositionJson);
}

void tenure_fields(json::Fields& fields, Tenure& tenure) {
    fields.required("generation", tenure.generation);
    fields.required("holder", tenure.holder, kNameJson);
    fields.required("since", tenure.since, kUnixTimeJson);
}

void mark_fields(json::Fields& fields, AttestationMark& mark) {
    fields.required("signing_root", mark.signing_root);
    fields.required("source_epoch", mark.source);
    fields.required("target_epoch", mark.target);
}

void mark_fields(json::Fields& fields, BlockMark& mark) {
    fields.required("slot", mark.slot);
    fields.required("signing_root", mark.signing_root);
}

}  // namespace holdfast::protection

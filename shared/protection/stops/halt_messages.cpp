#include "shared/protection/stops/halt_messages.hpp"

#include <algorithm>
#include <chrono>
#include <map>

#include "shared/protection/json_forms.hpp"

namespace holdfast::protection {

namespace {

constexpr std::size_t kEvidenceBytesMax = 1000;

void write_milliseconds(JsonWriter& out, const WallTime& time) {
    out.decimal(static_cast<std::uint64_t>(time.time_since_epoch() / std::chrono::milliseconds{1}));
}

WallTime read_milliseconds(JsonReader& reader) {
    const std::uint64_t count = reader.decimal();
    if (count / 1000 < kWireTimeMax) return WallTime{std::chrono::milliseconds{count}};
    reader.fail("timestamp out of range");
    return {};
}

constexpr json::Format<WallTime> kUnixMillisecondsJson{read_milliseconds, write_milliseconds};

// A map of keys, as a list of the groups of keys that have the same value.
template <class Value>
struct KeyGroups {
    using Group = std::pair<Value, std::vector<PublicKey>>;
    json::Object<Group> group_json;

    void write(JsonWriter& out, const std::map<PublicKey, Value>& values) const {
        std::map<Value, std::vector<PublicKey>> groups;
        for (const auto& [key, value] : values) groups[value].push_back(key);
        json::List{group_json}.write(out, groups);
    }

    void read(JsonReader& reader, std::map<PublicKey, Value>& values) const {
        reader.array([&] {
            Group group;
            group_json.read(reader, group);
            for (const PublicKey& key : group.second) values.emplace_hint(values.end(), key, group.first);
        });
    }
};

void lift_fields(json::Fields& fields, KeyGroups<WallTime>::Group& lift) {
    fields.required("time_ms", lift.first, kUnixMillisecondsJson);
    fields.required("pubkeys", lift.second, json::List{});
}
constexpr KeyGroups<WallTime> kLiftsJson{json::Object{lift_fields, {"a lift", json::Strictness::kExtensible}}};

constexpr json::Format<HaltReason> kHaltReasonJson{
    [](JsonReader& reader) { return parse_halt_reason(reader.string()); },
    [](JsonWriter& out, const HaltReason& reason) { out.value(halt_reason_name(reason)); }};

// The evidence is printed to the operator's terminal.
void validate_halt_record(JsonReader& reader, const HaltRecord& halt) {
    const auto is_printable = [](char c) { return c >= ' ' && c <= '~'; };
    if (halt.evidence.size() > kEvidenceBytesMax || !std::ranges::all_of(halt.evidence, is_printable))
        reader.fail("evidence: expected at most 1000 printable ASCII characters");
}

void halt_record_fields(json::Fields& fields, HaltRecord& halt) {
    fields.required("id", halt.id);
    fields.required("reason", halt.reason, kHaltReasonJson);
    fields.required("time_ms", halt.time, kUnixMillisecondsJson);
    fields.optional("evidence", halt.evidence);
    fields.optional("installation", halt.installation);
    fields.required("pubkeys", halt.keys, json::List{});
    fields.optional("lifts", halt.lifted, kLiftsJson);
    fields.omit_empty("ended_ms", halt.ended, kUnixMillisecondsJson);
}
constexpr json::Object kHaltRecordJson{halt_record_fields, {"a halt", json::Strictness::kExtensible}, validate_halt_record};

void signed_lift_fields(json::Fields& fields, SignedLift& lift) {
    fields.required("ids", lift.ids, json::List{});
    fields.required("whole", lift.whole);
    fields.required("pubkeys", lift.keys, json::List{});
    fields.required("proof", lift.proof);
}
constexpr json::List kSignedLiftsJson{json::Object{signed_lift_fields, {"a signed lift", json::Strictness::kExtensible}},
                                      kSignedLiftsMax, "too many signed lifts"};

void halt_exchange_request_fields(json::Fields& fields, HaltExchangeRequest& request) {
    request_head_fields(fields, request.head);
    fields.required("digest", request.digest);
    fields.required("records", request.records, json::List{kHaltRecordJson});
}
constexpr json::Object kHaltExchangeRequestJson{halt_exchange_request_fields, kRequestRules};

void halt_exchange_response_fields(json::Fields& fields, HaltExchangeResponse& response) {
    fields.required("node", response.node, kNameJson);
    fields.required("digest", response.digest);
    fields.required("records", response.records, json::List{kHaltRecordJson});
    fields.required("flagged", response.flagged, json::List{});
    fields.omit_empty("signed_lifts", response.signed_lifts, kSignedLiftsJson);
}
constexpr json::Object kHaltExchangeResponseJson{halt_exchange_response_fields, kResponseRules};

void clearance_fields(json::Fields& fields, KeyGroups<Epoch>::Group& clearance) {
    fields.required("epoch", clearance.first);
    fields.required("pubkeys", clearance.second, json::List{});
}
constexpr KeyGroups<Epoch> kClearancesJson{json::Object{clearance_fields, {"a clearance", json::Strictness::kExtensible}}};

void halts_file_fields(json::Fields& fields, HaltsFile& file) {
    fields.required("records", file.records, json::List{kHaltRecordJson});
    fields.omit_empty("flagged", file.flagged, json::List{});
    fields.omit_empty("doubt_epoch", file.doubt);
    fields.omit_empty("cleared", file.cleared, kClearancesJson);
    fields.omit_empty("signed_lifts", file.signed_lifts, kSignedLiftsJson);
}
constexpr json::Object kHaltsFileJson{halts_file_fields, kResponseRules};

}  // namespace

void write_halt_record(JsonWriter& out, const HaltRecord& halt) { kHaltRecordJson.write(out, halt); }

HaltRecord read_halt_record(JsonReader& reader) {
    HaltRecord halt;
    kHaltRecordJson.read(reader, halt);
    return halt;
}

std::string render(const HaltExchangeRequest& request) { return kHaltExchangeRequestJson.render(request); }
std::string render(const HaltExchangeResponse& response) { return kHaltExchangeResponseJson.render(response); }
std::string render(const HaltsFile& file) { return kHaltsFileJson.render(file) + '\n'; }

Result<HaltExchangeRequest> parse_halt_exchange_request(std::string_view text) { return kHaltExchangeRequestJson.parse(text); }
Result<HaltExchangeResponse> parse_halt_exchange_response(std::string_view text) {
    return kHaltExchangeResponseJson.parse(text);
}
Result<HaltsFile> parse_halts_file(std::string_view text) { return kHaltsFileJson.parse(text); }

std::string halt_target(HaltReason reason, HaltId id) {
    return "/v1/halts?id=" + std::to_string(id) + "&reason=" + std::string{halt_reason_name(reason)};
}

}  // namespace holdfast::protection

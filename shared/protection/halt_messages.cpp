#include "shared/protection/halt_messages.hpp"

#include <algorithm>
#include <chrono>
#include <map>

#include "shared/protection/json_forms.hpp"

namespace holdfast::protection {

namespace {

constexpr std::size_t kHaltRequestBytes = 400;
constexpr std::size_t kEvidenceBytesMax = 1000;

void write_milliseconds(JsonWriter& out, std::string_view name, WallTime time) {
    out.decimal(name, static_cast<std::uint64_t>(time.time_since_epoch() / std::chrono::milliseconds{1}));
}

WallTime read_milliseconds(JsonReader& reader) {
    const std::uint64_t count = reader.decimal();
    if (count / 1000 < kWireTimeMax) return WallTime{std::chrono::milliseconds{count}};
    reader.fail("timestamp out of range");
    return {};
}

template <class Keys>
void write_key_list(JsonWriter& out, std::string_view name, const Keys& keys) {
    out.list(name, keys, [&out](const PublicKey& key) { out.value(key); });
}

template <class Keys>
void read_key_list(JsonReader& reader, Keys& keys) {
    reader.array([&] { keys.insert(keys.end(), reader.bytes<PublicKey>()); });
}

void read_lift(JsonReader& reader, HaltRecord& halt) {
    WallTime time;
    std::vector<PublicKey> keys;
    json::Members members{reader, "a lift"};
    reader.object([&](std::string_view name) {
        if (members.is(name, "time_ms", 1)) {
            time = read_milliseconds(reader);
        } else if (members.is(name, "pubkeys", 2)) {
            read_key_list(reader, keys);
        } else {
            reader.skip();
        }
    });
    members.need(3, "time_ms and pubkeys");
    for (const PublicKey& key : keys) halt.lifted.emplace(key, time);
}

HaltRecord read_halt_record(JsonReader& reader) {
    HaltRecord halt;
    json::Members members{reader, "a halt"};
    reader.object([&](std::string_view name) {
        if (members.is(name, "id", 1)) {
            halt.id = reader.decimal();
        } else if (members.is(name, "reason", 2)) {
            halt.reason = parse_halt_reason(reader.string());
        } else if (members.is(name, "time_ms", 4)) {
            halt.time = read_milliseconds(reader);
        } else if (members.is(name, "pubkeys", 8)) {
            read_key_list(reader, halt.keys);
        } else if (members.is(name, "evidence", 16)) {
            halt.evidence = reader.string();
        } else if (members.is(name, "installation", 32)) {
            halt.installation = reader.boolean();
        } else if (members.is(name, "lifts", 64)) {
            reader.array([&] { read_lift(reader, halt); });
        } else if (members.is(name, "ended_ms", 128)) {
            halt.ended = read_milliseconds(reader);
        } else {
            reader.skip();
        }
    });
    members.need(15, "id, reason, time_ms and pubkeys");
    // It is printed to the operator's terminal.
    const auto is_printable = [](char c) { return c >= ' ' && c <= '~'; };
    if (halt.evidence.size() > kEvidenceBytesMax || !std::ranges::all_of(halt.evidence, is_printable))
        reader.fail("evidence: expected at most 1000 printable ASCII characters");
    return halt;
}

}  // namespace

void write_halt_record(JsonWriter& out, const HaltRecord& halt) {
    std::map<WallTime, std::vector<PublicKey>> lifts;
    for (const auto& [key, time] : halt.lifted) lifts[time].push_back(key);
    out.object([&] {
        out.decimal("id", halt.id);
        out.member("reason", halt_reason_name(halt.reason));
        write_milliseconds(out, "time_ms", halt.time);
        out.member("evidence", halt.evidence);
        out.member("installation", halt.installation);
        write_key_list(out, "pubkeys", halt.keys);
        out.list("lifts", lifts, [&out](const auto& lift) {
            out.object([&] {
                write_milliseconds(out, "time_ms", lift.first);
                write_key_list(out, "pubkeys", lift.second);
            });
        });
        if (halt.ended) write_milliseconds(out, "ended_ms", *halt.ended);
    });
}

void write_halt_records(JsonWriter& out, const std::vector<HaltRecord>& records) {
    out.list("records", records, [&out](const HaltRecord& halt) { write_halt_record(out, halt); });
}

void read_halt_records(JsonReader& reader, std::vector<HaltRecord>& records) {
    reader.array([&] { records.push_back(read_halt_record(reader)); });
}

std::string render(const HaltExchangeRequest& request) {
    return json::render_message(request.head, kHaltRequestBytes, [&request](JsonWriter& out) {
        out.member("digest", request.digest);
        write_halt_records(out, request.records);
    });
}

std::string render(const HaltExchangeResponse& response) {
    JsonWriter out;
    out.object([&] {
        out.member("node", response.node);
        out.member("digest", response.digest);
        write_halt_records(out, response.records);
        write_key_list(out, "flagged", response.flagged);
    });
    return out.take();
}

std::string render(const HaltsFile& file) {
    JsonWriter out;
    out.object([&] {
        write_halt_records(out, file.records);
        if (!file.flagged.empty()) write_key_list(out, "flagged", file.flagged);
        if (file.doubt) out.member("doubt_epoch", *file.doubt);
    });
    return out.take_line();
}

Result<HaltExchangeRequest> parse_halt_exchange_request(std::string_view text) {
    HaltExchangeRequest request;
    JsonReader reader{text};
    json::Members members{reader, "the request"};
    reader.object([&](std::string_view name) {
        if (json::read_head_member(reader, members, name, request.head)) return;
        if (members.is(name, "digest", 1)) {
            request.digest = reader.bytes<Root>();
        } else if (members.is(name, "records", 2)) {
            read_halt_records(reader, request.records);
        } else {
            members.unknown(name);
        }
    });
    reader.end();
    members.need(json::kRequestHeadBits, json::kRequestHeadNames);
    members.need(3, "digest and records");
    HOLDFAST_TRY(reader.result());
    return request;
}

Result<HaltExchangeResponse> parse_halt_exchange_response(std::string_view text) {
    HaltExchangeResponse response;
    const auto read_own = [&response](JsonReader& reader, json::Members& members, std::string_view name) {
        if (members.is(name, "node", 1)) {
            response.node = json::read_name(reader);
        } else if (members.is(name, "digest", 2)) {
            response.digest = reader.bytes<Root>();
        } else if (members.is(name, "records", 4)) {
            read_halt_records(reader, response.records);
        } else if (members.is(name, "flagged", 8)) {
            read_key_list(reader, response.flagged);
        } else {
            return false;
        }
        return true;
    };
    HOLDFAST_TRY(json::read_answer(text, 15, "node, digest, records and flagged", read_own));
    return response;
}

Result<HaltsFile> parse_halts_file(std::string_view text) {
    HaltsFile file;
    const auto read_own = [&file](JsonReader& reader, json::Members& members, std::string_view name) {
        if (members.is(name, "records", 1)) {
            read_halt_records(reader, file.records);
        } else if (members.is(name, "flagged", 2)) {
            read_key_list(reader, file.flagged);
        } else if (members.is(name, "doubt_epoch", 4)) {
            file.doubt = Epoch{reader.decimal()};
        } else {
            return false;
        }
        return true;
    };
    HOLDFAST_TRY(json::read_answer(text, 1, "records", read_own));
    return file;
}

std::string halt_target(HaltReason reason, HaltId id) {
    return "/v1/halts?id=" + std::to_string(id) + "&reason=" + std::string{halt_reason_name(reason)};
}

}  // namespace holdfast::protection

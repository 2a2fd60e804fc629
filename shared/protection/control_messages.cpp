// The JSON forms of generations, heartbeats, keys, records and peers.
#include <algorithm>
#include <utility>

#include "shared/protection/json_forms.hpp"
#include "shared/protection/messages.hpp"

namespace holdfast::protection {
namespace {

using json::Members;

constexpr std::size_t kSmall = 600;  // bytes, and more where there are keys

// Reads a whole request: its head, and what `read_own(members, name)` knows. Unknown members are refused.
template <class Request, class ReadOwn>
Result<Request> read_request(std::string_view text, Request& request, unsigned bits, const char* names, ReadOwn read_own) {
    JsonReader reader{text};
    Members members{reader, "the request"};
    reader.object([&](std::string_view name) {
        if (json::read_head_member(reader, members, name, request.head)) return;
        if (!read_own(reader, members, name)) members.unknown(name);
    });
    reader.end();
    members.need(json::kRequestHeadBits, json::kRequestHeadNames);
    members.need(bits, names);
    HOLDFAST_TRY(reader.result());
    return std::move(request);
}

void write_heard(JsonWriter& out, const Heard& heard) {
    const auto age = std::chrono::duration_cast<std::chrono::milliseconds>(heard.age).count();
    out.member("instance", heard.beat.instance);
    out.decimal("generation", heard.beat.generation);
    out.member("on_duty", heard.beat.on_duty);
    out.member("well", heard.beat.well);
    out.decimal("age_ms", static_cast<std::uint64_t>(std::max<std::int64_t>(age, 0)));
    out.member("closed", heard.closed);
    out.member("twins", heard.twins);
    if (heard.beat.head) out.member("head", to_string(*heard.beat.head));
}

Duration read_age(JsonReader& reader) {
    const std::uint64_t age = reader.decimal();
    if (age / 1000 < kWireTimeMax) return std::chrono::milliseconds{age};
    reader.fail("age out of range");
    return {};
}

Heard read_heard(JsonReader& reader) {
    Heard heard;
    Members members{reader, "a heartbeat"};
    reader.object([&](std::string_view name) {
        if (members.is(name, "instance", 1)) {
            heard.beat.instance = json::read_name(reader);
        } else if (members.is(name, "generation", 2)) {
            heard.beat.generation = reader.decimal();
        } else if (members.is(name, "on_duty", 4)) {
            heard.beat.on_duty = reader.boolean();
        } else if (members.is(name, "well", 8)) {
            heard.beat.well = reader.boolean();
        } else if (members.is(name, "age_ms", 16)) {
            heard.age = read_age(reader);
        } else if (members.is(name, "closed", 32)) {  // of later protectors
            heard.closed = reader.boolean();
        } else if (members.is(name, "twins", 64)) {
            heard.twins = reader.boolean();
        } else if (members.is(name, "head", 128)) {
            heard.beat.head = parse_chain_head(reader.plain_string());
        } else {
            reader.skip();
        }
    });
    members.need(31, "instance, generation, on_duty, well and age_ms");
    return heard;
}

void write_group(JsonWriter& out, const RecordGroup& group) {
    json::write_mark(out, group.mark);
    if (group.data) json::write_data(out, *group.data);
    json::write_keys(out, group.keys);
}

RecordGroup read_group(JsonReader& reader) {
    RecordGroup group;
    Members members{reader, "a group"};
    reader.object([&](std::string_view name) {
        if (members.is(name, "signing_root", 1)) {
            group.mark.signing_root = reader.bytes<Root>();
        } else if (members.is(name, "source_epoch", 2)) {
            group.mark.source = Epoch{reader.decimal()};
        } else if (members.is(name, "target_epoch", 4)) {
            group.mark.target = Epoch{reader.decimal()};
        } else if (members.is(name, "pubkeys", 8)) {
            json::read_keys(reader, group.keys);
        } else if (members.is(name, "data", 16)) {
            group.data = std::make_shared<const ethereum::AttestationData>(json::read_data(reader));
        } else {
            reader.skip();
        }
    });
    members.need(15, "signing_root, source_epoch, target_epoch and pubkeys");
    return group;
}

}  // namespace

std::string render(const AcquireRequest& request) {
    return json::render_message(request.head, kSmall, [](JsonWriter&) {});
}

std::string render(const AcquireAnswer& answer) {
    return json::render_message(answer.head, kSmall, [&](JsonWriter& out) {
        out.member("promised", answer.promised);
        out.member("highest_target_epoch", answer.highest_target);
        out.member("highest_block_slot", answer.highest_slot);
        if (!answer.records_from) return;
        out.member("records_from_epoch", *answer.records_from);
        out.list("groups", answer.groups, [&](const RecordGroup& group) { out.object([&] { write_group(out, group); }); });
    });
}

std::string render(const HeartbeatRequest& request) {
    return json::render_message(request.head, kSmall, [&](JsonWriter& out) {
        out.member("on_duty", request.on_duty);
        out.member("well", request.well);
    });
}

std::string render(const HeartbeatAnswer& answer) {
    return json::render_message(answer.head, kSmall, [&](JsonWriter& out) {
        out.list("heard", answer.heard, [&](const Heard& heard) { out.object([&] { write_heard(out, heard); }); });
    });
}

std::string render(const KeysRequest& request) {
    return json::render_message(request.head, kSmall + request.keys.size() * 101,
                                [&](JsonWriter& out) { json::write_keys(out, request.keys); });
}

std::string render(const KeysAnswer& answer) {
    JsonWriter out;
    out.object([&] {
        out.member("node", answer.node);
        out.decimal("changed", answer.changed);
    });
    return out.take();
}

std::string render(const RecordsAnswer& answer) {
    return json::render_message(answer.head, kSmall, [&](JsonWriter& out) {
        out.list("groups", answer.groups, [&](const RecordGroup& group) { out.object([&] { write_group(out, group); }); });
    });
}

std::string render(const PeerRequest& request) {
    return json::render_message(request.head, kSmall,
                                [&](JsonWriter& out) { out.member("position", to_string(request.position)); });
}

namespace {

void write_bound(JsonWriter& out, const Bound& bound, const std::string& prefix = {}) {
    if (!bound.is_set()) return;
    out.member(prefix + "bound_target_epoch", bound.target);
    out.member(prefix + "bound_slot", bound.slot);
}

bool read_bound_member(JsonReader& reader, std::string_view name, const std::string& prefix, Bound& bound) {
    const bool is_slot = name == prefix + "bound_slot";
    if (!is_slot && name != prefix + "bound_target_epoch") return false;
    (is_slot ? bound.slot.value : bound.target.value) = reader.decimal();
    return true;
}

}  // namespace

std::string render(const PeerAnswer& answer) {
    JsonWriter out;
    out.object([&] {
        out.member("node", answer.node);
        out.member("position", to_string(answer.position));
        out.member("seen_of_you", to_string(answer.seen_of_you));
        out.member("rejoining", answer.rejoining);
        out.member("interrupted", answer.interrupted);
        if (answer.slot) out.member("slot", *answer.slot);
        if (!answer.twin.empty()) out.member("twin", answer.twin);
        // Older versions know one bound, and must inherit the higher.
        write_bound(out, std::max(answer.bound, answer.restart_bound));
        if (!answer.restart_bound.is_set()) return;
        write_bound(out, answer.bound, "loss_");
        write_bound(out, answer.restart_bound, "restart_");
    });
    return out.take();
}

std::string render_record(std::string_view node, const PublicKey& key, const ValidatorRecord& record) {
    JsonWriter out;
    out.object([&] {
        out.member("node", node);
        out.member("pubkey", key);
        if (record.attestation) {
            out.object("attestation", [&] {
                json::write_mark(out, *record.attestation);
                if (record.data) json::write_data(out, *record.data);
            });
        }
        if (record.block) out.object("block", [&] { json::write_mark(out, *record.block); });
        out.member("halted", record.halted);
        out.member("enrolled", record.enrolled);
        write_bound(out, record.bound);
    });
    return out.take();
}

Result<AcquireRequest> parse_acquire_request(std::string_view text) {
    AcquireRequest request;
    return read_request(text, request, 0, "", [](JsonReader&, Members&, std::string_view) { return false; });
}

Result<AcquireAnswer> parse_acquire_answer(std::string_view text) {
    AcquireAnswer answer;
    const auto read_own = [&answer](JsonReader& reader, Members& members, std::string_view name) {
        if (members.is(name, "promised", 1)) {
            answer.promised = reader.boolean();
        } else if (members.is(name, "highest_target_epoch", 2)) {
            answer.highest_target = Epoch{reader.decimal()};
        } else if (members.is(name, "highest_block_slot", 4)) {
            answer.highest_slot = Slot{reader.decimal()};
        } else if (members.is(name, "records_from_epoch", 8)) {
            answer.records_from = Epoch{reader.decimal()};
        } else if (members.is(name, "groups", 16)) {
            reader.array([&] { answer.groups.push_back(read_group(reader)); });
        } else {
            return json::read_head_member(reader, members, name, answer.head);
        }
        return true;
    };
    HOLDFAST_TRY(json::read_answer(text, json::kAnswerHeadBits | 7,
                                   "the common response fields, promised, highest_target_epoch and highest_block_slot",
                                   read_own));
    return answer;
}

Result<HeartbeatRequest> parse_heartbeat_request(std::string_view text) {
    HeartbeatRequest request;
    const auto read_own = [&request](JsonReader& reader, Members& members, std::string_view name) {
        if (members.is(name, "on_duty", 1)) {
            request.on_duty = reader.boolean();
        } else if (members.is(name, "well", 2)) {
            request.well = reader.boolean();
        } else {
            return false;
        }
        return true;
    };
    return read_request(text, request, 3, "on_duty and well", read_own);
}

Result<HeartbeatAnswer> parse_heartbeat_answer(std::string_view text) {
    HeartbeatAnswer answer;
    const auto read_own = [&answer](JsonReader& reader, Members& members, std::string_view name) {
        if (!members.is(name, "heard", 1)) return json::read_head_member(reader, members, name, answer.head);
        reader.array([&] {
            answer.heard.push_back(read_heard(reader));
            if (answer.heard.size() > Heartbeats::kInstancesMax) reader.fail("too many heartbeats");
        });
        return true;
    };
    HOLDFAST_TRY(json::read_answer(text, json::kAnswerHeadBits | 1, "the common response fields and heard", read_own));
    return answer;
}

Result<KeysRequest> parse_keys_request(std::string_view text) {
    KeysRequest request;
    request.keys.reserve(std::min(kRequestKeysMax, text.size() / 101));
    const auto read_own = [&request](JsonReader& reader, Members& members, std::string_view name) {
        if (!members.is(name, "pubkeys", 1)) return false;
        json::read_keys(reader, request.keys);
        return true;
    };
    return read_request(text, request, 1, "pubkeys", read_own);
}

Result<KeysAnswer> parse_keys_answer(std::string_view text) {
    KeysAnswer answer;
    const auto read_own = [&answer](JsonReader& reader, Members& members, std::string_view name) {
        if (members.is(name, "node", 1)) {
            answer.node = json::read_name(reader);
        } else if (members.is(name, "changed", 2)) {
            answer.changed = reader.decimal();
        } else {
            return false;
        }
        return true;
    };
    HOLDFAST_TRY(json::read_answer(text, 3, "node and changed", read_own));
    return answer;
}

Result<PeerRequest> parse_peer_request(std::string_view text) {
    PeerRequest request;
    const auto read_own = [&request](JsonReader& reader, Members& members, std::string_view name) {
        if (!members.is(name, "position", 1)) return false;
        request.position = json::read_position(reader);
        return true;
    };
    return read_request(text, request, 1, "position", read_own);
}

Result<PeerAnswer> parse_peer_answer(std::string_view text) {
    PeerAnswer answer;
    Bound loss;
    const auto read_own = [&answer, &loss](JsonReader& reader, Members& members, std::string_view name) {
        if (members.is(name, "node", 1)) {
            answer.node = json::read_name(reader);
        } else if (members.is(name, "position", 2)) {
            answer.position = json::read_position(reader);
        } else if (members.is(name, "seen_of_you", 4)) {
            answer.seen_of_you = json::read_position(reader);
        } else if (members.is(name, "rejoining", 8)) {
            answer.rejoining = reader.boolean();
        } else if (name == "interrupted") {
            answer.interrupted = reader.boolean();
        } else if (name == "slot") {
            answer.slot = Slot{reader.decimal()};
        } else if (name == "twin") {
            answer.twin = reader.string();
        } else {
            return read_bound_member(reader, name, "", answer.bound) || read_bound_member(reader, name, "loss_", loss) ||
                   read_bound_member(reader, name, "restart_", answer.restart_bound);
        }
        return true;
    };
    HOLDFAST_TRY(json::read_answer(text, 15, "node, position, seen_of_you and rejoining", read_own));
    if (answer.restart_bound.is_set()) answer.bound = loss;
    return answer;
}

}  // namespace holdfast::protection

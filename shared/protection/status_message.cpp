// The JSON form of a protector's status.
#include <algorithm>
#include <utility>

#include "shared/protection/json_forms.hpp"
#include "shared/protection/messages.hpp"

namespace holdfast::protection {
namespace {

using json::Members;

void write_seconds(JsonWriter& out, std::string_view name, const std::optional<std::int64_t>& value) {
    if (value) out.decimal(name, static_cast<std::uint64_t>(std::max<std::int64_t>(*value, 0)));
}

void read_seconds(JsonReader& reader, std::optional<std::int64_t>& seconds) {
    const std::uint64_t value = reader.decimal();
    if (value > kWireTimeMax) return reader.fail("timestamp out of range");
    seconds = static_cast<std::int64_t>(value);
}

Mode read_mode(JsonReader& reader) {
    const std::string_view word = reader.plain_string();
    if (!reader.failed() && word != "fenced" && word != "shared") reader.fail("expected \"fenced\" or \"shared\"");
    return word == "shared" ? Mode::kShared : Mode::kFenced;
}

// Who it is and what it does; needed of every status.
bool read_status_state(JsonReader& reader, Members& members, std::string_view name, StatusAnswer& answer) {
    if (members.is(name, "node", 1)) {
        answer.node = json::read_name(reader);
    } else if (members.is(name, "cluster", 2)) {
        answer.cluster = reader.bytes<ClusterId>();
    } else if (members.is(name, "genesis_validators_root", 4)) {
        answer.genesis_validators_root = reader.bytes<Root>();
    } else if (members.is(name, "mode", 8)) {
        answer.mode = read_mode(reader);
    } else if (members.is(name, "state", 16)) {
        answer.state = reader.string();
    } else if (members.is(name, "generation", 32)) {
        answer.tenure.generation = reader.decimal();
    } else if (members.is(name, "holder", 64)) {
        answer.tenure.holder = json::read_name(reader);
    } else if (members.is(name, "since", 128)) {
        answer.tenure.since = json::read_time(reader);
    } else if (members.is(name, "position", 256)) {
        answer.position = json::read_position(reader);
    } else {
        return false;
    }
    return true;
}
constexpr unsigned kStatusBits = 511;
constexpr const char* kStatusNames =
    "node, cluster, genesis_validators_root, mode, state, generation, holder, since and position";

// What it has counted.
bool read_status_number(JsonReader& reader, std::string_view name, StatusAnswer& answer) {
    const std::pair<std::string_view, std::uint64_t&> numbers[] = {
        {"slot", answer.slot.value},
        {"validators", answer.validators},
        {"halted", answer.halted},
        {"approved", answer.approved},
        {"repeated", answer.repeated},
        {"refused", answer.refused},
        {"highest_target_epoch", answer.highest_target.value},
        {"highest_block_slot", answer.highest_slot.value},
        {"floor_target_epoch", answer.floor.target.value},
        {"floor_slot", answer.floor.slot.value},
        {"bound_target_epoch", answer.bound.target.value},
        {"bound_slot", answer.bound.slot.value},
        {"restart_bound_target_epoch", answer.restart_bound.target.value},
        {"restart_bound_slot", answer.restart_bound.slot.value},
        {"uptime_seconds", answer.uptime_seconds},
    };
    const auto* found = std::ranges::find_if(numbers, [name](const auto& number) { return number.first == name; });
    if (found == std::end(numbers)) return false;
    found->second = reader.decimal();
    return true;
}

bool read_status_rest(JsonReader& reader, std::string_view name, StatusAnswer& answer) {
    if (name == "version") {
        answer.version = reader.string();
    } else if (name == "detail") {
        answer.detail = reader.string();
    } else if (name == "change") {
        answer.change = reader.string();
    } else if (name == "certificate_expires") {
        read_seconds(reader, answer.certificate_expires);
    } else if (name == "ca_expires") {
        read_seconds(reader, answer.ca_expires);
    } else if (name == "locked_out") {
        answer.locked_out = reader.boolean();
    } else if (name == "lagging_source_epoch") {
        answer.lagging_source = Epoch{reader.decimal()};
    } else if (name == "refusal") {
        answer.refusal = reader.string();
    } else if (name == "twin") {
        answer.twin = reader.string();
    } else if (name == "certificate_problem") {
        answer.certificate_problem = reader.string();
    } else {
        return read_status_number(reader, name, answer);
    }
    return true;
}

}  // namespace

std::string render(const StatusAnswer& answer) {
    JsonWriter out;
    out.object([&] {
        out.member("node", answer.node);
        out.member("version", answer.version);
        out.member("cluster", answer.cluster);
        out.member("genesis_validators_root", answer.genesis_validators_root);
        out.member("mode", answer.mode == Mode::kShared ? "shared" : "fenced");
        json::write_tenure(out, answer.tenure);
        out.member("state", answer.state);
        out.member("detail", answer.detail);
        if (!answer.change.empty()) out.member("change", answer.change);
        out.member("slot", answer.slot);
        out.member("position", to_string(answer.position));
        out.decimal("validators", answer.validators);
        out.decimal("halted", answer.halted);
        out.decimal("approved", answer.approved);
        out.decimal("repeated", answer.repeated);
        out.decimal("refused", answer.refused);
        out.member("highest_target_epoch", answer.highest_target);
        out.member("highest_block_slot", answer.highest_slot);
        out.member("floor_target_epoch", answer.floor.target);
        out.member("floor_slot", answer.floor.slot);
        out.member("bound_target_epoch", answer.bound.target);
        out.member("bound_slot", answer.bound.slot);
        if (answer.restart_bound.is_set()) {
            out.member("restart_bound_target_epoch", answer.restart_bound.target);
            out.member("restart_bound_slot", answer.restart_bound.slot);
        }
        if (!answer.refusal.empty()) out.member("refusal", answer.refusal);
        if (answer.locked_out) out.member("locked_out", true);
        if (answer.lagging_source) out.member("lagging_source_epoch", *answer.lagging_source);
        out.decimal("uptime_seconds", answer.uptime_seconds);
        write_seconds(out, "certificate_expires", answer.certificate_expires);
        write_seconds(out, "ca_expires", answer.ca_expires);
        if (!answer.twin.empty()) out.member("twin", answer.twin);
        if (!answer.certificate_problem.empty()) out.member("certificate_problem", answer.certificate_problem);
    });
    return out.take();
}

Result<StatusAnswer> parse_status_answer(std::string_view text) {
    StatusAnswer answer;
    const auto read_own = [&answer](JsonReader& reader, Members& members, std::string_view name) {
        return read_status_state(reader, members, name, answer) || read_status_rest(reader, name, answer);
    };
    HOLDFAST_TRY(json::read_answer(text, kStatusBits, kStatusNames, read_own));
    return answer;
}

}  // namespace holdfast::protection

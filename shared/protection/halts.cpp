#include "shared/protection/halts.hpp"

#include "shared/protection/halt_messages.hpp"
#include "shared/protection/json_forms.hpp"

namespace holdfast::protection {

std::string render(const HaltsResponse& answer) {
    JsonWriter out;
    out.object([&] {
        out.member("node", answer.node);
        out.list("halts", answer.halts, [&](const Halt& halt) {
            out.object([&] {
                out.member("pubkey", halt.key);
                out.member("known", halt.known);
            });
        });
        if (!answer.records.empty()) write_halt_records(out, answer.records);
    });
    return out.take();
}

Result<HaltsResponse> parse_halts_response(std::string_view text) {
    HaltsResponse answer;
    const auto read_halt = [&answer](JsonReader& reader) {
        Halt& halt = answer.halts.emplace_back();
        reader.object([&](std::string_view name) {
            if (name == "pubkey") {
                halt.key = reader.bytes<PublicKey>();
            } else if (name == "known") {
                halt.known = reader.boolean();
            } else {
                reader.skip();
            }
        });
    };
    const auto read_own = [&](JsonReader& reader, json::Members& members, std::string_view name) {
        if (members.is(name, "node", 1)) {
            answer.node = json::read_name(reader);
        } else if (members.is(name, "halts", 2)) {
            reader.array([&] { read_halt(reader); });
        } else if (members.is(name, "records", 4)) {
            read_halt_records(reader, answer.records);
        } else {
            return false;
        }
        return true;
    };
    HOLDFAST_TRY(json::read_answer(text, 3, "node and halts", read_own));
    return answer;
}

}  // namespace holdfast::protection

// DKG packets re-encode to the same bytes, and every accepted ceremony plan can be rendered and parsed again.
#include <string>

#include "distributed/dkg/dkg_message.hpp"
#include "distributed/dkg/plan.hpp"
#include "tests/fuzz/fuzz.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace holdfast::distributed;
    const holdfast::fuzz::Input input{data, size};
    if (input.choice % 2 == 0) {
        const auto packet = read_ceremony_packet(input.rest);
        if (!packet) return 0;
        holdfast::fuzz::require(write_ceremony_packet(packet.value()) == input.rest, "the re-encoded bytes differ");
        for (const std::string& message : packet.value().messages) {
            const auto read = read_dkg_message(message);
            if (read) holdfast::fuzz::require(read.value().body.size() < message.size(), "a body longer than its message");
        }
        return 0;
    }
    const auto plan = parse_plan(input.rest, "plan.toml");
    if (const auto* right = std::get_if<CeremonyPlan>(&plan)) {
        const auto again = parse_plan(render_plan(*right), "plan.toml");
        holdfast::fuzz::require(std::holds_alternative<CeremonyPlan>(again), "the rendered plan does not parse");
    }
    return 0;
}

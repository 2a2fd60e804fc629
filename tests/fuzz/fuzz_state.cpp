// Stored state and messages of instances and protectors that the targets `wire`, `json` and `health` do not cover.
#include <array>
#include <optional>

#include "healthcheck/operator_overrides.hpp"
#include "instance/failover/aggregators.hpp"
#include "instance/notify/receiver.hpp"
#include "protector/journal.hpp"
#include "shared/protection/admin/key_record.hpp"
#include "shared/protection/position.hpp"
#include "shared/protection/stops/dispute_messages.hpp"
#include "shared/protection/stops/halts.hpp"
#include "shared/protection/witness.hpp"
#include "shared/validator/duty_cache.hpp"
#include "tests/fuzz/parsers.hpp"

namespace holdfast::fuzz::state_target {
namespace {

// Finds render() by argument-dependent lookup.
constexpr auto kRender = [](const auto& value) { return render(value); };

bool disputes_request(std::string_view text) { return round_trips(text, protection::parse_disputes_request, kRender); }
bool disputes_response(std::string_view text) { return round_trips(text, protection::parse_disputes_response, kRender); }
bool halts(std::string_view text) { return round_trips(text, protection::parse_halts_response, kRender); }
bool record(std::string_view text) { return accepted(protection::parse_record(text)); }
bool operator_overrides(std::string_view text) { return round_trips(text, healthcheck::parse_operator_overrides, kRender); }

bool position(std::string_view text) {
    return round_trips(text, protection::parse_position, [](protection::Position parsed) { return to_string(parsed); });
}

bool chain_head(std::string_view text) {
    const std::optional<protection::ChainHead> head = protection::parse_chain_head(text);
    require(!head || protection::parse_chain_head(to_string(*head)) == head, "the round trip changes a chain head");
    return head.has_value();
}

bool aggregators(std::string_view text) {
    return round_trips(text, instance::parse_aggregators, [](const auto& list) { return instance::render(list); });
}

bool duty_cache(std::string_view text) {
    const auto parse = [](std::string_view json) { return validator::decode_duties(json, Root{}, {}); };
    return round_trips(text, parse, [](const validator::KeptDuties& kept) { return validator::encode(kept, {}); });
}

bool receiver(std::string_view text) { return accepted(instance::parse_receiver(text)); }

bool journal(std::string_view row) {
    const auto parse = [](std::string_view bytes) -> Result<protector::journal::Group> {
        protection::OctetReader reader{bytes};
        std::optional<protector::journal::Group> group = protector::journal::read(reader);
        if (!group) return failure(ErrorCode::kMalformed, "no group");
        return std::move(*group);
    };
    return round_trips(row, parse, [](const protector::journal::Group& group) {
        std::string bytes;
        protector::journal::append(bytes, group);
        return bytes;
    });
}

constexpr std::array<Parser, 11> kParsers{disputes_request,   disputes_response, halts,      record,
                                          operator_overrides, position,          chain_head, aggregators,
                                          duty_cache,         receiver,          journal};

}  // namespace
}  // namespace holdfast::fuzz::state_target

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    return holdfast::fuzz::run_parser(holdfast::fuzz::state_target::kParsers, data, size);
}

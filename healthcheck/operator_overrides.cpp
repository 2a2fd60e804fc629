#include "healthcheck/operator_overrides.hpp"

#include <algorithm>

#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/time_text.hpp"
#include "shared/base/types.hpp"

namespace holdfast::healthcheck {

namespace {

// An absent time is written as "".
std::string time_or_nothing(const std::optional<WallTime>& when) { return when ? time_text(*when) : ""; }

void take_time(JsonReader& reader, const char* name, std::optional<WallTime>& into) {
    const std::string text = reader.string();
    const Result<WallTime> when = parse_time(text);
    if (when) into = when.value();
    if (!when && !text.empty()) reader.fail(std::string{name} + ": " + when.error().message);
}

}  // namespace

Pause merge(const Pause& ours, const Pause& theirs) {
    const bool ours_is_current = ours.version.includes(theirs.version);
    if (ours_is_current != theirs.version.includes(ours.version)) return ours_is_current ? ours : theirs;
    Pause merged{
        ours.active && theirs.active,
        {},
        {std::max(ours.version.primary, theirs.version.primary), std::max(ours.version.secondary, theirs.version.secondary)}};
    const bool theirs_ends_first = theirs.until.value_or(WallTime::max()) < ours.until.value_or(WallTime::max());
    // With equal versions, the ends differ only by the machines' clocks.
    if (merged.active) merged.until = theirs_ends_first && !ours_is_current ? theirs.until : ours.until;
    return merged;
}

std::string to_string(const PauseVersion& version) {
    return std::to_string(version.primary) + "." + std::to_string(version.secondary);
}

PauseVersion read_pause_version(JsonReader& reader) {
    const std::string text = reader.string();
    const std::size_t dot = text.find('.');
    const Result<std::uint64_t> primary = parse_decimal(text.substr(0, dot));
    const Result<std::uint64_t> secondary = parse_decimal(dot == std::string::npos ? "" : text.substr(dot + 1));
    if (primary && secondary) return {primary.value(), secondary.value()};
    reader.fail("pause_version: expected two numbers, separated by a dot");
    return {};
}

std::string render(const OperatorOverrides& orders) {
    JsonWriter text;
    text.object([&] {
        text.member("paused_since", time_or_nothing(orders.paused_since));
        text.member("held", orders.held);
        text.member("paused_until", time_or_nothing(orders.paused_until));
        if (orders.secondary_seen) text.member("secondary_seen", true);
        if (orders.pause_version != PauseVersion{}) text.member("pause_version", to_string(orders.pause_version));
    });
    return text.take_line();
}

Result<OperatorOverrides> parse_operator_overrides(std::string_view json) {
    OperatorOverrides orders;
    JsonReader reader{json};
    reader.object([&](std::string_view name) {
        if (name == "held") {
            orders.held = reader.boolean();
        } else if (name == "secondary_seen") {
            orders.secondary_seen = reader.boolean();
        } else if (name == "pause_version") {
            orders.pause_version = read_pause_version(reader);
        } else if (name == "paused_since") {
            take_time(reader, "paused_since", orders.paused_since);
        } else if (name == "paused_until") {
            take_time(reader, "paused_until", orders.paused_until);
        } else {
            reader.skip();
        }
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    return orders;
}

}  // namespace holdfast::healthcheck

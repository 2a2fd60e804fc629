#include "healthcheck/operator_overrides.hpp"

#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/time_text.hpp"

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

std::string render(const OperatorOverrides& orders) {
    JsonWriter text;
    text.object([&] {
        text.member("paused_since", time_or_nothing(orders.paused_since));
        text.member("held", orders.held);
        text.member("paused_until", time_or_nothing(orders.paused_until));
        if (orders.secondary_seen) text.member("secondary_seen", true);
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

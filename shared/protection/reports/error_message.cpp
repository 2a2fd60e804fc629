#include "shared/protection/reports/error_message.hpp"

#include "shared/base/json_reader.hpp"

namespace holdfast::protection {

std::string error_message(std::string_view body) {
    std::string message;
    JsonReader reader{body};
    reader.object([&](std::string_view name) {
        if (name == "message") {
            message = reader.string();
        } else {
            reader.skip();
        }
    });
    reader.end();
    return reader.failed() ? std::string{} : message;
}

std::string state_message(std::string_view state, std::string_view detail) {
    return std::string{state}.append(kStateSeparator).append(detail);
}

std::string_view idle_state_in(std::string_view message) {
    for (const std::string_view state : {kStateStarting, kStateStale, kStateStalled}) {
        if (message.starts_with(state_message(state, ""))) return state;
    }
    return {};
}

}  // namespace holdfast::protection

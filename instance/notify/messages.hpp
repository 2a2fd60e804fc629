// The words of notifications about problems: whether the validators are working, the cause with its machine, and one action.
// Pure.
#pragma once

#include <string>

#include "healthcheck/document.hpp"
#include "instance/notify/notification.hpp"
#include "instance/notify/record.hpp"

namespace holdfast::instance {

// The first sentence of every notification.
[[nodiscard]] std::string effect_sentence(const healthcheck::StatusDocument& status);
// Makes a sentence of a single event's text.
[[nodiscard]] std::string as_sentence(std::string text);

[[nodiscard]] std::string event_of(const healthcheck::Problem& problem);
// See AlertIds.
[[nodiscard]] std::string released_id_of(const healthcheck::Problem& problem, const std::string& event);

// `took_over`: this problem has made this instance take over.
[[nodiscard]] Notification warning_message(const healthcheck::Problem& problem, const healthcheck::StatusDocument& status,
                                           bool took_over);
[[nodiscard]] Notification all_clear_message(const Warning& warning, const healthcheck::StatusDocument& status);

}  // namespace holdfast::instance

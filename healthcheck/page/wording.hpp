// Plain words for the operator. The states in JSON keep the protocol's terms. Pure.
#pragma once

#include <string>
#include <string_view>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

// "standing by" for "armed", and so on: a state of either role, to follow "is".
[[nodiscard]] std::string plain_state(std::string_view rules_state);
// The same, but a standby that could not take over is "not ready".
[[nodiscard]] std::string plain_state(const HealthDocument& health);

[[nodiscard]] std::string as_sentence_start(std::string text);
// Lower-cases the first letter, unless it begins an acronym or the name Holdfast.
[[nodiscard]] std::string within_sentence(std::string text);
// What is wrong, after its machine unless the problem's own texts name that.
[[nodiscard]] std::string title_of(const page::Problem& problem);

}  // namespace holdfast::healthcheck

#include "healthcheck/page/wording.hpp"

#include "shared/page/number_text.hpp"

namespace holdfast::healthcheck {

std::string plain_state(std::string_view rules_state) {
    if (rules_state == "armed") return "standing by";
    if (rules_state == "standby" || rules_state == "fenced") return "off duty";
    if (rules_state == "suspecting") return "checking on the primary";
    if (rules_state == "draining" || rules_state == "yielding") return "handing over";
    return page::code_text(std::string{rules_state});
}

std::string plain_state(const HealthDocument& health) {
    if (health.state == "starting") return health.state;
    if (health.rules_state == "standby" || health.rules_state == "fenced") return health.ready ? "standing by" : "not ready";
    return plain_state(health.rules_state);
}

std::string as_sentence_start(std::string text) {
    if (!text.empty() && text[0] >= 'a' && text[0] <= 'z') text[0] = static_cast<char>(text[0] - 'a' + 'A');
    return text;
}

std::string within_sentence(std::string text) {
    const bool word = text.size() > 1 && text[1] >= 'a' && text[1] <= 'z' && !text.starts_with("Holdfast");
    if (word && text[0] >= 'A' && text[0] <= 'Z') text[0] = static_cast<char>(text[0] - 'A' + 'a');
    return text;
}

std::string title_of(const page::Problem& problem) {
    const std::string what = within_sentence(problem.what);
    if ((what + problem.advice).contains(problem.machine)) return problem.what;
    return "On " + problem.machine + ", " + what;
}

}  // namespace holdfast::healthcheck

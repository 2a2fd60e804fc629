#include "healthcheck/page/wording.hpp"

#include <array>
#include <utility>

#include "shared/page/number_text.hpp"

namespace holdfast::healthcheck {

namespace {

constexpr std::array<std::pair<std::string_view, std::string_view>, 11> kPlainPhrases{{
    {" is draining and drained", " has handed over"},
    {" is draining", " is handing over"},
    {" is fenced", " is off duty"},
    {"; drained,", "; its last duties are done,"},
    {", voting", ", available"},
    {"above the floor up to", "above the point up to"},
    {"promised a new generation", "agreed to the takeover"},
    {"promised generation", "agreed to takeover"},
    {"granted a higher generation", "granted duty"},
    {"a higher generation is in force", "another instance is on duty"},
    {" drains,", " finishes its duties,"},
}};

}  // namespace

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

std::string plain_text(std::string text) {
    constexpr std::string_view kFencedBy = "fenced by generation ";
    constexpr std::string_view kHeldBy = ", held by ";
    for (std::size_t at = text.find(kFencedBy); at != std::string::npos; at = text.find(kFencedBy, at + 1)) {
        const std::size_t end = text.find_first_not_of("0123456789", at + kFencedBy.size());
        if (end != std::string::npos && text.compare(end, kHeldBy.size(), kHeldBy) == 0)
            text.replace(at, end + kHeldBy.size() - at, "replaced by ");
    }
    for (const auto& [term, plain] : kPlainPhrases) {
        for (std::size_t at = text.find(term); at != std::string::npos; at = text.find(term, at + plain.size()))
            text.replace(at, term.size(), plain);
    }
    return text;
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
    if ((what + problem.advice).find(problem.machine) != std::string::npos) return problem.what;
    return "On " + problem.machine + ", " + what;
}

}  // namespace holdfast::healthcheck

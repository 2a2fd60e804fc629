#include "instance/notify/messages.hpp"

#include <algorithm>
#include <utility>

#include "healthcheck/other_instance.hpp"
#include "healthcheck/page/verdict.hpp"
#include "healthcheck/page/wording.hpp"
#include "shared/base/text.hpp"

namespace holdfast::instance {

namespace {

using healthcheck::Problem;
using healthcheck::SigningState;
using healthcheck::StatusDocument;

constexpr std::size_t kDetailMax = 500;

Notification message_about(const Problem& problem, Notification::State state) {
    Notification message;
    message.state = state;
    message.code = row_of(problem.code).name;
    message.machine = problem.machine;
    message.subject = problem.subject;
    return message;
}

}  // namespace

std::string_view to_string(Notification::State state) {
    switch (state) {
        case Notification::State::kOpen: return "open";
        case Notification::State::kResolved: return "resolved";
        case Notification::State::kSummary: return "summary";
        case Notification::State::kEvent: break;
    }
    return "";
}

std::string effect_sentence(const StatusDocument& status) { return headline_of(status.verdict.state) + "."; }

std::string as_sentence(std::string text) {
    if (!text.ends_with('.')) text += '.';
    // It may begin with a name, such as operator/admin.
    const bool is_word = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz") == text.find(' ');
    return is_word ? healthcheck::as_sentence_start(std::move(text)) : text;
}

std::string event_of(const Problem& problem) {
    using enum health::Component;
    constexpr health::Components kOutages{kMachine, kInstance, kClock, kNode, kSigner, kFork, kDuties, kResults, kStandby};
    const health::ProblemRow& row = row_of(problem.code);
    const bool is_outage = row.event == "check" && row.urgency == health::Urgency::kByEffect &&
                           kOutages.contains(row.component) && problem.effect >= health::Effect::kSomeLost;
    return is_outage ? "outage" : std::string{row.event};
}

std::string released_id_of(const Problem& problem, const std::string& event) {
    const health::ProblemRow& row = row_of(problem.code);
    if (problem.code == health::ProblemCode::kCaExpires) return "certificate/ca";
    if (event != "check") return event;
    if (problem.code == health::ProblemCode::kKeysRemoved) return "check/keys_removed";
    return "check/" + id_of(Problem{row.code});
}

Notification warning_message(const Problem& problem, const StatusDocument& status, bool took_over) {
    Notification message = message_about(problem, Notification::State::kOpen);
    message.event = took_over ? "takeover" : event_of(problem);
    message.severity = problem.severity;
    message.effect = headline_of(status.verdict.state);
    if (status.verdict.state == SigningState::kWorking) {
        if (took_over) message.effect += ": the " + status.health.role + " has taken over";
        if (!took_over && problem.effect == health::Effect::kNoSpare) message.effect += ", but one more fault could stop them";
    }
    message.effect += ".";
    message.text = title_of(problem) + ". " + action_of(problem);
    if (row_of(problem.code).needs_detail && !problem.detail.empty())
        message.text += " Detail: " + shortened(problem.detail, kDetailMax);
    message.title = title_of(problem);
    message.since = problem.since.value_or(status.now - row_of(problem.code).delay);
    return message;
}

Notification all_clear_message(const Warning& warning, const StatusDocument& status) {
    Notification message = message_about(warning.problem, Notification::State::kResolved);
    message.event = warning.event;
    const bool resumed = warning.critical && row_of(warning.problem.code).effect >= health::Effect::kSomeLost &&
                         status.verdict.state == SigningState::kWorking;
    message.effect = headline_of(status.verdict.state) + (resumed ? " again." : ".");
    message.text = end_of(warning.problem) + ".";
    const bool is_alone = !status.other && !status.other_problems && !status.peer;
    if (is_alone && warning.problem.machine == other_machine_of(status)) message.text = "No secondary is expected any more.";
    const auto open = std::ranges::find_if(
        status.problems, [](const Problem& one) { return one.due && !is_advisory(one) && !row_of(one.code).event.empty(); });
    if (open != status.problems.end()) message.text += " Still open: " + healthcheck::within_sentence(title_of(*open)) + ".";
    return message;
}

}  // namespace holdfast::instance

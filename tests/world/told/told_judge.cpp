#include "tests/world/told/told_judge.hpp"

#include <algorithm>
#include <cctype>

#include "tests/world/judge/messages.hpp"
#include "tests/world/machine_faults.hpp"
#include "tests/world/told/expectation.hpp"

namespace holdfast::world {

namespace {

using Notification = Recording::Notification;

// By then, the other instance has learned of a problem, and its delay has passed there too.
constexpr Time kAgreementTime = std::chrono::seconds{90};
// An all-clear that follows its warning this closely was already waiting for delivery.
constexpr Time kSameDelivery = std::chrono::seconds{2};

bool mentions(std::string text, const std::string& machine) {
    std::ranges::transform(text, text.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    return text.contains(machine);
}

Recording::Problem problem_of(const Notification& one) { return {one.code, one.machine, one.subject}; }

class ToldJudge {
public:
    ToldJudge(const Facts& facts, Expectation expected) : facts_{facts}, expected_{std::move(expected)} {
        // Messages without the field `state` are counted too.
        for (const Notification& one : recording_.notifications) {
            if (one.time < expected_.cause.start) continue;
            const bool is_event =
                one.event == "proposal" || (!one.alarming && (one.event == "takeover" || one.event == "validator"));
            if (one.state == "summary") {
                summaries_.push_back(one);
            } else if (one.state.empty() && is_event) {
                events_.push_back(one);
            } else {
                (one.alarming ? warnings_ : all_clears_).push_back(one);
            }
        }
        if (expected_.reboots_on_duty) set_aside_reboot();
    }

    [[nodiscard]] std::string false_alarm() const {
        for (const Notification& one : recording_.notifications) {
            // A new protector database may refuse the rest of the epoch in which it is installed.
            if (one.alarming && one.time >= 2 * scenario_.epoch_time() && one.time < expected_.cause.start)
                return "needless message: before the fault: " + describe(one);
        }
        return {};
    }

    [[nodiscard]] std::string missing_warning() const {
        using enum Expectation::Message;
        if (expected_.message == kOptional) return {};
        if (warnings_.empty() && summaries_.empty()) return "no message: nothing was sent about " + to_text(expected_.cause);
        if (expected_.message == kAny) return {};
        if (expected_.message == kHold)
            return std::ranges::any_of(warnings_, reports_hold) ? "" : "no message: the hold was not notified";
        if (!warnings_.empty() && warnings_.front().time <= expected_.warning_due) return {};
        return "late warning: none by " + time_text(expected_.warning_due);
    }

    [[nodiscard]] std::string too_many() const {
        if (expected_.message == Expectation::Message::kHold) return {};
        std::vector<Notification> sent = warnings_;
        sent.insert(sent.end(), summaries_.begin(), summaries_.end());
        const bool from_both = sent.size() == 2 && expected_.separates_instances && sent[0].sender != sent[1].sender;
        // An Internet outage may leave one problem open while others have ended.
        const bool partly_ended =
            expected_.message == Expectation::Message::kAny && warnings_.size() == 1 && summaries_.size() == 1;
        const bool may_be_two = from_both || partly_ended || got_worse();
        const bool repeats = got_worse() && !from_both && is_same(problem_of(sent[0]), problem_of(sent[1]), false);
        if (sent.size() <= (may_be_two ? 2U : 1U) && all_clears_.size() <= (repeats ? 1U : warnings_.size())) return {};
        return "too many messages: " + std::to_string(warnings_.size()) + " warnings, " + std::to_string(all_clears_.size()) +
               " all-clears and " + std::to_string(summaries_.size()) + " summaries for one cause";
    }

    // Each report of a single event needs an event of the world.
    [[nodiscard]] std::string needless_event() const {
        std::map<std::string, std::ptrdiff_t> happened;
        const auto is_block = [](const Recording::Duty& duty) { return duty.proposal && !duty.done; };
        happened["proposal"] = std::ranges::count_if(recording_.duties, is_block) + std::ssize(recording_.orphaned_proposals);
        happened["takeover"] = std::ranges::count_if(recording_.duty_changes,
                                                     [this](const Recording::DutyChange& change) {
                                                         return change.on_duty && change.time >= expected_.cause.start;
                                                     }) -
                               std::ranges::count(warnings_, "takeover", &Notification::event);
        for (const Notification& one : events_) {
            if (--happened[one.event] < 0) return "needless message: " + describe(one);
        }
        return {};
    }

    [[nodiscard]] std::string malformed() const {
        for (const auto& [list, state] :
             {std::pair{&warnings_, "open"}, {&all_clears_, "resolved"}, {&summaries_, "summary"}}) {
            for (const Notification& one : *list) {
                if (one.state != state || one.code.empty())
                    return "malformed message: it needs a code and the state " + std::string{state} + ": " + describe(one);
                if (stated_effect(one.body) == StatedEffect::kNone)
                    return "malformed message: it does not begin with the effect: " + describe(one);
            }
        }
        return {};
    }

    [[nodiscard]] std::string wrong_machine() const {
        if (expected_.message == Expectation::Message::kHold) return {};
        for (const Notification& one : warnings_) {
            if (!is_right_place(problem_of(one))) return "wrong machine: " + describe(one);
            if (!mentions(one.body, one.machine)) return "wrong machine: the text does not name it: " + describe(one);
            if (expected_.of_spare_node && !node_named(one.subject))
                return "wrong machine: no beacon node is named: " + describe(one);
        }
        return {};
    }

    [[nodiscard]] std::string wrong_all_clear() const {
        const bool one_cause = expected_.message != Expectation::Message::kHold;
        for (const Notification& one : all_clears_) {
            const auto warning = std::ranges::find_if(
                warnings_, [&one](const Notification& earlier) { return earlier.time <= one.time && clears(one, earlier); });
            if (warning == warnings_.end()) return "needless message: an all-clear without its warning: " + describe(one);
            if (one.time < warning->time + kSameDelivery)
                return "no summary: the problem had ended before its warning arrived: " + describe(*warning);
            // A warning that a worse one has replaced may be cleared at any time.
            const bool replaced = got_worse() && warning == warnings_.begin() && !clears(one, warnings_.back());
            if (one_cause && expected_.end_is_visible && !replaced && one.time < expected_.lasts_until)
                return "early all-clear: the problem lasts until " + time_text(expected_.lasts_until) + ": " + describe(one);
        }
        return {};
    }

    [[nodiscard]] std::string missing_all_clear() const {
        if (!expected_.end_is_visible) return {};
        const Time due = std::min(expected_.all_clear_due, statuses_clear() + kAllClearDelay);
        for (const Notification& warning : warnings_) {
            const auto ends_it = [&](const Notification& one) {
                const bool clears_worse = got_worse() && clears(one, warnings_.back());
                return one.time >= warning.time && one.time <= due && (clears(one, warning) || clears_worse);
            };
            if (std::ranges::none_of(recording_.notifications, ends_it))
                return "no all-clear: none by " + time_text(due) + " for " + describe(warning);
        }
        return {};
    }

    // Judged from shortly after the last warning until the problem may end.
    [[nodiscard]] std::string different_causes() const {
        const Time end = expected_.lasts_until;
        const auto is_timely = [end](const Notification& one) { return one.time < end - kSlotTime; };
        if (expected_.message != Expectation::Message::kWarning) return {};
        const auto last = std::find_if(warnings_.rbegin(), warnings_.rend(), is_timely);
        if (last == warnings_.rend()) return {};
        const Time from = std::min(last->time + kAgreementTime, end - kSlotTime);
        const Time until = expected_.end_is_visible || all_clears_.empty() ? end : all_clears_.front().time - kAllClearDelay;
        bool any = from >= until;
        for (const Recording::Report& report : recording_.reports) {
            if (report.time < from || report.time >= until || !report.metric) continue;
            any = true;
            const std::string difference = compare(report, *report.metric, *last);
            if (difference.empty()) continue;
            return "different causes: at " + time_text(report.time) + ", the " + instance_name(report.instance) + "'s " +
                   difference + "; the warning has " + describe(problem_of(*last));
        }
        return any ? "" : "different causes: no instance shows its status and metrics";
    }

    [[nodiscard]] std::map<std::string, std::uint64_t> counts() const {
        return {{"warnings", warnings_.size()},
                {"all-clears", all_clears_.size()},
                {"summaries", summaries_.size()},
                {"reports of single events", events_.size()}};
    }

private:
    const Facts& facts_;
    const Scenario& scenario_{facts_.scenario};
    const Recording& recording_{facts_.recording};
    Expectation expected_;
    std::vector<Notification> warnings_;
    std::vector<Notification> all_clears_;
    std::vector<Notification> summaries_;
    std::vector<Notification> events_;

    // The warning of the takeover and its all-clear do not count if the lasting fault has a warning of its own.
    void set_aside_reboot() {
        if (warnings_.size() < 2 || warnings_[0].event != "takeover" || warnings_[0].code == warnings_[1].code) return;
        const auto all_clear =
            std::ranges::find_if(all_clears_, [this](const Notification& one) { return clears(one, warnings_[0]); });
        if (all_clear == all_clears_.end() || !is_right_place(problem_of(warnings_[0]))) return;
        all_clears_.erase(all_clear);
        warnings_.erase(warnings_.begin());
    }

    [[nodiscard]] bool got_worse() const { return warnings_.size() == 2 && !warnings_[0].critical && warnings_[1].critical; }

    // An instance need not know the URLs of the other one's nodes.
    [[nodiscard]] static bool is_same(const Recording::Problem& a, const Recording::Problem& b, bool any_code) {
        return (any_code || a.code == b.code) && a.machine == b.machine &&
               (a.subject.empty() || b.subject.empty() || a.subject == b.subject);
    }

    [[nodiscard]] std::optional<std::size_t> node_named(const std::string& subject) const {
        for (std::size_t node = 0; node < recording_.node_urls.size(); ++node) {
            if (subject.starts_with(recording_.node_urls[node])) return node;
        }
        return std::nullopt;
    }

    [[nodiscard]] bool is_right_place(const Recording::Problem& problem) const {
        // Nobody can tell which side of a split is wrong.
        if (problem.code == "chain_split")
            return expected_.cause.splits_chain() && problem.machine != machine_label(kInstances);
        if (!expected_.machines.contains(problem.machine)) return false;
        if (const std::optional<std::size_t> node = node_named(problem.subject); node && expected_.of_node)
            return expected_.cause.hits(*node);
        for (std::size_t protector = 0; protector < scenario_.protectors; ++protector) {
            if (problem.subject != "p" + std::to_string(protector + 1)) continue;
            return (expected_.faulty_machines >> protector & 1U) != 0 || expected_.cause.kind == FaultKind::kInternetOutage;
        }
        return true;
    }

    // From when, after the fault, no status lists a problem; the end of the run if one always does.
    [[nodiscard]] Time statuses_clear() const {
        Time clear = expected_.cause.end();
        for (const Recording::Report& report : recording_.reports) {
            if (!report.causes.empty()) clear = std::max(clear, report.time + kSlotTime);
        }
        // An instance that is still starting may show no status.
        for (std::size_t instance = 0; instance < scenario_.instances(); ++instance) {
            const auto first = std::ranges::find_if(recording_.reports, [&](const Recording::Report& report) {
                return report.instance == instance && report.time >= expected_.cause.end();
            });
            clear = std::max(clear, first == recording_.reports.end() ? expected_.all_clear_due : first->time);
        }
        return clear;
    }

    // How the instance's surfaces differ from the warning; empty if they do not.
    [[nodiscard]] std::string compare(const Recording::Report& report, const std::vector<Recording::Problem>& metric,
                                      const Notification& warning) const {
        if (report.causes.empty()) return "status lists no problem";
        const Recording::Problem& cause = report.causes.front();
        // An instance that is cut off from the sender has only its own view.
        const bool has_own_view = expected_.separates_instances && report.instance != warning.sender;
        const bool may_change = expected_.of_node && warning.code != "chain_split";
        if (!is_right_place(cause) || (!has_own_view && !is_same(cause, problem_of(warning), may_change)))
            return "status names " + describe(cause);
        if (report.action.empty()) return "verdict has no action";
        const auto names = [&report](std::size_t machine) { return mentions(report.action, machine_label(machine)); };
        const bool has_one_machine = expected_.machines.size() == 1 && cause.code != "chain_split";
        if (has_one_machine && !mentions(report.action, cause.machine) && std::ranges::any_of(std::array{0U, 1U, 2U}, names))
            return "action names another machine: " + report.action;
        if (metric.size() == 1 && is_same(metric.front(), cause, may_change)) return {};
        std::string series = "metric has";
        for (const Recording::Problem& one : metric) series += " " + describe(one);
        return metric.empty() ? series + " no problem" : series;
    }
};

}  // namespace

Judgement judge_told(const Scenario& scenario, const Recording& recording) {
    if (!recording.errors.empty()) return {"world: error: " + recording.errors.front(), {}};
    const Scenario complete = with_effects(scenario);
    const Facts facts{complete, recording};
    const ToldJudge checks{facts, expectation_of(scenario)};
    for (const auto check : {&ToldJudge::false_alarm, &ToldJudge::missing_warning, &ToldJudge::too_many,
                             &ToldJudge::needless_event, &ToldJudge::malformed, &ToldJudge::wrong_machine,
                             &ToldJudge::wrong_all_clear, &ToldJudge::missing_all_clear, &ToldJudge::different_causes}) {
        if (const std::string violation = (checks.*check)(); !violation.empty()) return {"told: " + violation, checks.counts()};
    }
    return {judge_messages(facts, Causes::kOne), checks.counts()};
}

}  // namespace holdfast::world

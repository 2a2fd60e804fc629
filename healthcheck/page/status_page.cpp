#include "healthcheck/page/status_page.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "healthcheck/other_instance.hpp"
#include "healthcheck/page/protectors_section.hpp"
#include "healthcheck/page/sections.hpp"
#include "healthcheck/page/stake_section.hpp"
#include "healthcheck/page/verdict.hpp"
#include "healthcheck/page/wording.hpp"
#include "shared/base/time_text.hpp"
#include "shared/health/problems.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::healthcheck {

namespace {

using page::age_text;
using page::code_text;
using page::Html;
using page::PageStatus;

constexpr std::size_t kChangesShown = 3;

PageStatus overall_status_of(const StatusDocument& status) {
    const Verdict& verdict = status.verdict;
    if (verdict.cause) return verdict.cause->severity == health::Severity::kCritical ? PageStatus::kBad : PageStatus::kNotice;
    return verdict.signing ? PageStatus::kGood : PageStatus::kNotice;
}

// "On duty", "Standing by", ...
std::string state_label(const HealthDocument& health) { return as_sentence_start(plain_state(health)); }

std::string headline(const StatusDocument& status) {
    const Verdict& verdict = status.verdict;
    std::string text = headline_of(verdict.state);
    if (verdict.state != SigningState::kWorking) return text;
    if (verdict.cause) return text + ", but there is a problem";
    if (std::ranges::any_of(status.problems, is_advisory)) return text;
    return text + (status.problems.empty() ? ", no problems" : ", no action needed");
}

std::string when(const StatusDocument& status) {
    const std::string clock = clock_text(status.now, status.now) + " UTC";
    if (status.into_slot < Duration::zero()) return "genesis in " + age_text(-status.into_slot) + ", " + clock;
    return status.slot ? "slot " + to_string(*status.slot) + ", epoch " + to_string(*status.epoch) + ", " + clock : clock;
}

// Reformats the check names ("beacon_nodes: ...") and timestamps ("since 2026-11-21T10:30:00Z") in a reason for display.
std::string reason_text(const StatusDocument& status, std::string why) {
    for (const CheckState& check : status.health.checks) {
        const std::size_t at = why.find(check.name + ":");
        if (at == 0 || (at != std::string::npos && why[at - 1] == ' '))
            why.replace(at, check.name.size(), code_text(check.name));
    }
    constexpr std::string_view kTime = "2026-11-21T10:30:00Z";
    for (std::size_t at = why.find('Z'); at != std::string::npos; at = why.find('Z', at + 1)) {
        if (at + 1 < kTime.size()) continue;
        const std::size_t begin = at + 1 - kTime.size();
        const Result<WallTime> when = parse_time(std::string_view{why}.substr(begin, kTime.size()));
        if (!when) continue;
        const std::string clock = clock_text(when.value(), status.now);
        why.replace(begin, kTime.size(), clock);
        at = begin + clock.size() - 1;
    }
    return why;
}

void write_cause(Html& html, const page::Problem& cause) {
    html.element("div", {{"class", "cause"}}, [&] {
        html.element("h2", {}, cause.what);
        if (!cause.advice.empty()) html.element("p", {{"class", "advice"}}, [&] { page::write_with_code(html, cause.advice); });
        if (!cause.detail.empty())
            html.element("p", {{"class", "faint"}}, (cause.since.empty() ? "" : "Since " + cause.since + ": ") + cause.detail);
    });
}

void write_verdict_line(Html& html, std::string_view name, std::string_view text) {
    html.element("dt", {}, name);
    html.element("dd", {}, text);
}

// All but the cause, which the headline shows.
void write_other_problems(Html& html, const StatusDocument& status) {
    const std::optional<Problem>& cause = status.verdict.cause;
    std::vector<page::Problem> others;
    std::vector<page::Problem> advice;
    for (const Problem& problem : status.problems) {
        if (problem == cause || (is_advisory(problem) && problem.consequence)) continue;
        (is_advisory(problem) ? advice : others).push_back(in_words(problem, status.now));
    }
    page::write_problems(html, others, cause ? "Other problems" : "Notes");
    page::write_problems(html, advice, "Warnings", "warnings");
}

void write_headline(Html& html, const StatusDocument& status) {
    const Verdict& verdict = status.verdict;
    html.element("section", {{"class", "headline"}}, [&] {
        html.element("h1", {}, headline(status));
        if (verdict.cause) write_cause(html, in_words(*verdict.cause, status.now));
        html.element("dl", {}, [&] {
            write_verdict_line(html, "Signing", verdict.signing_text);
            write_verdict_line(html, "On chain", verdict.duties_text);
            write_verdict_line(html, "Failover", verdict.failover_text);
        });
        if (!verdict.cause && verdict.signing_from)
            html.element("p", {},
                         "No action is needed. Signing starts by " + clock_text(*verdict.signing_from, status.now) + " UTC.");
        if (status.failback_at) {
            html.element("p", {},
                         "Failback to the primary is scheduled for " + clock_text(*status.failback_at, status.now) + " UTC.");
        }
    });
}

// The card of one instance: its name, its state and a detail.
void write_instance_card(Html& html, std::string_view css_class, std::string_view name, std::string_view state_text,
                         std::string_view sentence) {
    html.element("li", {{"class", css_class}}, [&] {
        html.element("span", {{"class", "name"}}, name);
        html.element("strong", {}, state_text);
        if (!sentence.empty()) html.element("p", {}, sentence);
    });
}

// The other instance's own reason; or why it does not respond, and what the protectors report about it.
std::string other_instance_detail(const StatusDocument& status) {
    const auto cause = std::ranges::find(status.problems, other_machine_of(status), &Problem::machine);
    if (status.other_health && !status.other->ready && cause != status.problems.end()) return sentence_of(*cause);
    if (!status.peer) return status.seen;
    if (status.other->answers && status.peer->health) {
        const HealthDocument& health = *status.peer->health;
        return health.ready ? health.reason : health.why_not_ready;
    }
    // A secondary on duty no longer queries the protectors about the primary.
    const bool heard = !status.health.on_duty && !status.seen.empty();
    return status.peer->last_poll.sentence + (heard ? "; according to the protectors, " + status.seen : "");
}

void write_pair(Html& html, const StatusDocument& status) {
    const HealthDocument& health = status.health;
    html.element("section", {{"aria-labelledby", "pair"}}, [&] {
        html.element("h2", {{"id", "pair"}}, "Instances");
        html.element("ul", {{"class", "pair"}}, [&] {
            const bool starts = health.state == "starting";
            const std::string more = "since " + clock_text(health.since, status.now) + " (" +
                                     age_text(status.now - health.since) +
                                     "): " + reason_text(status, health.ready || starts ? health.reason : health.why_not_ready);
            const char* own_css_class = health.ready || starts ? "ready" : "away";
            write_instance_card(html, health.on_duty ? "duty" : own_css_class, health.instance + " (this instance)",
                                state_label(health), more);
            if (!status.other && starts) return;
            if (!status.other) {
                // Without a quorum of protectors, it is unknown whether another instance runs.
                const auto reachable = std::ranges::count_if(status.protectors, &protection::MemberStatus::reachable);
                const bool has_quorum = static_cast<std::size_t>(reachable) >= status.quorum;
                return write_instance_card(html, "none", "another instance", has_quorum ? "None running" : "Not known",
                                           status.seen);
            }
            const OtherInstance& other = *status.other;
            const char* css_class = other.on_duty ? "duty" : other.ready ? "ready" : "away";
            std::string state_text = other.answers ? "Not ready" : "Not responding";
            if (other.ready) state_text = "Standing by";
            if (other.on_duty) state_text = "On duty";
            write_instance_card(html, css_class, other.instance, state_text,
                                reason_text(status, other_instance_detail(status)));
        });
    });
}

void write_check_rows(Html& html, const StatusDocument& status, bool passing) {
    html.element("table", {{"class", "rows"}}, [&] {
        page::write_head(html, {"Check", "Result", "Since", "Detail"});
        html.element("tbody", {}, [&] {
            for (const CheckState& check : status.health.checks) {
                if (check.ok != passing) continue;
                html.element("tr", {{"class", check.ok ? "" : "bad"}}, [&] {
                    html.element("th", {{"scope", "row"}}, code_text(check.name));
                    html.element("td", {}, [&] { page::write_mark(html, check.ok, check.ok ? "ok" : "failing"); });
                    html.element("td", {{"class", "number faint less"}}, clock_text(check.since, status.now));
                    html.element("td", {{"class", "wide"}}, check.detail);
                });
            }
        });
    });
}

// Passing checks are collapsed: on a phone they would fill two screens.
void write_checks(Html& html, const StatusDocument& status) {
    const auto& checks = status.health.checks;
    if (checks.empty()) return;
    const auto passing = static_cast<std::size_t>(std::ranges::count(checks, true, &CheckState::ok));
    html.element("section", {{"aria-labelledby", "health"}}, [&] {
        html.element("h2", {{"id", "health"}}, "Health");
        if (passing < checks.size()) write_check_rows(html, status, false);
        if (passing == 0) return;
        html.element("details", {}, [&] {
            html.element("summary", {},
                         std::to_string(passing) + " of " + page::count_text(checks.size(), "check") + " passing");
            write_check_rows(html, status, true);
        });
    });
}

void write_stake_section(Html& html, const StatusDocument& status) {
    if (!status.stake) return;
    const Duration epoch = static_cast<std::int64_t>(status.slots_per_epoch) * status.slot_duration;
    write_stake(html, *status.stake,
                {status.now, epoch, other_is_on_duty(status) ? 0 : status.held_back, status.has_earnings, true});
}

void write_change(Html& html, const StatusDocument& status, const ChangeAt& at) {
    html.element("li", {}, [&] {
        html.element("time", {{"datetime", time_text(at.when)}}, clock_text(at.when, status.now));
        html.element("span", {}, [&] {
            html.element("b", {}, plain_state(at.change.to));
            html.text(": " + reason_text(status, at.change.why));
        });
    });
}

void write_changes(Html& html, const StatusDocument& status) {
    if (status.changes.empty()) return;
    html.element("section", {{"aria-labelledby", "changes"}}, [&] {
        html.element("h2", {{"id", "changes"}}, "State changes since startup");
        const auto middle =
            status.changes.begin() + static_cast<std::ptrdiff_t>(std::min(kChangesShown, status.changes.size()));
        html.element("ol", {{"class", "changes"}}, [&] {
            std::for_each(status.changes.begin(), middle, [&](const ChangeAt& at) { write_change(html, status, at); });
        });
        if (middle == status.changes.end()) return;
        html.element("details", {}, [&] {
            html.element("summary", {}, "Older changes");
            html.element("ol", {{"class", "changes"}}, [&] {
                std::for_each(middle, status.changes.end(), [&](const ChangeAt& at) { write_change(html, status, at); });
            });
        });
    });
}

void write_page_footer(Html& html, const StatusDocument& status) {
    const Configuration& configuration = status.health.configuration;
    html.element("footer", {}, [&] {
        html.text("Holdfast " + configuration.version + ", " + page::count_text(configuration.key_count, "key") + ". ");
        html.text("This page is read-only. For scripts and monitoring: ");
        html.element("a", {{"href", "status"}}, "status");
        html.text(", ");
        html.element("a", {{"href", "healthz"}}, "healthz");
        html.text(", ");
        html.element("a", {{"href", "metrics"}}, "metrics");
        html.text(".");
    });
}

}  // namespace

page::Content status_page(const StatusDocument& status) {
    page::Content content;
    content.overall_status = overall_status_of(status);
    content.title = state_label(status.health) + ": " + status.health.instance;
    Html html;
    page::write_top(html, status.health.instance, "holdfast-" + status.health.role, when(status));
    page::write_navigation(html, page::Section::kStatus, status.has_earnings);
    html.element("main", {}, [&] {
        write_headline(html, status);
        write_other_problems(html, status);
        write_stake_section(html, status);
        write_pair(html, status);
        html.element("ul", {{"class", "tiles"}}, [&] {
            write_duty_tiles(html, status);
            write_quorum_tile(html, status.protectors, status.quorum);
        });
        write_slots(html, status);
        write_protectors(html, status.protectors, status.now, status.machines);
        write_nodes(html, status);
        write_remote_signers(html, status);
        write_checks(html, status);
        write_changes(html, status);
    });
    write_page_footer(html, status);
    content.html = html.take();
    return content;
}

}  // namespace holdfast::healthcheck

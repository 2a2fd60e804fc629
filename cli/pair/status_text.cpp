#include "cli/pair/status_text.hpp"

#include <algorithm>
#include <utility>

#include "cli/pair/status_parts.hpp"
#include "healthcheck/page/wording.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/release.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::cli {

using healthcheck::CheckState;
using healthcheck::HealthDocument;

namespace {

// A row of the table of the pair.
void add_row(TextTable& table, std::vector<Tone>& tones, const HealthDocument& health, const std::string& seen, WallTime now) {
    table.add({health.instance, health.role, healthcheck::plain_state(health), health.on_duty ? "YES" : "-",
               health.healthy ? "yes" : "NO", health.ready ? "yes" : "NO",
               clock_text(health.since, now) + " (" + age_text(now - health.since) + ")", health.configuration.version, seen});
    tones.push_back(!health.healthy ? Tone::kBad : health.on_duty ? Tone::kGood : Tone::kPlain);
}

std::string seen_directly(const SeenInstance& instance, WallTime now) {
    if (!instance.problem.empty()) return "NO RESPONSE for " + age_text(now - instance.silent_since);
    return "responded in " + ms_text(to_ms(instance.latency));
}

// Fails unless the latest poll got a response: an earlier document may be out of date.
Result<HealthDocument> polled_health(const InstanceStatus& status) {
    const Json::Value& peer = part(status.all, "peer");
    const Json::Value& health = part(peer, "health");
    const bool responded = text_in(part(peer, "last_poll"), "outcome") == "answered";
    return healthcheck::parse_health(responded && health.isObject() ? json_line(health) : "");
}

bool has_role(const std::vector<SeenInstance>& instances, std::string_view role) {
    return std::ranges::any_of(instances,
                               [&](const SeenInstance& each) { return each.status && each.status->health.role == role; });
}

std::string poll_text(const std::string& outcome) {
    if (outcome == "answered") return "responded";
    if (outcome == "refused") return "connection failed";
    return outcome == "silent" ? "no response" : outcome;
}

// The other one as `status` polled it, unless it was asked itself.
void add_peer(TextTable& table, std::vector<Tone>& tones, const InstanceStatus& status,
              const std::vector<SeenInstance>& instances, WallTime now) {
    const Json::Value& peer = part(status.all, "peer");
    const Json::Value& health = part(peer, "health");
    if (!peer.isObject()) return;
    const std::string role = status.health.role == "secondary" ? "primary" : "secondary";
    if (has_role(instances, role)) return;
    const std::string seen =
        "polled by " + status.health.instance + ": " + poll_text(text_in(part(peer, "last_poll"), "outcome"));
    const auto parsed = polled_health(status);
    if (parsed) return add_row(table, tones, parsed.value(), seen, now);
    const std::string name = text_in(health, "instance");
    table.add({name.empty() ? "?" : name, role, "?", "?", "?", "?", "?", "?", seen});
    tones.push_back(Tone::kBad);
}

void show_pair(Screen& screen, const std::vector<SeenInstance>& instances, WallTime now) {
    TextTable table{{"INSTANCE", "ROLE", "STATE", "ON DUTY", "HEALTHY", "READY", "SINCE", "VERSION", "SEEN"}};
    std::vector<Tone> tones;
    for (const SeenInstance& each : instances) {
        if (each.status) {
            add_row(table, tones, each.status->health, seen_directly(each, now), now);
            if (!each.problem.empty()) tones.back() = Tone::kBad;
        } else {
            table.add({"?", "?", "?", "?", "?", "?", "?", "?", "no response: " + each.address});
            tones.push_back(Tone::kBad);
        }
    }
    for (const SeenInstance& each : instances) {
        if (each.status) add_peer(table, tones, *each.status, instances, now);
    }
    screen.table(table, tones);
    screen.gap();
}

void show_problems(Screen& screen, const InstanceStatus& status, bool verbose) {
    const std::string action = text_in(part(status.all, "verdict"), "action");
    for (const page::Problem& problem : problems_of(status)) {
        if (problem.advisory || (problem.consequence && !verbose)) continue;
        std::string text = (problem.planned ? "- " : "! ") + healthcheck::title_of(problem);
        if (problem.consequence) text += " (a consequence)";
        if (!problem.since.empty()) text += ", since " + problem.since;
        screen.line(text + (problem.detail.empty() ? "" : ": " + problem.detail), problem.planned ? Tone::kPlain : Tone::kBad);
        if (!action.ends_with(problem.advice) && !problem.planned && !problem.consequence) screen.line("  " + problem.advice);
    }
    for (const Json::Value& difference : items(part(part(status.all, "peer"), "accepted_differences"))) {
        screen.line("- configuration differs (accepted): " + text_of(difference));
    }
}

void show_self(Screen& screen, const SeenInstance& instance, WallTime now, bool verbose) {
    const InstanceStatus& status = *instance.status;
    const HealthDocument& health = status.health;
    const bool active = health.on_duty && health.rules_state == "on_duty";
    const std::string state = active ? "active since " + clock_text(health.since, now) : healthcheck::plain_state(health);
    screen.line(health.instance + ": " + state + ": " + health.reason, Tone::kHead);
    if (!instance.problem.empty()) {
        screen.line("! " + instance.problem, Tone::kBad);
        screen.line("! showing its last known status, from " + clock_text(instance.last_answer, now), Tone::kBad);
    }
    show_problems(screen, status, verbose);
    // A secondary asks them before it takes over, and not any more once it is on duty.
    const std::string seen = health.role == "secondary" && health.on_duty ? "" : text_in(status.all, "seen");
    if (verbose && !seen.empty()) screen.line("according to the protectors, " + seen);
    screen.gap();
}

}  // namespace

Result<InstanceStatus> parse_status(std::string_view json) {
    InstanceStatus status;
    HOLDFAST_TRY(status.health, healthcheck::parse_health(json));
    Result<Json::Value> all = parse_json(json);
    if (!all) return with_context("cannot parse the instance's status", all.error());
    status.all = std::move(all).value();
    return status;
}

std::vector<page::Problem> problems_of(const InstanceStatus& status) {
    std::vector<page::Problem> problems;
    for (const Json::Value& one : items(part(status.all, "problems"))) {
        const std::string severity = text_in(one, "severity");
        problems.push_back({severity == "critical", text_in(one, "what"), text_in(one, "detail"), text_in(one, "advice"),
                            text_in(one, "since"), text_in(one, "id"), bool_in(one, "failing"), severity == "info",
                            text_in(one, "machine"), bool_in(one, "consequence"), bool_in(one, "advisory"),
                            text_in(one, "code"), text_in(one, "subject")});
    }
    if (status.all.isMember("problems")) return problems;
    const std::string alarm = text_in(status.all, "alarm");
    if (!alarm.empty()) problems.push_back({true, alarm, {}, {}, {}, "alarm", true});
    for (const CheckState& check : status.health.checks) {
        if (!check.ok) problems.push_back({false, check.name, check.detail, check.remedy, {}, check.name, true});
    }
    return problems;
}

// The instance on duty knows most.
void show_verdict(Screen& screen, const std::vector<SeenInstance>& instances, WallTime now) {
    const InstanceStatus* source = nullptr;
    for (const SeenInstance& each : instances) {
        const bool current = each.status && each.problem.empty();
        if (current && (source == nullptr || each.status->health.on_duty)) source = &*each.status;
    }
    if (source == nullptr) return screen.line("Signing:   NOT CONFIRMED: no instance responds", Tone::kBad);
    const Json::Value& verdict = part(source->all, "verdict");
    const std::string& release = source->health.configuration.version;
    if (is_unsupported_release(release))
        return screen.line("No verdict: " + describe_unsupported_release(source->health.instance, release), Tone::kBad);
    if (!verdict.isObject()) return screen.line("No verdict: the instance's status has none");
    std::string action = text_in(verdict, "action");
    for (const SeenInstance& each : instances) {
        if (action.empty() && each.status && each.problem.empty())
            action = text_in(part(each.status->all, "verdict"), "action");
    }
    screen.line("Signing:   " + text_in(verdict, "signing_text"), bool_in(verdict, "signing") ? Tone::kGood : Tone::kBad);
    screen.line("On chain:  " + text_in(verdict, "duties_text"));
    screen.line("Failover:  " + text_in(verdict, "failover_text"),
                bool_in(verdict, "failover_ready") ? Tone::kGood : Tone::kPlain);
    const Result<WallTime> from = parse_time(text_in(verdict, "signing_from"));
    const std::string none = from ? "none; signing starts by " + clock_text(from.value(), now) + " UTC" : "none";
    screen.line("Action:    " + (action.empty() ? none : action), action.empty() ? Tone::kGood : Tone::kBad);
    for (const page::Problem& problem : problems_of(*source)) {
        if (problem.advisory && !problem.consequence) screen.line("Warning:   " + problem.what + ". " + problem.advice);
    }
    for (const Json::Value& sentence : items(part(source->all, "stored_overrides")))
        screen.line("Override:  " + text_of(sentence));
}

Screen show(const std::vector<SeenInstance>& instances, WallTime now, bool verbose) {
    Screen screen;
    show_verdict(screen, instances, now);
    screen.gap();
    const auto first = std::ranges::find_if(instances, [](const SeenInstance& each) { return each.status.has_value(); });
    std::string title = clock_text(now, WallTime{}) + " UTC";
    if (first != instances.end()) {
        const Json::Value& all = first->status->all;
        if (const std::string slot = text_in(all, "slot"); !slot.empty()) {
            title += ", slot " + slot + ", epoch " + text_in(all, "epoch");
        }
    }
    screen.line("holdfast, " + title, Tone::kHead);
    show_pair(screen, instances, now);
    for (const SeenInstance& each : instances) {
        if (!each.status) {
            screen.line("! " + each.problem, Tone::kBad);
            screen.gap();
            continue;
        }
        show_self(screen, each, now, verbose);
        show_parts(screen, each.status->all, each.status->not_signing, now, verbose);
    }
    if (!verbose)
        screen.line("--verbose adds consequences, the protectors, the beacon nodes and the latest duties.", Tone::kFaint);
    return screen;
}

}  // namespace holdfast::cli

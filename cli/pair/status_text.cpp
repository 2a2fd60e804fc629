#include "cli/pair/status_text.hpp"

#include <algorithm>
#include <utility>

#include "cli/pair/status_parts.hpp"
#include "healthcheck/duty_checks.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::cli {

using healthcheck::CheckState;
using healthcheck::HealthDocument;

namespace {

// A row of the table of the pair.
void add_row(TextTable& table, std::vector<Tone>& tones, const HealthDocument& health, const std::string& seen, WallTime now) {
    table.add({health.instance, health.role, code_text(health.rules_state), health.on_duty ? "YES" : "-",
               health.healthy ? "yes" : "NO", health.ready ? "yes" : "NO",
               clock_text(health.since, now) + " (" + age_text(now - health.since) + ")",
               health.generation == 0 ? "-" : std::to_string(health.generation), health.configuration.version, seen});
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

std::string check_text(const CheckState& check, WallTime now) {
    return check.name + ", since " + clock_text(check.since, now) + ": " + check.detail;
}

void show_check(Screen& screen, const std::string& prefix, const CheckState& check, WallTime now) {
    screen.line("! " + prefix + check_text(check, now), Tone::kBad);
    if (!check.remedy.empty()) screen.line("  to end this stop: " + check.remedy, Tone::kBad);
}

// A standby has no outcome, and older versions report none.
void show_outcome(Screen& screen, const InstanceStatus& status) {
    if (!status.health.on_duty || !status.all.isMember("outcome")) return;
    const Json::Value& outcome = part(status.all, "outcome");
    if (!outcome.isObject()) return screen.line("outcome: unknown");
    const bool poor = bool_in(outcome, "poor");
    const bool complete = text_in(outcome, "included") == text_in(outcome, "due");
    screen.line((poor ? "! attestations are being lost: " : "outcome: ") + text_in(outcome, "sentence"), poor ? Tone::kBad
                                                                                                         : complete
                                                                                                             ? Tone::kGood
                                                                                                             : Tone::kPlain);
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
    table.add({name.empty() ? "?" : name, role, "?", "?", "?", "?", "?", "?", "?", seen});
    tones.push_back(Tone::kBad);
}

void show_pair(Screen& screen, const std::vector<SeenInstance>& instances, WallTime now) {
    TextTable table{{"INSTANCE", "ROLE", "STATE", "ON DUTY", "HEALTHY", "READY", "SINCE", "GENERATION", "VERSION", "SEEN"}};
    std::vector<Tone> tones;
    for (const SeenInstance& each : instances) {
        if (each.status) {
            add_row(table, tones, each.status->health, seen_directly(each, now), now);
            if (!each.problem.empty()) tones.back() = Tone::kBad;
        } else {
            table.add({"?", "?", "?", "?", "?", "?", "?", "?", "?", "no response: " + each.address});
            tones.push_back(Tone::kBad);
        }
    }
    for (const SeenInstance& each : instances) {
        if (each.status) add_peer(table, tones, *each.status, instances, now);
    }
    screen.table(table, tones);
    for (const SeenInstance& each : instances) {
        if (!each.status || !each.problem.empty() || has_role(instances, "primary")) continue;
        for (const CheckState& check : failing_checks_of_primary(*each.status))
            show_check(screen, "at the primary: ", check, now);
    }
    screen.gap();
}

void show_problems(Screen& screen, const InstanceStatus& status, WallTime now) {
    const HealthDocument& health = status.health;
    const auto bad = [&](const std::string& text) { screen.line("! " + text, Tone::kBad); };
    const Json::Value& peer = part(status.all, "peer");
    const Json::Value& poll = part(peer, "last_poll");
    const bool answers = text_in(poll, "outcome") == "answered";
    const Json::Value& other = answers ? part(peer, "health") : Json::Value::nullSingleton();
    const std::string since = text_in(status.all, "paused_since");
    const auto when = parse_time(since);
    const auto until = parse_time(text_in(status.all, "paused_until"));
    if (health.paused) {
        bad("paused" + (when ? " since " + clock_text(when.value(), now) : "") +
            (until ? " until " + clock_text(until.value(), now) : "") + ": no automatic failover or failback until " +
            (until ? "then, or " : "") + "holdfast resume");
    }
    if (other.isObject() && bool_in(other, "paused") != health.paused) {
        bad(health.paused ? "this instance is paused, but the primary is not"
                          : "the primary is paused, but this instance is not; `holdfast resume` resumes both");
    }
    if (!health.ready && !health.why_not_ready.empty()) bad("not ready for duty: " + health.why_not_ready);
    for (const CheckState& check : health.checks) {
        // The differences are listed below.
        if (!check.ok && (check.name != "configuration" || !check.remedy.empty())) show_check(screen, "", check, now);
    }
    for (const Json::Value& difference : items(part(peer, "differences"))) bad("configuration differs: " + text_of(difference));
    for (const Json::Value& difference : items(part(peer, "accepted_differences"))) {
        screen.line("configuration differs (accepted): " + text_of(difference));
    }
    // On standby as it should be while we are on duty.
    const bool stands_by = health.on_duty && bool_in(other, "ready");
    if (poll.isObject() && !bool_in(poll, "performs")) {
        const std::string sentence = text_in(poll, "sentence");
        const std::string line = (sentence.starts_with("primary is ") ? "the " : "the primary: ") + sentence;
        screen.line(stands_by ? line : "! " + line, stands_by ? Tone::kPlain : Tone::kBad);
    }
}

void show_self(Screen& screen, const SeenInstance& instance, WallTime now) {
    const InstanceStatus& status = *instance.status;
    const HealthDocument& health = status.health;
    const bool active = health.on_duty && health.rules_state == "on_duty";
    const std::string state = active ? "active since " + clock_text(health.since, now) : code_text(health.rules_state);
    screen.line(health.instance + ": " + state + ": " + health.reason, Tone::kHead);
    if (!instance.problem.empty()) {
        screen.line("! " + instance.problem, Tone::kBad);
        screen.line("! showing its last known status, from " + clock_text(instance.last_answer, now), Tone::kBad);
    }
    show_problems(screen, status, now);
    // A secondary asks them before it takes over, and not any more once it is on duty.
    const std::string seen = health.role == "secondary" && health.on_duty ? "" : text_in(status.all, "seen");
    if (!seen.empty()) screen.line("according to the protectors, " + seen);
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

std::vector<CheckState> failing_checks_of_primary(const InstanceStatus& status) {
    const auto primary = polled_health(status);
    return primary ? healthcheck::failing_duty_checks(primary.value()) : std::vector<CheckState>{};
}

Screen show(const std::vector<SeenInstance>& instances, WallTime now) {
    Screen screen;
    const auto first = std::ranges::find_if(instances, [](const SeenInstance& each) { return each.status.has_value(); });
    std::string title = clock_text(now, WallTime{}) + " UTC";
    if (first != instances.end()) {
        const Json::Value& all = first->status->all;
        if (const std::string slot = text_in(all, "slot"); !slot.empty()) {
            title += ", slot " + slot + ", epoch " + text_in(all, "epoch");
        }
    }
    screen.line("holdfast, " + title, Tone::kHead);
    for (const SeenInstance& each : instances) {
        const std::string alarm = each.status && each.problem.empty() ? text_in(each.status->all, "alarm") : "";
        if (!alarm.empty()) screen.line("! " + alarm, Tone::kBad);
        if (each.status && each.problem.empty()) show_outcome(screen, *each.status);
    }
    screen.gap();
    show_pair(screen, instances, now);
    for (const SeenInstance& each : instances) {
        if (!each.status) {
            screen.line("! " + each.problem, Tone::kBad);
            screen.gap();
            continue;
        }
        show_self(screen, each, now);
        show_parts(screen, each.status->all, each.status->not_signing, now);
    }
    return screen;
}

}  // namespace holdfast::cli

#include "protector/reports/protector_page.hpp"

#include <algorithm>
#include <cctype>
#include <functional>
#include <utility>

#include "shared/health/problem_text.hpp"
#include "shared/health/problems.hpp"
#include "shared/page/components.hpp"
#include "shared/page/html.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::protector {

namespace {

using health::ProblemCode;
using page::Html;
using page::PageStatus;
using page::Problem;
using protection::Heard;
using protection::StatusAnswer;

constexpr const char* kProgram = "holdfast-protector";
constexpr Duration kHeartbeatRecent = std::chrono::seconds{10};

std::optional<WallTime> time_of(const std::optional<std::int64_t>& unix_seconds) {
    if (!unix_seconds) return std::nullopt;
    return WallTime{std::chrono::seconds{*unix_seconds}};
}

bool is_present(const Heard& heard) { return !heard.closed && heard.age < kHeartbeatRecent; }

// Null if none is heard.
const Heard* find_on_duty(const ProtectorView& view) {
    const Heard* found = nullptr;
    for (const Heard& heard : view.instances) {
        if (is_present(heard) && heard.beat.on_duty && (found == nullptr || heard.beat.well)) found = &heard;
    }
    return found;
}

// A healthy instance on duty has a quorum, even if this protector reaches none.
bool lacks_quorum(const ProtectorView& view) {
    const Heard* on_duty = find_on_duty(view);
    const bool decides = view.status.state == "voting" || view.status.state == "rejoining";
    const auto available = std::ranges::count(view.peers, true, &PeerSeen::answers) + (decides ? 1 : 0);
    return std::cmp_less(available, view.quorum) && (on_duty == nullptr || !on_duty->beat.well);
}

Problem& add_row(std::vector<Problem>& problems, ProblemCode code, std::string_view subject = {}, std::string detail = {}) {
    const health::ProblemRow& row = row_of(code);
    std::string what = health::fill_in(row.sentence, {.subject = subject});
    what.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(what.front())));
    const bool urgent = row.urgency == health::Urgency::kCritical || row.effect >= health::Effect::kSomeLost;
    return problems.emplace_back(
        Problem{urgent, std::move(what), std::move(detail), health::fill_in(row.action, {.subject = subject}), {}});
}

// The table's action is for the other machines, which do not know why it is unavailable.
std::string advise_on_state(const StatusAnswer& status) {
    if (status.state == "stale") {
        return status.twin.empty() ? "Stop the protector, move its data directory away, and start it once with --rejoin."
                                   : "If this machine was replaced, stop this protector permanently.";
    }
    if (status.state == "stalled") return "Check the disk. Do not stop another protector meanwhile.";
    return status.state == "rejoining" && !status.locked_out ? "No action needed: the wait ends automatically."
                                                             : "Start the other protectors: this one is waiting for them.";
}

void add_instance_problems(const ProtectorView& view, std::vector<Problem>& problems) {
    const Heard* on_duty = find_on_duty(view);
    const bool was_used = !view.instances.empty() || view.status.tenure.generation > 0;
    if (on_duty == nullptr && was_used) add_row(problems, ProblemCode::kNoInstanceHeard);
    if (on_duty != nullptr && !on_duty->beat.well) add_row(problems, ProblemCode::kUnhealthyOnDuty, on_duty->beat.instance);
    for (const Heard& heard : view.instances) {
        if (heard.twins) add_row(problems, ProblemCode::kDuplicateInstance, {}, "Its name is " + heard.beat.instance + ".");
    }
    if (view.status.halted == 0) return;
    const std::string count = "Halted: " + page::count_text(view.status.halted, "validator") + ".";
    // A key that was moved to another client stays halted, and only an instance knows whether it is still loaded.
    add_row(problems, ProblemCode::kHalted, {}, count).urgent = false;
}

std::vector<Problem> find_problems(const ProtectorView& view) {
    const StatusAnswer& status = view.status;
    std::vector<Problem> problems;
    if (lacks_quorum(view))
        add_row(problems, ProblemCode::kNoQuorum, {}, "Signing has stopped, unless only this protector is cut off.");
    if (status.state != "voting") {
        Problem& problem = add_row(problems, ProblemCode::kProtectorUnavailable, status.node, status.detail);
        problem.urgent = status.state == "stale" || status.state == "stalled";
        problem.advice = advise_on_state(status);
    } else if (!status.twin.empty()) {
        add_row(problems, ProblemCode::kDuplicateProtector, status.node, "The other one is " + status.twin + ".");
    }
    add_instance_problems(view, problems);
    for (const PeerSeen& peer : view.peers) {
        if (!peer.answers) add_row(problems, ProblemCode::kProtectorDown, peer.name);
    }
    if (!status.certificate_problem.empty())
        add_row(problems, ProblemCode::kCertificateUnusable, {}, status.certificate_problem);
    page::add_expiry_problem(problems, "This protector's certificate", time_of(status.certificate_expires), view.now,
                             "Run holdfast setup renew on this machine.");
    page::add_expiry_problem(problems, "The cluster's CA", time_of(status.ca_expires), view.now,
                             "Run holdfast setup renew on this machine.");
    std::stable_partition(problems.begin(), problems.end(), std::mem_fn(&Problem::urgent));
    return problems;
}

PageStatus overall_status_of(const std::vector<Problem>& problems) {
    if (problems.empty()) return PageStatus::kGood;
    return problems.front().urgent ? PageStatus::kBad : PageStatus::kNotice;
}

void write_instances(Html& html, const ProtectorView& view) {
    html.element("section", {{"aria-labelledby", "instances"}}, [&] {
        html.element("h2", {{"id", "instances"}}, "Instances");
        if (view.instances.empty()) return html.element("p", {}, "No instance has sent a heartbeat yet.");
        html.element("ul", {{"class", "pair"}}, [&] {
            // Sorted by name, so that the order does not change with each heartbeat.
            std::vector<Heard> instances = view.instances;
            std::ranges::sort(instances, {}, [](const Heard& heard) { return heard.beat.instance; });
            for (const Heard& heard : instances) {
                const bool present = is_present(heard);
                const bool on_duty = present && heard.beat.on_duty;
                std::string state_text = present ? "Standing by" : "No heartbeat";
                if (present && !heard.beat.well) state_text = "Not ready";
                if (on_duty) state_text = heard.beat.well ? "On duty" : "On duty, unhealthy";
                const char* good_class = on_duty ? "duty" : "ready";
                html.element("li", {{"class", present && heard.beat.well ? good_class : "away"}}, [&] {
                    html.element("span", {{"class", "name"}}, heard.beat.instance);
                    html.element("strong", {}, state_text);
                    html.element("p", {},
                                 "last seen " + page::age_text(heard.age) + " ago" +
                                     (heard.closed ? "; its connection is closed" : "") +
                                     (heard.twins ? "; two processes have this name" : ""));
                });
            }
        });
    });
}

void write_tiles(Html& html, const ProtectorView& view) {
    const StatusAnswer& status = view.status;
    html.element("ul", {{"class", "tiles"}}, [&] {
        const protection::Tenure& tenure = status.tenure;
        const std::string since = tenure.generation == 0 ? "" : ", for " + page::age_text(view.now - tenure.since);
        page::write_tile(html, "Generation in force", std::to_string(tenure.generation),
                         (tenure.holder.empty() ? "no holder" : "held by " + tenure.holder) + since);
        page::write_tile(html, "Approved", std::to_string(status.approved + status.repeated),
                         "messages since startup, for " + page::count_text(status.validators, "validator"));
        page::write_tile(html, "Refused", std::to_string(status.refused), "messages since startup");
        page::write_tile(html, "Halted", std::to_string(status.halted), "validators blocked from signing", status.halted == 0);
    });
}

void write_peers(Html& html, const ProtectorView& view) {
    if (view.peers.empty()) return;
    html.element("section", {{"aria-labelledby", "peers"}}, [&] {
        html.element("h2", {{"id", "peers"}}, "Other protectors");
        html.element("table", {{"class", "rows"}}, [&] {
            page::write_head(html, {"Name", "State"});
            html.element("tbody", {}, [&] {
                for (const PeerSeen& peer : view.peers) {
                    html.element("tr", {}, [&] {
                        html.element("th", {{"scope", "row"}}, peer.name);
                        html.element("td", {},
                                     [&] { page::write_mark(html, peer.answers, peer.answers ? "reachable" : "unreachable"); });
                    });
                }
            });
        });
    });
}

void write_headline(Html& html, std::string_view title, std::string_view message) {
    html.element("section", {{"class", "headline"}}, [&] {
        html.element("h1", {}, title);
        if (!message.empty()) html.element("p", {}, message);
    });
}

}  // namespace

page::Content protector_page(const ProtectorView& view) {
    const StatusAnswer& status = view.status;
    const std::vector<Problem> problems = find_problems(view);
    const bool votes = status.state == "voting";
    page::Content content;
    content.overall_status = overall_status_of(problems);
    content.title = (votes ? "Available: " : status.state + ": ") + status.node;
    Html html;
    page::write_top(html, status.node, kProgram, "slot " + to_string(status.slot));
    html.element("main", {}, [&] {
        std::string title = votes ? "Available" : "Unavailable: " + status.state;
        if (problems.empty()) title += ", no problems";
        if (votes && !problems.empty()) title += ", with " + page::count_text(problems.size(), "problem");
        if (lacks_quorum(view)) title = "Signing has stopped: no quorum";
        write_headline(html, title, "Running for " + page::age_text(std::chrono::seconds{status.uptime_seconds}) + ".");
        page::write_problems(html, problems);
        write_instances(html, view);
        write_tiles(html, view);
        write_peers(html, view);
    });
    html.element("footer", {}, [&] {
        html.text(status.version + ", cluster " + to_hex(status.cluster).substr(0, 10) +
                  "… This page is read-only. For scripts and monitoring: ");
        html.element("a", {{"href", "healthz"}}, "healthz");
        html.text(", ");
        html.element("a", {{"href", "metrics"}}, "metrics");
        html.text(".");
    });
    content.html = html.take();
    return content;
}

page::Content starting_page(std::string_view node, std::string_view detail) {
    page::Content content;
    content.overall_status = PageStatus::kNotice;
    content.title = "Starting: " + std::string{node};
    Html html;
    page::write_top(html, node, kProgram, "");
    html.element("main", {}, [&] { write_headline(html, "Starting: no database yet", detail); });
    content.html = html.take();
    return content;
}

}  // namespace holdfast::protector

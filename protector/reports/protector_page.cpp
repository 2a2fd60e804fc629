#include "protector/reports/protector_page.hpp"

#include <algorithm>
#include <functional>

#include "shared/page/components.hpp"
#include "shared/page/html.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::protector {

namespace {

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

std::vector<Problem> find_problems(const ProtectorView& view) {
    const StatusAnswer& status = view.status;
    std::vector<Problem> problems;
    if (status.state == "stale") {
        problems.push_back({true,
                            "The database is an old copy",
                            status.detail,
                            status.twin.empty()
                                ? "Stop the protector, move its data directory away, and start it once with --rejoin."
                                : "If this machine was replaced, stop this protector permanently.",
                            {}});
    } else if (status.state == "stalled") {
        problems.push_back(
            {true, "Records cannot be stored", status.detail, "Check the disk. Do not stop another protector meanwhile.", {}});
    } else if (status.state != "voting") {
        problems.push_back({false,
                            "This protector is " + status.state,
                            status.detail,
                            status.state == "rejoining" && !status.locked_out
                                ? "No action needed: the wait ends automatically."
                                : "Start the other protectors: this one is waiting for them.",
                            {}});
    } else if (!status.twin.empty()) {
        problems.push_back({true,
                            "Another machine uses this protector's name",
                            "The other one is " + status.twin + ".",
                            "Permanently stop the one that was replaced.",
                            {}});
    }
    for (const PeerSeen& peer : view.peers) {
        if (peer.answers) continue;
        problems.push_back({false,
                            "Protector " + peer.name + " does not respond",
                            {},
                            "Start it, or check the network connection to it.",
                            {}});
    }
    if (!status.certificate_problem.empty()) {
        problems.push_back({false,
                            "The certificate files cannot be used",
                            status.certificate_problem,
                            "The previous ones remain in use. Fix the error above.",
                            {}});
    }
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
                const bool present = !heard.closed && heard.age < kHeartbeatRecent;
                const bool on_duty = present && heard.beat.on_duty;
                std::string state_text = present ? "Standing by" : "No heartbeat";
                if (present && !heard.beat.well) state_text = "Not ready";
                if (on_duty) state_text = heard.beat.well ? "On duty" : "On duty, unhealthy";
                const bool good = present && heard.beat.well;
                html.element("li",
                             {{"class", on_duty ? "duty"
                                        : good  ? "ready"
                                                : "away"}},
                             [&] {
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

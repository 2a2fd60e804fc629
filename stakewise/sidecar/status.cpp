#include "stakewise/sidecar/status.hpp"

#include "shared/base/program.hpp"
#include "shared/page/components.hpp"
#include "shared/page/html.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::sidecar {

namespace {

using page::Html;
using page::Problem;

std::uint64_t refused(const RelayerReport& report) {
    std::uint64_t all = 0;
    for (const auto& one : report.refused) all += one.second;
    return all;
}

std::vector<Problem> find_all(const StatusSnapshot& snapshot) {
    std::vector<Problem> problems;
    if (!snapshot.beacon_problem.empty()) {
        problems.push_back({true,
                            "Nothing is signed: keys cannot be checked for deposits",
                            snapshot.beacon_problem,
                            "Check the nodes in --beacon-nodes. One must be synced and on this chain.",
                            {}});
    }
    for (const RelayerReport& report : snapshot.relayers) {
        if (!is_responsive(report, snapshot.now)) {
            problems.push_back({true,
                                "The relayer " + report.url + " gets no signatures",
                                report.problem.empty() ? "It has not responded yet." : report.problem,
                                "Check that it is running and reachable from this machine.",
                                {}});
        }
        for (const auto& [why, count] : report.refused) {
            problems.push_back({false,
                                page::count_text(count, "signature") + " refused to " + report.url,
                                why,
                                "Signing could cost the vault its stake. Contact the relayer's operator.",
                                {}});
        }
    }
    if (snapshot.shares < snapshot.validators) {
        problems.push_back({false,
                            "This node cannot sign for " + page::count_text(snapshot.validators - snapshot.shares, "validator"),
                            "Their key shares are not loaded.",
                            "Give the sidecar all of this node's keystores from the key generation.",
                            {}});
    }
    return problems;
}

void write_relayers(Html& html, const StatusSnapshot& snapshot) {
    html.element("section", {{"aria-labelledby", "relayers"}}, [&] {
        html.element("h2", {{"id", "relayers"}}, "Relayers");
        html.element("table", {{"class", "rows"}}, [&] {
            page::write_head(html, {"Relayer", "Last response", "Signed", "Refused"});
            html.element("tbody", {}, [&] {
                for (const RelayerReport& report : snapshot.relayers) {
                    html.element("tr", {}, [&] {
                        html.element("th", {{"scope", "row"}}, report.url);
                        const bool ever = report.last_response != WallTime{};
                        html.element("td", {{"data-name", "last response"}},
                                     ever ? page::age_text(snapshot.now - report.last_response) + " ago" : "none yet");
                        html.element("td", {{"data-name", "signed"}}, std::to_string(report.signed_validators));
                        html.element("td", {{"data-name", "refused"}}, std::to_string(refused(report)));
                    });
                }
            });
        });
    });
}

}  // namespace

std::vector<std::string> problems_of(const StatusSnapshot& snapshot) {
    std::vector<std::string> problems;
    if (snapshot.stopping) problems.emplace_back("the sidecar is stopping");
    if (!snapshot.beacon_problem.empty()) problems.push_back(snapshot.beacon_problem);
    for (const RelayerReport& report : snapshot.relayers) {
        if (is_responsive(report, snapshot.now)) continue;
        problems.push_back("relayer " + report.url + ": " +
                           (report.problem.empty() ? "has not responded yet" : report.problem));
    }
    return problems;
}

Json::Value status_value(const StatusSnapshot& snapshot) {
    Json::Value value;
    value["problems"] = Json::Value{Json::arrayValue};
    for (const std::string& problem : problems_of(snapshot)) value["problems"].append(problem);
    value["status"] = value["problems"].empty() ? "ready" : "not ready";
    value["version"] = std::string{version()};
    value["network"] = snapshot.network;
    value["node"] = snapshot.node;
    value["key_shares"] = Json::UInt64{snapshot.shares};
    value["relayers"] = Json::Value{Json::arrayValue};
    for (const RelayerReport& report : snapshot.relayers) {
        Json::Value one;
        one["url"] = report.url;
        one["signed"] = Json::UInt64{report.signed_validators};
        one["problem"] = report.problem.empty() ? Json::Value{} : Json::Value{report.problem};
        if (report.last_response != WallTime{}) {
            one["answered_seconds_ago"] =
                Json::Int64{std::chrono::duration_cast<std::chrono::seconds>(snapshot.now - report.last_response).count()};
        }
        for (const auto& [why, count] : report.refused) one["refused"][why] = Json::UInt64{count};
        value["relayers"].append(std::move(one));
    }
    return value;
}

page::Content status_page(const StatusSnapshot& snapshot) {
    const std::vector<Problem> problems = find_all(snapshot);
    const bool ready = problems_of(snapshot).empty();
    std::uint64_t signed_total = 0;
    std::uint64_t refused_total = 0;
    for (const RelayerReport& report : snapshot.relayers) {
        signed_total += report.signed_validators;
        refused_total += refused(report);
    }
    page::Content content;
    content.overall_status = problems.empty() ? page::PageStatus::kGood
                             : ready          ? page::PageStatus::kNotice
                                              : page::PageStatus::kBad;
    content.title = (ready ? "Ready: " : "Not ready: ") + std::string{"sidecar"};
    Html html;
    page::write_top(html, "sidecar", "holdfast-sidecar", snapshot.network + ", " + snapshot.node);
    html.element("main", {}, [&] {
        html.element("section", {{"class", "headline"}}, [&] {
            std::string title = ready ? "Ready to sign for the vault" : "Not ready";
            if (ready && !problems.empty()) title += ", with " + page::count_text(problems.size(), "warning");
            html.element("h1", {}, title);
            html.element("p", {}, "This sidecar signs with the key shares of " + snapshot.node + ".");
        });
        page::write_problems(html, problems);
        html.element("ul", {{"class", "tiles"}}, [&] {
            page::write_tile(html, "Key shares", std::to_string(snapshot.shares),
                             "of " + page::count_text(snapshot.validators, "validator"),
                             snapshot.shares >= snapshot.validators);
            page::write_tile(html, "Signed", std::to_string(signed_total), "registrations since the start");
            page::write_tile(html, "Refused", std::to_string(refused_total), "since the start", refused_total == 0);
        });
        write_relayers(html, snapshot);
    });
    html.element("footer", {}, [&] {
        html.text("Holdfast " + std::string{version()} + ". This page is read-only. Machine-readable: ");
        html.element("a", {{"href", "status"}}, "status");
        html.text(", ");
        html.element("a", {{"href", "metrics"}}, "metrics");
        html.text(".");
    });
    content.html = html.take();
    return content;
}

}  // namespace holdfast::sidecar

#include "stakewise/relayer/status_page.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "shared/base/program.hpp"
#include "shared/page/components.hpp"
#include "shared/page/html.hpp"
#include "shared/page/number_text.hpp"
#include "stakewise/relayer/listing.hpp"

namespace holdfast::relayer {

namespace {

using page::Html;
using page::Problem;

std::vector<Problem> find_all(const StatusSnapshot& snapshot, const Reports& reports) {
    std::vector<Problem> problems;
    for (const std::string& message : problems_of(snapshot)) {
        const bool of_vault = std::ranges::count(snapshot.vault_problems, message) > 0;
        problems.push_back(
            {true, of_vault ? "The check of a vault has not passed" : "Nothing can be registered now", message, {}, {}});
    }
    for (const auto& [node, report] : reports.nodes()) {
        if (report.why.empty()) continue;
        problems.push_back({false,
                            "The sidecar of " + reports.names().text(node) + " sends invalid signatures",
                            report.why,
                            "The sidecar has the keys of another node or cluster. Configure it with this node's key shares.",
                            {}});
    }
    return problems;
}

void write_states(Html& html, const Registry& registry, const Oracles* oracles) {
    std::map<std::string, std::size_t> counts;
    for (const Validator& one : registry.validators()) ++counts[state_of(one, registry, oracles)];
    html.element("ul", {{"class", "tiles"}}, [&] {
        page::write_tile(html, "Registered", std::to_string(counts["deposited"]), "validators with a deposit");
        page::write_tile(html, "Signed", std::to_string(counts["ready"]), "for the operator to register");
        page::write_tile(html, "Being signed", std::to_string(counts["collecting"]), "by the cluster's nodes");
        page::write_tile(html, "Free", std::to_string(counts["free"]), "for future registrations", counts["free"] > 0);
    });
}

void write_nodes(Html& html, const Reports& reports, WallTime now) {
    html.element("section", {{"aria-labelledby", "nodes"}}, [&] {
        html.element("h2", {{"id", "nodes"}}, "Cluster nodes");
        html.element("table", {{"class", "rows"}}, [&] {
            page::write_head(html, {"Node", "Last signature", "Valid", "Invalid"});
            html.element("tbody", {}, [&] {
                for (const auto& one : reports.nodes()) {
                    const Node& node = one.first;
                    const NodeReport& report = one.second;
                    html.element("tr", {}, [&] {
                        html.element("th", {{"scope", "row"}}, reports.names().text(node));
                        const bool seen = report.seen != WallTime{};
                        html.element("td", {{"data-name", "last signature"}},
                                     seen ? page::age_text(now - report.seen) + " ago" : "none since the start");
                        html.element("td", {{"data-name", "valid"}}, std::to_string(report.accepted));
                        html.element("td", {{"data-name", "invalid"}}, std::to_string(report.wrong));
                    });
                }
            });
        });
    });
}

void write_waiting(Html& html, const StatusSnapshot& snapshot, const Registry& registry, const Reports& reports, WallTime now) {
    html.element("section", {{"aria-labelledby", "waiting"}}, [&] {
        html.element("h2", {{"id", "waiting"}}, "Pending registrations");
        std::size_t count = 0;
        html.element("ul", {}, [&] {
            for (const Validator& one : registry.validators()) {
                if (!one.requested || registry.is_ready(one, snapshot.oracles)) continue;
                ++count;
                html.element("li", {},
                             missing_text(one, snapshot.oracles != nullptr, reports.names()) + " (requested " +
                                 page::age_text(now - one.requested->first) + " ago)");
            }
        });
        if (count == 0) html.element("p", {}, "None.");
    });
}

}  // namespace

page::Content status_page(const StatusSnapshot& snapshot, const Registry& registry, const Reports& reports, WallTime now) {
    const std::vector<Problem> problems = find_all(snapshot, reports);
    const bool ready = problems_of(snapshot).empty();
    page::Content content;
    content.overall_status = problems.empty() ? page::PageStatus::kGood
                             : ready          ? page::PageStatus::kNotice
                                              : page::PageStatus::kBad;
    content.title = (ready ? "Ready: " : "Not ready: ") + std::string{"relayer"};
    Html html;
    page::write_top(html, "relayer", "holdfast-relayer", snapshot.network + ", block " + std::to_string(snapshot.block));
    html.element("main", {}, [&] {
        html.element("section", {{"class", "headline"}}, [&] {
            std::string title = ready ? "Ready to register validators" : "Not ready";
            if (ready && !problems.empty()) title += ", with " + page::count_text(problems.size(), "warning");
            html.element("h1", {}, title);
            html.element("p", {}, "The relayer signs as the validators manager " + to_hex(snapshot.manager) + ".");
        });
        page::write_problems(html, problems);
        write_waiting(html, snapshot, registry, reports, now);
        write_states(html, registry, snapshot.oracles);
        write_nodes(html, reports, now);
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

}  // namespace holdfast::relayer

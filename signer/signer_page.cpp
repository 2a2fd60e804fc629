#include "signer/signer_page.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>
#include <vector>

#include "healthcheck/page/protectors_section.hpp"
#include "healthcheck/problems/own_problems.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"
#include "shared/base/time_text.hpp"
#include "shared/health/problems.hpp"
#include "shared/page/components.hpp"
#include "shared/page/html.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::signer {

namespace {

using page::Html;
using page::PageStatus;
using page::Problem;

std::vector<Problem> find_problems(const SignerView& view) {
    const HealthFacts& health = view.health;
    std::vector<Problem> problems;
    if (health.serving && !health.stopping && !health.has_quorum()) {
        problems.push_back(
            {true,
             "Blocks and attestations cannot be signed",
             std::to_string(health.voting()) + " of " + std::to_string(health.members.size()) +
                 " protectors are available; the quorum is " + std::to_string(health.quorum) + ".",
             "Start the protectors marked below. Run holdfast protection status to see why each one is unavailable.",
             {}});
    }
    if (!health.key_error.empty()) {
        problems.push_back({false,
                            "The keys could not be reloaded",
                            health.key_error,
                            "The previous keys are still in use. Fix the reported problem and reload.",
                            {}});
    }
    for (const healthcheck::Problem& problem : healthcheck::find_protector_problems(health.members, health.quorum, view.now)) {
        problems.push_back(in_words(problem, view.now));
        problems.back().urgent = problem.code == health::ProblemCode::kDuplicateProtector;
    }
    const char* renew = "Run holdfast cluster renew to issue new certificates.";
    page::add_expiry_problem(problems, "The certificate for the protectors", view.expiry.for_protectors, view.now, renew);
    page::add_expiry_problem(problems, "The cluster's CA", view.expiry.cluster_ca, view.now,
                             "Run holdfast cluster new-ca to create a new CA.");
    page::add_expiry_problem(problems, "The certificate for clients", view.expiry.for_clients, view.now,
                             "Replace the --server-certificate file and reload.");
    std::stable_partition(problems.begin(), problems.end(), std::mem_fn(&Problem::urgent));
    return problems;
}

std::string headline(const HealthFacts& health, const std::vector<Problem>& problems) {
    if (health.stopping) return "Stopping";
    if (!health.serving) return "Loading keys";
    if (!health.has_quorum()) return "Signing non-slashable messages only";
    return problems.empty() ? "Signing normally" : "Signing, with " + page::count_text(problems.size(), "problem");
}

PageStatus overall_status_of(const HealthFacts& health, const std::vector<Problem>& problems) {
    if (!problems.empty() && problems.front().urgent) return PageStatus::kBad;
    return problems.empty() && health.healthy() ? PageStatus::kGood : PageStatus::kNotice;
}

// Turns "AGGREGATE_AND_PROOF" into "aggregate and proof".
std::string type_text(std::string_view type) { return lower(page::code_text(type)); }

void write_tiles(Html& html, const SignerView& view) {
    html.element("ul", {{"class", "tiles"}}, [&] {
        page::write_tile(html, "Keys", std::to_string(view.health.keys), "loaded", view.health.keys > 0);
        page::write_tile(html, "Signed", std::to_string(view.tally.signed_count()), "messages since startup");
        page::write_tile(html, "Refused", std::to_string(view.tally.refused_count()), "by slashing protection or policy");
        healthcheck::write_quorum_tile(html, view.health.members, view.health.quorum);
    });
}

void write_signed(Html& html, const SignerView& view) {
    html.element("section", {{"aria-labelledby", "signed"}}, [&] {
        html.element("h2", {{"id", "signed"}}, "Signed requests");
        if (view.tally.signed_count() == 0) return html.element("p", {}, "None since startup.");
        html.element("table", {{"class", "rows"}}, [&] {
            page::write_head(html, {"Type", "Count", "Latest"});
            html.element("tbody", {}, [&] {
                for (const auto& each : view.tally.types()) {
                    const Tally::Type& type = each.second;
                    if (type.signed_count == 0) continue;
                    html.element("tr", {}, [&] {
                        html.element("th", {{"scope", "row"}}, type_text(each.first));
                        html.element("td", {{"class", "number"}, {"data-name", "times"}}, std::to_string(type.signed_count));
                        html.element("td", {{"class", "number"}}, page::age_text(view.now - type.signed_at) + " ago");
                    });
                }
            });
        });
    });
}

void write_row(Html& html, std::string_view type, ResultCode result_code, const Tally::Unsigned& row, WallTime now) {
    html.element("tr", {}, [&] {
        html.element("th", {{"scope", "row"}}, type_text(type));
        html.element("td", {}, page::code_text(to_string(result_code)));
        html.element("td", {{"class", "number"}, {"data-name", "times"}}, std::to_string(row.count));
        html.element("td", {{"class", "number"}}, clock_text(row.when, now));
        html.element("td", {{"class", "wide"}}, (row.key.empty() ? "" : "key " + row.key + ": ") + row.message);
    });
}

void write_unsigned(Html& html, const SignerView& view) {
    const auto& types = view.tally.types();
    if (std::ranges::all_of(types, [](const auto& type) { return type.second.unsigned_by.empty(); })) return;
    html.element("section", {{"aria-labelledby", "unsigned"}}, [&] {
        html.element("h2", {{"id", "unsigned"}}, "Failed requests");
        html.element("table", {{"class", "rows"}}, [&] {
            page::write_head(html, {"Type", "Result", "Count", "Latest", "Reason"});
            html.element("tbody", {}, [&] {
                for (const auto& [name, type] : types) {
                    for (const auto& [result_code, row] : type.unsigned_by) {
                        write_row(html, name, result_code, row, view.now);
                    }
                }
            });
        });
    });
}

}  // namespace

page::Content signer_page(const SignerView& view) {
    const std::vector<Problem> problems = find_problems(view);
    page::Content content;
    content.overall_status = overall_status_of(view.health, problems);
    content.title = std::string{view.health.state()} + ": " + view.instance;
    Html html;
    page::write_top(html, view.instance, "holdfast-signer", clock_text(view.now, view.now) + " UTC");
    html.element("main", {}, [&] {
        html.element("section", {{"class", "headline"}}, [&] {
            html.element("h1", {}, headline(view.health, problems));
            if (!view.health.loading.empty()) html.element("p", {}, view.health.loading);
        });
        page::write_problems(html, problems);
        write_tiles(html, view);
        healthcheck::write_protectors(html, view.health.members, view.now);
        write_signed(html, view);
        write_unsigned(html, view);
    });
    html.element("footer", {}, [&] {
        html.text("Holdfast " + std::string{version()} + ". This page is read-only. Machine-readable data: ");
        html.element("a", {{"href", "healthcheck"}}, "healthcheck");
        html.text(", ");
        html.element("a", {{"href", "metrics"}}, "metrics");
        html.text(".");
    });
    content.html = html.take();
    return content;
}

}  // namespace holdfast::signer

#include "healthcheck/pair/report.hpp"

#include <algorithm>

#include "healthcheck/document_forms.hpp"
#include "healthcheck/problems/problem_json.hpp"
#include "shared/base/json_fields.hpp"

namespace holdfast::healthcheck {

namespace {

constexpr std::size_t kReportTextMax = 300;
// Proxies commonly limit a header to 8 kB.
constexpr std::size_t kReportChecksMax = 5;
constexpr std::size_t kReportRemedyMax = 450;
constexpr std::size_t kReportProblemsMax = 12;
constexpr std::size_t kReportDetailsMax = 3;
constexpr std::size_t kReportNameMax = 100;
constexpr json::Rules kReportRules{"the other instance's report", json::Strictness::kExtensible, true};
constexpr json::Format<Reason> kReasonJson{[](JsonReader& reader) { return parse_reason(reader.string()); },
                                           [](JsonWriter& out, const Reason& reason) { out.value(to_string(reason)); }};

void key_counts_fields(json::Fields& fields, validator::KeyCounts& keys) {
    fields.required("loaded", keys.loaded, json::kCount);
    fields.required("signable", keys.signable, json::kCount);
}
constexpr json::Object kKeyCountsJson{key_counts_fields, kReportRules};

void poller_fields(json::Fields& fields, PollerState& state) {
    fields.required("on_duty", state.on_duty);
    fields.required("ready", state.ready);
    fields.required("draining", state.draining);
    fields.required("summary", state.summary);
    fields.required("valid_ms", state.valid_ms, json::kCount);
    fields.required("performance", state.performance, json::Format<Performance>{read_performance, write_performance});
    fields.required("peer_signable_keys", state.peer_signable_keys, json::kCount);
    fields.omit_empty("peer_outdated", state.peer_outdated);
    fields.omit_empty("last_fork", state.last_fork);
}
constexpr json::Object kPollerJson{poller_fields, kReportRules};

void pair_report_fields(json::Fields& fields, PairReport& report) {
    fields.required("reason", report.reason, kReasonJson);
    fields.omit_empty("branch_chosen", report.branch_chosen);
    fields.omit_empty("backs_off", report.backs_off);
    fields.omit_empty("duty_keys", report.duty_keys, kKeyCountsJson);
    fields.omit_empty("needed_hosts", report.needed_hosts, json::List{});
    fields.omit_empty("poller", report.poller, kPollerJson);
    fields.omit_empty("health", report.health, json::Format<HealthSummary>{read_summary, write_summary});
    fields.omit_empty("notifications", report.notifications);
    fields.omit_empty("key_sync", report.key_sync);
    fields.omit_empty("problems", report.problems, json::List{kProblemJson, 256, "more than 256 problems"});
}
constexpr json::Object kPairReportJson{pair_report_fields, kReportRules};

void fit_into_header(std::string& text, std::size_t limit = kReportTextMax) {
    if (text.size() > limit) text.replace(limit - 3, std::string::npos, "...");
    const auto is_unprintable = [](char c) { return c < ' ' || c > '~'; };
    std::ranges::replace_if(text, is_unprintable, '?');
}

void fit_into_header(HealthSummary& health) {
    fit_into_header(health.signing_text);
    fit_into_header(health.duties_text);
    if (health.checks.size() > kReportChecksMax) {
        std::stable_partition(health.checks.begin(), health.checks.end(),
                              [](const CheckState& check) { return !check.remedy.empty(); });
        health.checks.resize(kReportChecksMax);
    }
    for (CheckState& check : health.checks) {
        fit_into_header(check.detail);
        fit_into_header(check.remedy, kReportRemedyMax);
    }
}

// The most important ones come first.
void fit_into_header(std::vector<Problem>& problems) {
    std::ranges::stable_sort(problems, {}, [](const Problem& one) { return std::pair{one.consequence, one.code}; });
    if (problems.size() > kReportProblemsMax) problems.resize(kReportProblemsMax);
    for (std::size_t i = 0; i < problems.size(); ++i) {
        Problem& problem = problems[i];
        if (i >= kReportDetailsMax) problem.detail.clear();
        for (std::string* text : {&problem.detail, &problem.action}) fit_into_header(*text);
        for (std::string* name : {&problem.subject, &problem.value, &problem.machine}) fit_into_header(*name, kReportNameMax);
    }
}

}  // namespace

std::string render(PairReport report) {
    if (report.poller) {
        fit_into_header(report.poller->summary);
        fit_into_header(report.poller->last_fork, kReportNameMax);
        fit_into_header(report.poller->performance.losing_duties);
        fit_into_header(report.poller->performance.impaired);
    }
    if (report.health) fit_into_header(*report.health);
    if (report.problems) fit_into_header(*report.problems);
    return kPairReportJson.render(report);
}

Result<PairReport> parse_pair_report(std::string_view json) { return kPairReportJson.parse(json); }

}  // namespace holdfast::healthcheck

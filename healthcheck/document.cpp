#include "healthcheck/document.hpp"

#include <string_view>
#include <utility>

#include "healthcheck/document_forms.hpp"
#include "healthcheck/operator_overrides.hpp"
#include "healthcheck/page/wording.hpp"
#include "shared/base/json_fields.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::healthcheck {

namespace {

constexpr json::Rules health_rules(const char* subject) {
    return {.subject = subject, .strictness = json::Strictness::kExtensible, .names_missing_field = true};
}

constexpr json::Format<WallTime> kTimeJson{read_time};
constexpr json::Format<PauseVersion> kPauseVersionJson{
    read_pause_version, [](JsonWriter& out, const PauseVersion& version) { out.value(to_string(version)); }};
constexpr json::Format<Redundancy> kRedundancyJson{
    [](JsonReader& reader) { return parse_redundancy(reader.string()); },
    [](JsonWriter& out, const Redundancy& redundancy) { out.value(name_of(redundancy)); }};

constexpr json::Format<SigningState> kSigningStateJson{
    [](JsonReader& reader) { return parse_signing_state(reader.string()); },
    [](JsonWriter& out, const SigningState& state) { out.value(name_of(state)); }};

void configuration_fields(json::Fields& fields, Configuration& configuration) {
    fields.required("cluster", configuration.cluster);
    fields.required("chain", configuration.chain);
    fields.required("keys", configuration.keys);
    fields.required("key_count", configuration.key_count, json::kCount);
    fields.required("fee_recipients", configuration.fee_recipients);
    fields.required("threshold", configuration.threshold, json::kCount);
    fields.required("version", configuration.version);
    fields.omit_empty("builder", configuration.builder);
    fields.omit_empty("gas_limit", configuration.gas_limit);
    fields.omit_empty("graffiti", configuration.graffiti);
    fields.omit_empty("threshold_explicit", configuration.threshold_explicit);
    fields.omit_empty("excluded", configuration.excluded);
    fields.omit_empty("peer_excluded", configuration.peer_excluded);
    fields.omit_empty("last_fork", configuration.last_fork);
}
constexpr json::Object kConfigurationJson{configuration_fields, health_rules("the configuration")};

void check_fields(json::Fields& fields, CheckState& check) {
    fields.required("name", check.name);
    fields.required("ok", check.ok);
    fields.required("since", check.since, kTimeJson);
    fields.required("detail", check.detail);
    fields.write_only("class", class_of(check.impact));
    fields.omit_empty("remedy", check.remedy);
    fields.omit_empty("planned_until", check.planned_until, kTimeJson);
    fields.omit_empty("cause", check.cause);
    fields.omit_empty("summary", check.summary);
}
constexpr json::Object kCheckJson{check_fields, health_rules("a check")};

void summary_fields(json::Fields& fields, HealthSummary& summary) {
    fields.required("on_duty", summary.on_duty);
    fields.omit_empty("signing", summary.signing);
    fields.omit_empty("signing_text", summary.signing_text);
    fields.omit_empty("duties_text", summary.duties_text);
    fields.omit_empty("signing_state", summary.signing_state, kSigningStateJson);
    fields.required("checks", summary.checks, json::List{kCheckJson, 256, "more than 256 checks"});
}
constexpr json::Object kSummaryJson{summary_fields, health_rules("the health summary")};

void recent_head_fields(json::Fields& fields, validator::RecentHead& head) {
    fields.required("slot", head.slot);
    fields.required("root", head.root);
    fields.required("own", head.own);
    fields.omit_empty("late", head.late);
}
constexpr json::Object kRecentHeadJson{recent_head_fields, health_rules("a head")};

void performance_fields(json::Fields& fields, Performance& performance) {
    fields.required("able", performance.able);
    fields.required("losing_duties", performance.losing_duties);
    fields.required("impaired", performance.impaired);
    fields.required("disputed", performance.disputed);
    fields.required("included", performance.progress.included);
    fields.omit_empty("some_included", performance.some_included);
    fields.omit_empty("execution_fault", performance.execution_fault);
    fields.omit_empty("block_refused", performance.progress.block_refused);
    fields.required("signable_keys", performance.progress.signable_keys, json::kCount);
    fields.required("heads", performance.progress.heads, json::List{kRecentHeadJson, 256, "more than 256 heads"});
}
constexpr json::Object kPerformanceJson{performance_fields, health_rules("the performance report")};

void health_fields(json::Fields& fields, HealthDocument& document) {
    fields.required("role", document.role);
    fields.required("instance", document.instance);
    fields.required("state", document.state);
    fields.required("rules_state", document.rules_state);
    fields.required("reason", document.reason);
    fields.required("since", document.since, kTimeJson);
    fields.required("healthy", document.healthy);
    fields.required("on_duty", document.on_duty);
    fields.required("ready", document.ready);
    fields.required("why_not_ready", document.why_not_ready);
    fields.required("drained", document.drained);
    fields.required("wants_duty", document.wants_duty);
    fields.required("asks_for_duty", document.asks_for_duty);
    fields.required("paused", document.paused);
    fields.nullable("paused_until", document.paused_until, kTimeJson);
    fields.omit_empty("pause_version", document.pause_version, kPauseVersionJson);
    fields.omit_empty("redundancy", document.redundancy, kRedundancyJson);
    fields.required("generation", document.generation);
    fields.required("configuration", document.configuration, kConfigurationJson);
    fields.required("checks", document.checks, json::List{kCheckJson, 256, "more than 256 checks"});
    fields.nullable("performance", document.performance, kPerformanceJson);
    fields.omit_empty("keys_removed", document.keys_removed);
    fields.omit_empty("has_evidence", document.has_evidence);
    const bool has_verdict = !document.signing_text.empty();
    fields.written_if(has_verdict, "signing", document.signing);
    fields.written_if(has_verdict, "signing_text", document.signing_text);
    fields.written_if(has_verdict, "duties_text", document.duties_text);
    fields.written_if(has_verdict, "signing_state", document.signing_state, kSigningStateJson);
}
constexpr json::Object kHealthJson{health_fields, health_rules("the health document")};

// What it says of itself, in one line.
std::string summary(const HealthDocument& document) {
    std::string text = document.instance + (document.drained ? " has handed over" : " is " + plain_state(document.state));
    if (!document.reason.empty()) text += " (" + document.reason + ")";
    for (const CheckState& check : document.checks) {
        if (!check.ok) text += "; " + check.name + ": " + check.detail;
    }
    return text;
}

}  // namespace

WallTime read_time(JsonReader& reader) {
    const std::string_view text = reader.plain_string();
    if (reader.failed()) return {};
    const auto when = parse_time(text);
    if (!when) reader.fail(when.error().message);
    return when ? when.value() : WallTime{};
}

void append_members(JsonWriter& text, const HealthDocument& document) { kHealthJson.write_fields(text, document); }

void write_summary(JsonWriter& out, const HealthSummary& summary) { kSummaryJson.write(out, summary); }

HealthSummary read_summary(JsonReader& reader) {
    HealthSummary summary;
    kSummaryJson.read(reader, summary);
    return summary;
}

void write_performance(JsonWriter& out, const Performance& performance) { kPerformanceJson.write(out, performance); }

Performance read_performance(JsonReader& reader) {
    Performance performance;
    kPerformanceJson.read(reader, performance);
    return performance;
}

std::string render(const HealthDocument& document) { return kHealthJson.render(document) + '\n'; }

Result<HealthDocument> parse_health(std::string_view json) {
    if (json.size() > kHealthBytesMax) {
        return failure(ErrorCode::kMalformed, "the health document has " + std::to_string(json.size()) +
                                                  " bytes; the limit is " + std::to_string(kHealthBytesMax));
    }
    HealthDocument document;
    JsonReader reader{json};
    kHealthJson.read(reader, document);
    reader.end();
    HOLDFAST_TRY(reader.result());
    return document;
}

Poll poll_of(const HealthDocument& document) {
    Poll poll;
    poll.outcome = Poll::Outcome::kAnswered;
    poll.on_duty = document.on_duty;
    poll.healthy = document.healthy;
    poll.able = document.performance && document.performance->able;
    poll.drained = document.drained && !document.on_duty;
    poll.draining = document.state == "draining" && !document.drained;
    const bool standby = document.state == "standby" || document.state == "fenced";
    poll.ready = standby && document.ready && !document.on_duty;
    poll.paused = document.paused;
    poll.wants_duty = poll.ready && document.wants_duty && !document.paused;
    poll.asks_for_duty = poll.ready && document.asks_for_duty;
    poll.sentence = summary(document);
    for (const CheckState& check : document.checks) {
        if (check.ok && check.is(Check::kBeaconNodes)) poll.recoveries[0] = check.since;
        if (check.ok && check.is(Check::kClock)) poll.recoveries[1] = check.since;
        if (check.ok && check.is(Check::kExecutionClients)) poll.recoveries[2] = check.since;
        if (check.ok && check.is(Check::kChainHead)) poll.recoveries[3] = check.since;
    }
    return poll;
}

}  // namespace holdfast::healthcheck

#include "healthcheck/document.hpp"

#include <array>
#include <string_view>
#include <utility>

#include "healthcheck/document_forms.hpp"
#include "healthcheck/operator_overrides.hpp"
#include "shared/base/json_reader.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::healthcheck {

namespace {

constexpr std::size_t kChecksMax = 256;
constexpr std::size_t kHeadsReadMax = 256;

void append_configuration(JsonWriter& text, const Configuration& configuration) {
    text.object("configuration", [&] {
        text.member("cluster", configuration.cluster);
        text.member("chain", configuration.chain);
        text.member("keys", configuration.keys);
        text.count("key_count", configuration.key_count);
        text.member("fee_recipients", configuration.fee_recipients);
        text.count("threshold", configuration.threshold);
        // Separate fields: older secondaries are not armed unless "version" is exactly their own.
        const std::size_t plus = configuration.version.find('+');
        text.member("version", configuration.version.substr(0, plus));
        if (plus != std::string::npos) text.member("build", configuration.version.substr(plus + 1));
        if (!configuration.builder.empty()) text.member("builder", configuration.builder);
        if (!configuration.gas_limit.empty()) text.member("gas_limit", configuration.gas_limit);
        if (!configuration.graffiti.empty()) text.member("graffiti", configuration.graffiti);
        if (configuration.threshold_explicit) text.member("threshold_explicit", true);
        if (!configuration.excluded.empty()) text.member("excluded", configuration.excluded);
        if (!configuration.peer_excluded.empty()) text.member("peer_excluded", configuration.peer_excluded);
        if (!configuration.last_fork.empty()) text.member("last_fork", configuration.last_fork);
    });
}

void append_check(JsonWriter& text, const CheckState& check) {
    text.object([&] {
        text.member("name", check.name);
        text.member("ok", check.ok);
        text.member("since", check.since);
        text.member("detail", check.detail);
        text.member("class", class_of(check.impact));
        if (!check.remedy.empty()) text.member("remedy", check.remedy);
        if (check.planned_until) text.member("planned_until", *check.planned_until);
        if (!check.cause.empty()) text.member("cause", check.cause);
    });
}

void append_performance(JsonWriter& text, const std::optional<Performance>& performance) {
    if (!performance) return text.null("performance");
    text.object("performance", [&] {
        text.member("able", performance->able);
        text.member("losing_duties", performance->losing_duties);
        text.member("impaired", performance->impaired);
        text.member("disputed", performance->disputed);
        text.member("included", performance->progress.included);
        text.count("signable_keys", performance->progress.signable_keys);
        text.list("heads", performance->progress.heads, [&](const validator::RecentHead& head) {
            text.object([&] {
                text.member("slot", head.slot);
                text.member("root", head.root);
                text.member("own", head.own);
                if (head.late) text.member("late", true);
            });
        });
    });
}

// Reads an object whose members are told by name: each at most once, the first `required` at least once, others are skipped.
template <std::size_t N, class Read>
void read_object(JsonReader& reader, const char* what, const std::array<std::string_view, N>& names, Read read,
                 std::size_t required = N) {
    std::array<bool, N> seen{};
    reader.object([&](std::string_view name) {
        for (std::size_t i = 0; i < N; ++i) {
            if (names[i] != name) continue;
            if (seen[i]) reader.fail("duplicate field \"" + std::string{name} + "\" in " + what);
            seen[i] = true;
            return read(i);
        }
        reader.skip();
    });
    for (std::size_t i = 0; i < required; ++i) {
        if (!seen[i]) reader.fail(std::string{what} + " has no \"" + std::string{names[i]} + '"');
    }
}

WallTime read_time(JsonReader& reader) {
    const std::string_view text = reader.plain_string();
    if (reader.failed()) return {};
    const auto when = parse_time(text);
    if (!when) reader.fail(when.error().message);
    return when ? when.value() : WallTime{};
}

Configuration read_configuration(JsonReader& reader) {
    constexpr std::array<std::string_view, 15> kNames{
        "cluster", "chain",     "keys",     "key_count",          "fee_recipients", "threshold",     "version",  "build",
        "builder", "gas_limit", "graffiti", "threshold_explicit", "excluded",       "peer_excluded", "last_fork"};
    constexpr std::size_t kRequiredNames = 7;
    Configuration configuration;
    std::string build;
    const auto read = [&](std::size_t member) {
        switch (member) {
            case 0: configuration.cluster = reader.string(); break;
            case 1: configuration.chain = reader.string(); break;
            case 2: configuration.keys = reader.string(); break;
            case 3: configuration.key_count = reader.count(); break;
            case 4: configuration.fee_recipients = reader.string(); break;
            case 5: configuration.threshold = reader.count(); break;
            case 6: configuration.version = reader.string(); break;
            case 7: build = reader.string(); break;
            case 8: configuration.builder = reader.string(); break;
            case 9: configuration.gas_limit = reader.string(); break;
            case 10: configuration.graffiti = reader.string(); break;
            case 11: configuration.threshold_explicit = reader.boolean(); break;
            case 12: configuration.excluded = reader.string(); break;
            case 13: configuration.peer_excluded = reader.string(); break;
            default: configuration.last_fork = reader.string(); break;
        }
    };
    read_object(reader, "the configuration", kNames, read, kRequiredNames);
    if (!build.empty()) configuration.version += "+" + build;
    return configuration;
}

CheckState read_check(JsonReader& reader) {
    constexpr std::array<std::string_view, 7> kNames{"name", "ok", "since", "detail", "planned_until", "cause", "remedy"};
    constexpr std::size_t kRequiredNames = 4;
    CheckState check;
    const auto read = [&](std::size_t member) {
        switch (member) {
            case 0: check.name = reader.string(); break;
            case 1: check.ok = reader.boolean(); break;
            case 2: check.since = read_time(reader); break;
            case 3: check.detail = reader.string(); break;
            case 4: check.planned_until = read_time(reader); break;
            case 5: check.cause = reader.string(); break;
            default: check.remedy = reader.string(); break;
        }
    };
    read_object(reader, "a check", kNames, read, kRequiredNames);
    return check;
}

void read_checks(JsonReader& reader, std::vector<CheckState>& checks) {
    reader.array([&] {
        checks.push_back(read_check(reader));
        if (checks.size() > kChecksMax) reader.fail("more than " + std::to_string(kChecksMax) + " checks");
    });
}

void read_heads(JsonReader& reader, std::vector<validator::RecentHead>& heads) {
    constexpr std::array<std::string_view, 4> kNames{"slot", "root", "own", "late"};
    constexpr std::size_t kRequiredNames = 3;
    reader.array([&] {
        validator::RecentHead& head = heads.emplace_back();
        const auto read = [&](std::size_t member) {
            switch (member) {
                case 0: head.slot = Slot{reader.decimal()}; break;
                case 1: head.root = reader.bytes<Root>(); break;
                case 2: head.own = reader.boolean(); break;
                default: head.late = reader.boolean(); break;
            }
        };
        read_object(reader, "a head", kNames, read, kRequiredNames);
        if (heads.size() > kHeadsReadMax) reader.fail("more than " + std::to_string(kHeadsReadMax) + " heads");
    });
}

std::optional<Performance> read_performance(JsonReader& reader) {
    if (reader.null()) return std::nullopt;
    constexpr std::array<std::string_view, 7> kNames{"able",     "losing_duties", "impaired", "disputed",
                                                     "included", "signable_keys", "heads"};
    Performance performance;
    read_object(reader, "the performance report", kNames, [&](std::size_t member) {
        switch (member) {
            case 0: performance.able = reader.boolean(); break;
            case 1: performance.losing_duties = reader.string(); break;
            case 2: performance.impaired = reader.string(); break;
            case 3: performance.disputed = reader.boolean(); break;
            case 4: performance.progress.included = reader.boolean(); break;
            case 5: performance.progress.signable_keys = reader.count(); break;
            default: read_heads(reader, performance.progress.heads); break;
        }
    });
    return performance;
}

// Older versions send only these.
constexpr std::size_t kHealthNamesRequired = 17;
constexpr std::array<std::string_view, 26> kHealthNames{
    "role",         "instance",      "state",         "rules_state", "reason",      "since",         "healthy",
    "on_duty",      "ready",         "why_not_ready", "drained",     "wants_duty",  "asks_for_duty", "paused",
    "generation",   "configuration", "checks",        "performance", "signing",     "signing_text",  "duties_text",
    "has_evidence", "paused_until",  "pause_version", "redundancy",  "keys_removed"};

void read_member(JsonReader& reader, std::size_t member, HealthDocument& document) {
    switch (member) {
        case 0: document.role = reader.string(); break;
        case 1: document.instance = reader.string(); break;
        case 2: document.state = reader.string(); break;
        case 3: document.rules_state = reader.string(); break;
        case 4: document.reason = reader.string(); break;
        case 5: document.since = read_time(reader); break;
        case 6: document.healthy = reader.boolean(); break;
        case 7: document.on_duty = reader.boolean(); break;
        case 8: document.ready = reader.boolean(); break;
        case 9: document.why_not_ready = reader.string(); break;
        case 10: document.drained = reader.boolean(); break;
        case 11: document.wants_duty = reader.boolean(); break;
        case 12: document.asks_for_duty = reader.boolean(); break;
        case 13: document.paused = reader.boolean(); break;
        case 14: document.generation = reader.decimal(); break;
        case 15: document.configuration = read_configuration(reader); break;
        case 16: read_checks(reader, document.checks); break;
        case 17: document.performance = read_performance(reader); break;
        case 18: document.signing = reader.boolean(); break;
        case 19: document.signing_text = reader.string(); break;
        case 20: document.duties_text = reader.string(); break;
        case 21: document.has_evidence = reader.boolean(); break;
        case 23: document.pause_version = read_pause_version(reader); break;
        case 25: document.keys_removed = reader.boolean(); break;
        case 24: document.redundancy = parse_redundancy(reader.string()); break;
        default: document.paused_until = reader.null() ? std::nullopt : std::optional{read_time(reader)}; break;
    }
}

// What it says of itself, in one line.
std::string summary(const HealthDocument& document) {
    // A reason such as "fenced by generation 2" already names the state.
    const bool names_state = document.reason.starts_with(document.state + " by ");
    std::string text = document.instance + " is " + (names_state ? document.reason : document.state);
    if (document.drained) text += " and drained";
    if (!names_state && !document.reason.empty()) text += " (" + document.reason + ")";
    for (const CheckState& check : document.checks) {
        if (!check.ok) text += "; " + check.name + ": " + check.detail;
    }
    return text;
}

}  // namespace

void append_members(JsonWriter& text, const HealthDocument& document) {
    text.member("role", document.role);
    text.member("instance", document.instance);
    text.member("state", document.state);
    text.member("rules_state", document.rules_state);
    text.member("reason", document.reason);
    text.member("since", document.since);
    text.member("healthy", document.healthy);
    text.member("on_duty", document.on_duty);
    text.member("ready", document.ready);
    text.member("why_not_ready", document.why_not_ready);
    text.member("drained", document.drained);
    text.member("wants_duty", document.wants_duty);
    text.member("asks_for_duty", document.asks_for_duty);
    text.member("paused", document.paused);
    text.member("paused_until", document.paused_until);
    if (document.pause_version) text.member("pause_version", to_string(*document.pause_version));
    if (document.redundancy != Redundancy::kUnknown) text.member("redundancy", name_of(document.redundancy));
    text.decimal("generation", document.generation);
    append_configuration(text, document.configuration);
    text.array("checks", [&] {
        for (const CheckState& check : document.checks) append_check(text, check);
    });
    append_performance(text, document.performance);
    if (document.keys_removed) text.member("keys_removed", true);
    if (document.has_evidence) text.member("has_evidence", true);
    if (document.signing_text.empty()) return;
    text.member("signing", document.signing);
    text.member("signing_text", document.signing_text);
    text.member("duties_text", document.duties_text);
}

std::string render(const HealthDocument& document) {
    JsonWriter text;
    text.object([&] { append_members(text, document); });
    return text.take_line();
}

Result<HealthDocument> parse_health(std::string_view json) {
    if (json.size() > kHealthBytesMax) {
        return failure(ErrorCode::kMalformed, "the health document has " + std::to_string(json.size()) +
                                                  " bytes; the limit is " + std::to_string(kHealthBytesMax));
    }
    HealthDocument document;
    JsonReader reader{json};
    read_object(
        reader, "the health document", kHealthNames, [&](std::size_t member) { read_member(reader, member, document); },
        kHealthNamesRequired);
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
    return poll;
}

}  // namespace holdfast::healthcheck

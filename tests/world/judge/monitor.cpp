// The operator's monitoring: /healthz, `holdfast status`, and the webhook for notifications.
#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "cli/pair/status_text.hpp"
#include "healthcheck/document.hpp"
#include "shared/base/assert.hpp"
#include "shared/base/json_reader.hpp"
#include "shared/base/json_tree.hpp"
#include "tests/world/installation/layout.hpp"
#include "tests/world/judge/messages.hpp"
#include "tests/world/judge/observers.hpp"

namespace holdfast::world {

namespace {

constexpr Duration kPollTimeout = std::chrono::milliseconds{500};
// The status is large, so it is read only this often, and when the health has changed.
constexpr std::uint64_t kStatusEverySlots = 5;

std::string problems_in(const net::HttpResponse& response, const healthcheck::HealthDocument& health,
                        std::uint64_t protectors) {
    std::string problems = response.ok() ? "" : "status " + std::to_string(response.status) + " in state " + health.state;
    for (const healthcheck::CheckState& check : health.checks) {
        // This check passes while there is a quorum, and only its text shows a lost protector.
        const bool fewer = check.name == "protectors" && !check.detail.starts_with(std::to_string(protectors));
        if (!check.ok || fewer) problems += (problems.empty() ? "" : "; ") + check.name + ": " + check.detail;
    }
    return problems;
}

ReportedOutcome parse_outcome(const Json::Value& json) {
    ReportedOutcome outcome;
    outcome.known = json.isObject();
    if (!outcome.known) return outcome;
    outcome.first_slot = std::stoull(json["first_slot"].asString());
    outcome.last_slot = std::stoull(json["last_slot"].asString());
    outcome.due = json["due"].asUInt64();
    outcome.included = json["included"].asUInt64();
    outcome.unknown_slots = json["unknown_slots"].asUInt64();
    for (const Json::Value& count : json["missed"]) outcome.explained += count.asUInt64();
    return outcome;
}

// A wait that needs no action has no "!". The status must then say that signing has stopped, until when, and what was missed.
bool reports_wait(const std::string& status) {
    const auto says = [&status](std::string_view words) { return status.contains(words); };
    return says("Signing:   NOT YET") && says("signing starts by") && says(" missed in slot");
}

Recording::Report parse_report(Time time, std::size_t instance, const Json::Value& status) {
    Recording::Report report{time, instance, {}, text_in(part(status, "verdict"), "action")};
    for (const Json::Value& one : items(part(status, "problems"))) {
        if (bool_in(one, "advisory")) continue;
        report.lists_hold = report.lists_hold || text_in(one, "code") == "chain_split";
        if (!bool_in(one, "consequence"))
            report.causes.push_back({text_in(one, "code"), text_in(one, "machine"), text_in(one, "subject")});
    }
    return report;
}

// The value of a label in a line of /metrics; empty if it has none.
std::string label_in(std::string_view line, const std::string& name) {
    for (const char before : {'{', ','}) {
        const std::string prefix = before + name + "=\"";
        const std::size_t at = line.find(prefix);
        if (at == std::string_view::npos) continue;
        const std::string_view rest = line.substr(at + prefix.size());
        return std::string{rest.substr(0, rest.find('"'))};
    }
    return {};
}

// Without those that `status` marks as advisory.
std::vector<Recording::Problem> parse_problem_metric(std::string_view metrics, const Json::Value& status) {
    constexpr std::string_view kSeries = "\nholdfast_problem{";
    std::vector<Recording::Problem> problems;
    for (std::size_t at = metrics.find(kSeries); at != std::string_view::npos; at = metrics.find(kSeries, at + 1)) {
        const std::string_view line = metrics.substr(at + 1, metrics.find('\n', at + 1) - at - 1);
        if (line.ends_with(" 1"))
            problems.push_back({label_in(line, "code"), label_in(line, "machine"), label_in(line, "subject")});
    }
    for (const Json::Value& one : items(part(status, "problems"))) {
        if (!bool_in(one, "advisory")) continue;
        std::erase_if(problems, [&one](const Recording::Problem& problem) { return problem.code == text_in(one, "code"); });
    }
    return problems;
}

class ReportReader {
public:
    explicit ReportReader(World& world)
        : world_{world}, process_{world.system.start_loop(operator_machine(world), {"reader"})} {
        for (std::size_t node = 0; node < world.scenario.node_count(); ++node)
            world.recording.node_urls.push_back(world.chain().node_url(node));
        process_.call([this] {
            http_ = net::make_http_client(process_.executor(), process_.clock(), {});
            for (std::size_t i = 0; i < world_.scenario.instances(); ++i) process_.tasks().spawn("reports", poll(i));
        });
    }

private:
    World& world_;
    Process& process_;
    std::unique_ptr<net::HttpClient> http_;

    Task<Result<net::HttpResponse>> get(std::size_t instance, const char* path) {
        net::HttpRequest request;
        request.url = instance_url(world_, instance) + path;
        return http_->send(std::move(request), process_.clock().steady() + kPollTimeout);
    }

    Task<void> poll(std::size_t instance) {
        for (std::uint64_t slot = slot_at(world_.scenario.faults.at(0).start);; ++slot) {
            co_await sleep_for(process_.clock(), start_of(slot) + kSlotTime * 3 / 4 - world_.now());
            const Result<net::HttpResponse> response = co_await get(instance, "/status");
            if (!response) continue;
            const Result<Json::Value> status = parse_object(response.value().body);
            if (!status || !status.value().isMember("problems")) continue;
            const Result<net::HttpResponse> metrics = co_await get(instance, "/metrics");
            Recording::Report report = parse_report(world_.now(), instance, status.value());
            if (metrics) report.metric = parse_problem_metric(metrics.value().body, status.value());
            if (world_.tracing) trace(report);
            world_.recording.reports.push_back(std::move(report));
        }
    }

    void trace(const Recording::Report& report) const {
        if (report.causes.empty()) return;
        std::string text = instance_name(report.instance) + ":";
        for (const Recording::Problem& cause : report.causes) text += " " + describe(cause);
        text += "; metric:";
        for (const Recording::Problem& series : report.metric.value_or(std::vector<Recording::Problem>{}))
            text += " " + describe(series);
        world_.trace("status", text + "; action: " + report.action);
    }
};

class Monitor {
public:
    explicit Monitor(World& world) : world_{world}, process_{world.system.start_loop(operator_machine(world), {"monitor"})} {
        process_.call([this] {
            http_ = net::make_http_client(process_.executor(), process_.clock(), {});
            webhook_.emplace(process_.executor(), process_.clock(), net::HttpServerOptions{},
                             [this](net::ServerRequest request) { return receive(std::move(request)); });
            const bool listens = webhook_->listen("0.0.0.0", kNotificationPort).has_value();
            HOLDFAST_ASSERT(listens);
            for (std::size_t i = 0; i < world_.scenario.instances(); ++i) process_.tasks().spawn("health", poll(i));
        });
    }

private:
    World& world_;
    Process& process_;
    std::unique_ptr<net::HttpClient> http_;
    std::optional<net::HttpServer> webhook_;

    Task<net::Reply> receive(net::ServerRequest request) {
        std::map<std::string, std::string, std::less<>> fields;
        JsonReader json{request.message.body};
        json.object([&](std::string_view name) { fields.emplace(name, json.string()); });
        const std::string& severity = fields["severity"];
        const std::string text = severity + " " + fields["event"] + " from " + fields["instance"] + ": " + fields["text"];
        world_.trace("monitor", "notification: " + text);
        std::size_t sender = fields["instance"] == instance_name(1) ? 1U : 0U;
        // All peers have the same name.
        if (world_.scenario.is_cluster()) sender = world_.instance_on(*world_.network().machine_of_peer(request.peer));
        world_.recording.notifications.push_back({world_.now(), severity != "info", text, severity == "critical", sender,
                                                  fields["event"], fields["state"], fields["code"], fields["machine"],
                                                  fields["subject"], fields["text"], fields["faults"]});
        co_return net::make_response(200, "text/plain", "");
    }

    Task<Result<net::HttpResponse>> get(std::size_t instance, const char* path) {
        net::HttpRequest request;
        request.url = instance_url(world_, instance) + path;
        return http_->send(std::move(request), process_.clock().steady() + kPollTimeout);
    }

    // Records the outcome, and returns whether `holdfast status` marks a problem.
    Task<bool> read_status(std::size_t instance) {
        const Result<net::HttpResponse> response = co_await get(instance, "/status");
        if (!response) co_return true;
        std::vector<cli::SeenInstance> seen(1);
        const cli::InstanceStatus& status = seen[0].status.emplace(cli::parse_status(response.value().body).value());
        if (!world_.scenario.is_cluster()) world_.recording.reports.push_back(parse_report(world_.now(), instance, status.all));
        if (status.health.on_duty) {
            ReportedOutcome& outcome = world_.recording.outcomes.emplace_back(parse_outcome(status.all["outcome"]));
            outcome.time = world_.now();
            outcome.instance = instance;
        }
        const std::string text = cli::show(seen, process_.clock().now(), false).text(false);
        const std::size_t warning = text.find("\n! ");
        if (warning == std::string::npos) co_return reports_wait(text);
        const std::string line = text.substr(warning + 1, text.find('\n', warning + 1) - warning - 1);
        world_.trace("monitor", "status of " + world_.scenario.name(instance) + ": " + line);
        co_return true;
    }

    // At the end of each epoch, and before a restart resets the counters.
    [[nodiscard]] bool reads_metrics(std::size_t peer, std::uint64_t slot) const {
        using enum FaultKind;
        const auto ends_process = [&](const Fault& fault) {
            const bool ends = fault.kind == kKill || fault.kind == kPowerOff || fault.kind == kStop;
            return ends && fault.hits(peer) && slot_at(fault.start) == slot + 1;
        };
        return (slot + 1) % world_.scenario.epoch_slots() == 0 || std::ranges::any_of(world_.scenario.faults, ends_process);
    }

    void record_accusations(std::size_t peer, const std::string& metrics) {
        constexpr std::string_view kCounter = "\nholdfast_node_misdeeds_total{node=\"";
        std::size_t at = metrics.find(kCounter);
        // The counters exist from the start, so a renamed one cannot pass unnoticed.
        if (at == std::string::npos) world_.recording.errors.emplace_back("a peer has no holdfast_node_misdeeds_total");
        for (; at != std::string::npos; at = metrics.find(kCounter, at + 1)) {
            const std::string line = metrics.substr(at + 1, metrics.find('\n', at + 1) - at - 1);
            const auto accused = static_cast<std::size_t>(metrics[at + kCounter.size()] - '0');
            if (!line.ends_with(" 0")) world_.recording.accusations.push_back({world_.now(), peer, accused, line});
        }
    }

    Task<void> poll(std::size_t instance) {
        std::optional<std::string> before;
        bool status_warns = false;
        for (std::uint64_t slot = world_.scenario.first_slot();; ++slot) {
            co_await sleep_for(process_.clock(), start_of(slot) + kSlotTime * 11 / 12 - world_.now());
            const Result<net::HttpResponse> response = co_await get(instance, "/healthz");
            if (!response) continue;
            const Result<healthcheck::HealthDocument> health = healthcheck::parse_health(response.value().body);
            if (!health) co_return world_.recording.errors.push_back("malformed /healthz: " + health.error().message);
            if (world_.scenario.is_cluster() && reads_metrics(instance, slot)) {
                const Result<net::HttpResponse> metrics = co_await get(instance, "/metrics");
                if (metrics) record_accusations(instance, metrics.value().body);
            }
            const std::string problems = problems_in(response.value(), health.value(), world_.scenario.protectors);
            const bool changed = std::exchange(before, problems) != problems;
            if (changed)
                world_.trace("monitor", world_.scenario.name(instance) + ": " + (problems.empty() ? "healthy" : problems));
            const bool routine = health.value().on_duty && !world_.scenario.is_cluster() && slot % kStatusEverySlots == 0;
            // During a start, /healthz does not change when the status names what it waits for.
            if (changed || routine || health.value().state == "starting") status_warns = co_await read_status(instance);
            const bool only_inclusion = std::ranges::all_of(
                health.value().checks, [](const auto& check) { return check.ok != (check.name == "inclusion"); });
            world_.recording.health.push_back(
                {world_.now(), instance, problems, status_warns, health.value().on_duty, only_inclusion});
        }
    }
};

}  // namespace

void add_monitor(World& world) { world.add<Monitor>(); }

void add_report_reader(World& world) { world.add<ReportReader>(); }

}  // namespace holdfast::world

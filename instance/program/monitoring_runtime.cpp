#include "instance/program/monitoring_runtime.hpp"

#include <optional>
#include <utility>

#include "instance/config/cluster_tls.hpp"
#include "instance/monitoring/restart_facts.hpp"
#include "instance/monitoring/stake_sources.hpp"
#include "instance/program/failover_runtime.hpp"
#include "shared/validator/metrics/validator_metrics.hpp"

namespace holdfast::instance {

constexpr Duration kSecondaryPollsWithin = std::chrono::milliseconds{1500};

MonitoringRuntime::MonitoringRuntime(Context& context, KeyRuntime& keys, DutyRuntime& duties, Extension& extension,
                                     std::function<Result<void>()> reload_tls)
    : context_{context},
      keys_{keys},
      duties_{duties},
      extension_{extension},
      started_{context.clock.now()},
      ha_metrics_{context.metrics, context.settings.part, context.role->states()},
      process_metrics_{context.metrics, started_},
      problems_{context.clock,         context.files,         context.settings,
                context.notifications, context.step_reported, [this] { return parts(); }},
      startup_peer_{context.clock},
      shutdowns_{context.executor, context.clock, *context.cluster_http, context.files, context.settings},
      certificates_{certificate_files(context.settings), context.metrics, "holdfast", std::move(reload_tls)},
      service_manager_{context.clock, {[this] { return status_line(parts()); }, [this] { return has_started(parts()); }}} {}

void MonitoringRuntime::watch_problems() {
    problems_.start(context_.background, [this](const Address& address) { return keys_.configuration().pays(address); });
    if (context_.settings.part != Part::kSecondary) return;
    std::function<bool()> started = [this] { return context_.failover != nullptr; };
    context_.background.spawn(
        "polls during the start",
        startup_peer_.poll(*context_.cluster_http, context_.settings.primary_url, startup_exchange(), std::move(started)));
}

void MonitoringRuntime::watch_process() {
    context_.background.spawn("service manager", service_manager_.run());
    context_.background.spawn("event loop lag", process_metrics_.watch_loop(context_.clock));
    context_.background.spawn("clean shutdowns", shutdowns_.run([this] { return parts(); }));
}

StartupPeer::Exchange MonitoringRuntime::startup_exchange() {
    return {[this] { return problems_.add_to({}); }, [this](const healthcheck::PairReport& its) { problems_.on_report(its); }};
}

Task<void> MonitoringRuntime::report_failed_start(Error error, bool is_listening) {
    // Nodes, signers and the machine's own address may only be late.
    const bool may_pass =
        !duties_.start_refused() && (!is_listening || error.code == ErrorCode::kUnavailable ||
                                     error.code == ErrorCode::kTimeout || error.code == ErrorCode::kNobodyThere);
    const char* stage = context_.connections.nodes != nullptr ? " later" : " early";
    problems_.on_failed_start(error.message, may_pass ? "" : std::string{to_string(error.code)} + stage);
    if (context_.settings.part == Part::kSecondary) {
        StartupPeer::Exchange exchange = startup_exchange();
        co_await startup_peer_.poll_once(*context_.cluster_http, context_.settings.primary_url, std::move(exchange));
    } else if (is_listening && !context_.settings.control_listen.empty()) {
        co_await sleep_for(context_.clock, kSecondaryPollsWithin);
    }
    co_await problems_.report_failed_start(!duties_.start_refused());
}

void MonitoringRuntime::on_peer_redundancy(healthcheck::Redundancy redundancy) {
    peer_report_.redundancy = redundancy;
    peer_report_.received = context_.clock.steady();
}

void MonitoringRuntime::on_peer_report(const healthcheck::PairReport& report) {
    problems_.on_report(report);
    if (!report.poller) return;
    peer_report_.health = report.health;
    startup_peer_.on_polled(report);
    if (context_.failover != nullptr) context_.failover->driver().on_polled(report);
}

healthcheck::PairReport MonitoringRuntime::own_report() const {
    healthcheck::PairReport report;
    if (context_.failover != nullptr) report = context_.failover->driver().coordinator().report();
    if (const ManagedKeys* managed = keys_.signer().managed()) report.key_sync = managed->sync_tag();
    return problems_.add_to(std::move(report));
}

Parts MonitoringRuntime::parts() {
    const auto& [nodes, quorum, engine] = context_.connections;
    LiveConfiguration& live = keys_.configuration();
    if (engine != nullptr) live.on_gloas(find_gloas(nodes->genesis(), nodes->spec(), context_.clock.now()));
    Parts all{
        .settings = context_.settings,
        .registry = context_.registry,
        .clock = context_.clock,
        .role = *context_.role,
        .metrics = ha_metrics_,
        .configuration = live.current(),
        .started = started_,
        .step = context_.step,
        .coming = upcoming_,
        .nodes = nodes,
        .quorum = quorum,
        .engine = engine,
        .remote_signers = keys_.signer().remote_signers().states(),
        .certificate = {certificates_.certificate_expires(), certificates_.ca_expires(), certificates_.problem()},
        .income = recent_income(duties_.earnings()),
        .peer_report = peer_report_,
        .keys_removed = live.keys_removed() || (live.current().key_count == 0 && context_.notifications.keys_were_removed()),
        .shutdowns = shutdowns_.known(),
        .proposers = live.proposer_facts(),
        .unsafe_fee_recipient = live.unsafe_fee_recipient(),
        .absent_dv_peers = extension_.absent_peers()};
    if (context_.failover != nullptr) {
        all.driver = &context_.failover->driver();
        all.peer = context_.failover->peer();
        return all;
    }
    all.startup_other = startup_peer_.other();
    all.startup_health = startup_peer_.health();
    if (keys_.signer().awaits_signers()) all.start_waits_for = healthcheck::StartFacts::Wait::kSigners;
    if (nodes != nullptr && quorum == nullptr) all.start_waits_for = healthcheck::StartFacts::Wait::kNodes;
    return all;
}

healthcheck::StatusDocument MonitoringRuntime::status() {
    const Parts all = parts();
    healthcheck::StatusDocument document = make_status(all);
    problems_.diagnose(document);
    document.restart = healthcheck::advise_restart(document, make_restart_facts(all, document));
    return document;
}

std::string MonitoringRuntime::render_metrics() {
    const validator::Engine* engine = context_.connections.engine;
    if (engine != nullptr) context_.engine_metrics.read(*engine);
    std::optional<Duration> silence;
    if (context_.failover != nullptr && context_.failover->peer() != nullptr) silence = context_.failover->peer()->silence();
    const healthcheck::StatusDocument now = status();
    ha_metrics_.read(now.health, silence);
    ha_metrics_.read_plans(now);
    ha_metrics_.read_reboots(now);
    ha_metrics_.read_problems(now);
    process_metrics_.read();
    keys_.update_metrics();
    extension_.update_metrics();
    const bool balances = context_.settings.validator_metrics && engine != nullptr;
    return context_.metrics.render() + (balances ? validator::render_balance_metrics(*engine) : "");
}

}  // namespace holdfast::instance

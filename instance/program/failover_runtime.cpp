#include "instance/program/failover_runtime.hpp"

#include "instance/failover/attestation_preview.hpp"
#include "instance/failover/drill.hpp"

namespace holdfast::instance {

constexpr Duration kOverridesFlushTime = std::chrono::seconds{2};

FailoverRuntime::FailoverRuntime(const Dependencies& deps, EngineDuty::MoreChecks more_checks,
                                 EngineDuty::NeededHosts needed_hosts, bool maybe_cloned)
    : deps_{deps},
      duty_{deps.clock,
            deps.engine,
            deps.quorum,
            deps.settings.instance,
            deps.settings.failover_times(),
            std::move(more_checks),
            std::move(needed_hosts),
            deps.before_duty},
      driver_{deps.background.executor(),
              deps.clock,
              deps.role,
              duty_,
              {deps.settings.failover_times(), deps.configuration.current(), deps.settings.accept_drift, orders_file_.load(),
               deps.settings.expect_secondary, maybe_cloned},
              make_hooks()} {
    if (deps.settings.part == Part::kSecondary) make_peer();
    commands_ = std::make_unique<Commands>(deps.settings.part, driver_, peer_.get(), deps.managed);
}

DriverHooks FailoverRuntime::make_hooks() {
    DriverHooks hooks;
    hooks.keep = [this](const healthcheck::OperatorOverrides& orders) { orders_file_.save(orders); };
    hooks.tell_primary = [this](healthcheck::Command command) {
        deps_.background.spawn("command for the primary", commands_->tell_primary(command));
    };
    hooks.on_change = [this](const healthcheck::ChangeAt& change) {
        deps_.metrics.on_change(change, deps_.clock.steady());
        deps_.notifications.on_change(change.change);
    };
    return hooks;
}

void FailoverRuntime::make_peer() {
    auto on_poll = [this](const healthcheck::PolledAnswer& answer) { on_primary_polled(answer); };
    peer_ = std::make_unique<Peer>(deps_.clock, deps_.http, deps_.settings.primary_url, deps_.settings.failover_times(),
                                   std::move(on_poll));
    peer_->exchange_reports([this] {
        healthcheck::PairReport report = deps_.problems.add_to(driver_.coordinator().report());
        if (health_) report.health = health_();
        return report;
    });
    deps_.background.spawn("polls of the primary", peer_->run());
    deps_.background.spawn("connection to the primary", peer_->stay_connected([this] { driver_.on_peer_disconnected(); }));
    auto on_examples = [this](DifferenceExamples examples) { deps_.configuration.set_examples(std::move(examples)); };
    deps_.background.spawn("comparison with the primary",
                           deps_.comparison.run(deps_.configuration.current(), *peer_, std::move(on_examples)));
    deps_.background.spawn("evidence exchange", deps_.evidence.run(deps_.settings.primary_url));
    if (deps_.managed != nullptr) deps_.background.spawn("key sync", deps_.managed->sync_with_primary());
}

void FailoverRuntime::on_primary_polled(const healthcheck::PolledAnswer& answer) {
    if (answer.health) deps_.metrics.on_answer(answer.round_trip);
    deps_.configuration.on_primary(answer);
    if (answer.health) deps_.evidence.on_primary(*answer.health);
    deps_.configuration.on_spec(deps_.nodes.spec());
    if (answer.health) deps_.problems.on_report(answer.report.value_or(healthcheck::PairReport{}));
    if (deps_.managed != nullptr)
        deps_.managed->on_primary_sync_tag(answer.health && answer.report ? answer.report->key_sync : "");
    driver_.on_poll(answer);
    if (answer.health) deps_.peer_report = {answer.health->redundancy, deps_.clock.steady()};
    peer_->report(own_redundancy(driver_.coordinator(), deps_.engine));
}

Task<Result<std::string>> FailoverRuntime::command(healthcheck::CommandRequest request) {
    const bool sets_pause = !request.version && (request.command == healthcheck::Command::kPause ||
                                                 request.command == healthcheck::Command::kResume);
    Result<std::string> said = co_await commands_->run(std::move(request));
    const Result<void> saved = co_await orders_file_.flush(deps_.clock.steady() + kOverridesFlushTime);
    if (said && !saved) said.value() += "; not saved yet, so a restart would undo it: " + saved.error().message;
    // The operator may shut this machine down next. Only the secondary's polls tell it of the change.
    const Duration polls = 2 * deps_.settings.failover_times().poll_interval;
    const bool is_polled = deps_.peer_report.redundancy != healthcheck::Redundancy::kUnknown &&
                           deps_.clock.steady() - deps_.peer_report.received < 2 * polls;
    if (said && sets_pause && !peer_ && is_polled)
        co_await sleep_for(deps_.clock, std::min<Duration>(polls, std::chrono::seconds{2}));
    co_return said;
}

Task<void> FailoverRuntime::drill(std::uint64_t slots, std::function<healthcheck::HealthDocument()> health,
                                  RemoteSigners signers, net::StreamWriter& writer) {
    DrillSources sources{deps_.clock,
                         *deps_.engine.slots(),
                         deps_.engine.reports().recent(),
                         *peer_,
                         deps_.http,
                         deps_.nodes.spec(),
                         [this](Slot slot) { return preview(slot); },
                         std::move(health),
                         [signers = std::move(signers)] { return test_signers(signers); },
                         [this] { return driver_.coordinator().comparison().ours.deficit; }};
    return run_drill(std::move(sources), slots, writer);
}

Task<Result<ethereum::AttestationData>> FailoverRuntime::preview(Slot slot) const {
    return preview_attestation(deps_.background.executor(), deps_.clock, deps_.nodes, deps_.engine, slot);
}

}  // namespace holdfast::instance

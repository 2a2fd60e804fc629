#include "instance/program/program.hpp"

#include <string>
#include <utility>

#include "healthcheck/other_instance.hpp"
#include "instance/keymanager/access.hpp"
#include "instance/monitoring/restart_facts.hpp"
#include "instance/process/free_memory.hpp"
#include "instance/program/check_mode.hpp"
#include "shared/base/log.hpp"
#include "shared/base/log_lines.hpp"
#include "shared/base/program.hpp"
#include "shared/base/service_process.hpp"
#include "shared/base/systemd.hpp"

namespace holdfast::instance {

constexpr Duration kStopTime = std::chrono::seconds{2};
constexpr Duration kPendingChangesWait = std::chrono::seconds{3};
constexpr Duration kExitTime = std::chrono::seconds{15};
// Shorter than the delay of the problems that the disk can cause.
constexpr Duration kDiskTestInterval = std::chrono::seconds{10};

Program::Program(Executor executor, Clock& clock, Settings settings, std::unique_ptr<healthcheck::Role> role,
                 const ExtensionMaker& make_extension)
    : context_{std::move(executor), clock, std::move(settings), std::move(role)}, extension_{make_extension(context_, keys_)} {}

Task<int> Program::run() {
    // In a group of its own, so that a stop while starting can cancel whatever it waits for.
    main_.spawn("instance", work());
    co_await main_.join();
    const bool taken_back = context_.stopping && !outcome_ && outcome_.error().code == ErrorCode::kCancelled;
    const bool failed = !outcome_ && !taken_back;
    const int failure_code = duties_.start_refused() ? kExitUsage : kExitFailed;
    // The duties have ended. A thread may still wait for a hung disk, such as that of the earnings database.
    limit_exit_time(kExitTime, failed ? failure_code : kExitDone);
    co_await close();
    if (!failed) co_return kExitDone;
    log_error_lines(outcome_.error().message);
    co_return failure_code;
}

void Program::request_stop() {
    monitoring_.shutdowns().on_stop_signal();
    const bool is_first = !std::exchange(context_.stopping, true);
    if (!failover_) {
        if (is_first) log_info("Stopping before startup has completed");
        notify_stopping();
        limit_exit_time(kExitTime, kExitDone);
        keys_.cancel_load();
        main_.cancel();
    } else if (is_first) {
        log_info("Stopping: {}",
                 context_.role->on_duty() ? "handing over duty first, if the other instance can take it" : "off duty");
        monitoring_.service_manager().on_stop();
        failover_->driver().request_stop();
    } else {
        log_info("Stopping without a handover, after finishing the duties of this slot");
        failover_->driver().stop_now();
    }
}

Task<void> Program::work() {
    outcome_ = co_await start_and_run();
    if (outcome_ || context_.stopping || context_.settings.check) co_return;
    Error error = outcome_.error();
    co_await monitoring_.report_failed_start(std::move(error), listening_);
}

Task<Result<void>> Program::start_and_run() {
    const Settings& settings = context_.settings;
    keys_.load_alarms();
    for (const std::string& risk : find_risks(settings)) log_warn("{}", risk);
    context_.certificate_sync.load({&context_.files, settings.data_dir});
    if (!settings.check) {
        context_.background.spawn("state files", context_.files.watch(settings.data_dir, kDiskTestInterval));
        monitoring_.watch_problems();
        HOLDFAST_CO_TRY(listen());
        listening_ = true;
        context_.background.spawn("certificates", monitoring_.certificates().run(context_.clock));
        context_.certificate_sync.start(context_.background, *settings.cluster);
    }
    const Result<void> opened = co_await extension_->open();
    HOLDFAST_CO_TRY(opened);
    const Result<void> loaded = co_await keys_.load(*extension_);
    HOLDFAST_CO_TRY(loaded);
    duties_.create_nodes();
    if (settings.check) co_return co_await check_instance(context_, keys_, duties_, *extension_);
    keys_.read_pending_changes();
    const SteadyTime read_by = context_.clock.steady() + kPendingChangesWait;
    const Result<void> started = co_await start_duties();
    HOLDFAST_CO_TRY(started);
    // Without a quorum the start goes on, and the first takeover waits instead.
    static_cast<void>(co_await keys_.wait_for_pending_changes(read_by));
    start_failover();
    co_await context_.connections.engine->run();
    co_await failover_->driver().stop();
    log_info("Stopped");
    co_return outcome_;
}

Result<void> Program::reload_tls() {
    if (listeners_) {
        HOLDFAST_TRY(listeners_->reload_tls());
    }
    return duties_.load_authorities();
}

Result<void> Program::listen() {
    const Settings& settings = context_.settings;
    ListenerSources sources;
    sources.peer_certificates = context_.certificate_sync.certificates();
    reading_routes_.add_to(sources.router);
    control_routes_.add_to(sources.router);
    if (settings.part == Part::kPrimary) {
        sources.on_poller_gone = [this] {
            if (failover_) failover_->driver().on_peer_disconnected();
        };
    }
    sources.keymanager = [this](net::ServerRequest request) { return control_routes_.serve_keymanager(std::move(request)); };
    if (!settings.keymanager_listen.empty() && !settings.keymanager_token_file.empty()) {
        HOLDFAST_TRY(keymanager::prepare_token_file(settings.keymanager_token_file));
    }
    listeners_ = std::make_unique<Listeners>(context_.executor, context_.clock, settings, std::move(sources));
    return listeners_->open();
}

Task<Result<void>> Program::start_duties() {
    const SteadyTime deadline = context_.clock.steady() + context_.start_limit();
    notify_starting(context_.start_limit() + kStopTime);
    monitoring_.watch_process();
    const Result<void> started = co_await duties_.start(deadline);
    HOLDFAST_CO_TRY(started);
    const Connections& connections = context_.connections;
    context_.background.spawn("start limit", give_up_start(deadline));
    context_.background.spawn("free memory", give_back_memory(context_.clock, *connections.engine->slots(),
                                                              connections.nodes->spec(), context_.workers));
    co_return success();
}

void Program::start_failover() {
    context_.begin_step("checking which instance is on duty");
    const FailoverRuntime::Dependencies deps{
        .clock = context_.clock,
        .settings = context_.settings,
        .files = context_.files,
        .http = *context_.cluster_http,
        .background = context_.background,
        .role = *context_.role,
        .engine = *context_.connections.engine,
        .nodes = *context_.connections.nodes,
        .quorum = *context_.connections.quorum,
        .configuration = keys_.configuration(),
        .comparison = keys_.comparison(),
        .evidence = evidence_,
        .peer_report = monitoring_.peer_report(),
        .metrics = monitoring_.ha_metrics(),
        .notifications = context_.notifications,
        .problems = monitoring_.problems(),
        .managed = keys_.signer().managed(),
        .before_duty = [this](SteadyTime deadline) { return keys_.wait_for_pending_changes(deadline); }};
    failover_ = std::make_unique<FailoverRuntime>(
        deps, [this] { return keys_.checks(); }, [this] { return find_needed_hosts(monitoring_.parts()); },
        duties_.maybe_cloned());
    context_.failover = failover_.get();
    failover_->share_health([this] { return healthcheck::summarize(monitoring_.health()); });
    keys_.follow();
    context_.background.spawn("stop", stop_engine());
    failover_->driver().start();
}

Task<void> Program::give_up_start(SteadyTime deadline) {
    co_await sleep_until(context_.clock, deadline);
    if (context_.role->word() != healthcheck::state::kStarting || context_.stopping) co_return;
    outcome_ = failure(ErrorCode::kUnavailable, context_.role->reason());
    context_.connections.engine->request_stop();
}

Task<void> Program::stop_engine() {
    co_await failover_->driver().until_it_may_stop();
    context_.connections.engine->request_stop();
}

Task<void> Program::close() {
    context_.background.cancel();
    co_await context_.background.join();
    co_await duties_.stop();
    co_await extension_->stop();
    reading_routes_.end_streams();
    if (listeners_) co_await listeners_->close(context_.clock.steady() + kStopTime);
    co_await reading_routes_.stop();
    co_await monitoring_.shutdowns().finish();
    co_await context_.files.finish(context_.clock.steady() + StateFiles::kOverdueAfter);
}

}  // namespace holdfast::instance

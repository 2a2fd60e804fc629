#include "instance/program/program.hpp"

#include <algorithm>
#include <iostream>
#include <stop_token>
#include <utility>

#include "distributed/instance/distributed_runtime.hpp"
#include "healthcheck/endpoint.hpp"
#include "healthcheck/other_instance.hpp"
#include "healthcheck/page/status_page.hpp"
#include "instance/alarms/alarm_settings.hpp"
#include "instance/config/cluster_tls.hpp"
#include "instance/config/data_dir_check.hpp"
#include "instance/config/engine_options.hpp"
#include "instance/earnings/earnings.hpp"
#include "instance/failover/aggregators.hpp"
#include "instance/failover/drill.hpp"
#include "instance/failover/machine_identity.hpp"
#include "instance/failover/peer_evidence.hpp"
#include "instance/failover/presence.hpp"
#include "instance/failover/startup_peer.hpp"
#include "instance/keymanager/access.hpp"
#include "instance/keymanager/pairing_query.hpp"
#include "instance/monitoring/check.hpp"
#include "instance/monitoring/documents.hpp"
#include "instance/monitoring/problem_watch.hpp"
#include "instance/monitoring/restart_facts.hpp"
#include "instance/monitoring/shutdown_watch.hpp"
#include "instance/monitoring/stake_sources.hpp"
#include "instance/nodes/configured_nodes.hpp"
#include "instance/nodes/measured.hpp"
#include "instance/nodes/node_clients.hpp"
#include "instance/notify/notifications.hpp"
#include "instance/process/between_attestations.hpp"
#include "instance/process/free_memory.hpp"
#include "instance/process/process_metrics.hpp"
#include "instance/process/service_manager.hpp"
#include "instance/program/failover_runtime.hpp"
#include "instance/program/listeners.hpp"
#include "instance/registry/fee_recipient_watch.hpp"
#include "instance/registry/peer_exclusions.hpp"
#include "instance/registry/registry_comparison.hpp"
#include "instance/registry/settings_follower.hpp"
#include "instance/signing/history_check.hpp"
#include "instance/signing/signer_stack.hpp"
#include "shared/base/log.hpp"
#include "shared/base/log_lines.hpp"
#include "shared/base/program.hpp"
#include "shared/base/systemd.hpp"
#include "shared/base/text.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/net/certificate_watch.hpp"
#include "shared/page/shared_page.hpp"
#include "shared/protection/admin/certificate_sync.hpp"
#include "shared/protection/http_quorum_client.hpp"
#include "shared/protection/reports/foreign_members.hpp"
#include "shared/validator/clock/checked_clock.hpp"
#include "shared/validator/cluster_chain.hpp"
#include "shared/validator/engine_metrics.hpp"
#include "shared/validator/metrics/validator_metrics.hpp"
#include "shared/validator/split/split_watch.hpp"
#include "stakewise/instance/vault_signing.hpp"

namespace holdfast::instance {

constexpr Duration kStopTime = std::chrono::seconds{2};
constexpr Duration kSecondaryPollsWithin = std::chrono::milliseconds{1500};

class Program::Impl {
public:
    Impl(Executor executor, Clock& clock, Settings settings, std::unique_ptr<healthcheck::Role> role)
        : executor_{std::move(executor)},
          settings_{std::move(settings)},
          clock_{clock, settings_.threshold()},
          role_{std::move(role)},
          started_{clock.now()},
          ha_metrics_{metrics_, settings_.part, role_->states()},
          process_metrics_{metrics_, started_},
          workers_{settings_.threads()},
          node_clients_{executor_, clock_, metrics_},
          news_{executor_,
                clock_,
                metrics_,
                {settings_.receivers, settings_.ping_url},
                {settings_.instance, std::string{to_string(settings_.part)}}},
          cluster_http_{net::make_http_client(executor_, clock_, client_options(settings_, certificate_sync_.certificates()))},
          certificates_{certificate_files(settings_), metrics_, "holdfast", [this] { return reload_tls(); }},
          service_manager_{clock_, {[this] { return status_line(parts()); }, [this] { return has_started(parts()); }}},
          main_{executor_},
          background_{executor_} {}

    Task<int> run();
    void request_stop();
    void reload() { certificates_.renew(clock_.now()); }

private:
    Executor executor_;
    Settings settings_;
    duties::ValidatorRegistry registry_{std::exchange(settings_.initial_registry, {})};
    validator::CheckedClock clock_;
    std::unique_ptr<healthcheck::Role> role_;
    WallTime started_;
    std::string step_{"starting"};
    Metrics metrics_;
    validator::EngineMetrics engine_metrics_{metrics_};
    HaMetrics ha_metrics_;
    ProcessMetrics process_metrics_;
    SystemRandom random_;
    WorkerPool workers_;
    NodeClients node_clients_;
    Notifications news_;
    ProblemWatch problems_{clock_, workers_, settings_, news_, [this] { return parts(); }};
    AlarmSettings alarms_{settings_, news_};
    FeeRecipientWatch fee_watch_{{clock_, workers_, settings_, registry_, alarms_, news_}};
    StartupPeer startup_peer_{clock_};
    protection::CertificateSync certificate_sync_{executor_, clock_, workers_, certificate_files(settings_)};
    std::unique_ptr<net::HttpClient> cluster_http_;  // to protectors and the other instance
    ShutdownWatch shutdowns_{executor_, clock_, *cluster_http_, workers_, settings_};
    Presence presence_{clock_};
    healthcheck::SlotHistory history_;
    UpcomingDutyCounter coming_;
    page::SharedPage page_{clock_, [this] { return healthcheck::status_page(status()); },
                           [this] { return engine_ && engine_->in_haste(); },
                           [this](WallTime when) -> std::optional<page::QuietPeriod> {
                               if (!engine_ || engine_->slots() == nullptr) return std::nullopt;
                               return between_attestations(*engine_->slots(), when);
                           }};
    TaskGroup queue_tasks_{executor_};
    QueueCache queues_{clock_, queue_tasks_,
                       [this] { return queue_sources(parts(), node_clients_, configured_nodes_.urls()); }};
    ValidatorPages validator_pages_{clock_, stake_sources(
                                                registry_, [this] { return parts(); }, [this] { return engine_.get(); },
                                                [this] { return earnings_.get(); }, queues_)};
    std::unique_ptr<Listeners> listeners_;
    net::CertificateWatch certificates_;
    SignerMetrics signer_metrics_{metrics_};
    SettingsFollower follower_{executor_, clock_, settings_, registry_};
    RegistryComparison comparison_{clock_, *cluster_http_, settings_.primary_url, registry_};
    PeerExclusions exclusions_{clock_, *cluster_http_, workers_, settings_, registry_, [this] { live_.on_sources_changed(); }};
    std::unique_ptr<SignerStack> signer_;               // null until its keys are being loaded
    std::unique_ptr<DistributedRuntime> covalidation_;  // null without --dv-node-dir
    ConfiguredNodes configured_nodes_{
        {executor_, clock_, settings_, node_clients_, workers_, engine_metrics_, news_, [this] { live_.on_keys(); }}};
    std::unique_ptr<beacon::BeaconNodes> nodes_;
    std::unique_ptr<protection::HttpQuorumClient> quorum_;
    VaultSigning vault_{executor_, clock_, workers_, node_clients_, settings_};
    std::unique_ptr<Earnings> earnings_;  // null without --history, and before nodes are connected
    std::unique_ptr<validator::Engine> engine_;
    PeerEvidence evidence_{clock_, *cluster_http_, engine_};
    PeerReport peer_report_;
    LiveConfiguration live_{
        settings_, registry_, make_configuration(settings_, registry_, {}), exclusions_, signer_, engine_, [this] {
            if (running_) running_->driver().use_configuration(live_.current());
            fee_watch_.on_change();
        }};
    std::unique_ptr<FailoverRuntime> running_;  // null during the start
    ServiceManager service_manager_;
    TaskGroup main_;
    TaskGroup background_;
    bool stopping_{false};
    bool listening_{false};
    bool start_refused_{false};
    bool maybe_cloned_{false};
    std::stop_source decrypting_;  // threads at work with keystores can't be cancelled
    Result<void> outcome_{success()};

    Task<void> work();
    Task<Result<void>> perform();
    void start_reports();
    Task<void> report_failed_start();
    void begin_step(std::string step);
    [[nodiscard]] healthcheck::DocumentSources document_sources();
    void add_reading_routes(healthcheck::Router& router);
    void add_control_routes(healthcheck::Router& router);
    Result<void> listen();
    [[nodiscard]] Result<void> reload_tls() const { return listeners_ ? listeners_->reload_tls() : success(); }
    Task<Result<void>> load_keys();
    Task<Result<void>> open_cluster_node();
    void make_signer_stack();
    Result<protection::QuorumClient*> make_quorum();
    Task<Result<void>> check();
    Task<Result<void>> warm_up();
    Task<Result<void>> check_required_history(SteadyTime deadline);
    void make_engine();
    void make_earnings(validator::EngineHooks& hooks);
    void make_driver();
    Task<void> stand_by_or_perform();
    Task<void> give_up_start(SteadyTime deadline);
    Task<void> stop_engine();
    Task<void> close();
    Task<Result<std::string>> command(healthcheck::CommandRequest request);
    Task<Result<std::string>> change_nodes(std::string body, std::string by);
    Task<Result<std::string>> accept_branch(std::string by);
    Task<net::Reply> show_validators(net::ServerRequest request);
    Task<net::Reply> report_earnings(net::ServerRequest request);
    [[nodiscard]] std::string refuse_drill() const;
    Task<net::Reply> preview_for_drill(std::optional<std::string> slot_text);
    Task<net::Reply> manage_keys(net::ServerRequest request, bool local);
    Task<net::Reply> take_letter(net::ServerRequest request, bool mutual_tls);
    [[nodiscard]] Peer* peer() const { return running_ ? running_->peer() : nullptr; }
    [[nodiscard]] ManagedKeys* managed() const { return signer_ ? signer_->managed() : nullptr; }
    [[nodiscard]] RemoteSigners signers() const { return signer_ ? signer_->remote_signers() : RemoteSigners{}; }
    [[nodiscard]] std::vector<signing::RemoteSignerState> remote_signers() const { return signers().states(); }
    [[nodiscard]] Parts parts();
    [[nodiscard]] healthcheck::StatusDocument status();
    [[nodiscard]] StartupPeer::Exchange startup_exchange();
    [[nodiscard]] std::string render_metrics();
    [[nodiscard]] Duration start_limit() const {
        return std::chrono::seconds{static_cast<std::int64_t>(settings_.start_timeout)};
    }
};

Program::Program(Executor executor, Clock& clock, Settings settings, std::unique_ptr<healthcheck::Role> role)
    : impl_{std::make_unique<Impl>(std::move(executor), clock, std::move(settings), std::move(role))} {}
Program::~Program() = default;
Task<int> Program::run() { return impl_->run(); }
void Program::request_stop() { impl_->request_stop(); }
void Program::reload() { impl_->reload(); }

Task<int> Program::Impl::run() {
    // In a group of its own, so that a stop while starting can cancel whatever it waits for.
    main_.spawn("instance", work());
    co_await main_.join();
    co_await close();
    const bool taken_back = stopping_ && !outcome_ && outcome_.error().code == ErrorCode::kCancelled;
    if (outcome_ || taken_back) co_return 0;
    log_error_lines(outcome_.error().message);
    co_return start_refused_ ? kExitUsage : kExitFailed;
}

void Program::Impl::request_stop() {
    shutdowns_.on_stop_signal();
    if (running_ == nullptr) {
        if (!stopping_) log_info("Stopping before startup has completed");
        stopping_ = true;
        notify_stopping();
        decrypting_.request_stop();
        main_.cancel();
    } else if (!stopping_) {
        stopping_ = true;
        log_info("Stopping: {}", role_->on_duty() ? "handing over duty first, if the other instance can take it" : "off duty");
        service_manager_.on_stop();
        running_->driver().request_stop();
    } else {
        log_info("Stopping without a handover, after finishing the duties of this slot");
        running_->driver().stop_now();
    }
}

Task<void> Program::Impl::work() {
    outcome_ = co_await perform();
    if (!outcome_ && !stopping_ && !settings_.check) co_await report_failed_start();
}

// First of all, because a start may wait or fail for ever.
void Program::Impl::start_reports() {
    problems_.start(background_, [this](const Address& address) { return live_.pays(address); });
    if (settings_.part != Part::kSecondary) return;
    std::function<bool()> started = [this] { return running_ != nullptr; };
    background_.spawn("polls during the start",
                      startup_peer_.poll(*cluster_http_, settings_.primary_url, startup_exchange(), std::move(started)));
}

StartupPeer::Exchange Program::Impl::startup_exchange() {
    return {[this] { return problems_.add_to({}); }, [this](const healthcheck::PairReport& its) { problems_.on_report(its); }};
}

Task<void> Program::Impl::report_failed_start() {
    const Error& error = outcome_.error();
    // Nodes, signers and the machine's own address may only be late.
    const bool may_pass = !start_refused_ && (!listening_ || error.code == ErrorCode::kUnavailable ||
                                              error.code == ErrorCode::kTimeout || error.code == ErrorCode::kNobodyThere);
    problems_.on_failed_start(error.message,
                              may_pass ? "" : std::string{to_string(error.code)} + (nodes_ ? " later" : " early"));
    if (settings_.part == Part::kSecondary) {
        StartupPeer::Exchange exchange = startup_exchange();
        co_await startup_peer_.poll_once(*cluster_http_, settings_.primary_url, std::move(exchange));
    } else if (listening_ && !settings_.control_listen.empty()) {
        co_await sleep_for(clock_, kSecondaryPollsWithin);
    }
    co_await problems_.report_failed_start(!start_refused_);
}

Task<Result<void>> Program::Impl::perform() {
    alarms_.load(clock_.now());
    for (const std::string& risk : find_risks(settings_)) log_warn("{}", risk);
    certificate_sync_.load(settings_.data_dir);
    if (!settings_.check) {
        start_reports();
        HOLDFAST_CO_TRY(listen());
        listening_ = true;
        background_.spawn("certificates", certificates_.run(clock_));
        certificate_sync_.start(background_, *settings_.cluster);
    }
    const Result<void> loaded = co_await load_keys();
    HOLDFAST_CO_TRY(loaded);
    nodes_ = configured_nodes_.create();
    if (settings_.check) co_return co_await check();
    const Result<void> warm = co_await warm_up();
    HOLDFAST_CO_TRY(warm);
    co_await stand_by_or_perform();
    log_info("Stopped");
    co_return outcome_;
}

void Program::Impl::begin_step(std::string step) {
    step_ = std::move(step);
    problems_.on_progress();
    notify_status(step_);
}

healthcheck::DocumentSources Program::Impl::document_sources() {
    healthcheck::DocumentSources sources{[this] { return make_health(parts()); }, [this] { return status(); },
                                         [this] { return render_metrics(); }};
    if (settings_.ready_without_keys && !settings_.keymanager_listen.empty()) {
        sources.awaits_keys = [this] { return running_ && !stopping_ && signer_->guarded().key_count() == 0; };
    }
    if (settings_.part != Part::kPrimary) return sources;
    sources.on_peer_redundancy = [this](healthcheck::Redundancy its) {
        peer_report_.redundancy = its;
        peer_report_.received = clock_.steady();
    };
    sources.on_peer_report = [this](const healthcheck::PairReport& its) {
        problems_.on_report(its);
        if (!its.poller) return;
        peer_report_.health = its.health;
        startup_peer_.on_polled(its);
        if (running_) running_->driver().on_polled(its);
    };
    sources.own_report = [this] {
        healthcheck::PairReport report = running_ ? running_->driver().coordinator().report() : healthcheck::PairReport{};
        if (managed() != nullptr) report.key_sync = managed()->sync_tag();
        return problems_.add_to(std::move(report));
    };
    return sources;
}

void Program::Impl::add_reading_routes(healthcheck::Router& router) {
    namespace route = healthcheck::route;
    serve_documents(router, document_sources());
    router.add(route::kStatusPage, [this](const net::ServerRequest& request) { return page_.answer(request); });
    for (const healthcheck::Route& one : {route::kValidatorList, route::kValidatorPage}) {
        router.add(one, [this](net::ServerRequest& request) { return show_validators(std::move(request)); });
    }
    if (settings_.history > 0) {
        router.add(route::kEarnings, [this](net::ServerRequest& request) { return report_earnings(std::move(request)); });
    }
    serve_presence(router, [this](net::StreamWriter& writer) { return presence_.hold(writer); });
    serve_aggregators(router, [this](Epoch epoch) -> std::optional<std::string> {
        const validator::EngineDuties* known = engine_ ? engine_->duties() : nullptr;
        if (known == nullptr) return std::nullopt;
        return render(known->aggregators(epoch));
    });
    serve_registry(router, [this](const std::optional<PublicKey>& after) -> std::optional<std::string> {
        if (!nodes_) return std::nullopt;
        return render_validators(registry_, after);
    });
}

void Program::Impl::add_control_routes(healthcheck::Router& router) {
    namespace route = healthcheck::route;
    if (settings_.part == Part::kPrimary) {
        serve_excluded_keys(
            router, [this] { return exclusions_.own(); },
            [this](std::string json) { return exclusions_.take(std::move(json)); });
        serve_evidence(router, [this](std::string_view body) { return evidence_.respond(body); });
    }
    serve_commands(router, [this](healthcheck::CommandRequest request) { return command(std::move(request)); });
    serve_accept_branch(router, [this](std::string by) { return accept_branch(std::move(by)); });
    serve_beacon_nodes(router,
                       [this](std::string body, std::string by) { return change_nodes(std::move(body), std::move(by)); });
    if (settings_.part == Part::kPrimary) {
        router.add(route::kDrill, [this](const healthcheck::RoutedRequest& request) {
            return preview_for_drill(request.parameter("preview"));
        });
    } else {
        serve_drill(
            router, [this] { return refuse_drill(); },
            [this](std::uint64_t slots, net::StreamWriter& writer) {
                return running_->drill(slots, document_sources().health, signers(), writer);
            });
    }
    for (const healthcheck::Route& one : {route::kKeys, route::kSettings}) {
        router.add(one, [this](net::ServerRequest& request) { return manage_keys(std::move(request), true); });
    }
    if (!settings_.data_dir.empty()) {
        router.add(route::kKeySync,
                   [this](net::ServerRequest& request) { return take_letter(std::move(request), settings_.cluster->tls()); });
        router.add(route::kPairing, [this](const healthcheck::RoutedRequest& request) {
            return keymanager::report_pairing(workers_, settings_.data_dir, request.parameter("key").value_or(""));
        });
    }
}

Result<void> Program::Impl::listen() {
    ListenerSources all;
    all.peer_certificates = certificate_sync_.certificates();
    add_reading_routes(all.router);
    add_control_routes(all.router);
    if (settings_.part == Part::kPrimary)
        all.on_poller_gone = [this] { running_ ? running_->driver().on_peer_disconnected() : void(); };
    all.keymanager = [this](net::ServerRequest request) { return manage_keys(std::move(request), false); };
    if (!settings_.keymanager_listen.empty() && !settings_.keymanager_token_file.empty()) {
        HOLDFAST_TRY(keymanager::prepare_token_file(settings_.keymanager_token_file));
    }
    listeners_ = std::make_unique<Listeners>(executor_, clock_, settings_, std::move(all));
    return listeners_->open();
}

// The folder of the node that this is, if the keys are in shares.
Task<Result<void>> Program::Impl::open_cluster_node() {
    if (settings_.cluster_node.empty()) co_return success();
    begin_step("verifying the DV cluster lock");
    DistributedDependencies with{executor_, clock_, workers_, random_, metrics_, *cluster_http_, *settings_.cluster};
    Result<std::unique_ptr<DistributedRuntime>> opened =
        co_await DistributedRuntime::open(settings_.cluster_node, std::move(with));
    if (!opened) co_return with_context("dv-node-dir", opened.error());
    covalidation_ = std::move(opened).value();
    const Result<void> loaded = co_await follower_.load_cluster(covalidation_->folder(), covalidation_->transport());
    if (!loaded) co_return with_context("dv-node-dir", loaded.error());
    co_return success();
}

void Program::Impl::make_signer_stack() {
    const auto on_settings = [this] {
        live_.on_settings();
        alarms_.update(managed()->stored_alarms());
    };
    signer_ = std::make_unique<SignerStack>(SignerStackDependencies{
        executor_, clock_, settings_, registry_, workers_, *cluster_http_, signer_metrics_, engine_metrics_, background_,
        covalidation_.get(), [this] { return engine_.get(); }, [this] { return nodes_.get(); },
        [this] { return quorum_.get(); }, [this](std::string step) { begin_step(std::move(step)); },
        [this] { live_.on_keys(); }, on_settings});
}

Task<Result<void>> Program::Impl::load_keys() {
    const Result<void> opened = co_await open_cluster_node();
    HOLDFAST_CO_TRY(opened);
    const Result<void> followed = co_await follower_.load();
    HOLDFAST_CO_TRY(followed);
    HOLDFAST_CO_TRY(exclusions_.load());
    make_signer_stack();
    const Result<void> loaded = co_await signer_->load(decrypting_.get_token());
    HOLDFAST_CO_TRY(loaded);
    live_.on_keys();
    std::vector<PublicKey> known = signer_->validator_keys();
    for (const PublicKey& key : registry_.excluded_keys()) known.push_back(registry_.validator_key(key));
    const std::string unknown = registry_.proposers().unknown_keys(known);
    if (!unknown.empty()) log_warn("proposer-settings: {}", unknown);
    co_return success();
}

Result<protection::QuorumClient*> Program::Impl::make_quorum() {
    const Result<void> same_chain = validator::check_same_chain(settings_.cluster->chain, nodes_->genesis(), nodes_->spec());
    // The slashing-protection data is of another chain. Without --require-history, the exit code stays that of earlier
    // releases.
    if (!same_chain && settings_.require_history && !settings_.check) start_refused_ = true;
    HOLDFAST_TRY(same_chain);
    protection::HttpQuorumOptions options;
    options.cluster = *settings_.cluster;
    options.instance = settings_.instance;
    options.ordered = options.cluster.mode == protection::Mode::kShared;
    options.on_latency = [this](const std::string& member, Duration latency) {
        engine_metrics_.on_protector_latency(member, latency);
    };
    options.on_certificates = [this](const std::string& url, const std::string& tag) { certificate_sync_.on_tag(url, tag); };
    HOLDFAST_TRY(quorum_, protection::HttpQuorumClient::create(executor_, clock_, random_, *cluster_http_, std::move(options)));
    return quorum_.get();
}

Task<Result<void>> Program::Impl::check() {
    CheckReport out{std::cout, settings_.json};
    QuorumMaker maker = [this] { return make_quorum(); };
    CheckLimits limits;
    limits.connect = std::min(limits.connect, start_limit());
    if (!settings_.primary_url.empty()) {
        Result<DifferenceExamples> examples = co_await comparison_.find_examples();
        if (examples) live_.set_examples(std::move(examples).value());
    }
    const CheckPeer peer{settings_.primary_url, *cluster_http_, live_.current(), settings_.accept_drift};
    const CheckWishes wishes{settings_.threshold(), settings_.watches_for_doppelgangers(), settings_.builder};
    std::vector<PublicKey> keys = signer_->validator_keys();
    const bool ok = co_await run_check(executor_, clock_, *nodes_, std::move(maker), keys, wishes, limits, peer, out);
    if (ok) live_.on_gloas(find_gloas(nodes_->genesis(), nodes_->spec(), clock_.now()));
    if (const std::string unpaid = describe_missing_fee_recipients(live_.proposer_facts()); !unpaid.empty()) out.warn(unpaid);
    if (const std::string risk = find_split_risk(settings_); !risk.empty()) out.warn(risk);
    const RemoteSigners all_signers = signers();
    const bool signers_ok = co_await print_signers(all_signers, out);
    bool vault_ok = true;
    if (ok) vault_ok = co_await vault_.check(signer_->guarded(), *nodes_, out);
    if (settings_.test_notifications) co_await news_.send_tests(out);
    if (!ok || !signers_ok)
        co_return failure(ErrorCode::kUnavailable, "the check failed: this instance cannot perform duties now");
    if (!vault_ok) co_return failure(ErrorCode::kUnavailable, "the check failed: this instance cannot sign for the vault now");
    const ShareHistoryInput with{settings_, clock_, *cluster_http_, *nodes_, covalidation_.get()};
    Result<void> remembered = co_await check_history(with, std::move(keys), clock_.steady() + limits.connect);
    if (!remembered) out.fail("slashing protection: " + remembered.error().message);
    co_return remembered;
}

// Until the engine can decide votes.
Task<Result<void>> Program::Impl::warm_up() {
    const SteadyTime deadline = clock_.steady() + start_limit();
    notify_starting(start_limit() + kStopTime);
    background_.spawn("service manager", service_manager_.run());
    background_.spawn("event loop lag", process_metrics_.watch_loop(clock_));
    background_.spawn("clean shutdowns", shutdowns_.run([this] { return parts(); }));
    begin_step("waiting for beacon nodes");
    const Result<void> connected = co_await nodes_->connect(settings_.threshold(), deadline);
    HOLDFAST_CO_TRY(connected);
    HOLDFAST_CO_TRY(make_quorum());
    if (covalidation_) {
        const Result<void> known = co_await covalidation_->check_reshared_history(deadline);
        HOLDFAST_CO_TRY(known);
        HOLDFAST_CO_TRY(covalidation_->begin(nodes_->genesis(), nodes_->spec(), signer_->guarded(), *quorum_));
    }
    make_engine();
    begin_step("looking up the validators");
    const Result<void> started = co_await engine_->start(deadline);
    HOLDFAST_CO_TRY(started);
    if (covalidation_) background_.spawn("key shares", covalidation_->watch_shares(*nodes_, *engine_, registry_.proposers()));
    const ShareHistoryInput with{settings_, clock_, *cluster_http_, *nodes_, covalidation_.get()};
    const Result<void> remembered = co_await check_history(with, engine_->validators().keys(), deadline);
    HOLDFAST_CO_TRY(remembered);
    const Result<void> complete = co_await check_required_history(deadline);
    HOLDFAST_CO_TRY(complete);
    if (!settings_.clients_listen.empty()) {
        auto ours = [this] { return engine_->validators().with_index(); };
        std::vector<validator_api::UpstreamNode> behind = node_clients_.node_endpoints(settings_);
        HOLDFAST_CO_TRY(covalidation_->serve_clients(settings_.clients_listen, *nodes_, std::move(behind), std::move(ours),
                                                     registry_.proposers().agreed));
    }
    HOLDFAST_CO_TRY(protection::check_foreign_members(quorum_->members(), quorum_->quorum()));
    co_await vault_.begin(signer_->guarded(), *nodes_, background_);
    log_info("initialized: {}, {} (threshold {}), {} (quorum {})", count_text(signer_->guarded().key_count(), "key"),
             count_text(nodes_->size(), "beacon node"), settings_.threshold(),
             count_text(settings_.cluster->members.size(), "protector"), settings_.cluster->quorum);
    background_.spawn("start limit", give_up_start(deadline));
    background_.spawn("free memory", give_back_memory(clock_, *engine_->slots(), nodes_->spec(), workers_));
    co_return success();
}

Task<Result<void>> Program::Impl::check_required_history(SteadyTime deadline) {
    if (!settings_.require_history) co_return success();
    begin_step("checking the slashing-protection data");
    const bool all_listed = std::ranges::all_of(remote_signers(), &signing::RemoteSignerState::reachable);
    HistoryCheckInput input{settings_, registry_, clock_, *cluster_http_, *nodes_, signer_->validator_keys(), all_listed};
    const Result<void> result = co_await require_history(std::move(input), deadline);
    start_refused_ = !result && result.error().code == ErrorCode::kRefused;
    co_return result;
}

void Program::Impl::make_engine() {
    validator::EngineOptions options = engine_options(settings_, registry_, workers_);
    options.safety.doppelganger.records = quorum_.get();
    options.safety.doppelganger.maybe_cloned = maybe_cloned_ = may_be_clone(settings_, clock_.now());
    validator::EngineHooks hooks;
    hooks.is_enabled = [this](const PublicKey& key) { return registry_.may_sign(registry_.share_key(key)); };
    hooks.on_report = [this](const duties::SlotReport& report) {
        engine_metrics_.on_report(report);
        history_.note(report);
    };
    hooks.on_duty = [this](const duties::DutyReport& report) {
        engine_metrics_.on_duty(report);
        history_.note(report);
        news_.on_duty(report);
    };
    hooks.on_event = [this](const beacon::NodeEventAt& at, const std::optional<Duration>& into_slot) {
        engine_metrics_.on_event(at, into_slot);
        const auto* head = std::get_if<beacon::HeadEvent>(&at.event);
        if (head == nullptr || !nodes_->fit(at.node)) return;
        const std::string news = clock_.on_block(at.node, head->slot, *engine_->slots(), at.received);
        if (!news.empty()) log_line(clock_.problem().empty() ? LogLevel::kInfo : LogLevel::kError, news);
    };
    hooks.on_inclusion = [this](const validator::InclusionReport& report) {
        engine_metrics_.on_inclusion(report);
        if (report.blocks_orphaned > 0) news_.on_orphaned_block(report.slot);
    };
    if (settings_.history > 0) make_earnings(hooks);
    hooks.on_turn = [this] {
        notify_watchdog();
        const WallTime now = clock_.now();
        if (now >= engine_->slots()->genesis()) history_.awake(engine_->slots()->slot_at(now));
        if (covalidation_) covalidation_->set_on_duty(engine_->gate_open(), quorum_->generation());
    };
    hooks.clock_trouble = [this] { return clock_.problem(); };
    hooks.on_keys = [this] { live_.on_keys(); };
    hooks.signers = [this] { return signers().check(signer_->guarded()); };
    if (settings_.part == Part::kSecondary) {
        hooks.ask_who_aggregates = [this](Epoch epoch) { return peer()->aggregators(epoch); };
    }
    hooks.unsignable_keys = [this] {
        std::vector<PublicKey> keys = signers().unsignable_keys();
        for (PublicKey& key : keys) key = registry_.validator_key(key);
        return keys;
    };
    hooks.well = [this] { return running_ != nullptr && running_->driver().coordinator().well(); };
    signing::SigningDoor& door = signer_->make_duty_signer();
    protection::QuorumClient* quorum = quorum_.get();
    if (covalidation_) {
        quorum = &covalidation_->quorum();
        options.covalidator = covalidation_->node();
    }
    engine_ = std::make_unique<validator::Engine>(executor_, clock_, *nodes_, door, *quorum, options, std::move(hooks));
    if (earnings_) background_.spawn("earnings", earnings_->run());
}

void Program::Impl::make_earnings(validator::EngineHooks& hooks) {
    auto validators = [this]() -> const validator::ValidatorSet& { return engine_->validators(); };
    Earnings::Dependencies parts{clock_, *nodes_, std::move(validators)};
    earnings_ = std::make_unique<Earnings>(std::move(parts), settings_.data_dir + "/earnings.sqlite",
                                           std::chrono::days{static_cast<int>(settings_.history)});
    hooks.on_votes = [this](const validator::EpochParticipation& votes) { earnings_->on_participation(votes); };
}

void Program::Impl::make_driver() {
    const FailoverRuntime::Dependencies deps{clock_,       settings_,   workers_, *cluster_http_, background_, *role_,
                                             *engine_,     *nodes_,     *quorum_, live_,          comparison_, evidence_,
                                             peer_report_, ha_metrics_, news_,    problems_,      managed()};
    const auto more_checks = [this] {
        std::vector<validator::HealthCheck> checks = follower_.checks();
        if (managed() != nullptr) managed()->add_check(checks);
        if (!settings_.data_dir.empty()) checks.push_back(data_dir_check(settings_.data_dir));
        return checks;
    };
    running_ = std::make_unique<FailoverRuntime>(
        deps, more_checks, [this] { return find_needed_hosts(parts()); }, maybe_cloned_);
    running_->share_health([this] { return healthcheck::summarize(make_health(parts())); });
    background_.spawn("excluded keys", exclusions_.run());
    background_.spawn("fee recipients", fee_watch_.run(managed()));
    auto on_change = [this] { live_.on_sources_changed(); };
    background_.spawn("followed settings", follower_.run(std::move(on_change)));
}

Task<void> Program::Impl::stand_by_or_perform() {
    begin_step("checking which instance is on duty");
    make_driver();
    background_.spawn("stop", stop_engine());
    running_->driver().start();
    co_await engine_->run();
    co_await running_->driver().stop();
}

Task<void> Program::Impl::give_up_start(SteadyTime deadline) {
    co_await sleep_until(clock_, deadline);
    if (role_->word() != healthcheck::state::kStarting || stopping_) co_return;
    outcome_ = failure(ErrorCode::kUnavailable, role_->reason());
    engine_->request_stop();
}

Task<void> Program::Impl::stop_engine() {
    co_await running_->driver().until_it_may_stop();
    engine_->request_stop();
}

Task<void> Program::Impl::close() {
    background_.cancel();
    co_await background_.join();
    if (nodes_) co_await nodes_->stop();
    if (quorum_) co_await quorum_->stop();
    if (covalidation_) co_await covalidation_->stop();
    presence_.end();
    if (listeners_) co_await listeners_->close(clock_.steady() + kStopTime);
    queue_tasks_.cancel();
    co_await queue_tasks_.join();
    co_await shutdowns_.finish();
}

Task<Result<std::string>> Program::Impl::command(healthcheck::CommandRequest request) {
    if (!running_) co_return failure(ErrorCode::kUnavailable, "starting: " + step_);
    co_return co_await running_->command(std::move(request));
}

Task<Result<std::string>> Program::Impl::change_nodes(std::string body, std::string by) {
    if (!running_ || stopping_) co_return failure(ErrorCode::kUnavailable, stopping_ ? "stopping" : "starting: " + step_);
    const bool in_split = healthcheck::has_hold(make_situation(parts()));
    co_return co_await configured_nodes_.change(std::move(body), std::move(by), in_split);
}

Task<Result<std::string>> Program::Impl::accept_branch(std::string by) {
    if (!running_) co_return failure(ErrorCode::kUnavailable, "starting: " + step_);
    if (engine_->split() == nullptr)
        co_return failure(ErrorCode::kRefused, "there are no holds in shared mode or for distributed validators");
    co_return co_await engine_->split()->accept_branch(std::move(by));
}

Task<net::Reply> Program::Impl::show_validators(net::ServerRequest request) {
    net::HttpResponse response = co_await validator_pages_.answer(std::move(request));
    co_return response;
}

Task<net::Reply> Program::Impl::report_earnings(net::ServerRequest request) {
    if (!earnings_) co_return net::make_error(503, "starting: " + step_);
    net::HttpResponse response = co_await earnings_->answer(std::move(request));
    co_return response;
}

Task<net::Reply> Program::Impl::manage_keys(net::ServerRequest request, bool local) {
    if (settings_.data_dir.empty()) co_return net::make_error(409, "the instance needs the option data-dir to store changes");
    if (managed() == nullptr) co_return net::make_error(503, "starting: " + step_);
    Task<net::Reply> reply = local ? managed()->answer_locally(std::move(request)) : managed()->answer(std::move(request));
    co_return co_await std::move(reply);
}

Task<net::Reply> Program::Impl::take_letter(net::ServerRequest request, bool mutual_tls) {
    if (managed() == nullptr) co_return net::make_error(503, "starting: " + step_);
    net::Reply reply = co_await managed()->handle_key_sync(std::move(request), mutual_tls);
    co_return reply;
}

std::string Program::Impl::refuse_drill() const {
    if (settings_.part == Part::kPrimary) return "this is the primary; run the drill on the secondary";
    if (!peer()) return "starting: " + step_;
    return role_->on_duty() ? "the secondary is on duty; a drill needs it to be on standby" : "";
}

Task<net::Reply> Program::Impl::preview_for_drill(std::optional<std::string> slot_text) {
    if (!slot_text) co_return net::make_error(409, refuse_drill());
    const Result<std::uint64_t> number = parse_decimal(*slot_text);
    if (!number) co_return net::make_error(400, "preview: expected the number of the current slot");
    if (!running_) co_return net::make_error(503, "starting: " + step_);
    const Slot slot{number.value()};
    const Result<ethereum::AttestationData> data = co_await running_->preview(slot);
    co_return preview_response(data);
}

Parts Program::Impl::parts() {
    healthcheck::CertificateState certificate{certificates_.certificate_expires(), certificates_.ca_expires(),
                                              certificates_.problem()};
    Parts all{settings_,
              registry_,
              clock_,
              *role_,
              ha_metrics_,
              live_.current(),
              started_,
              step_,
              history_,
              coming_,
              running_ ? &running_->driver() : nullptr,
              nodes_.get(),
              quorum_.get(),
              engine_.get(),
              peer(),
              remote_signers(),
              std::move(certificate)};
    all.income = recent_income(earnings_.get());
    all.shutdowns = shutdowns_.known();
    all.peer_report = peer_report_;
    all.keys_removed = live_.keys_removed() || (live_.current().key_count == 0 && news_.keys_were_removed());
    if (engine_) live_.on_gloas(find_gloas(nodes_->genesis(), nodes_->spec(), clock_.now()));
    all.proposers = live_.proposer_facts();
    all.unsafe_fee_recipient = live_.unsafe_fee_recipient();
    if (covalidation_) all.dv_node = covalidation_->node();
    if (running_) return all;
    all.startup_other = startup_peer_.other();
    all.startup_health = startup_peer_.health();
    if (signer_ && signer_->awaits_signers()) all.start_waits_for = healthcheck::StartFacts::Wait::kSigners;
    if (nodes_ && !quorum_) all.start_waits_for = healthcheck::StartFacts::Wait::kNodes;
    return all;
}

healthcheck::StatusDocument Program::Impl::status() {
    const Parts all = parts();
    healthcheck::StatusDocument document = make_status(all);
    problems_.diagnose(document);
    document.restart = healthcheck::advise_restart(document, make_restart_facts(all, document));
    return document;
}

std::string Program::Impl::render_metrics() {
    if (engine_) engine_metrics_.read(*engine_);
    std::optional<Duration> silence;
    if (peer()) silence = peer()->silence();
    const healthcheck::StatusDocument now = status();
    ha_metrics_.read(now.health, silence);
    ha_metrics_.read_plans(now);
    ha_metrics_.read_reboots(now);
    ha_metrics_.read_problems(now);
    process_metrics_.read();
    signer_metrics_.read(remote_signers());
    vault_.write_metrics(metrics_);
    const bool balances = settings_.validator_metrics && engine_;
    return metrics_.render() + (balances ? validator::render_balance_metrics(*engine_) : "");
}

}  // namespace holdfast::instance

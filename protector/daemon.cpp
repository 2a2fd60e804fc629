#include "protector/daemon.hpp"

#include <filesystem>
#include <utility>

#include "protector/metrics.hpp"
#include "protector/reports/protector_page.hpp"
#include "protector/self_restart.hpp"
#include "shared/base/environment.hpp"
#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/output.hpp"
#include "shared/base/random.hpp"
#include "shared/base/service_process.hpp"
#include "shared/base/systemd.hpp"
#include "shared/base/tick.hpp"
#include "shared/net/listener_limits.hpp"
#include "shared/net/loopback_guard.hpp"
#include "shared/protection/admin/link_probe.hpp"
#include "shared/protection/interchange.hpp"
#include "shared/protection/quorum_tally.hpp"
#include "shared/protection/reports/disk_header.hpp"
#include "shared/protection/reports/error_message.hpp"
#include "shared/protection/rules.hpp"

namespace holdfast::protector {

namespace {

using Start = StoreOptions::Start;

constexpr Duration kStopTime = std::chrono::seconds{3};
constexpr Duration kProtectorExitTime = std::chrono::seconds{30};
// Shorter than the delay of the problems that the disk can cause.
constexpr Duration kProtectorDiskTestInterval = std::chrono::seconds{15};
constexpr Duration kMaintenancePause = std::chrono::seconds{1};

int complain(const Error& error, int code) {
    report_error("holdfast-protector", error.message);
    return code;
}

// A full disk, a database that a backup is reading: that passes, and whoever started us is to try again.
int complain_of_start(const Error& error) { return complain(error, error.code == ErrorCode::kIo ? kExitFailed : kExitUsage); }

net::HttpServerOptions server_options(const Options& options, const protection::CertificateSync& sync, Refusals& refusals,
                                      std::function<void(const std::string&)> on_closed) {
    net::HttpServerOptions server;
    server.on_closed = std::move(on_closed);
    server.tls = options.tls;
    server.peer_certificates = sync.certificates();
    server.body_bytes_max = protection::kRequestBytesMax;
    server.body_bytes_max_of = [](std::string_view path) {
        return path == "/v1/interchange" ? protection::kInterchangeBytesMax : protection::kRequestBytesMax;
    };
    server.on_refused = [&refusals](const std::string& peer, const std::string& why) {
        refusals.note(Refusal::kHandshake, peer.substr(0, peer.rfind(':')), why);
    };
    return server;
}

net::HttpClientOptions client_options(const Options& options, const protection::CertificateSync& sync) {
    net::HttpClientOptions client;
    if (options.tls) client.tls = *options.tls;
    client.response_bytes_max = protection::kInterchangeBytesMax;
    client.peer_certificates = sync.certificates();
    return client;
}

}  // namespace

Daemon::Daemon(Options options)
    : options_{std::move(options)},
      certificates_{options_.tls, metrics_, "holdfast_protector", [this] { return server_.reload_tls(); }},
      http_{net::make_http_client(loop_.executor(), clock_, client_options(options_, certificate_sync_))},
      server_{loop_.executor(), clock_,
              server_options(options_, certificate_sync_, refusals_,
                             [this](const std::string& peer) {
                                 if (service_) service_->on_closed(peer);
                             }),
              [this](net::ServerRequest request) { return answer(std::move(request)); }} {}

int Daemon::run() {
    // Bound before --init makes a database, so that a port in use leaves nothing behind; nobody is answered before loop_.run().
    if (const auto listening = listen(); !listening) {
        const bool wrong_files = listening.error().code == ErrorCode::kInvalidArgument;
        return complain(listening.error(), wrong_files ? kExitUsage : kExitFailed);
    }
    options_.data_directory = database_directory(options_.data_directory);
    certificate_sync_.load({&files_, options_.data_directory});
    if (options_.bootstrap && !holds_database(options_.data_directory)) {
        SystemRandom random;
        bootstrap_.emplace(clock_, *http_, options_.cluster, options_.node_id, std::to_string(random.next()));
        background_.spawn("bootstrap", bootstrap());
    } else if (options_.start == Start::kRejoin) {
        rejoining_.emplace(clock_, *http_, options_.cluster, options_.node_id, options_.replace_without_majority);
        if (std::error_code error; std::filesystem::exists(options_.data_directory + "/protection.sqlite", error)) {
            return complain(failure(ErrorCode::kRefused, options_.data_directory +
                                                             " contains a database: move it away before --rejoin, or start "
                                                             "without --rejoin to keep using it"),
                            kExitUsage);
        }
        background_.spawn("rejoin", rejoin());
    } else if (const auto started = start(std::nullopt); !started) {
        return complain_of_start(started.error());
    }
    certificate_sync_.start(background_, options_.cluster, options_.node_id);
    main_.spawn("live", live());
    loop_.run();
    if (membership_) membership_->note_alive();
    if (store_) store_->stop();
    log_info("Stopped");
    return exit_code_.value_or(kExitFailed);
}

Result<void> Daemon::listen() {
    HOLDFAST_TRY(server_.listen(options_.listen.address, options_.listen.port));
    if (!options_.metrics_listen) return success();
    metrics_server_.emplace(loop_.executor(), clock_, net::small_body_options(),
                            net::guard_loopback(*options_.metrics_listen, [this](net::ServerRequest request) {
                                return answer_metrics(std::move(request));
                            }));
    return metrics_server_->listen(options_.metrics_listen->address, options_.metrics_listen->port);
}

Result<void> Daemon::start(std::optional<protection::RejoinPlan> plan) {
    if (options_.start == Start::kInit) plan = new_database_plan(options_.cluster.chain, clock_.now());
    StoreOptions store;
    store.directory = options_.data_directory;
    store.identity = identity();
    if (rejoining_ && rejoining_->before() && in_force(protection::Rule::kRejoinAfterChange)) {
        store.identity.before = rejoining_->before();
    }
    store.start = plan ? Start::kRejoin : options_.start;
    store.rejoin = std::move(plan);
    store.change_cluster = options_.change_cluster;
    store.settings = {options_.cluster.mode, options_.cluster.refuse_unknown_validators};
    // Often enough that it is never an epoch old while the process lives, also on a chain with short ones.
    const auto slots = static_cast<std::int64_t>(options_.cluster.chain.slots_per_epoch);
    store.alive_every = std::min(store.alive_every, slots * options_.cluster.chain.slot_duration / 8);
    store.clock = &clock_;
    store.wake_writer = current_environment().disk_writer(loop_.executor(), [this] { store_->write_pending(); });
    store.waits_for_disk = !store.wake_writer;
    store.on_decided = watch_decisions(metrics_, clock_);
    HOLDFAST_TRY(StoredDisputes disputes, load_disputes(options_.data_directory));
    HOLDFAST_TRY(StoredHalts halts, load_halts(options_.data_directory));
    HOLDFAST_TRY(store_, Store::open(std::move(store), loop_.executor()));
    HOLDFAST_TRY(add_copied_halts(halts, copied_halts_));
    if (const auto noted = note_database(options_.data_directory); !noted) log_warn("{}", noted.error().message);
    membership_.emplace(identity(), *store_, clock_);
    SplitStateStore split_states;
    split_states.load({&files_, options_.data_directory});
    MessageStore messages;
    messages.load({&files_, options_.data_directory});
    service_.emplace(Service::Parts{*store_, *membership_, clock_, workers_, metrics_, refusals_, certificates_,
                                    options_.tls.has_value(), [this](const std::string& name) { peers_->called_by(name); },
                                    std::move(disputes), std::move(halts), [this] { return certificate_sync_.tag(); },
                                    std::move(messages), std::move(split_states)});
    peers_.emplace(
        Peers::Parts{clock_, *http_, *membership_, refusals_, metrics_,
                     [this](const std::string& url, const std::string& tag) { certificate_sync_.on_tag(url, tag); }});
    following_.emplace(MembershipSync::Dependencies{clock_, *http_, *membership_, *store_});
    add_store_metrics(metrics_, *store_, *membership_);
    serve();
    return success();
}

void Daemon::serve() {
    peers_->start(background_);
    following_->start(background_);
    background_.spawn("maintenance", maintain());
    background_.spawn("state files", files_.watch(options_.data_directory, kProtectorDiskTestInterval));
    background_.spawn("database files", watch_files(DatabaseFiles{options_.data_directory}));
    background_.spawn("certificates", certificates_.run(clock_));
    background_.spawn("reload", reload_on_signal());
    announce();
}

void Daemon::announce() {
    const StoreCounts counts = store_->counts();
    print_format("listening on %s\n", net::Endpoint{options_.listen.address, server_.port()}.text().c_str());
    if (metrics_server_) {
        print_format("metrics on %s\n",
                     net::Endpoint{options_.metrics_listen->address, metrics_server_->port()}.text().c_str());
    }
    log_info(
        "Protector {} of cluster {} (quorum {} of {}), {}: {} validators recorded, highest target epoch {}, "
        "highest block slot {}",
        options_.node_id, options_.cluster.name, options_.cluster.quorum, options_.cluster.members.size(), membership_->state(),
        counts.validators, counts.highest_target, counts.highest_slot);
    notify_ready();
    membership_->announce();
}

void Daemon::end(int code) {
    cancel_self_restart();
    if (!exit_code_) exit_code_ = code;
    ended_.notify_all();
}

Task<void> Daemon::live() {
    main_.spawn("signal", wait_for_signal());
    while (!exit_code_) co_await ended_.wait();
    notify_stopping();
    limit_exit_time(kProtectorExitTime, kExitFailed);
    background_.cancel();
    stop_signal_.cancel();
    reload_signal_.cancel();
    const SteadyTime deadline = clock_.steady() + kStopTime;
    if (metrics_server_) co_await metrics_server_->stop(deadline);
    co_await server_.stop(deadline);
    if (exit_code_ == kExitDone && membership_ && options_.cluster.members.size() > 1) {
        std::string program = protection::common_name(protection::Role::kMember, options_.node_id);
        protection::Cluster cluster = membership_->cluster();
        co_await protection::announce_shutdown(clock_, *http_, std::move(cluster), std::move(program));
    }
    co_await background_.join();
    co_await files_.finish(clock_.steady() + kStopTime);
}

Task<void> Daemon::wait_for_signal() {
    co_await stop_signal_.wait();
    end(kExitDone);
}

Task<void> Daemon::bootstrap() {
    using Step = BootstrapDecision::Step;
    const BootstrapDecision decision = co_await bootstrap_->run(options_.data_directory);
    if (decision.step == Step::kRejoin) {
        log_warn("Rejoining: {}", decision.reason);
        rejoining_.emplace(clock_, *http_, options_.cluster, options_.node_id);
        co_await rejoin();
        co_return;
    }
    std::optional<protection::RejoinPlan> plan;
    if (decision.step == Step::kCreate) {
        plan = new_cluster_plan(options_.cluster.chain, clock_.now());
        log_warn(
            "Creating an empty slashing-protection database in {}: {}. If this cluster has signed before, its data is lost: "
            "stop the validator clients and import a backup",
            options_.data_directory, decision.reason);
    }
    const auto started = start(std::move(plan));
    if (!started) end(complain_of_start(started.error()));
}

Task<void> Daemon::rejoin() {
    co_await rejoining_->wait_for_requests_in_flight();
    auto plan = co_await rejoining_->run();
    if (!plan) {
        // Of several members it is a clock that is wrong, and may soon be set.
        end(complain(plan.error(), options_.cluster.members.size() == 1 ? kExitUsage : kExitFailed));
        co_return;
    }
    copied_halts_ = co_await copy_halts(clock_, *http_, options_.cluster, options_.node_id);
    log_warn("Protector rejoined with the records of {} validators; it approves only above target epoch {} and block slot {}",
             plan.value().entries.size(), plan.value().floor.target.value, plan.value().floor.slot.value);
    const auto started = start(std::move(plan.value()));
    if (!started) end(complain_of_start(started.error()));
}

Task<void> Daemon::maintain() {
    std::string state = membership_->state();
    protection::Tenure tenure = store_->facts().tenure;
    for (;;) {
        co_await membership_->maintain();
        co_await sleep_until(clock_, next_aligned_tick(clock_.steady(), kMaintenancePause));
        notify_watchdog();
        const protection::Tenure tenure_now = store_->facts().tenure;
        if (tenure_now != tenure) log_info("Now in force: {}", describe(tenure_now));
        tenure = tenure_now;
        if (membership_->state() == state) continue;
        state = membership_->state();
        if (state == "stalled") {
            log_error("Protector is now stalled: {}", membership_->detail());
        } else {
            log_info("Protector is now {}", state);
        }
        membership_->announce();
    }
}

// On another thread, because stat() can block on a network file system. maintain() logs the change of state.
Task<void> Daemon::watch_files(DatabaseFiles files) {
    for (;;) {
        co_await sleep_until(clock_, next_aligned_tick(clock_.steady(), kMaintenancePause));
        auto work = [files] { return files.find_lost(); };
        const std::string lost = co_await files_.reader().run(std::move(work));
        membership_->set_lost_file(lost);
    }
}

Task<void> Daemon::reload_on_signal() {
    for (;;) {
        co_await reload_signal_.wait();
        certificates_.renew(clock_.now());
    }
}

std::string Daemon::waiting_detail() const { return rejoining_ ? rejoining_->detail() : bootstrap_->detail(); }

// A new cluster is ready at once: all its members have the same floor, and they accept imports meanwhile.
net::HttpResponse Daemon::readiness() const {
    if (!service_)
        return net::make_response(503, "text/plain",
                                  protection::state_message(protection::kStateStarting, waiting_detail()) + "\n");
    const std::string state = membership_->state();
    const std::string detail = membership_->detail();
    const bool ready = state == "voting" || (state == "rejoining" && membership_->waits_as_new());
    const std::string text = (ready ? "ready" : state) + (detail.empty() ? "" : ": " + detail);
    return net::make_response(ready ? 200 : 503, "text/plain", text + "\n");
}

DiskFault Daemon::disk_fault() const {
    // Files that were deleted or moved are no fault of the disk.
    if (!membership_ || membership_->has_lost_file()) return DiskFault::kNone;
    if (const DiskFault tested = files_.state().fault; tested != DiskFault::kNone) return tested;
    const bool is_stalled = store_->busy_for() > StateFiles::kOverdueAfter || membership_->state() == protection::kStateStalled;
    return is_stalled ? DiskFault::kSlow : DiskFault::kNone;
}

page::Content Daemon::make_page() const {
    if (!service_) return starting_page(options_.node_id, waiting_detail());
    return protector_page({service_->status(), service_->heard(), peers_->seen(), options_.cluster.quorum, clock_.now()});
}

// Written by `holdfast setup renew`. It has no secrets, and its readers verify every certificate.
Task<net::Reply> Daemon::published_certificates() {
    auto read =
        [file = std::filesystem::path{options_.tls.value_or(net::TlsFiles{}).ca_file}.replace_filename("certificates.pem")] {
            constexpr std::size_t kPublishedBytesMax = 1U << 20U;
            const Result<std::string> text = read_file(file.string(), kPublishedBytesMax);
            return text ? text.value() : std::string{};
        };
    const std::string text = co_await files_.reader().run(std::move(read));
    if (text.empty()) co_return net::make_error(404, "no renewed certificates are published here");
    co_return net::make_response(200, "application/x-pem-file", text);
}

Task<net::Reply> Daemon::answer(net::ServerRequest request) {
    if (request.path == "/") co_return page_.answer(request);
    if (request.path == "/certificates.pem" && options_.tls) co_return co_await published_certificates();
    if (request.path == protection::kPeerCertificatesPath && options_.tls) co_return certificate_sync_.respond(request);
    if (request.path == protection::kLinksPath && options_.tls)
        co_return co_await protection::respond_with_links(clock_, *options_.tls, options_.cluster, std::move(request));
    const bool has_database = service_.has_value();
    const net::Headers headers = bootstrap_ && request.path == "/v1/status" ? request.message.headers : net::Headers{};
    net::Reply reply;
    if (has_database) {
        reply = co_await service_->answer(std::move(request));
    } else {
        reply = net::make_error(503, protection::state_message(protection::kStateStarting, waiting_detail()));
    }
    auto* response = std::get_if<net::HttpResponse>(&reply);
    if (bootstrap_ && response != nullptr) bootstrap_->annotate(headers, has_database, *response);
    if (const DiskFault fault = disk_fault(); fault != DiskFault::kNone && response != nullptr)
        response->headers.push_back({std::string{protection::kDiskHeader}, std::string{protection::disk_header_value(fault)}});
    co_return reply;
}

Task<net::Reply> Daemon::answer_metrics(net::ServerRequest request) {
    if (request.path == "/") co_return page_.answer(request);
    if (request.path == "/livez") co_return net::make_response(200, "text/plain", "ok\n");
    if (request.path == "/readyz") co_return readiness();
    if (!service_ && request.path == "/metrics")
        co_return net::make_response(200, "text/plain; version=0.0.4", metrics_.render());
    if (!service_) co_return net::make_error(503, protection::state_message(protection::kStateStarting, waiting_detail()));
    net::Reply reply = co_await service_->answer_metrics(std::move(request));
    co_return reply;
}

}  // namespace holdfast::protector

#include "cli/run/run_command.hpp"

#include <csignal>
#include <filesystem>
#include <memory>
#include <optional>
#include <utility>

#include "cli/new_address.hpp"
#include "cli/protection/history.hpp"
#include "cli/run/environment.hpp"
#include "cli/run/installation.hpp"
#include "cli/run/node_wait.hpp"
#include "cli/run/supervisor.hpp"
#include "cli/setup/one_machine.hpp"
#include "shared/base/event_loop.hpp"
#include "shared/base/log.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/program.hpp"
#include "shared/base/service_process.hpp"
#include "shared/base/systemd.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/text.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/net/endpoint.hpp"
#include "shared/net/http_server.hpp"
#include "shared/net/listener_limits.hpp"
#include "shared/net/loopback_guard.hpp"
#include "shared/protection/admin/own_files.hpp"

namespace holdfast::cli {

namespace {

constexpr Duration kDatabasePause = std::chrono::milliseconds{50};
constexpr Duration kImportTimeout = std::chrono::minutes{5};
constexpr Duration kImportRetry = std::chrono::minutes{5};

int exit_code_of(const Error& error) {
    const bool lasting =
        error.code == ErrorCode::kRefused || error.code == ErrorCode::kInvalidArgument || error.code == ErrorCode::kMalformed;
    return lasting ? kExitUsage : kExitFailed;
}

class RunSignals : public SignalWait {
public:
    explicit RunSignals(const Executor& executor) : SignalWait{executor, {SIGTERM, SIGINT, SIGHUP, SIGCHLD}} {}
};

class SingleService {
public:
    SingleService(EventLoop& loop, RunSignals& signals, const RunOptions& options, RunInstallation& installation,
                  const instance::Settings& settings)
        : loop_{loop}, signals_{signals}, options_{options}, installation_{installation}, settings_{settings} {}

    int run();

private:
    EventLoop& loop_;
    RunSignals& signals_;
    const RunOptions& options_;
    RunInstallation& installation_;
    const instance::Settings& settings_;
    Clock& clock_{loop_.clock()};
    Supervisor supervisor_{loop_.executor(), clock_, options_.layout, [this](int code) { end(code); }};
    std::string step_{"starting"};
    // Serves the primary's probes until the primary does.
    net::HttpServer probes_{
        loop_.executor(), clock_, net::small_body_options(),
        net::guard_loopback(net::parse_endpoint(settings_.listen).value(),
                            [this](const net::ServerRequest& request) { return answer_probe(request.path); })};
    bool primary_started_{false};
    std::optional<int> exit_code_;
    Notifier ended_;
    TaskGroup starting_{loop_.executor()};
    TaskGroup main_{loop_.executor()};

    void end(int code);
    Task<void> live();
    Task<void> handle_signals();
    Task<void> start();
    Task<Result<void>> start_programs();
    void start_protector(bool alone);
    void start_primary();
    [[nodiscard]] Result<std::optional<History>> new_history(const protection::ChainIdentity& chain) const;
    Task<Result<void>> import(protection::Cluster cluster, History history);
    Task<net::Reply> answer_probe(std::string path);
};

std::string digest_of(const History& history) { return to_hex(ethereum::sha256(octets_of(history.text))); }

int SingleService::run() {
    main_.spawn("signals", handle_signals());
    main_.spawn("life", live());
    loop_.finish(main_);
    return exit_code_.value_or(kExitFailed);
}

void SingleService::end(int code) {
    if (!exit_code_) exit_code_ = code;
    ended_.notify_all();
}

Task<void> SingleService::live() {
    starting_.spawn("start", start());
    while (!exit_code_) co_await ended_.wait();
    notify_stopping();
    starting_.cancel();
    co_await starting_.join();
    co_await probes_.stop(clock_.steady());
    const bool clean = co_await supervisor_.stop();
    if (!clean && exit_code_ == kExitDone) exit_code_ = kExitFailed;
    main_.cancel();
}

Task<void> SingleService::handle_signals() {
    for (;;) {
        const int signal = co_await signals_.wait();
        if (signal == SIGCHLD) {
            supervisor_.reap();
        } else if (signal == SIGHUP) {
            supervisor_.forward(SIGHUP);
        } else if (exit_code_) {
            supervisor_.hurry();
        } else {
            end(kExitDone);
        }
    }
}

Task<void> SingleService::start() {
    const Result<void> started = co_await start_programs();
    if (started) co_return;
    report_error(kRunProgram, started.error().message);
    end(exit_code_of(started.error()));
}

Task<Result<void>> SingleService::start_programs() {
    HOLDFAST_CO_TRY(const net::Endpoint listen, net::parse_endpoint(settings_.listen));
    HOLDFAST_CO_TRY(const std::optional<protection::Cluster> known, installation_.cluster());
    // The address may come later. The primary reports that, and is restarted until it can listen.
    if (const auto listening = probes_.listen(listen.address, listen.port); !listening && !known) co_return listening.error();
    Result<protection::ChainIdentity> chain = known ? known->chain : protection::ChainIdentity{};
    if (!known) {
        supervisor_.mark_new_installation();
        step_ = "waiting for a beacon node";
        log_info("No installation found in {}; creating one", options_.layout.root.string());
        chain = co_await wait_for_chain(settings_, clock_);
        if (!chain) co_return chain.error();
        if (const Result<Address> address = signing::parse_fee_recipient(settings_.fee_recipient)) {
            HOLDFAST_CO_TRY(check_new_addresses("fee-recipient", {address.value()},
                                                ethereum::find_public_network(chain.value().genesis_validators_root),
                                                settings_.allow_unsafe_address));
        }
    }
    HOLDFAST_CO_TRY(installation_.check_database());
    HOLDFAST_CO_TRY(std::optional<History> history, new_history(chain.value()));
    HOLDFAST_CO_TRY(protection::Cluster cluster, installation_.prepare_protector(chain.value()));
    step_ = "waiting for the protector";
    const bool alone = cluster.members.size() == 1;
    start_protector(alone);
    // The other protectors can approve while this one rejoins.
    while (alone && !installation_.has_database()) co_await sleep_for(clock_, kDatabasePause);
    if (history) {
        step_ = "importing slashing-protection data";
        const Result<void> imported = co_await import(std::move(cluster), std::move(*history));
        HOLDFAST_CO_TRY(imported);
    }
    HOLDFAST_CO_TRY(installation_.prepare_primary());
    co_await probes_.stop(clock_.steady());
    start_primary();
    notify_ready();
    co_return success();
}

// Once a cluster of one has had a database, a restart must not create another.
void SingleService::start_protector(bool alone) {
    supervisor_.start("protector", [this, alone] {
        std::vector<std::string> flags;
        for (const char* name : {"log-level", "log-format"}) {
            const std::string value = option_text(options_.primary, name);
            if (!value.empty()) flags.push_back(std::string{"--"} + name + "=" + value);
        }
        if (!alone || !primary_started_) flags.emplace_back("--bootstrap");
        return flags;
    });
}

void SingleService::start_primary() {
    primary_started_ = true;
    supervisor_.start("primary", [this] {
        std::vector<std::string> flags{"--require-history"};
        if (options_.new_validators) flags.emplace_back("--new-validators");
        if (!options_.last_signed_epoch.empty()) flags.push_back("--last-signed-epoch=" + options_.last_signed_epoch);
        return flags;
    });
}

// Empty if there is no file, or if it was already imported. An imported file never prevents a start.
Result<std::optional<History>> SingleService::new_history(const protection::ChainIdentity& chain) const {
    if (options_.history.empty()) return std::optional<History>{};
    const std::string imported = installation_.imported_history();
    std::error_code error;
    if (!imported.empty() && !std::filesystem::exists(options_.history, error)) {
        log_warn("The slashing-protection file {} does not exist; continuing with the data that was imported earlier",
                 options_.history);
        return std::optional<History>{};
    }
    Result<History> history = read_history(options_.history, chain);
    if (!history) return failure(ErrorCode::kInvalidArgument, "slashing-protection-file: " + history.error().message);
    if (digest_of(history.value()) == imported) return std::optional<History>{};
    const auto findings = protection::check_import({}, history.value().entries, {}, chain, clock_.now());
    const Problems future = describe_future(findings);
    if (findings.far_future()) {
        return failure(ErrorCode::kRefused,
                       "slashing-protection-file: " + future.front() + "; " + future.back() + ". Nothing was imported");
    }
    for (const std::string& warning : future) log_warn("Slashing-protection file: {}", warning);
    return std::optional{std::move(history).value()};
}

Task<Result<void>> SingleService::import(protection::Cluster cluster, History history) {
    net::HttpClientOptions tls;
    tls.tls = protection::own_files(options_.layout.cluster_file().string(), kFirstOperator, {});
    const std::unique_ptr<net::HttpClient> http = net::make_http_client(loop_.executor(), clock_, std::move(tls));
    protection::AdminClient client{clock_, *http, cluster};
    auto call = protection::import_call(history.text);
    protection::CallOptions how{.timeout = kImportTimeout, .retry_for = kImportRetry, .quorum_suffices = true};
    const auto replies = co_await client.send(std::move(call), std::move(how));
    HOLDFAST_CO_TRY(protection::require_ok(replies, cluster.quorum, "have imported " + options_.history));
    log_info("Imported the slashing-protection data of {} from {}", count_text(history.entries.size(), "validator"),
             options_.history);
    co_return installation_.note_imported(digest_of(history));
}

Task<net::Reply> SingleService::answer_probe(std::string path) {
    if (path == "/livez") co_return net::make_response(200, "text/plain", "ok\n");
    co_return net::make_response(503, "text/plain", "starting: " + step_ + "\n");
}

int run_installation(EventLoop& loop, RunSignals& signals, const RunOptions& options) {
    Result<RunInstallation> installation = RunInstallation::open(options);
    if (!installation) {
        report_error(kRunProgram, installation.error().message);
        return exit_code_of(installation.error());
    }
    instance::Settings settings{instance::Part::kPrimary};
    const Problems problems = installation.value().check_options(settings);
    if (!problems.empty()) return complain(kRunProgram, problems);
    return SingleService{loop, signals, options, installation.value(), settings}.run();
}

}  // namespace

int run_single_service(const Words& words) {
    EventLoop loop;
    // Install the handlers first: PID 1 never receives a signal for which it has no handler.
    RunSignals signals{loop.executor()};
    RunOptions options;
    if (const auto early = read_run_options(words, process_environment(), options)) return *early;
    init_logging(options.log_level);
    begin_service();
    for (const std::string& name : options.unknown_variables)
        log_warn("Ignoring the environment variable {}: no such option", name);
    const int code = run_installation(loop, signals, options);
    const std::string advice = code == kExitDone ? "" : ownership_advice(options.layout);
    if (!advice.empty()) report_error(kRunProgram, advice);
    return code;
}

}  // namespace holdfast::cli

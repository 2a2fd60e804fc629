#include "stakewise/relayer/program.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/log.hpp"
#include "shared/base/output.hpp"
#include "shared/base/parallel.hpp"
#include "shared/base/resource_limits.hpp"
#include "shared/base/systemd.hpp"
#include "shared/base/text.hpp"
#include "shared/net/listener_limits.hpp"
#include "shared/net/loopback_guard.hpp"
#include "stakewise/relayer/account_keystore.hpp"
#include "stakewise/relayer/shares.hpp"
#include "stakewise/relayer/status_page.hpp"

namespace holdfast::relayer {

namespace {

constexpr Duration kStopTime = std::chrono::seconds{2};
constexpr Duration kFirstVaultRetry = std::chrono::milliseconds{250};
constexpr std::size_t kKeystoreMax = 100'000;
constexpr std::size_t kBodyMax = 16U << 20U;

// Without a client CA, only the server certificate can expire.
std::optional<net::TlsFiles> watched(const Options& options) {
    std::optional<net::TlsFiles> files = options.server_tls;
    if (files && files->ca_file.empty()) files->ca_file = files->certificate_file;
    return files;
}

net::HttpResponse json(int status, const Json::Value& value) {
    return net::make_response(status, "application/json", json_line(value));
}

std::vector<StoredShare> valid_shares(const std::vector<StoredShare>& stored, const Registry& registry,
                                      const stakewise::Network& network) {
    std::vector<std::uint8_t> valid(stored.size());
    parallel_for(stored.size(), usable_cpus(), [&](std::size_t i) {
        const Validator* validator = registry.find(stored[i].key);
        valid[i] = validator != nullptr && is_still_valid(stored[i], validator->known, network) ? 1 : 0;
    });
    std::vector<StoredShare> kept;
    for (std::size_t i = 0; i < stored.size(); ++i) {
        if (valid[i] != 0) kept.push_back(stored[i]);
    }
    if (kept.size() < stored.size())
        log_info("Ignoring {} stored partial signatures of other key shares", stored.size() - kept.size());
    return kept;
}

}  // namespace

Program::Program(Options options)
    : options_{std::move(options)},
      workers_{options_.threads()},
      registry_{options_.validators},
      http_{net::make_http_client(loop_.executor(), clock_, stakewise::beacon_client_options())},
      certificates_{watched(options_), metrics_, "holdfast_relayer", [this] { return reload_tls(); }} {
    for (const KnownValidator& one : options_.validators) {
        vaults_.try_emplace(one.vault);
        for (const ethereum::PublicKeyShare& share : one.shares) reports_.add_node({one.cluster, share.index});
    }
}

int Program::run() {
    return life_.run({.begin = [this] { return begin(); },
                      .close = [this] { return close(); },
                      .on_stop =
                          [this] {
                              if (service_) service_->stop();
                          },
                      .stays = !options_.check});
}

Task<Result<void>> Program::begin() {
    background_.spawn("reload", reload_on_signal());
    HOLDFAST_CO_TRY(open_manager());
    if (options_.check) {
        const Result<void> checked = co_await check();
        co_return checked;
    }
    StoredChain stored;
    HOLDFAST_CO_TRY(load_state(stored));
    make_chain(stored);
    HOLDFAST_CO_TRY(open_servers());
    background_.spawn("certificates", certificates_.run(clock_));
    background_.spawn("signatures", service_->work());
    background_.spawn("chain", service_->follow());
    background_.spawn("beacon nodes", service_->watch_beacon());
    background_.spawn("vaults", watch_vaults());
    notify_ready();
    co_return success();
}

Result<void> Program::open_manager() {
    HOLDFAST_TRY(const std::string keystore, read_text_file(options_.manager_key, kKeystoreMax));
    HOLDFAST_TRY(std::string password, read_password_file(options_.manager_password_file, kKeystoreMax));
    password.resize(password.find_last_not_of("\r\n") + 1);
    Result<signing::Secret> secret = decrypt_account(keystore, password);
    if (!secret) {
        secret.error().message += password_encoding_advice(password);
        return with_context(options_.manager_key, secret.error());
    }
    manager_.emplace(std::move(secret).value());
    log_info("Signing as the validators manager {}", to_hex(manager_->address()));
    return success();
}

Result<void> Program::load_state(StoredChain& chain) {
    Result<Store> opened = Store::open(options_.data_dir, options_.network->name);
    if (!opened) return opened.error();
    store_.emplace(std::move(opened).value());
    HOLDFAST_TRY(chain, store_->read_chain());
    const std::set<PublicKey> deposited{chain.deposited.begin(), chain.deposited.end()};
    registry_.set_deposited(deposited);
    HOLDFAST_TRY(const auto sets, store_->read_sets());
    for (const StoredSet& set : sets) {
        // A cluster lock takes precedence.
        const Validator* one = registry_.find(set.key);
        if (one == nullptr || !one->known.shares.empty()) continue;
        registry_.set_public_shares(set.key, set.shares);
        for (const ethereum::PublicKeyShare& share : set.shares) reports_.add_node({one->known.cluster, share.index});
    }
    HOLDFAST_TRY(const auto requests, store_->read_requests());
    for (const StoredRequest& one : requests) {
        registry_.restore(one.key, one.requested);
        registry_.set_stored(one.key, one.requested);
    }
    HOLDFAST_TRY(const auto stored, store_->read_shares(clock_.now() - kShareRetention));
    const std::vector<StoredShare> shares = valid_shares(stored, registry_, *options_.network);
    for (const StoredShare& one : shares) {
        if (one.exit) {
            registry_.add_exit(one.key, *one.exit, one.share, one.when);
        } else {
            registry_.add_deposit(one.key, one.deposit, one.share, one.when);
        }
    }
    registry_.expire(clock_.now());
    log_info("Loaded {} validators, {} with a deposit, and {} stored partial signatures", registry_.validators().size(),
             deposited.size(), shares.size());
    return success();
}

void Program::make_chain(const StoredChain& stored) {
    ChainDependencies deps{*options_.network,
                           *http_,
                           clock_,
                           workers_,
                           options_.execution_nodes,
                           options_.beacon_nodes,
                           options_.gateways,
                           options_.oracles_checkpoint};
    for (const KnownValidator& one : options_.validators) deps.keys.push_back(one.key);
    if (store_) {  // not with --check
        deps.save = [this](StoredChain chain) {
            return disk_.run([&store = *store_, chain = std::move(chain)] { return store.save_chain(chain); });
        };
    }
    deps.on_failure = [this](std::string_view what) { reports_.on_node_error(what); };
    chain_.emplace(std::move(deps), stored);
}

Result<void> Program::open_servers() {
    service_.emplace(ServiceDependencies{loop_.executor(), clock_, *options_.network, workers_, disk_, *store_, registry_,
                                         *chain_, *manager_, reports_, options_.operator_access, options_.reveal_exits});
    add_metrics();
    if (options_.metrics_listen) {
        page_.emplace(clock_, [this] { return status_page(snapshot(), registry_, reports_, clock_.now()); });
        health_server_.emplace(loop_.executor(), clock_, net::small_body_options(),
                               net::guard_loopback(*options_.metrics_listen, [this](net::ServerRequest request) {
                                   return handle_health(std::move(request));
                               }));
        HOLDFAST_TRY(health_server_->listen(options_.metrics_listen->address, options_.metrics_listen->port));
        print_format("health on %s\n", net::Endpoint{options_.metrics_listen->address, health_server_->port()}.text().c_str());
    }
    HOLDFAST_TRY(open_operator_server());
    net::HttpServerOptions server;
    server.tls = options_.server_tls;
    server.body_bytes_max = kBodyMax;
    server_.emplace(loop_.executor(), clock_, std::move(server),
                    [this](net::ServerRequest request) { return handle(std::move(request), Listener::kSidecars); });
    HOLDFAST_TRY(server_->listen(options_.listen.address, options_.listen.port));
    const std::string where = net::Endpoint{options_.listen.address, server_->port()}.text();
    print_format("listening on %s\n", where.c_str());
    log_info("Serving the sidecars{} at {}", options_.operator_access.secret.empty() ? "" : " and the operator", where);
    if (!options_.listen.is_loopback() && !options_.server_tls)
        log_warn("{} has no TLS: anyone who sees its traffic can combine the partial signatures and exit a validator", where);
    return success();
}

Result<void> Program::open_operator_server() {
    if (!options_.operator_listen) return success();
    const net::Endpoint& endpoint = *options_.operator_listen;
    net::HttpServerOptions server;
    if (!endpoint.is_loopback()) server.tls = options_.server_tls;
    server.body_bytes_max = kBodyMax;
    const char* scheme = server.tls ? "https" : "http";
    operator_server_.emplace(loop_.executor(), clock_, std::move(server),
                             [this](net::ServerRequest request) { return handle(std::move(request), Listener::kOperator); });
    const Result<void> listening = operator_server_->listen(endpoint.address, endpoint.port);
    if (!listening) return with_context("operator-listen", listening.error());
    const std::string where = net::Endpoint{endpoint.address, operator_server_->port()}.text();
    print_format("operator calls on %s\n", where.c_str());
    log_info("Serving the operator at {}://{}: use it as RELAYER_ENDPOINT", scheme, where);
    if (options_.operator_access.secret.empty() && !endpoint.is_loopback())
        log_warn("{} has no token: anyone who reaches it can move the vault's stake", where);
    return success();
}

Result<void> Program::reload_tls() {
    if (operator_server_) {
        HOLDFAST_TRY(operator_server_->reload_tls());
    }
    return server_ ? server_->reload_tls() : Result<void>{success()};
}

Task<bool> Program::check_vaults() {
    bool complete = true;
    for (auto& entry : vaults_) {
        VaultCheck& vault = entry.second;
        const Result<void> checked = co_await check_vault(entry.first, vault);
        if (!vault.unverified.empty()) vault.unverified = checked ? "" : checked.error().message;
        complete = complete && vault.unverified.empty();
    }
    co_return complete;
}

Task<Result<void>> Program::check_vault(Address vault, VaultCheck& check) {
    const Result<Address> manager = co_await chain_->manager_of(vault);
    if (!manager) {
        if (manager.error().code != ErrorCode::kNotFound) co_return manager.error();
        if (check.not_a_vault.empty()) log_info("{}; its validators are not registered", manager.error().message);
        check.not_a_vault = manager.error().message;
        co_return success();
    }
    check.not_a_vault.clear();
    std::string problem;
    if (manager.value() != manager_->address()) {
        problem = "the vault " + to_hex(vault) + " has the validators manager " + to_hex(manager.value()) +
                  ", not this relayer's " + to_hex(manager_->address()) + ": its admin can set that in StakeWise's interface";
        if (problem != check.manager && !options_.check) log_warn("{}", problem);
    }
    check.manager = std::move(problem);
    if (check.fee_recipients) co_return success();
    const Result<Address> escrow = co_await chain_->escrow_of(vault);
    if (!escrow) co_return with_context("cannot read the MEV escrow", escrow.error());
    check.fee_recipients = compare_fee_recipients(vault, escrow.value());
    co_return success();
}

std::string Program::compare_fee_recipients(const Address& vault, const Address& escrow) {
    std::vector<PublicKey> keys;
    for (const KnownValidator& one : options_.validators) {
        if (one.vault == vault && one.fee_recipient && one.fee_recipient != escrow) keys.push_back(one.key);
    }
    metrics_
        .gauge("holdfast_relayer_wrong_fee_recipients", "Validators whose fee recipient is not their vault's MEV escrow",
               {{"vault", to_hex(vault)}})
        .set(static_cast<double>(keys.size()));
    if (keys.empty()) return {};
    std::string problem = "the vault " + to_hex(vault) + " must be paid at its MEV escrow " + to_hex(escrow) + ", but " +
                          count_text(keys.size(), "validator has", "validators have") + " another fee recipient, first " +
                          to_hex(keys.front()) +
                          ". Change it with `holdfast distributed fee-recipient`, put the resulting file beside this relayer's "
                          "lock too, and restart the relayer";
    if (!options_.check) log_error("{}", problem);
    return problem;
}

std::vector<std::string> Program::vault_problems() const {
    // A lock may also have validators of other owners.
    const bool has_vault = std::ranges::any_of(vaults_, [](const auto& entry) { return entry.second.not_a_vault.empty(); });
    std::vector<std::string> problems;
    for (const auto& [address, vault] : vaults_) {
        if (!vault.unverified.empty())
            problems.push_back("cannot check the vault " + to_hex(address) + ": " + vault.unverified);
        if (!has_vault) problems.push_back(vault.not_a_vault);
        if (!vault.manager.empty()) problems.push_back(vault.manager);
        if (vault.fee_recipients && !vault.fee_recipients->empty()) problems.push_back(*vault.fee_recipients);
    }
    return problems;
}

Task<void> Program::watch_vaults() {
    const Duration slot = options_.network->slot_duration;
    for (Duration retry = kFirstVaultRetry;; retry = std::min(2 * retry, slot)) {
        const bool complete = co_await check_vaults();
        const Duration pause = complete ? slot : retry;
        co_await sleep_for(clock_, pause);
    }
}

Task<Result<void>> Program::check() {
    make_chain({});
    std::vector<std::string> problems;
    std::string nodes = "execution nodes\n";
    const std::vector<stakewise::NodeCheck> execution_nodes = co_await chain_->execution().check_all();
    stakewise::describe_nodes(execution_nodes, nodes, problems);
    nodes += "beacon nodes\n";
    const std::vector<stakewise::NodeCheck> beacon_nodes = co_await chain_->beacon().check_all();
    stakewise::describe_nodes(beacon_nodes, nodes, problems);
    const Result<void> keys = co_await chain_->check_keys();
    if (!keys) problems.push_back(keys.error().message);
    Result<Chain::Head> head = co_await chain_->update();
    while (chain_->is_catching_up()) {
        log_info("{}", chain_->problem());
        head = co_await chain_->update();
    }
    if (!head) problems.push_back(head.error().message);
    if (head) {
        co_await chain_->renew_oracles();
        if (!chain_->oracles_problem().empty()) problems.push_back(chain_->oracles_problem());
        co_await check_vaults();
        const std::vector<std::string> of_vaults = vault_problems();
        problems.insert(problems.end(), of_vaults.begin(), of_vaults.end());
    }
    registry_.set_deposited(chain_->deposited());
    const Json::Value status = status_value(snapshot(), registry_, reports_, clock_.now());
    std::string text = "validators manager\n  " + to_hex(manager_->address()) + "\nvaults\n";
    for (const Json::Value& vault : status["vaults"]) {
        text += "  " + vault["vault"].asString() + "  " + vault["free"].asString() + " validators to register, " +
                vault["deposited"].asString() + " with a deposit\n";
    }
    text += nodes;
    if (head) text += "execution chain\n  block " + std::to_string(head.value().block) + "\n";
    if (chain_->oracles()) {
        text += "oracles\n  " + std::to_string(chain_->oracles()->threshold) + " of " +
                std::to_string(chain_->oracles()->keys.size()) + " can recover an exit signature\n";
    }
    print_text(text);
    if (problems.empty()) co_return success();
    std::string all = "the check failed:";
    for (const std::string& problem : problems) all += "\n" + problem;
    co_return failure(ErrorCode::kUnavailable, std::move(all));
}

Task<void> Program::reload_on_signal() {
    for (;;) {
        co_await reload_signal_.wait();
        certificates_.renew(clock_.now());
    }
}

Task<void> Program::close() {
    const SteadyTime deadline = clock_.steady() + kStopTime;
    if (server_) co_await server_->stop(deadline);
    if (operator_server_) co_await operator_server_->stop(deadline);
    background_.cancel();
    co_await background_.join();
    if (health_server_) co_await health_server_->stop(deadline);
}

StatusSnapshot Program::snapshot() const {
    StatusSnapshot snapshot;
    snapshot.network = std::string{options_.network->name};
    snapshot.manager = manager_->address();
    snapshot.stopping = life_.stopping();
    if (!chain_) return snapshot;
    snapshot.chain_problem = chain_->problem();
    if (chain_->block() > 0) snapshot.vault_problems = vault_problems();
    snapshot.oracles_problem = chain_->oracles_problem();
    snapshot.beacon_problem = chain_->beacon().problem();
    snapshot.overdue_registrations = reports_.overdue_registrations();
    snapshot.block = chain_->block();
    snapshot.oracles = chain_->oracles().get();
    return snapshot;
}

Task<net::Reply> Program::handle(net::ServerRequest request, Listener listener) {
    // For a load balancer in front of several relayers. It must keep passing on the signatures that a registration waits for.
    if (request.path == "/healthz") {
        StatusSnapshot now = snapshot();
        now.overdue_registrations.clear();
        co_return json(problems_of(now).empty() ? 200 : 503, health_value(now));
    }
    net::Reply reply = co_await service_->handle(std::move(request), listener);
    co_return reply;
}

Task<net::Reply> Program::handle_health(net::ServerRequest request) {
    if (request.path == "/metrics") co_return net::make_response(200, "text/plain; version=0.0.4", metrics_.render());
    if (request.path == "/livez") co_return net::make_response(200, "text/plain; charset=utf-8", "OK");
    if (request.path == "/healthz") co_return json(problems_of(snapshot()).empty() ? 200 : 503, health_value(snapshot()));
    if (request.path == "/status") co_return json(200, status_value(snapshot(), registry_, reports_, clock_.now()));
    if (request.path == "/" && page_) co_return page_->answer(request);
    co_return net::make_error(404, "this listener serves /, /healthz, /livez, /status and /metrics");
}

void Program::add_metrics() {
    metrics_.gauge("holdfast_info", "Holdfast version", {{"version", std::string{version()}}}).set(1);
    metrics_.before_render([this] {
        const StatusSnapshot now = snapshot();
        std::map<std::string, double> states{{"free", 0}, {"collecting", 0}, {"ready", 0}, {"deposited", 0}};
        for (const Validator& one : registry_.validators()) ++states[state_of(one, registry_, now.oracles)];
        for (const auto& [state, count] : states)
            metrics_.gauge("holdfast_relayer_validators", "Number of configured validators, by state", {{"state", state}})
                .set(count);
        metrics_.gauge("holdfast_relayer_ready", "1 if the relayer is ready").set(problems_of(now).empty() ? 1 : 0);
        metrics_.gauge("holdfast_relayer_block", "Number of the latest execution block that the relayer has read")
            .set(static_cast<double>(now.block));
        if (const WallTime confirmed = chain_->oracles_confirmed(); confirmed != WallTime{}) {
            metrics_
                .gauge("holdfast_relayer_oracle_config_age_seconds",
                       "Time since the oracle configuration in use was last known to be the newest")
                .set(to_ms(clock_.now() - confirmed) / 1000);
        }
        for (const auto& [node, report] : reports_.nodes()) {
            const std::string name = reports_.names().of(node);
            if (!name.empty()) {
                metrics_
                    .gauge("holdfast_relayer_node_info", "Configured name of each node",
                           {{"cluster", node.first}, {"node", std::to_string(node.second)}, {"name", name}})
                    .set(1);
            }
            if (report.seen == WallTime{}) continue;
            metrics_
                .gauge("holdfast_relayer_sidecar_seen_seconds", "Time since the node's sidecar last sent signatures",
                       {{"cluster", node.first}, {"node", std::to_string(node.second)}})
                .set(to_ms(clock_.now() - report.seen) / 1000);
        }
    });
}

}  // namespace holdfast::relayer

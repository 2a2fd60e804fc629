#include "stakewise/sidecar/program.hpp"

#include <json/value.h>

#include <algorithm>
#include <set>
#include <utility>

#include "shared/base/json_tree.hpp"
#include "shared/base/log.hpp"
#include "shared/base/log_lines.hpp"
#include "shared/base/output.hpp"
#include "shared/base/resource_limits.hpp"
#include "shared/base/systemd.hpp"
#include "shared/net/listener_limits.hpp"
#include "shared/net/loopback_guard.hpp"
#include "stakewise/sidecar/keys.hpp"

namespace holdfast::sidecar {

using stakewise::OwnShare;
using stakewise::RelayerTask;

namespace {

constexpr Duration kStopTime = std::chrono::seconds{2};
constexpr int kNotFound = 404;

net::HttpClientOptions client_options(const net::TlsFiles& tls) {
    net::HttpClientOptions options;
    options.tls = tls;
    return options;
}

}  // namespace

Program::Program(Options options)
    : options_{std::move(options)},
      workers_{usable_cpus()},
      relayer_client_{net::make_http_client(loop_.executor(), clock_, client_options(options_.relayer_tls))},
      node_client_{net::make_http_client(loop_.executor(), clock_, stakewise::beacon_client_options())} {}

int Program::run() {
    return life_.run({.begin = [this] { return begin(); },
                      .close = [this] { return close(); },
                      .on_stop = [this] { loading_.request_stop(); },
                      .stays = !options_.check});
}

Task<Result<void>> Program::begin() {
    const Result<void> loaded = co_await load();
    HOLDFAST_CO_TRY(loaded);
    deposits_ = std::make_unique<stakewise::DepositLookup>(stakewise::beacon_addresses(*node_client_, options_.beacon_nodes),
                                                           clock_, workers_, *options_.network);
    for (const std::string& url : options_.relayers) {
        relayers_.push_back(std::make_unique<RelayerTask>(
            url, RelayerTask::Dependencies{clock_, *relayer_client_, *signer_, *options_.network, shares_, *deposits_,
                                           options_.pause, options_.exits_only}));
    }
    const Result<void> checked = co_await check();
    if (options_.check) co_return checked;
    if (!checked) log_error_lines(checked.error().message);
    HOLDFAST_CO_TRY(open_health());
    for (const auto& relayer : relayers_) background_.spawn("relayer", relayer->run());
    background_.spawn("beacon nodes", deposits_->watch({shares_.front().validator->key}, {}));
    notify_ready();
    co_return success();
}

Task<Result<void>> Program::load() {
    notify_status("loading the key shares");
    auto signer = co_await open_signer(options_, clock_, workers_, loading_.get_token(), background_);
    if (!signer) co_return signer.error();
    signer_ = std::move(signer).value();
    std::vector<std::string> notes;
    shares_ = stakewise::find_own(options_.validators, signer_->keys(), notes);
    for (const std::string& note : notes) log_warn("{}", note);
    if (shares_.empty())
        co_return failure(
            ErrorCode::kInvalidArgument,
            "no loaded key is a share of a validator in the cluster lock; check that both belong to the same cluster");
    std::set<std::uint64_t> indexes;
    for (const OwnShare& share : shares_) indexes.insert(share.index);
    std::string text;
    for (const std::uint64_t index : indexes) text += (text.empty() ? "" : ", ") + std::to_string(index);
    node_ = "node " + text + " of " + shares_.front().validator->cluster;
    log_info("Loaded {} key shares of {}", shares_.size(), node_);
    co_return success();
}

Task<Result<void>> Program::check() {
    std::string problems;
    std::string text = "keys\n  " + std::to_string(shares_.size()) + " shares of " +
                       std::to_string(options_.validators.size()) + " validators\nrelayers\n";
    for (const auto& relayer : relayers_) {
        const Result<void> reachable = co_await relayer->check();
        text += "  " + relayer->report().url + "  " + (reachable ? "responds" : reachable.error().message) + "\n";
        if (!reachable) problems += "\nrelayer " + relayer->report().url + ": " + reachable.error().message;
    }
    text += "beacon nodes\n";
    std::vector<std::string> found;
    if (options_.check) {
        const std::vector<stakewise::NodeCheck> nodes = co_await deposits_->check_all();
        stakewise::describe_nodes(nodes, text, found);
    }
    std::set<PublicKey> keys{shares_.front().validator->key};
    const Result<stakewise::KeyStates> states = co_await deposits_->find(std::move(keys));
    if (!states) found.push_back(states.error().message);
    for (const std::string& problem : found) problems += "\n" + problem;
    if (options_.check) {
        print_text(text);
    }
    if (problems.empty()) co_return success();
    co_return failure(ErrorCode::kUnavailable, (options_.check ? "the check failed:" : "Not ready yet:") + problems);
}

Result<void> Program::open_health() {
    add_metrics();
    if (!options_.metrics_listen) return success();
    page_.emplace(clock_, [this] { return status_page(snapshot()); });
    health_server_.emplace(loop_.executor(), clock_, net::small_body_options(),
                           net::guard_loopback(*options_.metrics_listen, [this](net::ServerRequest request) {
                               return handle_health(std::move(request));
                           }));
    HOLDFAST_TRY(health_server_->listen(options_.metrics_listen->address, options_.metrics_listen->port));
    print_format("health on %s\n", net::Endpoint{options_.metrics_listen->address, health_server_->port()}.text().c_str());
    return success();
}

Task<void> Program::close() {
    background_.cancel();
    co_await background_.join();
    if (health_server_) co_await health_server_->stop(clock_.steady() + kStopTime);
}

StatusSnapshot Program::snapshot() const {
    StatusSnapshot snapshot{std::string{options_.network->name}, node_, life_.stopping(), shares_.size(),
                            options_.validators.size(),          {},    clock_.now()};
    for (const auto& relayer : relayers_) snapshot.relayers.push_back(relayer->report());
    if (deposits_) snapshot.beacon_problem = deposits_->problem();
    return snapshot;
}

Task<net::Reply> Program::handle_health(net::ServerRequest request) {
    if (request.path == "/metrics") co_return net::make_response(200, "text/plain; version=0.0.4", metrics_.render());
    if (request.path == "/livez") co_return net::make_response(200, "text/plain; charset=utf-8", "OK");
    if (request.path == "/" && page_) co_return page_->answer(request);
    const StatusSnapshot now = snapshot();
    const int status = request.path == "/healthz" && !problems_of(now).empty() ? 503 : 200;
    if (request.path == "/healthz" || request.path == "/status")
        co_return net::make_response(status, "application/json", json_line(status_value(now)));
    co_return net::make_error(kNotFound, "this listener serves /, /healthz, /livez, /status and /metrics");
}

void Program::add_metrics() {
    metrics_.gauge("holdfast_info", "Holdfast version", {{"version", std::string{version()}}}).set(1);
    metrics_.before_render([this] {
        metrics_.gauge("holdfast_sidecar_key_shares", "Number of loaded key shares").set(static_cast<double>(shares_.size()));
        for (const auto& relayer : relayers_) stakewise::write_metrics(metrics_, relayer->report(), clock_.now());
    });
}

}  // namespace holdfast::sidecar

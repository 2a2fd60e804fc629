#include "sidecar/program.hpp"

#include <json/value.h>

#include <algorithm>
#include <cstdio>
#include <thread>
#include <utility>

#include "shared/base/json_tree.hpp"
#include "shared/base/log.hpp"
#include "shared/base/log_lines.hpp"
#include "shared/base/systemd.hpp"
#include "shared/beacon/json_decode.hpp"
#include "shared/net/listener_limits.hpp"
#include "shared/net/url.hpp"
#include "sidecar/keys.hpp"

namespace holdfast::sidecar {

using stakewise::OwnShare;
using stakewise::RelayerTask;

namespace {

constexpr Duration kStopTime = std::chrono::seconds{2};
constexpr Duration kNodeTime = std::chrono::seconds{4};
constexpr std::size_t kValidatorsMax = 100'000;
constexpr int kNotFound = 404;
constexpr std::string_view kNobodyToAsk =
    "without --beacon-nodes nobody says which keys are validators already: whoever runs a relayer could have their exits "
    "signed, and end them";

net::HttpClientOptions client_options(const net::TlsFiles& tls) {
    net::HttpClientOptions options;
    options.tls = tls;
    return options;
}

Result<std::set<PublicKey>> read_living(std::string_view json) {
    HOLDFAST_TRY(const Json::Value root, beacon::parse_json_object(json));
    HOLDFAST_TRY(const Json::Value* all, beacon::array_field(root, "data", kValidatorsMax));
    std::set<PublicKey> living;
    for (const Json::Value& one : *all) {
        HOLDFAST_TRY(const Json::Value* validator, beacon::object_field(one, "validator"));
        HOLDFAST_TRY(const PublicKey key, beacon::bytes_field<PublicKey>(*validator, "pubkey"));
        living.insert(key);
    }
    return living;
}

}  // namespace

Program::Program(Options options)
    : options_{std::move(options)},
      workers_{std::max(1U, std::thread::hardware_concurrency())},
      relayer_client_{net::make_http_client(io_.get_executor(), clock_, client_options(options_.relayer_tls))},
      node_client_{net::make_http_client(io_.get_executor(), clock_, net::HttpClientOptions{})} {}

int Program::run() {
    return life_.run({.begin = [this] { return begin(); },
                      .close = [this] { return close(); },
                      .on_stop = [this] { loading_.request_stop(); },
                      .stays = !options_.check});
}

Task<Result<void>> Program::begin() {
    const Result<void> loaded = co_await load();
    HOLDFAST_CO_TRY(loaded);
    stakewise::AskLiving living;
    if (options_.beacon_nodes.empty()) {
        if (!options_.check) log_warn("{}", kNobodyToAsk);
    } else {
        living = [this](std::vector<PublicKey> keys) { return ask_living(std::move(keys)); };
    }
    for (const std::string& url : options_.relayers) {
        relayers_.push_back(
            std::make_unique<RelayerTask>(url, RelayerTask::Parts{clock_, *relayer_client_, *door_, *options_.network, shares_,
                                                                  living, options_.pause, options_.exits_only}));
    }
    const Result<void> checked = co_await check();
    if (options_.check) co_return checked;
    if (!checked) log_error_lines(checked.error().message);
    HOLDFAST_CO_TRY(open_health());
    for (const auto& relayer : relayers_) background_.spawn("relayer", relayer->run());
    notify_ready();
    co_return success();
}

Task<Result<void>> Program::load() {
    notify_status("opening the keys");
    auto door = co_await open_door(options_, clock_, workers_, loading_.get_token(), background_);
    if (!door) co_return door.error();
    door_ = std::move(door).value();
    std::vector<std::string> notes;
    shares_ = stakewise::find_own(options_.validators, door_->keys(), notes);
    for (const std::string& note : notes) log_warn("{}", note);
    if (shares_.empty())
        co_return failure(ErrorCode::kInvalidArgument,
                          "none of the keys here is a share of a validator in the cluster lock: are both of one cluster?");
    std::set<std::uint64_t> indexes;
    for (const OwnShare& share : shares_) indexes.insert(share.index);
    std::string text;
    for (const std::uint64_t index : indexes) text += (text.empty() ? "" : ", ") + std::to_string(index);
    node_ = "node " + text + " of " + shares_.front().validator->cluster;
    log_info("{} key shares, as {}", shares_.size(), node_);
    co_return success();
}

Task<Result<void>> Program::check() {
    std::string problems;
    std::string text = "keys\n  " + std::to_string(shares_.size()) + " shares of " +
                       std::to_string(options_.validators.size()) + " validators\nrelayers\n";
    for (const auto& relayer : relayers_) {
        const Result<void> answered = co_await relayer->check();
        text += "  " + relayer->report().url + "  " + (answered ? "answers" : answered.error().message) + "\n";
        if (!answered) problems += "\nrelayer " + relayer->report().url + ": " + answered.error().message;
    }
    if (!options_.beacon_nodes.empty()) {
        std::vector<PublicKey> keys{shares_.front().validator->key};
        const Result<std::set<PublicKey>> living = co_await ask_living(std::move(keys));
        text += "beacon nodes\n  " + (living ? std::string{"answer"} : living.error().message) + "\n";
        if (!living) problems += "\n" + living.error().message;
    } else {
        text += "beacon nodes\n  none: " + std::string{kNobodyToAsk} + "\n";
    }
    if (options_.check) {
        std::fputs(text.c_str(), stdout);
        std::fflush(stdout);
    }
    if (problems.empty()) co_return success();
    co_return failure(ErrorCode::kUnavailable, (options_.check ? "the check failed:" : "not all is well yet:") + problems);
}

Task<Result<std::set<PublicKey>>> Program::ask_living(std::vector<PublicKey> keys) {
    Json::Value body;
    for (const PublicKey& key : keys) body["ids"].append(to_hex(key));
    std::string reasons;
    for (const std::string& node : options_.beacon_nodes) {
        net::HttpRequest request{"POST",
                                 net::join_url(node, "/eth/v1/beacon/states/head/validators"),
                                 {{"accept", "application/json"}, {"content-type", "application/json"}},
                                 json_line(body)};
        const Result<net::HttpResponse> response = co_await node_client_->send(std::move(request), clock_.steady() + kNodeTime);
        std::string why = response ? "status " + std::to_string(response.value().status) : response.error().message;
        if (response && response.value().ok()) {
            Result<std::set<PublicKey>> living = read_living(response.value().body);
            if (living) co_return living;
            why = living.error().message;
        }
        reasons += (reasons.empty() ? "" : "; ") + net::redact(node) + ": " + net::strike_out(why, net::secrets_of(node));
    }
    co_return failure(ErrorCode::kUnavailable, "no beacon node says what is a validator (" + reasons + ")");
}

Result<void> Program::open_health() {
    add_metrics();
    if (!options_.metrics_listen) return success();
    page_.emplace(clock_, [this] { return status_page(facts()); });
    health_server_.emplace(io_.get_executor(), clock_, net::small_body_options(),
                           [this](net::ServerRequest request) { return answer_health(std::move(request)); });
    HOLDFAST_TRY(health_server_->listen(options_.metrics_listen->address, options_.metrics_listen->port));
    std::printf("health on %s\n", net::Endpoint{options_.metrics_listen->address, health_server_->port()}.text().c_str());
    std::fflush(stdout);
    return success();
}

Task<void> Program::close() {
    background_.cancel();
    co_await background_.join();
    if (health_server_) co_await health_server_->stop(clock_.steady() + kStopTime);
}

Facts Program::facts() const {
    Facts facts{
        std::string{options_.network->name}, node_,       life_.stopping(), shares_.size(), options_.validators.size(), {},
        !options_.beacon_nodes.empty(),      clock_.now()};
    for (const auto& relayer : relayers_) facts.relayers.push_back(relayer->report());
    return facts;
}

Task<net::Reply> Program::answer_health(net::ServerRequest request) {
    if (request.path == "/metrics") co_return net::make_response(200, "text/plain; version=0.0.4", metrics_.render());
    if (request.path == "/livez") co_return net::make_response(200, "text/plain; charset=utf-8", "OK");
    if (request.path == "/" && page_) co_return page_->answer(request);
    const Facts now = facts();
    const int status = request.path == "/healthz" && !problems_of(now).empty() ? 503 : 200;
    if (request.path == "/healthz" || request.path == "/status")
        co_return net::make_response(status, "application/json", json_line(status_value(now)));
    co_return net::make_error(kNotFound, "here are a page at /, and /healthz, /livez, /status and /metrics");
}

void Program::add_metrics() {
    metrics_.gauge("holdfast_info", "The version", {{"version", std::string{version()}}}).set(1);
    metrics_.before_render([this] {
        metrics_.gauge("holdfast_sidecar_key_shares", "Key shares that are loaded").set(static_cast<double>(shares_.size()));
        for (const auto& relayer : relayers_) stakewise::write_metrics(metrics_, relayer->report(), clock_.now());
    });
}

}  // namespace holdfast::sidecar

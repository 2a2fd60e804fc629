#include "signer/program.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/output.hpp"
#include "shared/base/systemd.hpp"
#include "shared/base/text.hpp"
#include "shared/net/listener_limits.hpp"
#include "shared/net/loopback_guard.hpp"
#include "shared/protection/quorum_tally.hpp"
#include "shared/protection/reports/foreign_members.hpp"
#include "signer/signer_page.hpp"

namespace holdfast::signer {

namespace {

constexpr Duration kStopTime = std::chrono::seconds{2};
constexpr Duration kStatusTime = std::chrono::seconds{1};
constexpr Duration kStatusPause = std::chrono::seconds{2};
constexpr std::size_t kRefusedMax = 1000;  // hosts tracked for log throttling

// Lodestar opens one connection per request in flight, and may send the registrations of all keys at once.
constexpr std::size_t kConnectionsPerKey = 2;
constexpr std::size_t kExtraConnections = 8192;

signing::KeystoreSource source_of(const Options& options) {
    signing::KeystoreSource source;
    source.keystores = options.keystores;
    source.passwords = options.passwords;
    source.password_file = options.password_file;
    source.threads = options.threads();
    source.opened = options.key_cache;
    source.only_read = options.check;
    return source;
}

net::HttpClientOptions client_options(const Options& options, const protection::CertificateSync& sync) {
    net::HttpClientOptions client;
    client.tls = options.cluster_tls;
    client.peer_certificates = sync.certificates();
    return client;
}

std::optional<net::TlsFiles> watched(const Options& options) {
    if (!options.cluster.tls()) return std::nullopt;
    return options.cluster_tls;
}

// Without a client CA, only the server certificate can expire.
std::optional<net::TlsFiles> watched_server(const Options& options) {
    std::optional<net::TlsFiles> files = options.server_tls;
    if (files && files->ca_file.empty()) files->ca_file = files->certificate_file;
    return files;
}

}  // namespace

Program::Program(Options options)
    : options_{std::move(options)},
      workers_{options_.threads()},
      keys_{loop_.executor(), clock_, workers_, source_of(options_), signing::arithmetic_for(options_.unaudited_arithmetic)},
      access_{options_.users_file, options_.server_tls.has_value(), options_.allowed_hosts},
      decoder_{options_.chain},
      certificate_sync_{loop_.executor(), clock_, watched(options_)},
      http_{net::make_http_client(loop_.executor(), clock_, client_options(options_, certificate_sync_))},
      cluster_certificates_{watched(options_), metrics_, "holdfast_signer", [] { return Result<void>{success()}; }},
      server_certificates_{watched_server(options_), metrics_, "holdfast_signer_server",
                           [this] { return server_ ? server_->reload_tls() : Result<void>{success()}; }} {}

int Program::run() {
    return life_.run({.begin = [this] { return begin(); },
                      .close = [this] { return close(); },
                      .on_stop = [this] { keys_.cancel_load(); },
                      .stays = !options_.check});
}

Task<Result<void>> Program::begin() {
    background_.spawn("reload", reload_on_signal());
    const std::string risk = protection::quorum_warning(options_.cluster.quorum, options_.cluster.members.size());
    if (!risk.empty()) log_warn("{}", risk);
    HOLDFAST_CO_TRY(access_.read_users());
    if (!options_.check) {
        folder_use_.emplace(options_.keystores, signing::FolderUser::kSharedCluster);
        std::string conflict = folder_use_->conflict();
        if (!conflict.empty()) co_return failure(ErrorCode::kRefused, std::move(conflict));
        HOLDFAST_CO_TRY(open_health());
        certificate_sync_.start(background_, options_.cluster);
    }
    const Result<void> loaded = co_await keys_.load();
    HOLDFAST_CO_TRY(loaded);
    HOLDFAST_CO_TRY(make_quorum());
    co_await quorum_->refresh(clock_.steady() + kStatusTime);
    HOLDFAST_CO_TRY(protection::check_foreign_members(quorum_->members(), quorum_->quorum()));
    if (options_.check) co_return print_check();
    HOLDFAST_CO_TRY(open_server());
    background_.spawn("protectors", watch_members());
    background_.spawn("certificates", cluster_certificates_.run(clock_));
    background_.spawn("server's certificates", server_certificates_.run(clock_));
    notify_ready();
    co_return success();
}

Result<void> Program::open_health() {
    add_metrics();
    if (!options_.metrics_listen) return success();
    health_server_.emplace(loop_.executor(), clock_, net::small_body_options(),
                           net::guard_loopback(*options_.metrics_listen, [this](net::ServerRequest request) {
                               return handle_health(std::move(request));
                           }));
    HOLDFAST_TRY(health_server_->listen(options_.metrics_listen->address, options_.metrics_listen->port));
    print_format("health on %s\n", net::Endpoint{options_.metrics_listen->address, health_server_->port()}.text().c_str());
    return success();
}

Result<void> Program::make_quorum() {
    protection::HttpQuorumOptions options;
    options.cluster = options_.cluster;
    options.instance = options_.instance;
    options.on_latency = [this](const std::string& member, Duration latency) {
        reports_.on_protector_latency(member, latency);
    };
    HOLDFAST_TRY(quorum_, protection::HttpQuorumClient::create(loop_.executor(), clock_, random_, *http_, std::move(options)));
    return success();
}

net::HttpServerOptions Program::server_options() {
    net::HttpServerOptions server;
    server.tls = options_.server_tls;
    server.body_bytes_max = kPayloadBodyBytesMax;
    server.body_bytes_max_of = &Service::body_bytes_max;
    server.unsized_body_bytes_max = kPayloadBodyBytesMax;
    server.connections_max = kConnectionsPerKey * keys_.keys()->known.size() + kExtraConnections;
    server.on_refused = [this](const std::string& peer, const std::string& why) {
        const std::string host = peer.substr(0, peer.rfind(':'));
        if (refused_.size() >= kRefusedMax && !refused_.contains(host)) return;
        if (refused_[host].on_failure(why, clock_.steady())) log_warn("Rejected a connection from {}: {}", host, why);
    };
    return server;
}

Result<void> Program::open_server() {
    const SignerSource signer = [this] { return keys_.keys()->signer; };
    signatures_.emplace(loop_.executor(), clock_, options_.cluster.chain, *quorum_, signer, keys_.keys()->known.size());
    service_.emplace(ServiceDependencies{clock_, decoder_, keys_, *signatures_, reports_, access_, workers_,
                                         [this] { return health(); }, options_.refuse_exits});
    server_.emplace(loop_.executor(), clock_, server_options(),
                    [this](net::ServerRequest request) { return service_->handle(std::move(request)); });
    HOLDFAST_TRY(server_->listen(options_.listen.address, options_.listen.port));
    const std::string where = net::Endpoint{options_.listen.address, server_->port()}.text();
    print_format("listening on %s\n", where.c_str());
    log_info("Signing for {} on {}, with a quorum of {} of {} protectors", count_text(keys_.keys()->known.size(), "key"), where,
             options_.cluster.quorum, options_.cluster.members.size());
    return success();
}

Result<void> Program::print_check() const {
    std::string text = "keys\n  " + std::to_string(keys_.keys()->known.size()) + " loaded\nprotectors (quorum " +
                       std::to_string(quorum_->quorum()) + ")\n";
    for (const protection::MemberStatus& member : quorum_->members()) {
        const char* word = !member.reachable ? "unreachable" : member.votes() ? "available" : "unavailable";
        text += "  " + member.name + "  " + member.url + "  " + word + "  " + member.detail + "\n";
    }
    print_text(text);
    if (health().has_quorum()) return success();
    return failure(ErrorCode::kUnavailable,
                   "the check failed: too few protectors are available, so no attestation and no block would be signed");
}

Task<void> Program::watch_members() {
    std::string last_state;
    std::weak_ptr<const KeySet> noted;
    for (;;) {
        if (const std::shared_ptr<const KeySet> keys = keys_.keys(); keys != noted.lock()) {
            quorum_->note_keys({keys->known.begin(), keys->known.end()}, clock_.steady());
            noted = keys;
        }
        const std::string state = health().state();
        if (state != last_state) notify_status(state);
        if (state != last_state && !last_state.empty()) log_info("Signer state changed: {}", state);
        last_state = state;
        co_await sleep_for(clock_, kStatusPause);
        co_await quorum_->refresh(clock_.steady() + kStatusTime);
    }
}

Task<void> Program::reload_on_signal() {
    for (;;) {
        co_await reload_signal_.wait();
        if (!service_) continue;
        cluster_certificates_.renew(clock_.now());
        server_certificates_.renew(clock_.now());
        const Result<void> read = access_.read_users();
        if (!read) log_error("Cannot reload the users file, keeping the previous users: {}", read.error().message);
        keys_.begin_reload();
    }
}

Task<void> Program::close() {
    const SteadyTime deadline = clock_.steady() + kStopTime;
    if (server_) co_await server_->stop(deadline);
    background_.cancel();
    co_await background_.join();
    if (signatures_) co_await signatures_->stop();
    co_await keys_.stop();
    if (quorum_) co_await quorum_->stop();
    if (health_server_) co_await health_server_->stop(deadline);
}

HealthFacts Program::health() const {
    HealthFacts facts;
    facts.serving = server_ && server_->port() != 0;
    facts.stopping = life_.stopping();
    if (const auto keys = keys_.keys()) facts.keys = keys->known.size();
    facts.loading = keys_.loading();
    facts.key_error = keys_.reload().error;
    if (quorum_) facts.members = quorum_->members();
    facts.quorum = options_.cluster.quorum;
    return facts;
}

page::Content Program::make_page() const {
    const CertificateExpiry expiry{cluster_certificates_.certificate_expires(), cluster_certificates_.ca_expires(),
                                   server_certificates_.certificate_expires()};
    return signer_page({options_.instance, health(), reports_.tally(), expiry, clock_.now()});
}

Task<net::Reply> Program::handle_health(net::ServerRequest request) {
    if (request.path == "/") co_return page_.answer(request);
    if (request.path == "/metrics") co_return net::make_response(200, "text/plain; version=0.0.4", metrics_.render());
    if (request.path == "/healthcheck" || request.path == "/healthz") co_return health_response(health());
    if (request.path == "/livez") co_return net::make_response(200, "text/plain; charset=utf-8", "OK");
    co_return net::make_error(
        404, "not found: this port serves /, /healthcheck, /livez and /metrics; signing requests use another port");
}

void Program::add_metrics() {
    metrics_.gauge("holdfast_info", "Holdfast version", {{"version", std::string{version()}}}).set(1);
    const Gauge keys = metrics_.gauge("holdfast_signer_keys", "Number of loaded keys");
    metrics_.gauge("sp_quorum", "Number of protectors that must approve a slashable message")
        .set(static_cast<double>(options_.cluster.quorum));
    metrics_.before_render([this, keys] {
        const HealthFacts facts = health();
        keys.set(static_cast<double>(facts.keys));
        for (const char* state : std::array{"loading", "ready", "no quorum", "stopping"}) {
            metrics_.gauge("holdfast_signer_state", "1 for the signer's current state, 0 for the others", {{"state", state}})
                .set(std::string_view{state} == facts.state() ? 1 : 0);
        }
        for (const protection::MemberStatus& member : facts.members) {
            const MetricLabels labels{{"member", member.name}};
            metrics_.gauge("sp_member_reachable", "1 if the protector responds", labels).set(member.reachable ? 1 : 0);
            metrics_.gauge("sp_member_votes", "1 if the protector responds and is available for approvals", labels)
                .set(member.votes() ? 1 : 0);
        }
    });
}

}  // namespace holdfast::signer

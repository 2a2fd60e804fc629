#include "distributed/dkg/dkg_transport.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/net/browser_guard.hpp"
#include "shared/net/endpoint.hpp"
#include "shared/net/url.hpp"

namespace holdfast::distributed {
namespace {

constexpr Duration kPause = std::chrono::seconds{1};
constexpr Duration kShortPause = std::chrono::milliseconds{100};
// Verifying the deals of a thousand validators delays a response.
constexpr Duration kRequestTimeout = std::chrono::seconds{60};
constexpr Duration kUnreachableAfter = std::chrono::seconds{5};
constexpr Duration kWindow = std::chrono::seconds{10};
constexpr std::size_t kRequestsMax = 400;  // per peer and window; four times an honest peer's rate
constexpr std::uint16_t kFallbackPortOffset = 1000;

std::string fallback_url(const std::string& text) {
    const net::Url url{text};
    return std::string{url.scheme()} + "://" + net::Endpoint{std::string{url.host()}, fallback_port(url.port())}.text();
}

}  // namespace

std::uint16_t fallback_port(std::uint16_t port) {
    const bool fits = port <= std::numeric_limits<std::uint16_t>::max() - kFallbackPortOffset;
    return static_cast<std::uint16_t>(fits ? port + kFallbackPortOffset : port - kFallbackPortOffset);
}

DkgTransport::DkgTransport(Executor executor, Clock& clock, const CeremonyPlan& plan, std::size_t me, Ceremony& ceremony,
                           net::TlsFiles tls, StoreMessage store_message)
    : plan_{plan},
      me_{me},
      ceremony_{ceremony},
      clock_{clock},
      store_message_{std::move(store_message)},
      plan_hash_{plan_hash(plan)},
      peers_(plan.nodes.size()),
      tasks_{executor} {
    for (const Participant& node : plan.nodes) names_.push_back(certificate_name(node.link));
    net::HttpClientOptions to_others;
    to_others.tls = tls;
    to_others.response_bytes_max = kCeremonyPacketBytesMax;
    http_ = net::make_http_client(executor, clock, std::move(to_others));
    net::HttpServerOptions from_others;
    from_others.body_bytes_max = kCeremonyPacketBytesMax;
    if (!tls.certificate_file.empty()) from_others.tls = std::move(tls);
    from_others.on_refused = [](const std::string& peer, const std::string& why) {
        log_warn("Rejected a DKG connection from {}: {}", peer, why);
    };
    server_ =
        std::make_unique<net::HttpServer>(std::move(executor), clock, std::move(from_others),
                                          [this](net::ServerRequest request) { return handle_request(std::move(request)); });
}

DkgTransport::~DkgTransport() = default;

Result<void> DkgTransport::listen(bool fallback) {
    Result<void> listens = failure(ErrorCode::kInvalidArgument, "this node has no address");
    for (const net::Endpoint& where : where_to_listen(plan_.nodes[me_].link)) {
        listens = server_->listen(where.address, fallback ? fallback_port(where.port) : where.port);
        if (listens) break;
    }
    return listens;
}

Result<DkgTransport::Listening> DkgTransport::start() {
    Listening listening;
    if (const Result<void> listens = listen(false); !listens) {
        const bool optional = plan_.old_lock || ceremony_.is_done();
        if (!optional || listens.error().code != ErrorCode::kIo) return listens.error();
        listening.problem = listens.error().message;
        const Result<void> fallback = plan_.old_lock ? listen(true) : success();
        if (!fallback) listening.problem += "; " + fallback.error().message;
    }
    listening.port = server_->port();
    advance();
    for (const Participant& node : plan_.nodes) {
        if (node.link.index == me_) continue;
        for (const std::string& url : node.link.urls) {
            tasks_.spawn("DKG with " + url, poll_peer(node.link.index, url));
            if (plan_.old_lock) tasks_.spawn("DKG with the fallback of " + url, poll_peer(node.link.index, fallback_url(url)));
        }
    }
    return listening;
}

Task<void> DkgTransport::stop() {
    tasks_.cancel();
    co_await tasks_.join();
    co_await server_->stop(clock_.steady() + kPause);
}

void DkgTransport::advance() {
    while (!storage_error_) {
        const std::optional<std::string> message = ceremony_.next();
        if (!message) break;
        take(*message, me_);
    }
    changed_.notify_all();
}

void DkgTransport::take(const std::string& message, std::size_t from) {
    // Synchronous, so that the message is on disk before any peer can receive it.
    const auto is_new = ceremony_.take(message);
    if (!is_new) {
        const std::string why = is_new.error().message;
        if (peers_[from].refused.on_failure(why, clock_.steady()))
            log_warn("Rejected a DKG message from peer {}: {}", from, why);
        return;
    }
    if (!is_new.value()) return;
    ++revision_;
    fresh_.notify_all();
    if (const auto kept = store_message_(message); !kept) storage_error_ = kept.error();
}

std::string DkgTransport::write_packet(const Peer& to) const {
    const DkgMessageStore& store = ceremony_.store();
    return write_ceremony_packet({plan_hash_, static_cast<std::uint16_t>(me_), store.ids(), store.missing_in(to.has)});
}

void DkgTransport::handle_packet(std::size_t from, CeremonyPacket packet) {
    Peer& peer = peers_[from];
    // Requests and responses use separate connections, so a peer's last packet may be older than the one before it.
    if (ceremony_.store().missing_in(peer.has).empty()) peer.complete_revision = revision_;
    peer.has = std::move(packet.has);
    peer.seen = clock_.steady();
    peer.problem.emplace();
    for (const std::string& message : packet.messages) {
        if (!storage_error_) take(message, from);
    }
    advance();
}

Task<void> DkgTransport::poll_peer(std::size_t node, std::string url) {
    std::string& responding_url = peers_[node].responding_url;
    while (!storage_error_) {
        if (!responding_url.empty() && responding_url != url) {
            co_await sleep_for(clock_, kPause);
            continue;
        }
        net::HttpRequest request;
        request.method = "POST";
        request.url = url + kCeremonyPath;
        request.headers.push_back({"content-type", "application/octet-stream"});
        request.body = write_packet(peers_[node]);
        const std::uint64_t sent_revision = revision_;
        const auto response = co_await http_->send(std::move(request), clock_.steady() + kRequestTimeout);
        if (handle_response(node, response, sent_revision)) {
            responding_url = url;
        } else if (responding_url == url) {
            responding_url.clear();
        }
        co_await sleep_for(clock_, kShortPause);
        if (revision_ == sent_revision) co_await fresh_.wait_until(clock_, clock_.steady() + kPause);
    }
}

bool DkgTransport::handle_response(std::size_t node, const Result<net::HttpResponse>& response, std::uint64_t sent_revision) {
    Peer& peer = peers_[node];
    std::string problem;
    if (!response) {
        problem = response.error().message;
    } else if (response.value().status == 409) {
        problem = "it uses a different plan: compare the fingerprints";
    } else if (response.value().status == 404) {
        problem = "another program, such as the old node, is listening on its port";
    } else if (!response.value().ok()) {
        problem = "it responded with status " + std::to_string(response.value().status);
    } else {
        auto packet = read_ceremony_packet(response.value().body);
        if (packet && packet.value().plan == plan_hash_ && packet.value().from == node) {
            peer.sent_revision = std::max(peer.sent_revision, sent_revision);
            handle_packet(node, std::move(packet.value()));
            return true;
        }
        problem = packet ? "it identified itself as a different node" : "invalid response: " + packet.error().message;
    }
    peer.problem = std::move(problem);
    changed_.notify_all();
    return false;
}

Task<net::Reply> DkgTransport::handle_request(net::ServerRequest request) {
    if (!plan_.nodes[me_].link.tls()) {
        std::optional<net::HttpResponse> page = net::refuse_web_page(request.message.headers);
        if (page) co_return std::move(*page);
    }
    if (request.path != kCeremonyPath) co_return net::make_error(404, std::string{"this server only serves "} + kCeremonyPath);
    if (request.message.method != "POST") co_return net::make_error(405, request.path + " requires POST");
    co_return respond_to_packet(request);
}

net::HttpResponse DkgTransport::respond_to_packet(const net::ServerRequest& request) {
    if (storage_error_) return net::make_error(503, "this node cannot write to its disk");
    auto packet = read_ceremony_packet(request.message.body);
    if (!packet) return net::make_error(400, packet.error().message);
    if (packet.value().plan != plan_hash_)
        return net::make_error(409, "different plan: this node's fingerprint is " + fingerprint(plan_hash_));
    const std::size_t from = packet.value().from;
    if (from >= peers_.size() || from == me_) return net::make_error(400, "the sender is not in the plan");
    if (plan_.nodes[from].link.tls() && request.common_name != names_[from])
        return net::make_error(403, "the certificate belongs to another node");
    Peer& peer = peers_[from];
    const SteadyTime now = clock_.steady();
    if (now - peer.window >= kWindow) {
        peer.window = now;
        peer.requests = 0;
    }
    if (++peer.requests > kRequestsMax) return net::make_error(429, "too many requests");
    handle_packet(from, std::move(packet.value()));
    peer.sent_revision = revision_;
    return net::make_response(200, "application/octet-stream", write_packet(peer));
}

std::optional<std::string> DkgTransport::unreachable_reason(std::size_t node) const {
    const Peer& peer = peers_[node];
    if (peer.seen && clock_.steady() - *peer.seen < kUnreachableAfter) return "";
    if (peer.problem && peer.problem->empty()) return "no contact for several seconds";
    return peer.problem;
}

bool DkgTransport::has_all_messages(const Peer& peer) const {
    return peer.complete_revision == revision_ || ceremony_.store().missing_in(peer.has).empty();
}

bool DkgTransport::peers_in_sync() const {
    return std::ranges::all_of(plan_.nodes, [this](const Participant& node) {
        const Peer& peer = peers_[node.link.index];
        return node.link.index == me_ || (peer.sent_revision == revision_ && has_all_messages(peer));
    });
}

std::vector<std::size_t> DkgTransport::lagging_peers() const {
    std::vector<std::size_t> lagging;
    for (std::size_t node = 0; node < peers_.size(); ++node) {
        if (peers_[node].seen && !has_all_messages(peers_[node])) lagging.push_back(node);
    }
    return lagging;
}

}  // namespace holdfast::distributed

#include "distributed/p2p/http_transport.hpp"

#include <algorithm>
#include <utility>

#include "distributed/operations/operation_files.hpp"
#include "shared/base/assert.hpp"
#include "shared/base/log.hpp"
#include "shared/net/browser_guard.hpp"

namespace holdfast::distributed {

// Start, stop and outgoing frames.

namespace {

// An undeliverable frame waits this long for its link, so that a node that restarts misses nothing.
constexpr Duration kQueuedMax = std::chrono::seconds{4};
constexpr std::size_t kMiB = std::size_t{1} << 20U;
// Enough for the requests of both lanes and for all heartbeats that can be in flight.
constexpr std::size_t kConnectionsPerPeer = 24;

std::optional<std::uint64_t> number_in(const net::Headers& headers, const char* name) {
    const auto number = parse_decimal(net::find_header(headers, name).value_or(""));
    return number ? std::optional{number.value()} : std::nullopt;
}

}  // namespace

const HttpTransport::LaneRules& HttpTransport::rules_of(Lane lane) {
    static constexpr LaneRules kPriority{{2000, 8 * kMiB, kMiB}, 4, 2, std::chrono::seconds{1}};
    static constexpr LaneRules kBulk{{100, 64 * kMiB, kMiB}, 2, 1, std::chrono::seconds{5}};
    return lane == Lane::kPriority ? kPriority : kBulk;
}

// Any request may need a new connection: up to four round trips with TLS. A working link gets that much by its measured round
// trip, so that the failure of a nearby peer is noticed quickly. Any other link gets the whole connect timeout.
Duration HttpTransport::timeout_of(const Link& link, Lane lane, bool connected) {
    const std::optional<Duration> round_trip = link.clock.round_trip();
    const Duration network = connected && round_trip ? std::min<Duration>(4 * *round_trip, kConnectTimeout) : kConnectTimeout;
    return rules_of(lane).response_timeout + network;
}

HttpTransport::HttpTransport(Executor executor, Clock& clock, Random& random, Metrics& metrics, TransportSettings settings)
    : settings_{std::move(settings)},
      clock_{clock},
      boot_{random.next()},
      filter_{settings_.cluster, settings_.nodes.size(), settings_.me},
      routes_{settings_.nodes.size(), settings_.me},
      presence_{settings_.nodes.size(), settings_.me, clock.steady()},
      participation_{settings_.nodes.size()},
      peers_(settings_.nodes.size()),
      metrics_{metrics, settings_.nodes.size(), settings_.me},
      violations_{metrics, settings_.nodes.size()},
      tasks_{executor} {
    for (const ClusterNode& node : settings_.nodes) {
        if (node.index == settings_.me) continue;
        for (const std::string& url : node.urls) {
            links_.push_back({.node = node.index,
                              .url = url,
                              .lanes = {LaneState{Outbox{rules_of(Lane::kPriority).limits}},
                                        LaneState{Outbox{rules_of(Lane::kBulk).limits}}}});
        }
        update_route(node.index);
    }
    net::HttpClientOptions client;
    client.tls = settings_.tls;
    client.connect_timeout = kHandshakeStepTimeout;
    client.connections_per_host_max = kConnectionsPerPeer;
    client.response_bytes_max = kMiB;
    http_ = net::make_http_client(executor, clock, client);
    client.response_bytes_max = kPacketsBytesMax;
    poll_http_ = net::make_http_client(executor, clock, std::move(client));
    net::HttpServerOptions server;
    server.body_bytes_max = kPacketsBytesMax;
    if (!settings_.tls.certificate_file.empty()) server.tls = settings_.tls;
    server.on_refused = [](const std::string& peer, const std::string& why) {
        log_warn("Rejected a DV peer connection from {}: {}", peer, why);
    };
    server_ = std::make_unique<net::HttpServer>(std::move(executor), clock, std::move(server),
                                                [this](net::ServerRequest request) { return respond(std::move(request)); });
}

HttpTransport::~HttpTransport() { *running_ = false; }

Result<void> HttpTransport::start() {
    Result<void> listens = failure(ErrorCode::kInvalidArgument, "this node has no address");
    for (const net::Endpoint& where : settings_.listen) {
        listens = server_->listen(where.address, where.port);
        if (listens) break;
    }
    HOLDFAST_TRY(listens);
    *running_ = true;
    tasks_.spawn("frames from peers", read());
    tasks_.spawn("heartbeats to peers", run_heartbeats());
    return success();
}

Task<void> HttpTransport::stop() {
    *running_ = false;
    handler_ = {};
    for (Link& link : links_) set_poller(link, std::nullopt);
    tasks_.cancel();
    co_await tasks_.join();
    co_await server_->stop(clock_.steady());
}

std::vector<std::size_t> HttpTransport::others() const {
    std::vector<std::size_t> nodes;
    for (std::size_t node = 0; node < settings_.nodes.size(); ++node) {
        if (node != settings_.me) nodes.push_back(node);
    }
    return nodes;
}

std::set<std::size_t> HttpTransport::suspects() const { return presence_.suspects(clock_.steady()); }

std::vector<std::uint8_t> HttpTransport::sign(std::span<const std::uint8_t> bytes) const {
    const NodeSignature signature =
        sign_for_purpose(settings_.enr_key.view(), SignaturePurpose::kQbftMessage, settings_.cluster, bytes);
    return {signature.bytes.begin(), signature.bytes.end()};
}

bool HttpTransport::is_authentic(std::size_t author, std::span<const std::uint8_t> bytes,
                                 std::span<const std::uint8_t> signature) const {
    if (author >= settings_.keys.size() || signature.size() != NodeSignature::kSize) return false;
    NodeSignature parsed;
    std::ranges::copy(signature, parsed.bytes.begin());
    return verify_for_purpose(settings_.keys[author], SignaturePurpose::kQbftMessage, settings_.cluster, bytes, parsed);
}

void HttpTransport::report_violation(std::size_t author, Violation violation, std::size_t times, const std::string& detail) {
    const auto message = violations_.note(author, violation, times, detail, clock_.steady());
    if (message) log_error("Protocol violation: {}", *message);
}

std::string HttpTransport::write(FrameKind kind, std::string_view body, std::uint16_t to) {
    Frame frame;
    frame.cluster = settings_.cluster;
    frame.author = static_cast<std::uint16_t>(settings_.me);
    frame.to = to;
    frame.kind = kind;
    frame.boot = boot_;
    frame.generation = generation_;
    frame.number = ++last_number_;
    frame.sent = clock_.now();
    frame.body = body;
    return write_frame(frame, settings_.enr_key.view());
}

void HttpTransport::send(Lane lane, std::vector<std::uint8_t> body, std::optional<std::size_t> to) {
    HOLDFAST_ASSERT(body.size() <= longest_body(lane));
    HOLDFAST_ASSERT(!to || (*to < settings_.nodes.size() && *to != settings_.me));
    const std::string_view text{reinterpret_cast<const char*>(body.data()), body.size()};
    const auto receiver = to ? static_cast<std::uint16_t>(*to) : Frame::kToAll;
    QueuedFrame queued;
    queued.frame = std::make_shared<const std::string>(
        write(lane == Lane::kPriority ? FrameKind::kPriority : FrameKind::kBulk, text, receiver));
    if (to) {
        queued.to.push_back(receiver);
    } else {
        for (const std::size_t node : others()) queued.to.push_back(static_cast<std::uint16_t>(node));
    }
    queued.until = clock_.steady() + kQueuedMax;
    dispatch(lane, queued);
}

void HttpTransport::dispatch(Lane lane, const QueuedFrame& queued) {
    const std::vector<std::size_t> to{queued.to.begin(), queued.to.end()};
    for (Routes::Step& step : routes_.plan(to, rules_of(lane).relays)) {
        QueuedFrame part{queued.frame, std::move(step.pass_on), queued.until, queued.is_last_try};
        const auto next = static_cast<std::uint16_t>(step.node);
        if (std::ranges::find(queued.to, next) != queued.to.end())
            part.to.insert(std::ranges::lower_bound(part.to, next), next);
        for (Link& link : links_) {
            if (link.node == step.node) put(link, lane, part);
        }
    }
}

void HttpTransport::put(Link& link, Lane lane, QueuedFrame queued) {
    metrics_.on_lost(link.lane(lane).outbox.put(std::move(queued)));
    pump(link, lane);
}

void HttpTransport::pump(Link& link, Lane lane) {
    LaneState& state = link.lane(lane);
    metrics_.on_lost(state.outbox.drop_old(clock_.steady()));
    while (*running_ && link.is_up && state.posts < rules_of(lane).requests_max && !state.outbox.empty()) {
        ++state.posts;
        std::vector<QueuedFrame> batch = state.outbox.take();
        tasks_.spawn("frames to " + name_of_node(link.node), deliver(link, lane, std::move(batch)));
    }
    if (!state.outbox.empty()) state.queued->notify_all();
}

std::string HttpTransport::encode_batch(const Link& link, const std::vector<QueuedFrame>& batch) {
    std::string packets;
    for (const QueuedFrame& queued : batch) {
        std::vector<std::uint16_t> pass_on = queued.to;
        std::erase(pass_on, static_cast<std::uint16_t>(link.node));
        append_packet(packets, pass_on, *queued.frame);
    }
    return packets;
}

Task<void> HttpTransport::deliver(Link& link, Lane lane, std::vector<QueuedFrame> batch) {
    std::string packets = encode_batch(link, batch);
    const bool delivered = co_await post(link, lane, std::move(packets));
    --link.lane(lane).posts;
    if (!delivered) try_other_routes(link, lane, std::move(batch));
    pump(link, lane);
}

void HttpTransport::try_other_routes(Link& link, Lane lane, std::vector<QueuedFrame> batch) {
    for (QueuedFrame& queued : batch) {
        if (queued.is_last_try) {
            put(link, lane, std::move(queued));
            continue;
        }
        queued.is_last_try = true;
        dispatch(lane, queued);
    }
}

Task<bool> HttpTransport::post(Link& link, Lane lane, std::string packets) {
    const std::shared_ptr<net::HttpClient> http = http_;  // keeps the client alive during the wait
    net::HttpRequest request;
    request.method = "POST";
    request.url = link.url + kMessagesPath;
    request.headers.push_back(net::Header{"content-type", "application/octet-stream"});
    request.headers.push_back(net::Header{kBootHeader, std::to_string(boot_)});
    request.body = std::move(packets);
    const SteadyTime began = clock_.steady();
    const SteadyTime deadline = began + timeout_of(link, lane, link.is_up);
    const Result<net::HttpResponse> response = co_await http->send(std::move(request), deadline);
    if (response && response.value().ok()) {
        on_post_succeeded(link, response.value(), began);
        co_return true;
    }
    const std::string why =
        response ? link.url + " responded with status " + std::to_string(response.value().status) : response.error().message;
    on_post_failed(link, why, began);
    co_return false;
}

void HttpTransport::on_post_succeeded(Link& link, const net::HttpResponse& response, SteadyTime began) {
    link.confirmed = std::max(link.confirmed, began);
    link.is_foreign = number_in(response.headers, kFrameFormatHeader) != kFrameFormat;
    link.boot = number_in(response.headers, kBootHeader);
    link.asks_us_to_poll = net::find_header(response.headers, kPollHeader).has_value();
    if (const auto time = number_in(response.headers, kTimeHeader)) {
        const Duration round_trip = clock_.steady() - began;
        link.clock.add(clock_.now() - round_trip, round_trip, WallTime{Duration{static_cast<std::int64_t>(*time)}});
    }
    if (link.complaint.on_success()) log_info("Connected to {} again", name_of_node(link.node));
    if (std::exchange(link.is_up, true)) return;
    set_poller(link, std::nullopt);
    pump(link, Lane::kPriority);
    pump(link, Lane::kBulk);
}

void HttpTransport::on_post_failed(Link& link, const std::string& why, SteadyTime began) {
    if (began < link.confirmed) return;  // a later request has succeeded meanwhile
    link.is_up = false;
    link.asks_us_to_poll = false;
    update_route(link.node);
    if (link.poller) return;  // expected of an outbound-only peer
    link.clock.forget();
    if (link.complaint.on_failure(why, clock_.steady())) log_warn("Cannot connect to {}: {}", name_of_node(link.node), why);
}

void HttpTransport::update_route(std::size_t node) {
    const auto works = [node](const Link& link) { return link.node == node && (link.is_up || link.poller); };
    routes_.set_reached(node, std::ranges::any_of(links_, works));
}

// Incoming frames. A request is answered at once, and its frames are verified afterwards.

namespace {

// Duties share the thread, so reading yields after this time.
constexpr Duration kTimeSlice = std::chrono::milliseconds{2};
constexpr Duration kYieldPause = std::chrono::microseconds{100};

}  // namespace

Task<net::Reply> HttpTransport::respond(net::ServerRequest request) {
    if (settings_.tls.certificate_file.empty()) {
        std::optional<net::HttpResponse> page = net::refuse_web_page(request.message.headers);
        if (page) co_return std::move(*page);
    }
    if (request.path == kNodesPath) {
        if (request.message.method != "GET") co_return net::make_error(405, request.path + " requires GET");
        co_return net::make_response(200, "application/json", render_nodes_view(view()));
    }
    if (request.path == kTestPath && request.message.method == "POST" && test_handler_) {
        if (generation_ == 0) co_return net::make_error(503, "this process is not on duty");
        const Result<std::string> json = co_await test_handler_();
        co_return json ? net::make_response(200, "application/json", json.value()) : net::make_error(503, json.error().message);
    }
    if (request.path != kMessagesPath && request.path != kPollPath)
        co_return net::make_error(
            404, std::string{"this server only serves "} + kMessagesPath + ", " + kPollPath + " and " + kNodesPath);
    if (request.message.method != "POST") co_return net::make_error(405, request.path + " requires POST");
    if (request.path == kMessagesPath) co_return receive(std::move(request));
    net::HttpResponse response = co_await serve_poll(std::move(request));
    co_return response;
}

void HttpTransport::set_registrations(const std::vector<SignedRegistration>& overrides) { exchange_.set_own(overrides); }

void HttpTransport::send_registrations() {
    for (const auto& [node, page] : exchange_.next_round()) {
        const auto to = static_cast<std::uint16_t>(node);
        auto frame = std::make_shared<const std::string>(write(FrameKind::kHeartbeat, write_registrations_page(page), to));
        dispatch(Lane::kBulk, {std::move(frame), {to}, clock_.steady() + kQueuedMax, false});
    }
}

void HttpTransport::read_registrations(const Frame& frame) {
    if (frame.kind != FrameKind::kHeartbeat) return;
    const bool standby = frame.generation == 0;
    if (frame.to == settings_.me) {
        if (const auto page = read_registrations_page(frame.body)) exchange_.on_page(frame.author, standby, page.value());
        return;
    }
    const auto status = read_node_status(frame.body);
    const std::optional<std::uint64_t> digest = status ? status.value().registrations : std::nullopt;
    if (!digest) return;
    exchange_.on_digest(frame.author, standby, *digest);
}

// The certificate identifies the sender. Plain HTTP (loopback only) has none, so the first frame's author is used.
std::string HttpTransport::sender_name(const std::string& common_name, const std::vector<Packet>& packets) const {
    if (!common_name.empty() || packets.empty()) return common_name;
    const auto first = read_frame(packets.front().frame);
    const bool is_node = first && first.value().author < settings_.nodes.size();
    return is_node ? name_of_node(first.value().author) : common_name;
}

void HttpTransport::discard(const std::string& from, const std::string& why) {
    metrics_.on_refused();
    const std::string sender = from.empty() ? "a node on this machine" : from;
    if (malformed_.on_failure(sender + ": " + why, clock_.steady())) log_warn("Discarded frames from {}: {}", sender, why);
}

HttpTransport::Intake HttpTransport::enqueue(const std::string& common_name, std::string body) {
    auto bytes = std::make_shared<const std::string>(std::move(body));
    auto packets = read_packets(*bytes);
    if (!packets) {
        discard(common_name, packets.error().message);
        return Intake::kDiscarded;
    }
    const std::string from = sender_name(common_name, packets.value());
    if (!rate_limiters_[from].take(packets.value().size(), bytes->size(), clock_.steady())) {
        discard(from, "rate limit exceeded");
        return Intake::kDiscarded;
    }
    if (!inbox_.put(from, std::move(bytes), std::move(packets).value())) {
        metrics_.on_refused();
        return Intake::kOverloaded;
    }
    received_->notify_all();
    return Intake::kQueued;
}

net::HttpResponse HttpTransport::receive(net::ServerRequest request) {
    if (enqueue(request.common_name, std::move(request.message.body)) == Intake::kOverloaded)
        return net::make_error(503, "too many frames from this sender are queued");
    net::HttpResponse response;
    response.status = 204;
    response.headers.push_back({kTimeHeader, std::to_string(clock_.now().time_since_epoch().count())});
    response.headers.push_back({kFrameFormatHeader, std::to_string(kFrameFormat)});
    response.headers.push_back({kBootHeader, std::to_string(boot_)});
    const auto boot = parse_decimal(net::find_header(request.message.headers, kBootHeader).value_or(""));
    if (boot && !connects_to(boot.value())) response.headers.push_back({kPollHeader, "1"});
    return response;
}

Task<void> HttpTransport::read() {
    const std::shared_ptr<Notifier> received = received_;  // keeps the notifier alive during the wait
    SteadyTime turn = clock_.steady();
    while (true) {
        const std::optional<Inbox::Item> item = inbox_.take();
        if (!item) {
            co_await received->wait();
            turn = clock_.steady();
            continue;
        }
        const SteadyTime began = clock_.steady();
        const auto frame = read_frame(item->packet.frame);
        if (frame) process(item->packet, frame.value());
        if (!frame) discard(item->from, frame.error().message);
        const SteadyTime now = clock_.steady();
        inbox_.spent(item->from, now - began, now);
        if (now - turn < kTimeSlice) continue;
        co_await sleep_for(clock_, kYieldPause);
        turn = clock_.steady();
    }
}

void HttpTransport::process(const Packet& packet, const Frame& frame) {
    const SteadyTime now = clock_.steady();
    const auto is_signed = [&] { return is_signed_by(settings_.keys[frame.author], packet.frame, frame); };
    const FrameFilter::Verdict verdict = filter_.take(frame, clock_.now(), now, is_signed);
    metrics_.on_frame(verdict);
    if (verdict == FrameFilter::Verdict::kNew || verdict == FrameFilter::Verdict::kKnown) relay(packet, frame);
    // Only the heartbeats of a refused process are read. They show that it runs, and when it has been upgraded.
    const bool refused = frame.author < peers_.size() && peers_[frame.author].refused_boot == frame.boot;
    if (refused && frame.kind != FrameKind::kHeartbeat) return;
    // The standby of a pair has its own folder, so it may be the first or the last to have a change.
    if (!refused && (verdict == FrameFilter::Verdict::kNew || verdict == FrameFilter::Verdict::kOutranked))
        read_registrations(frame);
    if (verdict != FrameFilter::Verdict::kNew) return;
    presence_.hear(frame.author, now);
    if (frame.kind == FrameKind::kHeartbeat) return on_heartbeat(frame);
    if (frame.to != Frame::kToAll && frame.to != settings_.me) return;
    const Handler handler = handler_;  // the handler may replace itself
    const Lane lane = frame.kind == FrameKind::kPriority ? Lane::kPriority : Lane::kBulk;
    if (handler) handler(frame.author, lane, {reinterpret_cast<const std::uint8_t*>(frame.body.data()), frame.body.size()});
}

// Only over direct links: a frame takes at most two hops.
void HttpTransport::relay(const Packet& packet, const Frame& frame) {
    if (packet.pass_on.empty()) return;
    const auto copy = std::make_shared<const std::string>(packet.frame);
    for (Link& link : links_) {
        const auto node = static_cast<std::uint16_t>(link.node);
        if (node == frame.author || std::ranges::find(packet.pass_on, node) == packet.pass_on.end()) continue;
        const Lane lane = frame.kind == FrameKind::kBulk ? Lane::kBulk : Lane::kPriority;
        put(link, lane, {copy, {node}, clock_.steady() + rules_of(lane).response_timeout, true});
    }
}

// Peers that accept no connections, for example behind NAT.
//
// A node that cannot connect to a peer says so in its responses to the peer's posts. The peer then keeps as many long polls
// open per lane as the node would have posts in flight. Each poll takes a batch from the link's outbox, so queueing, relaying
// and latency are those of a direct link. The next poll acknowledges the batch; an unacknowledged one is sent again.

namespace {

// A poll without frames is answered after this time. It also bounds how long a dead connection goes unnoticed.
constexpr Duration kPollWait = std::chrono::seconds{2};

net::HttpResponse no_frames() {
    net::HttpResponse response;
    response.status = 204;
    return response;
}

}  // namespace

// Called after each heartbeat, which limits how often failed polls are repeated. The number of polls grows step by step: a peer
// also asks for them briefly after every restart or timeout, and each one may cost a TLS handshake.
void HttpTransport::start_polls(Link& link) {
    if (!*running_ || !link.asks_us_to_poll) return;
    const bool is_first = link.lane(Lane::kPriority).polls == 0;
    for (const Lane lane : {Lane::kPriority, Lane::kBulk}) {
        if (link.lane(lane).polls == rules_of(lane).requests_max || (is_first && lane == Lane::kBulk)) continue;
        ++link.lane(lane).polls;
        tasks_.spawn("poll of " + name_of_node(link.node), poll(link, lane));
    }
}

Task<void> HttpTransport::poll(Link& link, Lane lane) {
    const std::shared_ptr<net::HttpClient> http = poll_http_;  // keeps the client alive during the wait
    const std::string sender = name_of_node(link.node);
    PollRequest next{lane, 0};
    do {
        net::HttpRequest request;
        request.method = "POST";
        request.url = link.url + kPollPath;
        request.headers.push_back(net::Header{"content-type", "application/octet-stream"});
        request.body = write(FrameKind::kHeartbeat, write_poll_request(next), static_cast<std::uint16_t>(link.node));
        const SteadyTime began = clock_.steady();
        const SteadyTime deadline = began + kPollWait + timeout_of(link, lane, link.is_up);
        Result<net::HttpResponse> response = co_await http->send(std::move(request), deadline);
        if (!response || !response.value().ok()) break;
        next.acknowledged = 0;
        if (response.value().body.empty()) {
            if (clock_.steady() - began < kPollWait / 2) break;  // the peer does not let this poll wait
            continue;
        }
        const auto batch = parse_decimal(net::find_header(response.value().headers, kBatchHeader).value_or(""));
        if (!batch || enqueue(sender, std::move(response.value().body)) != Intake::kQueued) break;
        next.acknowledged = batch.value();
    } while (link.asks_us_to_poll || next.acknowledged != 0);
    --link.lane(lane).polls;
}

Task<net::HttpResponse> HttpTransport::serve_poll(net::ServerRequest request) {
    const auto frame = read_frame(request.message.body);
    const auto wanted = read_poll_request(frame ? frame.value().body : std::string_view{});
    if (!frame || !wanted) {
        discard(request.common_name, "malformed poll");
        co_return net::make_error(400, "the body is not a poll request");
    }
    if (!authenticate_poll(request, frame.value())) {
        discard(request.common_name, "poll failed authentication");
        co_return net::make_error(403, "the poll is not a fresh frame that the connected node has signed for this node");
    }
    acknowledge(wanted.value().acknowledged, frame.value());
    Link* const link = link_for_poll(frame.value());
    if (link == nullptr) co_return no_frames();

    const Lane lane = wanted.value().lane;
    const std::uint64_t boot = frame.value().boot;
    const std::shared_ptr<const bool> running = running_;
    const std::shared_ptr<Notifier> queued = link->lane(lane).queued;
    // Polls on dead connections wait beside their replacements, hence the factor. One peer cannot take all permits.
    const bool within_share = static_cast<std::size_t>(queued.use_count()) - 1 <= 2 * rules_of(lane).requests_max;
    const net::LongPolls::Permit permit = within_share ? long_polls_.try_acquire() : nullptr;
    const SteadyTime until = clock_.steady() + (permit ? kPollWait : Duration::zero());
    while (*running && link->poller && link->poller->boot == boot) {
        metrics_.on_lost(link->lane(lane).outbox.drop_old(clock_.steady()));
        if (!link->lane(lane).outbox.empty()) co_return take_batch(*link, lane);
        const bool notified = co_await queued->wait_until(clock_, until);
        if (!notified) break;
    }
    co_return no_frames();
}

// The frame's signature and number prove its author and prevent replay. With TLS the connection must be the author's too.
bool HttpTransport::authenticate_poll(const net::ServerRequest& request, const Frame& frame) {
    if (frame.kind != FrameKind::kHeartbeat || frame.to != settings_.me || frame.author >= settings_.keys.size()) return false;
    const auto& key = settings_.keys[frame.author];
    const std::string& name = request.common_name;
    if (!settings_.tls.certificate_file.empty() && name != link_name(frame.author) && name != link_name(key)) return false;
    const SteadyTime now = clock_.steady();
    if (!rate_limiters_[name.empty() ? name_of_node(frame.author) : name].take(1, request.message.body.size(), now))
        return false;
    const auto verdict = filter_.take(frame, clock_.now(), now, [&] { return is_signed_by(key, request.message.body, frame); });
    // The standby of a pair follows consensus too, and a duplicate process must learn that it is one.
    return verdict == FrameFilter::Verdict::kNew || verdict == FrameFilter::Verdict::kOutranked ||
           verdict == FrameFilter::Verdict::kDoubled;
}

bool HttpTransport::connects_to(std::uint64_t boot) const {
    return std::ranges::any_of(links_, [boot](const Link& link) { return link.is_up && link.boot == boot; });
}

// The link whose outbox the polling process drains: the one that it has, a free one, or one of a process with a lower
// generation. Null if there is none, or if posts reach the process.
HttpTransport::Link* HttpTransport::link_for_poll(const Frame& frame) {
    if (!*running_ || connects_to(frame.boot)) return nullptr;
    const auto rank = [&frame](const Link& link) {
        if (link.node != frame.author || link.is_up) return 0;
        if (!link.poller) return 2;
        if (link.poller->boot == frame.boot) return 3;
        return link.poller->generation < frame.generation ? 1 : 0;
    };
    const auto best = std::ranges::max_element(links_, {}, rank);
    if (best == links_.end() || rank(*best) == 0) return nullptr;
    set_poller(*best, Poller{frame.boot, frame.generation, clock_.steady()});
    return &*best;
}

// The poll was sent when the batch arrived, so it also measures the round trip and the peer's clock.
void HttpTransport::acknowledge(std::uint64_t batch, const Frame& frame) {
    for (Link& link : links_) {
        const auto found = link.unacknowledged.find(batch);
        if (link.node != frame.author || found == link.unacknowledged.end()) continue;
        const Duration round_trip = clock_.steady() - found->second.sent;
        link.clock.add(clock_.now() - round_trip, round_trip, frame.sent);
        link.unacknowledged.erase(found);
    }
}

net::HttpResponse HttpTransport::take_batch(Link& link, Lane lane) {
    std::vector<QueuedFrame> batch = link.lane(lane).outbox.take();
    net::HttpResponse response = net::make_response(200, "application/octet-stream", encode_batch(link, batch));
    response.headers.push_back({kBatchHeader, std::to_string(++last_batch_)});
    link.unacknowledged.emplace(last_batch_, Unacknowledged{lane, std::move(batch), clock_.steady()});
    return response;
}

void HttpTransport::set_poller(Link& link, std::optional<Poller> poller) {
    const bool is_same = link.poller && poller && link.poller->boot == poller->boot;
    link.poller = poller;
    if (is_same) return;
    update_route(link.node);
    for (LaneState& state : link.lanes) state.queued->notify_all();
}

// A working poller acknowledges a heartbeat twice a second.
void HttpTransport::expire_polls() {
    const SteadyTime now = clock_.steady();
    for (Link& link : links_) {
        if (link.poller && now - link.poller->last_poll > kHeartbeatInterval + timeout_of(link, Lane::kPriority, true))
            set_poller(link, std::nullopt);
        for (auto each = link.unacknowledged.begin(); each != link.unacknowledged.end();) {
            if (link.poller && now - each->second.sent <= timeout_of(link, each->second.lane, true)) {
                ++each;
                continue;
            }
            Unacknowledged lost = std::move(each->second);
            each = link.unacknowledged.erase(each);
            try_other_routes(link, lost.lane, std::move(lost.batch));
        }
    }
}

}  // namespace holdfast::distributed

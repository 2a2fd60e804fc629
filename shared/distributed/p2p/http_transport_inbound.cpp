// Incoming frames. A request is answered at once, and its frames are verified afterwards.
#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/distributed/p2p/http_transport.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/net/browser_guard.hpp"

namespace holdfast::distributed {
namespace {

// Duties share the thread, so reading yields after this time.
constexpr Duration kTimeSlice = std::chrono::milliseconds{2};
constexpr Duration kYieldPause = std::chrono::microseconds{100};

std::string digest_of_file(const std::string& text) {
    return to_hex(ethereum::sha256({reinterpret_cast<const std::uint8_t*>(text.data()), text.size()}));
}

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
    if (request.path == kRegistrationsPath && request.message.method == "GET") {
        const bool is_known = request.parameter("except").value_or("").find(registrations_digest_) != std::string::npos;
        co_return net::make_response(200, "application/json", is_known ? std::string{} : registrations_);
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

void HttpTransport::set_registrations(std::string json) {
    registrations_digest_ = digest_of_file(json);
    registrations_ = std::move(json);
}

Task<std::string> HttpTransport::fetch_registrations() {
    constexpr Duration kFetchLimit = std::chrono::seconds{5};
    if (!*running_ || links_.empty()) co_return std::string{};
    Link& link = links_[registration_requests_++ % links_.size()];
    if (!link.is_up) co_return std::string{};
    const std::shared_ptr<net::HttpClient> http = poll_http_;  // keeps the client alive during the wait
    net::HttpRequest request;
    request.url = link.url + kRegistrationsPath + "?except=" + registrations_digest_ + "," + link.registrations_digest;
    Result<net::HttpResponse> response = co_await http->send(std::move(request), clock_.steady() + kFetchLimit);
    if (!response || !response.value().ok() || response.value().body.empty()) co_return std::string{};
    link.registrations_digest = digest_of_file(response.value().body);
    co_return std::move(response.value().body);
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

}  // namespace holdfast::distributed

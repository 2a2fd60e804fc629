#include "instance/failover/peer.hpp"

#include <memory>
#include <utility>

#include "healthcheck/endpoint.hpp"
#include "instance/failover/aggregators.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/log.hpp"
#include "shared/net/url.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kRelayTimeout = std::chrono::seconds{5};
// What it doesn't say is found out here: not worth a long wait.
constexpr Duration kAggregatorsTimeout = std::chrono::seconds{1};
// The primary writes every 5 s.
constexpr Duration kPresenceSilence = std::chrono::seconds{12};
constexpr Duration kConnectAgain = std::chrono::milliseconds{100};
// A process that ends closes its connections one after the other: for a moment it neither answers nor refuses.
constexpr Duration kAskAgainFirst = std::chrono::milliseconds{5};
constexpr Duration kAskAgainLast = std::chrono::milliseconds{160};
// After an attempt that delivered nothing, for example through a proxy. Polls alone must do meanwhile.
constexpr Duration kConnectAgainInVain = std::chrono::seconds{10};

// "message" of an answer to a command, good or bad; empty if there is none.
std::string message_of(const std::string& body) {
    const Result<Json::Value> document = parse_object(body);
    return document ? text_in(document.value(), "message") : "";
}

}  // namespace

Peer::Peer(Clock& clock, net::HttpClient& http, std::string url, const healthcheck::FailoverTimes& times,
           healthcheck::Poller::OnPoll on_poll)
    : clock_{clock}, http_{http}, on_poll_{std::move(on_poll)}, poller_{clock,
                                                                        http,
                                                                        url,
                                                                        times.poll_interval,
                                                                        times.poll_timeout,
                                                                        [this](const healthcheck::PolledAnswer& answer) {
                  take(answer); }} {
    document_.url = std::move(url);
    document_.last_poll.sentence = "not polled yet";
}

void Peer::take(const healthcheck::PolledAnswer& answer) {
    document_.last_poll = answer.poll;
    if (answer.health) {
        document_.last_answer = clock_.now();
        answered_ = clock_.steady();
        document_.round_trip = answer.round_trip;
        if (!answer.repeated) document_.health = answer.health;
        has_answered_.notify_all();
    }
    poller_.set_interval(healthcheck::PollSchedule::interval_after(answer.poll));
    on_poll_(answer);
    has_polled_.notify_all();
}

Task<void> Peer::ask_how_it_is() {
    for (Duration pause = kAskAgainFirst; pause <= kAskAgainLast; pause *= 2) {
        poller_.poll_now();
        co_await has_polled_.wait();
        if (document_.last_poll.outcome != healthcheck::Poll::Outcome::kSilent) co_return;
        co_await sleep_for(clock_, pause);
    }
}

Task<void> Peer::stay_connected(std::function<void()> on_closed) {
    for (;;) {
        co_await has_answered_.wait();
        net::HttpRequest request;
        request.url = document_.url + "/v1/presence";
        bool is_there = false;
        std::function<bool(std::string_view)> on_data = [&is_there](std::string_view) { return is_there = true; };
        const Result<void> ended = co_await http_.stream(std::move(request), kPresenceSilence, std::move(on_data));
        static_cast<void>(ended);  // however it ended: the next poll says how the primary is
        if (is_there && on_closed) on_closed();
        if (is_there) co_await ask_how_it_is();
        co_await sleep_for(clock_, is_there ? kConnectAgain : kConnectAgainInVain);
    }
}

std::optional<Duration> Peer::silence() const {
    if (!answered_) return std::nullopt;
    return clock_.steady() - *answered_;
}

Task<Result<std::string>> Peer::relay(healthcheck::CommandText command) {
    net::HttpRequest request;
    request.method = "POST";
    request.url = document_.url + "/v1/commands";
    request.headers.push_back({"content-type", "application/json"});
    request.body = healthcheck::render_command(command);
    const Result<net::HttpResponse> answer = co_await http_.send(std::move(request), clock_.steady() + kRelayTimeout);
    if (!answer) co_return with_context("cannot reach the primary", answer.error());
    if (answer.value().status == 404) {
        co_return failure(ErrorCode::kRefused, "the primary does not accept commands at " + net::redact(document_.url) +
                                                   "; set --control-listen on the primary, and use that address as --primary");
    }
    std::string message = message_of(answer.value().body);
    if (message.empty()) message = "status " + std::to_string(answer.value().status);
    if (!answer.value().ok()) co_return failure(ErrorCode::kRefused, "the primary responded: " + message);
    co_return message;
}

Task<Result<duties::AggregatorList>> Peer::aggregators(Epoch epoch) {
    net::HttpRequest request;
    request.url = document_.url + "/v1/aggregators?epoch=" + to_string(epoch);
    const Result<net::HttpResponse> answer = co_await http_.send(std::move(request), clock_.steady() + kAggregatorsTimeout);
    if (!answer) co_return answer.error();
    if (!answer.value().ok()) {
        co_return failure(ErrorCode::kUnavailable, "/v1/aggregators returned status " + std::to_string(answer.value().status));
    }
    co_return parse_aggregators(answer.value().body);
}

Task<Result<std::string>> Peer::status() {
    net::HttpRequest request;
    request.url = document_.url + "/status";
    Result<net::HttpResponse> answer = co_await http_.send(std::move(request), clock_.steady() + kRelayTimeout);
    if (!answer) co_return answer.error();
    if (!answer.value().ok())
        co_return failure(ErrorCode::kUnavailable, "/status returned status " + std::to_string(answer.value().status));
    co_return std::move(answer.value().body);
}

}  // namespace holdfast::instance

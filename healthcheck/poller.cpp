#include "healthcheck/poller.hpp"

#include <algorithm>
#include <utility>

#include "shared/net/url.hpp"

namespace holdfast::healthcheck {

namespace {

constexpr int kHealthy = 200;
constexpr int kUnhealthy = 503;
// A proxy says with these that the primary did not respond.
constexpr int kBadGateway = 502;
constexpr int kGatewayTimeout = 504;
// A new connection takes up to four round trips: TCP, TLS and the request.
constexpr int kConnectRoundTrips = 4;
// While the primary is silent, one poll in so many gets the time to connect.
constexpr std::uint32_t kPatientEvery = 4;

Poll no_answer(const Error& error) {
    Poll poll;
    poll.outcome = error.code == ErrorCode::kNobodyThere ? Poll::Outcome::kRefused : Poll::Outcome::kSilent;
    poll.sentence = error.message;
    return poll;
}

// Something answers there, but it doesn't say that it is well.
Poll useless_answer(std::string why) {
    Poll poll;
    poll.outcome = Poll::Outcome::kAnswered;
    poll.sentence = std::move(why);
    return poll;
}

}  // namespace

Poller::Poller(Clock& clock, net::HttpClient& http, std::string url, Duration interval, Duration timeout, OnPoll on_poll)
    : clock_{clock}, http_{http}, url_{std::move(url)}, schedule_{interval}, timeout_{timeout}, on_poll_{std::move(on_poll)} {
    url_ = net::without_trailing_slashes(url_);
    url_ += "/healthz";
}

void Poller::set_interval(Duration interval) {
    schedule_.set_interval(interval);
    changed_.notify_all();
}

void Poller::poll_now() {
    schedule_.make_due(clock_.steady());
    changed_.notify_all();
}

Task<void> Poller::run() {
    schedule_.start(clock_.steady());
    while (true) {
        co_await poll_once();
        co_await wait_for_next();
    }
}

Task<void> Poller::wait_for_next() {
    while (clock_.steady() < schedule_.next()) {
        const SteadyTime until = schedule_.next();
        co_await changed_.wait_until(clock_, until);
    }
    schedule_.begin(clock_.steady());
}

void Poller::read(const net::HttpResponse& response, Duration round_trip) {
    const bool usual = response.status == kHealthy || response.status == kUnhealthy;
    known_.round_trip = round_trip;
    known_.repeated = known_.health && (usual ? response.body == text_ : response.status == kPollUnchanged && known_.report);
    if (known_.repeated) return;
    known_.health.reset();
    if (!usual) {
        known_.poll = useless_answer(url_ + " responded with status " + std::to_string(response.status));
        if (response.status == kBadGateway || response.status == kGatewayTimeout) known_.poll.outcome = Poll::Outcome::kSilent;
        return;
    }
    auto health = parse_health(response.body);
    if (!health) {
        known_.poll = useless_answer(url_ + " returned an invalid health document: " + health.error().message);
        return;
    }
    known_.poll = poll_of(health.value());
    known_.health = std::move(health.value());
    text_ = response.body;
}

// A distant primary must not look dead, and a dead one must still be noticed at the configured pace.
Duration Poller::next_timeout() const {
    const Duration longest = kConnectRoundTrips * timeout_;
    if (silent_polls_ % kPatientEvery == kPatientEvery - 1) return longest;
    return silent_polls_ > 0 ? timeout_ : std::clamp(round_trip_ * 3 / 2, timeout_, longest);
}

Task<void> Poller::poll_once() {
    const SteadyTime begun = clock_.steady();
    const Duration timeout = next_timeout();
    net::HttpRequest request;
    request.url = url_;
    if (redundancy_ != Redundancy::kUnknown) request.headers.push_back({kRedundancyHeader, std::string{name_of(redundancy_)}});
    if (report_source_) exchange_.prepare(request.headers, report_source_());
    auto response = co_await http_.send(std::move(request), begun + timeout);
    const Duration round_trip = clock_.steady() - begun;
    if (response && round_trip > timeout) {
        // This process was stopped meanwhile: what it says may be long past.
        response = failure(ErrorCode::kTimeout, url_ + ": the response was read after the timeout");
    }
    silent_polls_ = !response && response.error().code == ErrorCode::kTimeout ? silent_polls_ + 1 : 0;
    round_trip_ = response ? round_trip : Duration{};
    if (response) {
        read(response.value(), round_trip);
        exchange_.on_response(response.value());
        if (!known_.health) exchange_.forget();
        known_.report = exchange_.report();
        known_.poll.mutual = exchange_.delivered();
        on_poll_(known_);
        co_return;
    }
    const Error& error = response.error();
    PolledAnswer none;
    none.round_trip = round_trip;
    none.poll = error.code == ErrorCode::kMalformed ? useless_answer(error.message) : no_answer(error);
    on_poll_(none);
}

}  // namespace holdfast::healthcheck

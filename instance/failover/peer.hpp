// The primary, as its secondary sees it: polls it, and passes commands on to it. One thread.
#pragma once

#include <functional>
#include <string>

#include "healthcheck/document.hpp"
#include "healthcheck/poller.hpp"
#include "healthcheck/times.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/result.hpp"
#include "shared/duties/attestation/aggregator_list.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::instance {

class Peer {
public:
    // `url` without a path. `clock` and `http` must outlive the object and run().
    Peer(Clock& clock, net::HttpClient& http, std::string url, const healthcheck::FailoverTimes& times,
         healthcheck::Poller::OnPoll on_poll);

    // Polls for ever; ends by cancellation.
    Task<void> run() { return poller_.run(); }
    // Holds a connection to it for ever, and polls it at once when that closes: the kernel closes those of a process that dies,
    // long before the next poll is due. `on_closed`, if any, is called first. Ends by cancellation.
    Task<void> stay_connected(std::function<void()> on_closed = {});
    [[nodiscard]] const healthcheck::PeerDocument& document() const { return document_; }
    void report(healthcheck::Redundancy own) { poller_.report(own); }
    void exchange_reports(std::function<healthcheck::PairReport()> source) { poller_.exchange_reports(std::move(source)); }
    // Since its last answer; nothing if it never answered.
    [[nodiscard]] std::optional<Duration> silence() const;

    // Has it obey `command`; its answer, or why not (kRefused: it said no; kUnavailable: it could not be asked).
    Task<Result<std::string>> relay(healthcheck::CommandText command);
    // Who of our validators aggregates in `epoch`, as it has found out.
    Task<Result<duties::AggregatorList>> aggregators(Epoch epoch);
    // The body of its /status.
    Task<Result<std::string>> status();

private:
    Clock& clock_;
    net::HttpClient& http_;
    healthcheck::Poller::OnPoll on_poll_;
    healthcheck::PeerDocument document_;
    std::optional<SteadyTime> answered_;
    Notifier has_answered_;
    Notifier has_polled_;  // answered or not
    healthcheck::Poller poller_;

    Task<void> ask_how_it_is();
    void take(const healthcheck::PolledAnswer& answer);
};

}  // namespace holdfast::instance

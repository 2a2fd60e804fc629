// Polls the other instance's /healthz on a steady schedule over one kept connection: a poll that is slow doesn't move the next
// one, and one that has had no answer by its own time limit is silence. One thread.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "healthcheck/document.hpp"
#include "healthcheck/pair/poll_exchange.hpp"
#include "healthcheck/poll_schedule.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/task.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::healthcheck {

class Poller {
public:
    using OnPoll = std::function<void(const PolledAnswer&)>;

    // `url`: "http://127.0.0.1:7770", without a path. Everything passed must outlive the object and run().
    Poller(Clock& clock, net::HttpClient& http, std::string url, Duration interval, Duration timeout, OnPoll on_poll);

    // For ever; ends by cancellation. The first poll begins at once.
    Task<void> run();
    // As PollSchedule's.
    void set_interval(Duration interval);
    // Once, as soon as the one that is under way has ended.
    void poll_now();
    // For the following polls.
    void report(Redundancy own) { redundancy_ = own; }
    // Each poll then carries what `source` returns.
    void exchange_reports(std::function<PairReport()> source) { report_source_ = std::move(source); }

private:
    Clock& clock_;
    net::HttpClient& http_;
    std::string url_;
    PollSchedule schedule_;
    Duration timeout_;
    Duration round_trip_{};          // of the last response
    std::uint32_t silent_polls_{0};  // in a row
    OnPoll on_poll_;
    Notifier changed_;
    Redundancy redundancy_{Redundancy::kUnknown};
    std::function<PairReport()> report_source_;
    PollingSide exchange_;

    // The last document, and its text: most polls bring the same once more, and reading it costs more than asking for it.
    PolledAnswer known_;
    std::string text_;

    [[nodiscard]] Duration next_timeout() const;
    Task<void> poll_once();
    void read(const net::HttpResponse& response, Duration round_trip);
    Task<void> wait_for_next();
};

}  // namespace holdfast::healthcheck

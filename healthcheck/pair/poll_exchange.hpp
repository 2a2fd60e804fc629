// Carries a PairReport each way in the headers of GET /healthz, and omits whatever the receiver already has. Requests without
// these headers get the plain response. healthcheck/pair/README.md describes the format. Pure.
#pragma once

#include <optional>
#include <string>

#include "healthcheck/pair/report.hpp"
#include "shared/net/http.hpp"
#include "shared/net/tagged_exchange.hpp"

namespace holdfast::healthcheck {

// The status of a response whose document and report are those that the request named.
inline constexpr int kPollUnchanged = net::kUnchanged;

// For a secondary that is still starting. Its report has no `poller`, so failover ignores it.
void add_startup_report(net::Headers& request, const PairReport& ours);
// The report in a request or a response, if it has a valid one.
[[nodiscard]] std::optional<PairReport> report_in(const net::Headers& headers);

class PollingSide {
public:
    void prepare(net::Headers& request, const PairReport& ours);
    void on_response(const net::HttpResponse& response);
    // The last document was unusable, so the next response must have one.
    void forget() { *this = {}; }

    // Empty until a response has had one.
    [[nodiscard]] const std::optional<PairReport>& report() const { return report_; }
    // The other side has the report of the last request.
    [[nodiscard]] bool delivered() const { return acknowledged_ == sent_; }

private:
    std::string sent_;
    std::optional<std::string> acknowledged_;  // empty unless the other side accepts reports
    std::string received_;
    std::optional<PairReport> report_;
};

class PolledSide {
public:
    [[nodiscard]] static bool is_poll(const net::Headers& request);
    // The sender's current report, or null if it has not arrived. Valid until the next call.
    [[nodiscard]] const PairReport* receive(const net::Headers& request);
    // Turns the plain response into the one for a poll. `accepts`: receive() was called for this request.
    void complete(net::HttpResponse& response, const net::Headers& request, const PairReport& ours, bool accepts) const;

private:
    std::string received_{"none"};
    std::optional<PairReport> report_;
};

}  // namespace holdfast::healthcheck

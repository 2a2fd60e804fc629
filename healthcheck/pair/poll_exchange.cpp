#include "healthcheck/pair/poll_exchange.hpp"

#include <functional>
#include <utility>

namespace holdfast::healthcheck {

using net::kHasHeader;
using net::kTagHeader;

namespace {

constexpr const char* kReportHeader = "holdfast-report";

// The other side only echoes a tag, so the two need not use the same hash.
std::string tag_of(const std::string& state) { return std::to_string(std::hash<std::string>{}(state)); }

}  // namespace

void add_startup_report(net::Headers& request, const PairReport& ours) {
    request.push_back({kTagHeader, "starting"});
    request.push_back({kReportHeader, render(ours)});
}

std::optional<PairReport> report_in(const net::Headers& headers) {
    const auto text = net::find_header(headers, kReportHeader);
    if (!text) return std::nullopt;
    Result<PairReport> report = parse_pair_report(*text);
    if (!report) return std::nullopt;
    return std::move(report).value();
}

void PollingSide::prepare(net::Headers& request, const PairReport& ours) {
    std::string text = render(ours);
    sent_ = tag_of(text);
    request.push_back({kTagHeader, sent_});
    if (report_) request.push_back({kHasHeader, received_});
    if (acknowledged_ && !delivered()) request.push_back({kReportHeader, std::move(text)});
}

void PollingSide::on_response(const net::HttpResponse& response) {
    acknowledged_ = net::find_header(response.headers, kHasHeader);
    if (response.status == kPollUnchanged) return;
    received_ = net::find_header(response.headers, kTagHeader).value_or("none");
    report_ = report_in(response.headers);
}

bool PolledSide::is_poll(const net::Headers& request) { return net::find_header(request, kTagHeader).has_value(); }

const PairReport* PolledSide::receive(const net::Headers& request) {
    const std::string_view tag = net::find_header(request, kTagHeader).value_or("");
    if (std::optional<PairReport> report = report_in(request); report && report->poller) {
        report_ = std::move(report);
        received_ = tag;
    }
    return report_ && received_ == tag ? &*report_ : nullptr;
}

void PolledSide::complete(net::HttpResponse& response, const net::Headers& request, const PairReport& ours,
                          bool accepts) const {
    std::string text = render(ours);
    std::string tag = tag_of(response.body + text);
    if (net::find_header(request, kHasHeader) == tag) {
        response.status = kPollUnchanged;
        response.headers.clear();
        response.body.clear();
    } else {
        response.headers.push_back({kTagHeader, std::move(tag)});
        response.headers.push_back({kReportHeader, std::move(text)});
    }
    if (accepts) response.headers.push_back({kHasHeader, received_});
}

}  // namespace holdfast::healthcheck

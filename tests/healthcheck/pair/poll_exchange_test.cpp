#include "healthcheck/pair/poll_exchange.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace holdfast::healthcheck {
namespace {

class PollExchangeTest : public testing::Test {
protected:
    void poll() {
        request.clear();
        polling.prepare(request, sent);
        received = accepts ? polled.receive(request) : nullptr;
        response = {};
        response.status = 200;
        response.body = document;
        if (!older) polled.complete(response, request, answered, accepts);
        polling.on_response(response);
    }
    [[nodiscard]] bool request_has_report() const { return net::find_header(request, "holdfast-report").has_value(); }

    PollingSide polling;
    PolledSide polled;
    PairReport sent{Reason::kLate, true, {}, PollerState{}};
    PairReport answered{Reason::kStart, false, validator::KeyCounts{3, 2, 0}};
    std::string document{"first"};
    bool accepts{true};
    bool older{false};
    net::Headers request;
    net::HttpResponse response;
    const PairReport* received{nullptr};
};

TEST_F(PollExchangeTest, OnlyChangesTravel) {
    poll();
    EXPECT_EQ(polling.report(), answered);
    EXPECT_FALSE(polling.delivered());
    poll();
    poll();
    EXPECT_FALSE(request_has_report());
    EXPECT_EQ(response.status, kPollUnchanged);
    EXPECT_EQ(response.body, "");
    EXPECT_TRUE(polling.delivered());
    sent.poller->on_duty = true;
    document = "second";
    poll();
    ASSERT_NE(received, nullptr);
    EXPECT_EQ(*received, sent);
    EXPECT_EQ(response.body, "second");
    answered.branch_chosen = true;
    poll();
    EXPECT_EQ(polling.report(), answered);
}

TEST_F(PollExchangeTest, RestartedPrimaryGetsTheReportAgain) {
    poll();
    poll();
    polled = {};
    poll();
    EXPECT_EQ(received, nullptr);
    EXPECT_FALSE(polling.delivered());
    poll();
    EXPECT_NE(received, nullptr);
}

TEST_F(PollExchangeTest, PublicListenerAndOlderReleaseGetNoReport) {
    poll();
    accepts = false;
    for (const bool is_older : {false, true}) {
        older = is_older;
        poll();
        poll();
        EXPECT_FALSE(request_has_report());
        EXPECT_FALSE(polling.delivered());
        EXPECT_EQ(polling.report().has_value(), !older);
    }
}

TEST_F(PollExchangeTest, MalformedReportIsIgnored) {
    for (const char* text : {"", "{", R"({"reason":"late"})", R"({"reason":"late","poller":{}})"})
        EXPECT_EQ(polled.receive({{"holdfast-tag", "1"}, {"holdfast-report", text}}), nullptr) << text;
    EXPECT_EQ(parse_pair_report(R"({"reason":"of a later release","more":1})").value(), PairReport{});
}

// nginx accepts header lines of 8 KiB by default.
TEST_F(PollExchangeTest, AnyReportFitsIntoAHeader) {
    Performance& performance = sent.poller->performance;
    sent.poller->summary = performance.losing_duties = performance.impaired = "\r\n\xff" + std::string(10'000, '"');
    performance.progress.heads.assign(16, {Slot{UINT64_MAX}, {}, false, true});
    const std::string text = render(sent);
    EXPECT_LT(text.size(), 5000U);
    EXPECT_TRUE(std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; }));
    EXPECT_TRUE(parse_pair_report(text));
}

}  // namespace
}  // namespace holdfast::healthcheck

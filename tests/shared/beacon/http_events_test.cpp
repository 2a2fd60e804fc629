// Goal: events arrive in order for the topics that the node supports. Malformed events are skipped, and a silent stream is
// closed.
#include <gmock/gmock.h>

#include "shared/net/sse.hpp"
#include "tests/shared/beacon/http_node_fixture.hpp"

namespace holdfast::beacon {
namespace {

using std::chrono::milliseconds;
using ::testing::HasSubstr;
using ::testing::StartsWith;

using HttpEventsTest = HttpBeaconNodeTest;

std::string hex(char digit) { return "0x" + std::string(64, digit); }

std::string head_event(std::uint64_t slot) {
    Json::Value event;
    event["slot"] = std::to_string(slot);
    event["block"] = hex('1');
    event["previous_duty_dependent_root"] = hex('2');
    event["current_duty_dependent_root"] = hex('3');
    event["execution_optimistic"] = false;
    return net::format_event("head", write(event));
}

Task<void> write_all(net::StreamWriter& writer, std::vector<std::string> pieces) {
    for (std::string& piece : pieces) {
        std::string data = std::move(piece);
        const bool written = co_await writer.write(std::move(data));
        if (!written) co_return;
    }
}

Reply event_stream(std::vector<std::string> pieces) {
    net::StreamResponse response;
    response.head = net::make_response(200, "text/event-stream", "");
    response.body = [pieces = std::move(pieces)](net::StreamWriter& writer) { return write_all(writer, pieces); };
    return response;
}

TEST_F(HttpEventsTest, EventsComeInOrderAndGarbageIsSkipped) {
    const std::string first = head_event(5);
    const std::vector<std::string> pieces{first.substr(0, 20),
                                          first.substr(20),
                                          ": still here\n\n",
                                          net::format_event("head", "{broken"),
                                          net::format_event("head", R"({"slot":5})"),
                                          net::format_event("block", "{}"),
                                          net::format_event("chain_reorg", R"({"slot":"6","depth":"2"})"),
                                          head_event(7)};
    answer = [pieces](const ServerRequest&) { return event_stream(pieces); };
    std::vector<NodeEvent> events;
    const auto ended = run(node->follow_events([&](const NodeEvent& event) { events.push_back(event); }));
    EXPECT_TRUE(ended.has_value()) << ended.error().message;
    EXPECT_EQ(requests.back().message.url, "/eth/v1/events?topics=head,chain_reorg,proposer_slashing,attester_slashing");
    EXPECT_EQ(last_header("accept"), "text/event-stream");
    ASSERT_EQ(events.size(), 3U);
    EXPECT_EQ(std::get<HeadEvent>(events[0]).slot, Slot{5});
    EXPECT_EQ(to_hex(std::get<HeadEvent>(events[0]).current_duty_dependent_root), hex('3'));
    EXPECT_EQ(std::get<ReorgEvent>(events[1]).depth, 2U);
    EXPECT_EQ(std::get<HeadEvent>(events[2]).slot, Slot{7});
}

TEST_F(HttpEventsTest, TopicsAreRepeatedWhereTheListIsRefused) {
    answer = [](const ServerRequest& request) {
        if (request.message.url.contains(',')) return Reply{net::make_error(400, "invalid topic name")};
        return event_stream({head_event(5)});
    };
    std::size_t events = 0;
    const auto count = [&](const NodeEvent&) { ++events; };
    const std::string repeated =
        "/eth/v1/events?topics=head&topics=chain_reorg&topics=proposer_slashing&topics=attester_slashing";
    EXPECT_TRUE(run(node->follow_events(count)).has_value());
    EXPECT_EQ(requests.size(), 2U);
    EXPECT_EQ(requests.back().message.url, repeated);
    EXPECT_TRUE(run(node->follow_events(count)).has_value());
    EXPECT_EQ(requests.size(), 3U);
    EXPECT_EQ(requests.back().message.url, repeated);
    EXPECT_EQ(events, 2U);
}

// A node that lacks one topic rejects the whole request, so the client falls back to the essential topics.
TEST_F(HttpEventsTest, UnknownTopicsAreLeftOutStepByStep) {
    std::vector<std::string> unknown{"head_v2", "slashing"};
    answer = [&](const ServerRequest& request) {
        for (const std::string& topic : unknown) {
            if (request.message.url.contains(topic)) return Reply{net::make_error(400, "invalid topic")};
        }
        return event_stream({head_event(5)});
    };
    answer_for_spec_of_gloas();
    std::size_t events = 0;
    const auto count = [&](const NodeEvent&) { ++events; };
    EXPECT_TRUE(run(node->follow_events(count)).has_value());
    EXPECT_EQ(requests.back().message.url, "/eth/v1/events?topics=head,chain_reorg");
    EXPECT_EQ(events, 1U);
    const std::size_t before = requests.size();
    EXPECT_TRUE(run(node->follow_events(count)).has_value());
    EXPECT_EQ(requests.size(), before + 1);

    unknown = {"head"};
    const auto refused = run(node->follow_events(count));
    ASSERT_FALSE(refused.has_value());
    EXPECT_THAT(refused.error().message, StartsWith(shown + "/eth/v1/events: "));
    EXPECT_THAT(refused.error().message, HasSubstr("400"));
    EXPECT_EQ(requests.size(), before + 7) << "every form is tried once";
}

// After an outage all topics are requested again, because the node may have been upgraded.
TEST_F(HttpEventsTest, AllTopicsAreRequestedAgainAfterAFailure) {
    int status = 400;
    answer = [&](const ServerRequest& request) {
        const bool basic = request.message.url == "/eth/v1/events?topics=head,chain_reorg";
        if (status == 503 || (status == 400 && !basic)) return Reply{net::make_error(status, "no")};
        return event_stream({head_event(5)});
    };
    const auto ignore = [](const NodeEvent&) {};
    EXPECT_TRUE(run(node->follow_events(ignore)).has_value());
    status = 503;
    EXPECT_FALSE(run(node->follow_events(ignore)).has_value());
    status = 200;
    EXPECT_TRUE(run(node->follow_events(ignore)).has_value());
    EXPECT_THAT(requests.back().message.url, HasSubstr("attester_slashing"));
}

std::string head_v2_event(std::uint64_t slot, const std::string& payload) {
    Json::Value event;
    event["version"] = "gloas";
    event["data"]["slot"] = std::to_string(slot);
    event["data"]["block"] = hex('1');
    event["data"]["current_epoch_dependent_root"] = hex('2');
    event["data"]["next_epoch_dependent_root"] = hex('3');
    event["data"]["payload_status"] = payload;
    event["data"]["execution_optimistic"] = false;
    return net::format_event("head_v2", write(event));
}

TEST_F(HttpEventsTest, GloasHeadEventsAreDecoded) {
    const std::vector<std::string> pieces{
        head_v2_event(9, "empty"), head_event(9), head_v2_event(9, "full"),
        net::format_event("execution_payload_available", R"({"slot":"9","block_root":")" + hex('1') + "\"}")};
    answer = [pieces](const ServerRequest&) { return event_stream(pieces); };
    answer_for_spec_of_gloas();
    std::vector<NodeEvent> events;
    EXPECT_TRUE(run(node->follow_events([&](const NodeEvent& event) { events.push_back(event); })).has_value());
    EXPECT_THAT(requests.back().message.url, HasSubstr("head_v2,execution_payload_available"));
    ASSERT_EQ(events.size(), 3U) << "the duplicate head event is dropped";
    EXPECT_EQ(to_hex(std::get<HeadEvent>(events[1]).previous_duty_dependent_root), hex('2'));
    EXPECT_EQ(to_hex(std::get<HeadEvent>(events[1]).current_duty_dependent_root), hex('3'));
    EXPECT_EQ(std::get<PayloadAvailableEvent>(events[2]).slot, Slot{9});
}

Task<void> say_nothing(net::StreamWriter& /*writer*/, Clock& clock) { co_await sleep_for(clock, std::chrono::hours{1}); }

TEST_F(HttpEventsTest, ASilentStreamTimesOut) {
    HttpBeaconNodeOptions impatient;
    impatient.events_silence_max = milliseconds{200};
    node = make_http_beacon_node(*client, clock, shown, impatient);
    answer = [this](const ServerRequest&) {
        net::StreamResponse response;
        response.head = net::make_response(200, "text/event-stream", "");
        response.body = [this](net::StreamWriter& writer) { return say_nothing(writer, clock); };
        return Reply{response};
    };
    const auto ended = run(node->follow_events([](const NodeEvent&) {}));
    ASSERT_FALSE(ended.has_value());
    EXPECT_EQ(ended.error().code, ErrorCode::kTimeout);
}

}  // namespace
}  // namespace holdfast::beacon

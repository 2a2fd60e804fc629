// Goal: notifications are delivered once and in order. A failing receiver delays no other, and its queue is bounded.
#include "instance/notify/dispatcher.hpp"

#include <gmock/gmock.h>

#include <boost/asio/io_context.hpp>
#include <map>

#include "shared/base/virtual_clock.hpp"

namespace holdfast::instance {
namespace {

using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

// Responds to each URL with its status. Status 0 is a connection error that names the URL.
class FakeServices final : public net::HttpClient {
public:
    Task<Result<net::HttpResponse>> send(net::HttpRequest request, SteadyTime /*deadline*/) override {
        ++attempts[request.url];
        const int status = statuses[request.url];
        if (status == 0) co_return failure(ErrorCode::kUnavailable, "POST " + request.url + ": no connection");
        if (status < 300) delivered[request.url].push_back(request.body);
        net::HttpResponse response = net::make_response(status, "text/plain", "token of " + request.url);
        if (!location.empty()) response.headers.push_back({"location", location});
        if (!retry_after.empty()) response.headers.push_back({"retry-after", retry_after});
        co_return std::move(response);
    }
    Task<Result<void>> stream(net::HttpRequest /*request*/, Duration /*silence_max*/,
                              std::function<bool(std::string_view)> /*on_data*/) override {
        co_return failure(ErrorCode::kUnavailable, "no streams");
    }
    std::string retry_after;  // the Retry-After header
    std::string location;     // the Location header
    std::map<std::string, int> statuses;
    std::map<std::string, int> attempts;
    std::map<std::string, std::vector<std::string>> delivered;
};

const char* const kWorkingUrl = "https://ntfy.sh/good-topic";
const char* const kFailingUrl = "https://ntfy.sh/bad-secret-topic";

class NotificationDispatcherTest : public testing::Test {
protected:
    NotificationDispatcherTest() {
        services.statuses = {{kWorkingUrl, 200}, {kFailingUrl, 0}};
        dispatcher.start(tasks);
    }
    void TearDown() override {
        tasks.cancel();
        time.advance(seconds{1});
    }
    void enqueue(const std::string& text) { dispatcher.enqueue({"test", Severity::kInfo, text}); }
    static Task<void> deliver_to(NotificationDispatcher& dispatcher, Receiver receiver, Result<void>& outcome) {
        Notification test{"test", Severity::kInfo, "x"};
        outcome = co_await dispatcher.deliver(receiver, std::move(test), WallTime{});
    }
    [[nodiscard]] Result<void> deliver(const char* url) {
        Result<void> outcome = success();
        TaskGroup once{io.get_executor()};
        once.spawn("deliver", deliver_to(dispatcher, parse_receiver(url).value(), outcome));
        time.advance(seconds{1});
        return outcome;
    }

    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    FakeServices services;
    Metrics metrics;
    NotificationDispatcher dispatcher{
        clock, services, metrics, {parse_receiver(kWorkingUrl).value(), parse_receiver(kFailingUrl).value()}, {"p", "primary"}};
    TaskGroup tasks{io.get_executor()};
};

TEST_F(NotificationDispatcherTest, DeliversInOrder_AndAFailingReceiverDelaysNoOther) {
    enqueue("one");
    enqueue("two");
    time.advance(seconds{5});
    EXPECT_THAT(services.delivered[kWorkingUrl], ElementsAre("one", "two"));
    services.statuses[kFailingUrl] = 200;
    time.advance(minutes{11});
    EXPECT_THAT(services.delivered[kFailingUrl], ElementsAre("one", "two"));
    EXPECT_THAT(metrics.render(), HasSubstr("holdfast_notifications_total{result=\"sent\"} 4"));
}

TEST_F(NotificationDispatcherTest, RetriesWithBackoff_AndGivesUpAfterTwelveHours) {
    enqueue("one");
    time.advance(hours{11});
    EXPECT_GT(services.attempts[kFailingUrl], 10);
    EXPECT_LT(services.attempts[kFailingUrl], 100);
    time.advance(hours{2});
    const int attempts = services.attempts[kFailingUrl];
    time.advance(hours{2});
    EXPECT_EQ(services.attempts[kFailingUrl], attempts);
    EXPECT_THAT(metrics.render(), HasSubstr("holdfast_notifications_total{result=\"given_up\"} 1"));
}

TEST_F(NotificationDispatcherTest, AFullQueueDropsTheOldest) {
    for (int i = 0; i < 100; ++i) {
        enqueue(std::to_string(i));
        time.advance(seconds{2});
    }
    services.statuses[kFailingUrl] = 204;
    time.advance(hours{1});
    ASSERT_EQ(services.delivered[kFailingUrl].size(), MessageQueue::kWaitingMax);
    EXPECT_THAT(services.delivered[kFailingUrl].back(), StartsWith("99 (Delayed: this was at "));
    EXPECT_EQ(services.delivered[kWorkingUrl].size(), 100U);
}

TEST_F(NotificationDispatcherTest, ARejectionIsNotRetried_ButARateLimitIs) {
    services.statuses[kFailingUrl] = 404;
    enqueue("one");
    time.advance(hours{1});
    EXPECT_EQ(services.attempts[kFailingUrl], 1);
    services.statuses[kFailingUrl] = 429;
    enqueue("two");
    time.advance(minutes{1});
    EXPECT_GT(services.attempts[kFailingUrl], 2);
    services.statuses[kFailingUrl] = 200;
    time.advance(hours{1});
    EXPECT_THAT(services.delivered[kFailingUrl], ElementsAre(StartsWith("two")));
}

// A home router may redirect temporarily while it is offline; a service that has moved redirects permanently.
TEST_F(NotificationDispatcherTest, ARedirectIsReportedButNotFollowed) {
    services.location = "https://ntfy.example.org/bad-secret-topic";
    for (const int status : {301, 308}) {
        const int attempts = services.attempts[kFailingUrl];
        services.statuses[kFailingUrl] = status;
        enqueue("one");
        time.advance(minutes{30});
        EXPECT_EQ(services.attempts[kFailingUrl], attempts + 1) << status;
    }
    services.statuses[kFailingUrl] = 302;
    const Result<void> outcome = deliver(kFailingUrl);
    ASSERT_FALSE(outcome);
    EXPECT_EQ(outcome.error().message,
              "the receiver returned status 302, a redirect to https://ntfy.example.org/...; use that URL instead");
    enqueue("two");
    time.advance(minutes{1});
    services.statuses[kFailingUrl] = 200;
    time.advance(minutes{10});
    EXPECT_THAT(services.delivered[kFailingUrl], ElementsAre(StartsWith("two")));
}

TEST_F(NotificationDispatcherTest, HonoursRetryAfter_ForAtMostAMinute) {
    services.statuses[kFailingUrl] = 429;
    services.retry_after = "1500";
    enqueue("one");
    time.advance(seconds{59});
    EXPECT_EQ(services.attempts[kFailingUrl], 1);
    services.statuses[kFailingUrl] = 200;
    time.advance(seconds{2});
    EXPECT_THAT(services.delivered[kFailingUrl], ElementsAre(StartsWith("one")));
    services.statuses[kFailingUrl] = 503;
    for (const char* retry_after : {"99999999999999999999", "-5", "Wed, 21 Oct 2015 07:28:00 GMT", "1.5", ""}) {
        services.retry_after = retry_after;
        const int attempts = services.attempts[kFailingUrl];
        enqueue("two");
        time.advance(seconds{20});
        EXPECT_GT(services.attempts[kFailingUrl], attempts + 1) << retry_after;
        services.statuses[kFailingUrl] = 200;
        time.advance(minutes{1});
        services.statuses[kFailingUrl] = 503;
    }
}

TEST_F(NotificationDispatcherTest, ErrorMessagesHaveNoSecrets) {
    for (const int status : {0, 400, 500}) {
        services.statuses[kFailingUrl] = status;
        const Result<void> outcome = deliver(kFailingUrl);
        ASSERT_FALSE(outcome);
        EXPECT_THAT(outcome.error().message, Not(HasSubstr("secret")));
    }
}

TEST_F(NotificationDispatcherTest, AnEventStatesTheCurrentEffect_ButALostBlockDoesNot) {
    dispatcher.set_effect("Working.");
    dispatcher.enqueue({"takeover", Severity::kInfo, "Moved."});
    dispatcher.enqueue({"proposal", Severity::kCritical, "Lost."});
    time.advance(seconds{10});
    EXPECT_THAT(services.delivered[kWorkingUrl],
                testing::ElementsAre(HasSubstr("Working. Moved."), Not(HasSubstr("Working."))));
}

}  // namespace
}  // namespace holdfast::instance

// With tags, a handler and its caller see the same messages as without, whatever happens to the server or the responses.
#include "shared/net/tagged_exchange.hpp"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/random.hpp"
#include "shared/base/task_group.hpp"

namespace holdfast::net {
namespace {

// A server whose handler records its requests and responds with `state`.
class TaggingServer final : public HttpClient {
public:
    TaggedServer tags;
    bool knows_tags{true};
    std::string sender{"instance/primary"};
    std::string state{"first"};
    std::vector<std::string> handled;
    std::vector<HttpRequest> received;
    std::vector<HttpResponse> sent;
    std::optional<Result<HttpResponse>> substitute;  // replaces the next response on its way

    Task<Result<HttpResponse>> send(HttpRequest request, SteadyTime /*deadline*/) override {
        received.push_back(request);
        sent.push_back(respond(std::move(request)));
        co_return std::exchange(substitute, std::nullopt).value_or(sent.back());
    }
    Task<Result<void>> stream(HttpRequest /*request*/, Duration /*silence_max*/,
                              std::function<bool(std::string_view)> /*on_data*/) override {
        co_return failure(ErrorCode::kUnavailable, "no streams");
    }

    HttpResponse respond(HttpRequest message) {
        const std::size_t mark = message.url.find('?');
        ServerRequest request;
        request.query = mark == std::string::npos ? "" : message.url.substr(mark + 1);
        request.common_name = sender;
        request.message = std::move(message);
        const std::optional<TaggedServer::Asked> asked = knows_tags ? tags.expand(request) : TaggedServer::Asked{};
        if (!asked) return TaggedServer::unknown_tag();
        if (request.message.body.empty()) return make_error(400, "no body");
        const std::string seen{find_header(request.message.headers, "seen").value_or("")};
        handled.push_back(request.query + " " + seen + " " + request.message.body);
        HttpResponse response = make_response(200, "text/plain", state);
        tags.shorten(*asked, response);
        return response;
    }
};

class TaggedExchangeTest : public ::testing::Test {
protected:
    TaggingServer server;
    TaggedClient client;
    std::string query{"head=1"};
    std::string seen{"1.1"};
    std::string body{"beat"};

    static Task<void> keep(Task<Result<HttpResponse>> task, std::optional<Result<HttpResponse>>& into) {
        Result<HttpResponse> result = co_await std::move(task);
        into.emplace(std::move(result));
    }
    // The response's body, or "failed".
    std::string exchange(TaggedClient& with) {
        boost::asio::io_context io;
        TaskGroup group{io.get_executor()};
        std::optional<Result<HttpResponse>> result;
        HttpRequest request{"POST", "/beat?" + query, {{"seen", seen}}, body};
        group.spawn("test", keep(with.send(server, std::move(request), SteadyTime::max()), result));
        io.run();
        return result && *result && result->value().status == 200 ? result->value().body : "failed";
    }
    std::string exchange() { return exchange(client); }
    [[nodiscard]] bool was_short() const { return server.received.back().body.empty(); }
};

TEST_F(TaggedExchangeTest, ARepeatedExchangeIsShortAndStillHandled) {
    EXPECT_EQ(exchange(), "first");
    EXPECT_EQ(exchange(), "first");
    EXPECT_EQ(server.handled, (std::vector<std::string>{"head=1 1.1 beat", "head=1 1.1 beat"}));
    EXPECT_EQ(server.received.back().url, "/beat");
    EXPECT_EQ(server.received.back().headers.size(), 1U);
    EXPECT_TRUE(was_short());
    EXPECT_EQ(server.sent.back().status, 204);
    EXPECT_EQ(server.sent.back().body, "");
}

TEST_F(TaggedExchangeTest, ARestartedOrDowngradedServerCostsNoExchange) {
    exchange();
    server.tags = {};
    server.state = "restarted";
    EXPECT_EQ(exchange(), "restarted");
    server.knows_tags = false;
    server.state = "older";
    EXPECT_EQ(exchange(), "older");
    server.received.clear();
    EXPECT_EQ(exchange(), "older");
    EXPECT_EQ(server.received.size(), 1U);
    EXPECT_FALSE(client.has_tag());
}

TEST_F(TaggedExchangeTest, AnEarlierResponseIsNotTakenForTheCurrentOne) {
    exchange();
    exchange();
    const std::vector<HttpResponse> earlier{server.sent.at(0), server.sent.at(1), {204, {}, ""}, {200, {}, "first"}};
    for (const HttpResponse& response : earlier) {
        ASSERT_EQ(exchange(), "first");
        server.substitute = response;
        EXPECT_EQ(exchange(), "failed");
    }
}

TEST_F(TaggedExchangeTest, ATagServesOnlyItsSenderAndPath) {
    exchange();
    exchange();
    HttpRequest repeated = server.received.back();
    server.sender = "instance/secondary";
    EXPECT_EQ(server.respond(repeated).status, 412);
    server.sender = "instance/primary";
    EXPECT_EQ(server.respond(repeated).status, 204);
    repeated.url = "/other";
    EXPECT_EQ(server.respond(repeated).status, 412);
}

TEST_F(TaggedExchangeTest, TheServerKeepsOnlyRecentAndSmallExchanges) {
    TaggedClient silent;
    body = "silent";
    exchange(silent);
    for (std::size_t i = 0; i < TaggedServer::kExchangesMax; ++i) {
        TaggedClient other;
        body = std::to_string(i);
        exchange(other);
        body = "beat";
        exchange();
        ASSERT_EQ(was_short(), i > 0);
    }
    body = "silent";
    EXPECT_EQ(exchange(silent), "first");
    EXPECT_FALSE(was_short());
    body.assign(100'000, 'x');
    EXPECT_EQ(exchange(), "first");
    EXPECT_FALSE(client.has_tag());
}

// Few values, so that old contents and their tags come back.
TEST_F(TaggedExchangeTest, RandomChangesRestoresAndLossesAlterNoMessage) {
    SeededRandom random{93};
    TaggedServer server_snapshot;
    TaggedClient client_snapshot;
    std::size_t unchanged = 0;
    for (int step = 0; step < 5000; ++step) {
        const std::string value = std::to_string(random.below(3));
        switch (random.below(24)) {
            case 0: query = "head=" + value; break;
            case 1: seen = value; break;
            case 2: body = value; break;
            case 3: server.state = value; break;
            case 4: server.tags = {}; break;
            case 5: server_snapshot = server.tags; break;
            case 6: server.tags = server_snapshot; break;
            case 7: client = {}; break;
            case 8: client_snapshot = client; break;
            case 9: client = client_snapshot; break;
            case 10: server.knows_tags = value != "0"; break;
            case 11: server.substitute = failure(ErrorCode::kTimeout, "lost"); break;
            default: break;
        }
        const bool is_lost = server.substitute.has_value();
        server.handled.clear();
        ASSERT_EQ(exchange(), is_lost ? "failed" : server.state) << step;
        if (is_lost && server.handled.empty()) continue;
        ASSERT_EQ(server.handled, std::vector{query + " " + seen + " " + body}) << step;
        unchanged += server.sent.back().status == 204 ? 1U : 0U;
    }
    EXPECT_GT(unchanged, 1000U);
}

}  // namespace
}  // namespace holdfast::net

// Goal: large bodies are read at the documented rates. Method: a client in memory sends without a pause, in virtual time.
#include <gtest/gtest.h>

#include <boost/asio/error.hpp>

#include "shared/base/task_group.hpp"
#include "shared/base/virtual_clock.hpp"
#include "shared/net/server_connection.hpp"

namespace holdfast::net {
namespace {

constexpr std::size_t kMebibyte = 1U << 20U;

// Sends a header, then an endless body.
class EndlessSender final : public ServerTransport {
public:
    EndlessSender(std::string header, std::size_t& sent) : header_{std::move(header)}, sent_{sent} {}

    Task<bool> open() override { co_return true; }
    Task<ReadResult> read_some(boost::asio::mutable_buffer into) override {
        if (closed_) co_return ReadResult{boost::asio::error::eof, 0};
        const std::string bytes = header_.empty() ? std::string(into.size(), 'x') : std::exchange(header_, {});
        const std::size_t size = boost::asio::buffer_copy(into, boost::asio::buffer(bytes));
        sent_ += size;
        co_return ReadResult{{}, size};
    }
    Task<ReadResult> read_rest(boost::asio::mutable_buffer into) override { return read_some(into); }
    Task<bool> write(Pieces /*pieces*/) override { co_return true; }
    void shut() override {}
    void cut() override { closed_ = true; }

private:
    std::string header_;
    std::size_t& sent_;
    bool closed_{false};
};

// In MiB per second, after the initial burst.
double read_rate(const std::string& framing) {
    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    HttpServerOptions options;
    options.body_bytes_max = 100 * kMebibyte;
    options.unsized_body_bytes_max = options.body_bytes_max;
    std::size_t sent = 0;
    ServerConnection connection{std::make_shared<ServerState>(clock, options, HttpHandler{}),
                                std::make_unique<EndlessSender>("POST / HTTP/1.1\r\nHost: h\r\n" + framing, sent), "client"};
    TaskGroup tasks{io.get_executor()};
    tasks.spawn("connection", connection.run());
    time.advance(std::chrono::milliseconds{1});
    const std::size_t burst = sent;
    time.advance(std::chrono::milliseconds{100});
    connection.cut();
    time.advance(Duration::zero());
    EXPECT_EQ(tasks.size(), 0U);
    return 10.0 * static_cast<double>(sent - burst) / kMebibyte;
}

TEST(ReadRate, ABodyWithADeclaredLength) { EXPECT_NEAR(read_rate("Content-Length: 100000000\r\n\r\n"), 128, 2); }

TEST(ReadRate, AChunkedBody) { EXPECT_NEAR(read_rate("Transfer-Encoding: chunked\r\n\r\n5000000\r\n"), 32, 2); }

TEST(ReadRate, ARejectedBody) { EXPECT_NEAR(read_rate("Content-Length: 1000000000\r\n\r\n"), 32, 2); }

}  // namespace
}  // namespace holdfast::net

// Measures the cost of one request over a persistent connection: `holdfast_net_bench [REQUESTS]` sends them sequentially to a
// trivial server and prints the processor time. For a result that is independent of the machine's load, read the first thread's
// instruction count under `valgrind --tool=callgrind --separate-threads=yes`.
#include <sys/resource.h>

#include <boost/asio/io_context.hpp>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <utility>

#include "bench/raw_limits.hpp"
#include "shared/base/real_clock.hpp"
#include "shared/base/task_group.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::bench {

namespace {

double thread_seconds() {
    rusage usage{};
    ::getrusage(RUSAGE_THREAD, &usage);
    const auto seconds = [](const timeval& time) {
        return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
    };
    return seconds(usage.ru_utime) + seconds(usage.ru_stime);
}

Task<void> ask(net::HttpClient& client, Clock& clock, std::string url, std::size_t times) {
    for (std::size_t i = 0; i < times; ++i) {
        net::HttpRequest request;
        request.method = i % 2 == 0 ? "POST" : "GET";
        request.url = url;
        request.headers.push_back({"accept", "application/json"});
        if (i % 2 == 0) request.headers.push_back({"content-type", "application/json"});
        if (i % 2 == 0) request.body.assign(400, 'x');
        const Result<net::HttpResponse> response =
            co_await client.send(std::move(request), clock.steady() + std::chrono::seconds{5});
        if (!response) {
            std::fprintf(stderr, "%s\n", response.error().message.c_str());
            std::abort();
        }
    }
}

void run(std::size_t requests) {
    const TrivialServer server;
    boost::asio::io_context io;
    RealClock clock{io.get_executor()};
    std::unique_ptr<net::HttpClient> client = net::make_http_client(io.get_executor(), clock, {});
    TaskGroup group{io.get_executor()};
    const auto go = [&](std::size_t times) {
        group.spawn("requests", ask(*client, clock, server.url(), times));
        io.run();
        io.restart();
    };
    go(2);
    const double before = thread_seconds();
    go(requests);
    std::printf("%zu requests, %.1f us of processor time each\n", requests,
                (thread_seconds() - before) * 1e6 / static_cast<double>(requests));
    client.reset();
}

}  // namespace

}  // namespace holdfast::bench

int main(int argc, char** argv) {
    const long requests = argc > 1 ? std::strtol(argv[1], nullptr, 10) : 20'000;
    holdfast::bench::run(static_cast<std::size_t>(requests > 0 ? requests : 1));
    return 0;
}

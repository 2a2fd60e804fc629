// holdfast-mock-middleware: runs Middleware as a process. It prints {"nodes": ["http://127.0.0.1:PORT", ...]} once it
// listens.
#include <CLI/CLI.hpp>
#include <cstdio>
#include <memory>

#include "shared/base/event_loop.hpp"
#include "tests/mocks/mock_middleware/middleware.hpp"

namespace holdfast::testing {
namespace {

int fail(const std::string& why) {
    std::fprintf(stderr, "%s\n", why.c_str());
    return 1;
}

int run(const std::string& lock_file, MiddlewareOptions options) {
    const auto lock = distributed::read_lock(lock_file);
    if (!lock) return fail(lock.error().message);
    EventLoop loop;
    Clock& clock{loop.clock()};
    const std::unique_ptr<net::HttpClient> client = net::make_http_client(loop.executor(), clock, {});
    Middleware middleware{lock.value(), std::move(options), loop.executor(), clock, *client};
    std::vector<std::unique_ptr<net::HttpServer>> servers;
    std::string urls;
    for (std::size_t node = 0; node < middleware.nodes(); ++node) {
        net::HttpHandler handler = [&middleware, node](net::ServerRequest request) {
            return middleware.answer(node, std::move(request));
        };
        servers.push_back(
            std::make_unique<net::HttpServer>(loop.executor(), clock, net::HttpServerOptions{}, std::move(handler)));
        const Result<void> listening = servers.back()->listen("127.0.0.1", 0);
        if (!listening) return fail(listening.error().message);
        urls +=
            (urls.empty() ? "\"http://127.0.0.1:" : ", \"http://127.0.0.1:") + std::to_string(servers.back()->port()) + "\"";
    }
    std::printf("{\"nodes\": [%s]}\n", urls.c_str());
    std::fflush(stdout);
    loop.run();
    return 0;
}

}  // namespace
}  // namespace holdfast::testing

int main(int argc, char** argv) {
    using namespace holdfast;
    std::string lock;
    double genesis = 0;
    std::int64_t slot_ms = 0;
    holdfast::testing::MiddlewareOptions options;
    CLI::App app{"Mock Charon's validator API for all nodes of a DV cluster, for tests.", "holdfast-mock-middleware"};
    app.add_option("--lock", lock, "path of cluster-lock.json")->required();
    app.add_option("--beacon-node", options.beacon_node, "URL of the beacon node")->required();
    app.add_option("--genesis-time", genesis, "genesis time, in Unix seconds")->required();
    app.add_option("--slot-ms", slot_ms, "slot duration, in milliseconds")->required();
    CLI11_PARSE(app, argc, argv);
    options.genesis = WallTime{std::chrono::duration_cast<Duration>(std::chrono::duration<double>{genesis})};
    options.slot = std::chrono::milliseconds{slot_ms};
    return holdfast::testing::run(lock, options);
}

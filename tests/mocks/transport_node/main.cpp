// holdfast-transport-node: a DV peer that runs only the transport. It broadcasts a counter five times per second and prints
// each message that it receives, e.g. "node 2: 17".
#include <CLI/CLI.hpp>
#include <cstdio>

#include "distributed/p2p/http_transport.hpp"
#include "shared/base/event_loop.hpp"
#include "shared/base/log.hpp"
#include "shared/base/program.hpp"
#include "shared/base/task_group.hpp"

namespace holdfast::testing {
namespace {

Task<void> talk(Clock& clock, distributed::Transport& post) {
    for (std::size_t number = 0;; ++number) {
        const std::string text = std::to_string(number);
        post.send(distributed::Lane::kPriority, {text.begin(), text.end()}, std::nullopt);
        co_await sleep_for(clock, std::chrono::milliseconds{200});
    }
}

Task<void> stop_talking(StopSignal& signal, TaskGroup& tasks, distributed::HttpTransport& transport) {
    co_await signal.wait();
    tasks.cancel();
    co_await transport.stop();
}

int run(const std::string& folder, std::uint16_t port) {
    const auto fail = [](const std::string& why) {
        std::fprintf(stderr, "%s\n", why.c_str());
        return kExitFailed;
    };
    const auto node = distributed::open_node_folder(folder);
    if (!node) return fail(node.error().message);
    auto settings = distributed::read_transport_settings(node.value());
    if (!settings) return fail(settings.error().message);
    settings.value().version = "speaking";
    if (port != 0) settings.value().listen.front().port = port;
    EventLoop loop;
    Clock& clock{loop.clock()};
    SystemRandom random;
    Metrics metrics;
    distributed::HttpTransport transport{loop.executor(), clock, random, metrics, std::move(settings).value()};
    if (const auto started = transport.start(); !started) return fail(started.error().message);
    transport.on_message([](std::size_t author, distributed::Lane, std::span<const std::uint8_t> body) {
        std::printf("node %zu: %.*s\n", author, static_cast<int>(body.size()), reinterpret_cast<const char*>(body.data()));
        std::fflush(stdout);
    });
    StopSignal signal{loop.executor()};
    TaskGroup talking{loop.executor()};
    TaskGroup ending{loop.executor()};
    talking.spawn("talk", talk(clock, transport));
    ending.spawn("end", stop_talking(signal, talking, transport));
    loop.finish(ending);
    return kExitDone;
}

}  // namespace
}  // namespace holdfast::testing

int main(int argc, char** argv) {
    std::string folder;
    std::uint16_t port = 0;
    CLI::App app{"Run only the peer transport of a DV node, for tests.", "holdfast-transport-node"};
    app.add_option("folder", folder, "DV node directory")->required();
    app.add_option("--port", port, "port to listen on instead of the advertised one");
    CLI11_PARSE(app, argc, argv);
    holdfast::prepare_process();
    return holdfast::testing::run(folder, port);
}

#include "cli/ask.hpp"

#include <memory>

#include "shared/base/environment.hpp"
#include "shared/base/event_loop.hpp"
#include "shared/base/task_group.hpp"
#include "shared/net/http_client.hpp"
#include "shared/protection/interchange.hpp"

namespace holdfast::cli {

void run_with_client(const protection::Cluster& cluster, const net::TlsFiles& tls,
                     const std::function<Task<void>(protection::AdminClient&)>& start) {
    EventLoop loop;
    Clock& clock{loop.clock()};
    net::HttpClientOptions options;
    options.tls = tls;
    options.response_bytes_max = protection::kInterchangeBytesMax;
    options.user_agent = "holdfast";
    const auto http = net::make_http_client(loop.executor(), clock, std::move(options));
    protection::AdminClient client{clock, *http, cluster};
    TaskGroup group{loop.executor()};
    group.spawn("call protectors", start(client));
    loop.finish(group);
}

WallTime wall_now() { return current_environment().now(); }

void pause_for(Duration duration) {
    EventLoop loop;
    Clock& clock{loop.clock()};
    TaskGroup group{loop.executor()};
    group.spawn("pause", sleep_for(clock, duration));
    loop.finish(group);
}

}  // namespace holdfast::cli

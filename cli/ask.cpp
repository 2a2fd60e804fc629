#include "cli/ask.hpp"

#include "shared/base/environment.hpp"
#include "shared/protection/interchange.hpp"

namespace holdfast::cli {

net::HttpClientOptions admin_http_options(const net::TlsFiles& tls) {
    net::HttpClientOptions options;
    options.tls = tls;
    options.response_bytes_max = protection::kInterchangeBytesMax;
    options.user_agent = "holdfast";
    return options;
}

WallTime wall_now() { return current_environment().now(); }

void pause_for(Duration duration) {
    EventLoop loop;
    run_task(loop, sleep_for(loop.clock(), duration));
}

}  // namespace holdfast::cli

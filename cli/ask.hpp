// Blocking calls to the protectors of a cluster, and the time, for commands that have no event loop of their own.
#pragma once

#include <utility>

#include "cli/request_loop.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http.hpp"
#include "shared/protection/admin/admin_client.hpp"

namespace holdfast::cli {

using protection::response_message;

[[nodiscard]] net::HttpClientOptions admin_http_options(const net::TlsFiles& tls);

template <class Value>
[[nodiscard]] protection::Replies<Value> ask_all(const protection::Cluster& cluster, const net::TlsFiles& tls,
                                                 protection::AdminCall<Value> call, const protection::CallOptions& options) {
    RequestLoop loop{admin_http_options(tls)};
    protection::AdminClient client{loop.clock(), *loop.http, cluster};
    return run_task(loop, client.send(std::move(call), options));
}

// The machine's time, for commands that don't ask anybody.
[[nodiscard]] WallTime wall_now();
// Blocks.
void pause_for(Duration duration);

}  // namespace holdfast::cli

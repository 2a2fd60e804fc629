// Limits that all listeners share (shared/net/README.md). Streams, long polls and slow requests each get a part of a
// listener's connections, so that none of them can crowd out ordinary requests.
#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>

#include "shared/net/http_server.hpp"

namespace holdfast::net {

// For listeners that accept no large bodies: status, metrics, commands.
[[nodiscard]] inline HttpServerOptions small_body_options() {
    HttpServerOptions options;
    options.body_bytes_max = 4096;
    return options;
}

// Streams of peers without a certificate. The server enforces it.
[[nodiscard]] inline std::size_t streams_max(const HttpServerOptions& options) {
    return std::max<std::size_t>(options.connections_max / 4, 1);
}

// Beyond this number, slow requests are the first to be closed when the listener is full.
[[nodiscard]] inline std::size_t slow_requests_max(const HttpServerOptions& options) { return options.connections_max / 4; }

// The server cannot distinguish a long poll from work, so a handler takes a permit before it waits, and responds at once if it
// gets none. Single-threaded.
class LongPolls {
public:
    using Permit = std::shared_ptr<const void>;

    explicit LongPolls(const HttpServerOptions& options) : max_{streams_max(options)} {}

    // Null at the limit. Destroying a permit returns it; it may outlive this object.
    [[nodiscard]] Permit try_acquire() const {
        const auto in_use = static_cast<std::size_t>(permit_.use_count()) - 1;
        return in_use < max_ ? permit_ : nullptr;
    }

private:
    std::size_t max_;
    Permit permit_{std::make_shared<const bool>()};
};

}  // namespace holdfast::net

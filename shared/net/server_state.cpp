#include "shared/net/server_state.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include "shared/net/listener_limits.hpp"
#include "shared/net/server_connection.hpp"

namespace holdfast::net {

namespace {

// A tenth of a processor or two. What has come within a burst is not held up: a request with 100,000 keys, for one.
constexpr std::int64_t kBytesPerSecond = 128 << 20;
constexpr Duration kBurst = std::chrono::milliseconds{250};

}  // namespace

Duration ServerState::pause_after(std::size_t bytes) {
    const SteadyTime now = clock.steady();
    taken_until_ =
        std::max(taken_until_, now - kBurst) + Duration{static_cast<std::int64_t>(bytes) * 1'000'000'000 / kBytesPerSecond};
    return std::max(taken_until_ - now, Duration::zero());
}

bool ServerState::make_room() {
    const auto slow = static_cast<std::size_t>(std::ranges::count_if(connections, &ServerConnection::slow));
    const bool slow_first = slow > slow_requests_max(options);
    const auto rank = [slow_first](const ServerConnection& it) {
        return std::tuple{!(slow_first && it.slow()), it.known(), it.waiting_since()};
    };
    ServerConnection* least = nullptr;
    for (ServerConnection* connection : connections) {
        if (!connection->dispensable()) continue;
        if (least == nullptr || rank(*connection) < rank(*least)) least = connection;
    }
    if (least != nullptr) least->leave();
    return least != nullptr;
}

// Refusing the new stream would let a flood lock out a real client for good, and closing the oldest would let it cut every
// established one. So the stream of median age goes, from the address that has most.
void ServerState::add_stream(ServerConnection& connection) {
    if (streams.size() >= streams_max(options)) {
        std::map<std::string_view, std::vector<ServerConnection*>> by_address;
        for (ServerConnection* stream : streams) by_address[stream->address()].push_back(stream);
        const auto& most = std::ranges::max_element(by_address, {}, [](const auto& one) { return one.second.size(); })->second;
        most[most.size() / 2]->leave();
    }
    streams.push_back(&connection);
}

}  // namespace holdfast::net

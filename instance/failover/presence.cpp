#include "instance/failover/presence.hpp"

#include "shared/base/tick.hpp"

namespace holdfast::instance {

namespace {

// A peer that vanishes without closing the connection is detected by a failed write.
constexpr Duration kKeepAliveInterval = std::chrono::seconds{5};

}  // namespace

Task<void> Presence::hold(net::StreamWriter& writer) {
    bool connected = true;
    while (connected && !ended_) {
        connected = co_await writer.write("\n");
        const SteadyTime next = next_aligned_tick(clock_.steady(), kKeepAliveInterval);
        if (connected && !ended_) co_await end_signal_.wait_until(clock_, next);
    }
}

void Presence::end() {
    ended_ = true;
    end_signal_.notify_all();
}

}  // namespace holdfast::instance

// Frames that wait for one link and lane, oldest first. Expired frames are dropped, and so are the oldest beyond a limit. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "shared/base/time.hpp"

namespace holdfast::distributed {

struct QueuedFrame {
    std::shared_ptr<const std::string> frame;  // the output of write_frame()
    std::vector<std::uint16_t> to;             // recipients: the link's node, and those that it should relay to; ascending
    SteadyTime until{};                        // expiry
    bool is_last_try{false};                   // it was rerouted once, or is being relayed
};

class Outbox {
public:
    struct Limits {
        std::size_t frames{0};
        std::size_t bytes{0};
        // Per request. A longer frame goes alone.
        std::size_t batch_bytes{0};
    };

    explicit Outbox(Limits limits) : limits_{limits} {}

    // Returns the number of frames dropped to make room.
    std::size_t put(QueuedFrame queued);
    // Returns the number of expired frames.
    std::size_t drop_old(SteadyTime now);
    // The frames of the next request; empty if none is waiting.
    [[nodiscard]] std::vector<QueuedFrame> take();

    [[nodiscard]] bool empty() const { return waiting_.empty(); }
    [[nodiscard]] std::size_t size() const { return waiting_.size(); }

private:
    Limits limits_;
    std::deque<QueuedFrame> waiting_;
    std::size_t bytes_{0};

    QueuedFrame pop();
};

}  // namespace holdfast::distributed

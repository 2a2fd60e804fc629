// Per-sender fair queue of received frames. The sender that has recently used the least processing time goes next, so a
// flooding peer delays only its own frames. Pure.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "distributed/p2p/frame.hpp"
#include "shared/base/time.hpp"

namespace holdfast::distributed {

class Inbox {
public:
    // Queue limit per sender: two of the longest requests.
    static constexpr std::size_t kBytesMax = std::size_t{36} << 20U;
    // The half-life of the recorded processing time.
    static constexpr Duration kHalving = std::chrono::seconds{1};

    struct Item {
        std::string from;  // the sender, which may be a relay
        Packet packet;
        std::shared_ptr<const std::string> bytes;  // owns the packet's frame
    };

    // `packets` point into `bytes`. False, and nothing is queued, if the sender's queue is full.
    [[nodiscard]] bool put(const std::string& from, std::shared_ptr<const std::string> bytes, std::vector<Packet> packets);
    [[nodiscard]] std::optional<Item> take();
    // Records the time that processing one of the sender's frames took.
    void spent(const std::string& from, Duration time, SteadyTime now);

private:
    struct Delivery {
        std::shared_ptr<const std::string> bytes;
        std::vector<Packet> packets;
        std::size_t next{0};
    };
    struct Sender {
        std::deque<Delivery> waiting{};
        std::size_t bytes{0};
        Duration taken{};
    };

    std::map<std::string, Sender> senders_;  // at most one per node
    SteadyTime halved_{};
};

}  // namespace holdfast::distributed

// Reads the deposit and consolidation queues when a request needs them, and keeps what they say about our keys. A queue can be
// tens of megabytes, so concurrent requests share one download, and a separate thread decodes it. For the I/O thread.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "instance/validators/queue_facts.hpp"
#include "shared/base/task_group.hpp"
#include "shared/beacon/http_link.hpp"

namespace holdfast::instance {

class QueueCache {
public:
    static constexpr Duration kResultLife = std::chrono::hours{1};
    static constexpr Duration kFailureLife = std::chrono::minutes{1};
    // After a timeout or an unusable response, which cost the beacon node as much as a success.
    static constexpr Duration kCostlyFailureLife = std::chrono::minutes{15};
    // Requests wait this long for a reading. It then continues for later requests.
    static constexpr Duration kWaitMax = std::chrono::seconds{20};
    static constexpr Duration kNodeTimeout = std::chrono::seconds{60};

    struct Node {
        net::HttpClient* client{nullptr};
        beacon::NodeAddress address;
    };
    struct Chain {
        std::vector<Node> nodes{};  // the synced ones; they are tried in order
        Epoch epoch{};
        beacon::DepositRules rules{};
        Duration delay{};  // until the request is least likely to delay a duty at the beacon node
    };

    // `clock` must outlive the object, and the object must outlive the tasks that it starts in `tasks`.
    QueueCache(Clock& clock, TaskGroup& tasks, std::function<Chain()> chain);

    // Reads a queue unless a current reading has searched for all the keys.
    Task<QueueFacts> get(QueueRequest request);

private:
    struct Entry {
        std::shared_ptr<const QueueReading> reading;
        SteadyTime expires{};
        bool in_progress{false};
        SteadyTime wait_until{};
    };

    Clock& clock_;
    TaskGroup& tasks_;
    std::function<Chain()> chain_;
    Entry deposits_;
    Entry consolidations_;

    // `request` concerns only the queue of `entry`.
    void refresh(Entry& entry, QueueRequest request);
    Task<void> read(Entry& entry, QueueRequest request, QueueReading reading);
};

}  // namespace holdfast::instance

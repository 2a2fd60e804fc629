// An in-memory Transport for a whole cluster, with delays on the given clock, message loss and broken links. As in
// HttpTransport, peers relay messages around a broken link.
//
//   TestNetwork network{4, clock, random};
//   network.delay(5ms, 20ms);
//   network.cut(0, 1);
//   Engine engine{network.transport(0), ...};
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "distributed/transport.hpp"
#include "shared/base/random.hpp"
#include "shared/base/time.hpp"

namespace holdfast::distributed {

class TestNetwork {
public:
    // `clock` and `random` must outlive it. Messages in flight are dropped on destruction.
    TestNetwork(std::size_t nodes, Clock& clock, Random& random);
    TestNetwork(const TestNetwork&) = delete;
    TestNetwork& operator=(const TestNetwork&) = delete;
    ~TestNetwork();

    [[nodiscard]] Transport& transport(std::size_t node);

    // Delays each later message by a uniformly random time in this range, which may reorder messages. Initially 1 ms.
    void delay(Duration least, Duration most);
    // Drops this percentage of messages, independently for each receiver.
    void lose(unsigned percent);
    // Breaks or restores the link between two nodes.
    void cut(std::size_t one, std::size_t other);
    void restore(std::size_t one, std::size_t other);
    // A stopped node neither sends nor receives.
    void stop(std::size_t node);
    void start(std::size_t node);

    // The number of messages delivered so far.
    [[nodiscard]] std::uint64_t delivered() const;
    // The number of violations of this kind that were reported against the node.
    [[nodiscard]] std::size_t violations(std::size_t node, Violation violation) const;
    // What `node` last announced, and the sum of what it has counted of `peer`.
    [[nodiscard]] Readiness readiness(std::size_t node) const;
    [[nodiscard]] SignatureCount participation(std::size_t node, std::size_t peer, CountedDuty duty) const;

private:
    struct State;
    class NodeTransport;
    std::shared_ptr<State> state_;
};

}  // namespace holdfast::distributed

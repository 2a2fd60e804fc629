// Goal: TestNetwork, on which other tests rely, keeps the contract of Transport and injects the requested faults. Method:
// virtual time.
#include "tests/distributed/test_transport.hpp"

#include <gmock/gmock.h>

#include "shared/base/virtual_clock.hpp"

namespace holdfast::distributed {
namespace {

using namespace std::chrono_literals;

struct TestTransport : testing::Test {
    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    SeededRandom random{1};
    TestNetwork network{4, clock, random};
    std::vector<std::size_t> received;  // the receiving nodes

    TestTransport() {
        for (std::size_t node = 0; node < 4; ++node) {
            network.transport(node).on_message(
                [this, node](std::size_t, Lane, std::span<const std::uint8_t>) { received.push_back(node); });
        }
    }
};

TEST_F(TestTransport, ToAll_ReachesTheOthersOnceAndLater) {
    network.transport(1).send(Lane::kPriority, {1, 2, 3}, std::nullopt);
    EXPECT_TRUE(received.empty());
    time.advance(10ms);
    EXPECT_THAT(received, testing::UnorderedElementsAre(0, 2, 3));
}

TEST_F(TestTransport, CutLink_PeersRelay) {
    network.cut(0, 1);
    network.transport(0).send(Lane::kPriority, {1}, 1);
    time.advance(10s);
    EXPECT_THAT(received, testing::ElementsAre(1));
    EXPECT_TRUE(network.transport(0).suspects().empty());
}

TEST_F(TestTransport, StoppedNode_SilentAndSuspectedUntilItIsBack) {
    network.stop(2);
    network.transport(0).send(Lane::kPriority, {1}, 2);
    network.transport(2).send(Lane::kPriority, {1}, 0);
    time.advance(900ms);
    EXPECT_TRUE(network.transport(0).suspects().empty());
    time.advance(200ms);
    EXPECT_TRUE(received.empty());
    EXPECT_THAT(network.transport(0).suspects(), testing::ElementsAre(2));
    EXPECT_THAT(network.transport(2).suspects(), testing::ElementsAre(0, 1, 3));
    network.start(2);
    EXPECT_TRUE(network.transport(0).suspects().empty());
}

TEST_F(TestTransport, Signature_VerifiesOnlyForItsAuthor) {
    const std::vector<std::uint8_t> bytes{1, 2};
    const auto signature = network.transport(3).sign(bytes);
    EXPECT_TRUE(network.transport(0).is_authentic(3, bytes, signature));
    EXPECT_FALSE(network.transport(0).is_authentic(2, bytes, signature));
    EXPECT_FALSE(network.transport(0).is_authentic(3, std::vector<std::uint8_t>{1, 3}, signature));
}

}  // namespace
}  // namespace holdfast::distributed

// Whether a block is on a node's chain: yes, no or unknown.
#include "shared/beacon/chain_view.hpp"

#include <gtest/gtest.h>

#include "tests/shared/beacon/beacon_nodes_fixture.hpp"

namespace holdfast::beacon {
namespace {

class ChainViewTest : public BeaconNodesTest {
protected:
    static Root block(std::uint64_t slot, std::uint8_t branch = 0) {
        return Root{{1, branch, static_cast<std::uint8_t>(slot)}};
    }

    // A branch with a block in each of these slots, the first of which is built on `parent`.
    void serve(const std::vector<std::uint64_t>& slots, Root parent, std::uint8_t branch = 0) {
        for (const std::uint64_t slot : slots) {
            node_.headers[Slot{slot}] = {Slot{slot}, block(slot, branch), parent};
            parent = block(slot, branch);
        }
    }

    std::string query(std::uint64_t slot, Root root) {
        const ChainQuery query{Slot{slot}, root, node_.headers.rbegin()->first};
        const Duration allowed = std::chrono::seconds{1};
        const std::optional<Result<bool>> found = run(node_.is_on_chain(query, clock.steady() + allowed), allowed);
        if (!found) return "no result";
        if (!*found) return found->error().code == ErrorCode::kNotFound ? "lacks blocks" : "unknown";
        return found->value() ? "yes" : "no";
    }

    testing::FakeBeaconNode& node() { return node_; }

private:
    testing::FakeBeaconNode node_{clock, "http://node"};
};

TEST_F(ChainViewTest, FindsTheBlocksOfItsChainAndNoOthers) {
    serve({10, 11, 13, 14, 15, 16, 17, 40, 200}, block(9));
    for (const std::uint64_t slot : {10U, 11U, 17U, 40U, 200U}) {
        EXPECT_EQ(query(slot, block(slot)), "yes") << slot;
        EXPECT_EQ(query(slot, block(slot, 1)), "no") << slot;
    }
    EXPECT_EQ(query(12, block(12, 1)), "no");
    EXPECT_EQ(query(201, block(201)), "no");
}

TEST_F(ChainViewTest, ACheckpointInAnEmptySlotIsTheBlockBeforeIt) {
    serve({29, 30, 50, 51}, block(28));
    EXPECT_EQ(query(32, block(30)), "yes");
    EXPECT_EQ(query(32, block(29)), "no");
}

TEST_F(ChainViewTest, SlotsBeforeTheOldestBlockAreUnknown) {
    serve({96, 97, 160}, block(95));
    EXPECT_EQ(query(10, block(10)), "lacks blocks");
    EXPECT_EQ(query(92, block(92)), "lacks blocks");
    EXPECT_EQ(query(95, block(95)), "yes");
}

TEST_F(ChainViewTest, AnOrphanThatIsServedBySlotIsNotOnTheChain) {
    serve({10, 11, 15, 16, 17, 18}, block(9));
    serve({12, 13, 14}, block(10), 1);
    for (const std::uint64_t slot : {12U, 13U, 14U}) EXPECT_EQ(query(slot, block(slot, 1)), "no") << slot;
    EXPECT_EQ(query(10, block(10)), "yes");
}

TEST_F(ChainViewTest, BlocksThatAreMissingOnlyBySlotMakeItUnknown) {
    serve({28, 29, 30, 31, 32, 33, 34, 96}, block(27));
    // Under other keys, the mock finds these headers only by root.
    for (const std::uint64_t slot : {30U, 31U, 32U}) {
        auto header = node().headers.extract(Slot{slot});
        header.key() = Slot{slot - 30};
        node().headers.insert(std::move(header));
    }
    for (const std::uint64_t slot : {28U, 29U, 31U}) EXPECT_EQ(query(slot, block(slot)), "lacks blocks") << slot;
    EXPECT_EQ(query(32, block(32)), "yes");
    EXPECT_EQ(query(32, block(32, 1)), "no");
}

TEST_F(ChainViewTest, AFailedRequestIsUnknown) {
    serve({10, 11}, block(9));
    node().behaviour["block_header"].error = failure(ErrorCode::kUnavailable, "connection refused");
    EXPECT_EQ(query(10, block(10)), "unknown");
    EXPECT_EQ(query(11, block(11)), "unknown");
}

}  // namespace
}  // namespace holdfast::beacon

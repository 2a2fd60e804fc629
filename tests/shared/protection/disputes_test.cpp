#include "shared/protection/stops/disputes.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "shared/protection/stops/dispute_messages.hpp"
#include "tests/shared/numbered.hpp"

namespace holdfast::protection {
namespace {

using State = Dispute::State;

ethereum::Checkpoint checkpoint(std::uint64_t epoch, std::uint64_t root) { return {Epoch{epoch}, numbered<Root>(root)}; }

Dispute dispute(std::uint64_t sequence, State state, const std::string& witness = "primary") {
    return {witness, sequence, state, {{checkpoint(9, 1), checkpoint(10, 2)}, {checkpoint(9, 1), checkpoint(10, 3)}}};
}

TEST(Disputes, AnOpenOneBlocksItsEpochAndAllLaterOnes) {
    Disputes disputes;
    disputes.merge({dispute(5, State::kOpen), dispute(9, State::kResolved, "secondary")});
    EXPECT_EQ(disputes.blocking(Epoch{9}), nullptr);
    EXPECT_NE(disputes.blocking(Epoch{10}), nullptr);
    EXPECT_NE(disputes.blocking(Epoch{5000}), nullptr);
    disputes.merge({dispute(5, State::kDismissed)});
    EXPECT_EQ(disputes.blocking(Epoch{10}), nullptr);
}

TEST(Disputes, TheOrderOfMergingDoesNotMatter) {
    const std::vector<Dispute> history{dispute(5, State::kOpen), dispute(5, State::kDismissed), dispute(5, State::kResolved),
                                       dispute(6, State::kOpen)};
    for (std::size_t count = 1; count <= history.size(); ++count) {
        std::vector<std::size_t> order{0, 1, 2, 3};
        order.resize(count);
        do {
            Disputes disputes;
            for (const std::size_t i : order) disputes.merge({history[i]});
            EXPECT_EQ(disputes.all(), std::vector{history[count - 1]});
            EXPECT_TRUE(disputes.merge({history.front()}).empty());
        } while (std::ranges::next_permutation(order).found);
    }
}

TEST(Disputes, AfterResolutionOnlyTheAgreedTargetMayBeSignedLate) {
    Dispute resolved = dispute(5, State::kResolved);
    resolved.agreed = checkpoint(11, 7);
    Disputes disputes;
    disputes.merge({resolved});
    EXPECT_EQ(disputes.resolved_against(checkpoint(9, 1)), nullptr);
    EXPECT_NE(disputes.resolved_against(checkpoint(10, 2)), nullptr);
    EXPECT_NE(disputes.resolved_against(checkpoint(11, 8)), nullptr);
    EXPECT_EQ(disputes.resolved_against(checkpoint(11, 7)), nullptr);
    EXPECT_EQ(disputes.resolved_against(checkpoint(12, 9)), nullptr);
}

TEST(Disputes, AFullListMakesRoomForAnOpenOne) {
    Disputes disputes;
    for (std::size_t i = 0; i < kDisputesMax; ++i) disputes.merge({dispute(i, State::kResolved, "old" + std::to_string(i))});
    disputes.merge({dispute(100, State::kOpen)});
    EXPECT_EQ(disputes.all().size(), kDisputesMax);
    EXPECT_EQ(disputes.of("old0"), nullptr);
    EXPECT_NE(disputes.blocking(Epoch{10}), nullptr);
}

TEST(DisputeMessages, RoundTripAndRejectADisputeWithOneSide) {
    DisputesResponse answer{"p1", {dispute(5, State::kDismissed), dispute(6, State::kResolved, "secondary")}};
    answer.disputes[1].agreed = checkpoint(10, 2);
    const Result<DisputesResponse> parsed = parse_disputes_response(render(answer));
    ASSERT_TRUE(parsed);
    EXPECT_EQ(parsed.value().disputes, answer.disputes);
    answer.disputes[0].claims.pop_back();
    EXPECT_FALSE(parse_disputes_response(render(answer)));
}

}  // namespace
}  // namespace holdfast::protection

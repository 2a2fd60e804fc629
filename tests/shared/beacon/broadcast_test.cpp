#include "shared/beacon/broadcast.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/beacon/messages/response_decode.hpp"
#include "tests/shared/beacon/beacon_nodes_fixture.hpp"

namespace holdfast::beacon {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using ::testing::HasSubstr;

constexpr const char* kCall = "publish_attestations";
constexpr std::size_t kVotes = 8;

class BroadcastTest : public BeaconNodesTest {
protected:
    void SetUp() override { ASSERT_TRUE(connect().has_value()); }

    // Broadcasts for 12 s, with retries after 250 ms, 500 ms, 1 s, ...
    std::shared_ptr<Broadcast> offer() {
        const BroadcastOptions plan{kVotes, clock.steady() + seconds{12}, seconds{10}, milliseconds{250}, seconds{1}};
        return nodes->offer(posting(&BeaconNode::publish_attestations, std::string{"[]"}, ethereum::ForkName::kElectra), plan);
    }
    Result<Refusals> accepted(const std::shared_ptr<Broadcast>& offer, Duration within = seconds{12}) {
        auto result = run(offer->accepted(clock.steady() + within), within + seconds{1});
        return result ? *result : Result<Refusals>{failure(ErrorCode::kInternal, "accepted() did not end")};
    }
    static std::vector<std::size_t> indices(const Refusals& refusals) {
        std::vector<std::size_t> found;
        for (const Refusal& refusal : refusals) found.push_back(refusal.index);
        return found;
    }
    using Indices = std::vector<std::size_t>;
};

TEST_F(BroadcastTest, OneAcceptingNodeIsEnough) {
    fakes[0]->behaviour[kCall].hang = true;
    fakes[1]->behaviour[kCall].error = failure(ErrorCode::kUnavailable, "status 503");
    const Result<Refusals> left = accepted(offer());
    ASSERT_TRUE(left.has_value()) << left.error().message;
    EXPECT_TRUE(left.value().empty());
    EXPECT_LT(took, milliseconds{100});
}

TEST_F(BroadcastTest, AnElementIsAcceptedIfAnyNodeAcceptsIt) {
    fakes[0]->refuses = {{1, "unknown head"}, {2, "unknown head"}};
    fakes[1]->refuses = {{2, "unknown head"}, {3, "unknown head"}};
    fakes[2]->behaviour[kCall].hang = true;
    const Result<Refusals> left = accepted(offer(), seconds{3});
    ASSERT_TRUE(left.has_value()) << left.error().message;
    EXPECT_EQ(indices(left.value()), Indices{2});
}

Task<Result<Refusals>> respond_with(Result<Refusals> response) { co_return response; }

TEST_F(BroadcastTest, AListInParts_ReportsRejectionsByTheirPlaceInTheList) {
    const auto part = [](const Result<Refusals>& response) -> Posting {
        return [response](BeaconNode& /*node*/, SteadyTime /*deadline*/) { return respond_with(response); };
    };
    const Error error = failure(ErrorCode::kRefused, "status 400");
    const auto submit = [this](const Posting& post) {
        return run(post(*fakes[0], clock.steady() + seconds{1}), seconds{1}).value();
    };
    EXPECT_EQ(indices(submit(in_parts({part(error), part(Refusals{{1, "bad"}}), part(error)}, 2, 5)).value()),
              (Indices{0, 1, 3, 4}));
    EXPECT_EQ(submit(in_parts({part(error), part(error)}, 2, 3)).error().message, "status 400");
}

TEST_F(BroadcastTest, OptimisticResponsesDoNotExcludeANode) {
    for (int i = 0; i < 10; ++i) nodes->report(0, refuse_optimistic(true));
    EXPECT_TRUE(nodes->fit(0));
    for (int i = 0; i < 3; ++i) nodes->report(0, failure(ErrorCode::kUnavailable, "status 503"));
    EXPECT_FALSE(nodes->fit(0));
}

TEST_F(BroadcastTest, ABusyNodeIsRetried) {
    for (FakeBeaconNode* fake : fakes) fake->behaviour[kCall].error = failure(ErrorCode::kUnavailable, "status 503");
    const std::shared_ptr<Broadcast> votes = offer();
    const Result<Refusals> before = accepted(votes, milliseconds{600});
    ASSERT_FALSE(before.has_value());
    EXPECT_THAT(before.error().message, HasSubstr("status 503"));
    fakes[1]->behaviour[kCall].error.reset();
    const Result<Refusals> after = accepted(votes);
    ASSERT_TRUE(after.has_value()) << after.error().message;
    EXPECT_TRUE(after.value().empty());
    EXPECT_EQ(fakes[1]->published.size(), 1U);
}

TEST_F(BroadcastTest, FailedNodesAreRetriedAfterAnotherAccepted) {
    fakes[2]->behaviour[kCall].error = failure(ErrorCode::kUnavailable, "status 503");
    ASSERT_TRUE(accepted(offer()).has_value());
    fakes[2]->behaviour[kCall].error.reset();
    time.advance(seconds{1});
    EXPECT_EQ(fakes[2]->published.size(), 1U);
    time.advance(seconds{12});
    EXPECT_EQ(fakes[0]->published.size(), 1U);
    EXPECT_EQ(fakes[2]->published.size(), 1U);
}

TEST_F(BroadcastTest, TotalRejectionGivesEachNodesReason) {
    for (FakeBeaconNode* fake : fakes) {
        for (std::size_t i = 0; i < kVotes; ++i) fake->refuses.push_back({i, fake->url() + " has no such block"});
    }
    const Result<Refusals> left = accepted(offer());
    ASSERT_FALSE(left.has_value());
    for (const char* node : {"http://node0", "http://node1", "http://node2"})
        EXPECT_THAT(left.error().message, HasSubstr(node));
}

TEST_F(BroadcastTest, NothingIsSubmittedAfterTheDeadline) {
    for (FakeBeaconNode* fake : fakes) fake->behaviour[kCall].error = failure(ErrorCode::kUnavailable, "status 503");
    const std::shared_ptr<Broadcast> votes = offer();
    time.advance(seconds{12});
    const std::size_t posts = fakes[0]->asked[kCall];
    EXPECT_GT(posts, 5U);
    time.advance(seconds{60});
    EXPECT_EQ(fakes[0]->asked[kCall], posts);
}

TEST_F(BroadcastTest, ANodeOnAnotherChainIsSkipped) {
    fakes[0]->genesis_said.time += seconds{1};
    fakes[0]->always.error = failure(ErrorCode::kUnavailable, "connection refused");
    nodes->start();
    time.advance(seconds{5});
    fakes[0]->always.error.reset();
    time.advance(seconds{5});
    ASSERT_EQ(fitness(0), Fitness::kForeign);
    ASSERT_TRUE(accepted(offer()).has_value());
    EXPECT_EQ(fakes[0]->asked[kCall], 0U);
}

}  // namespace
}  // namespace holdfast::beacon

// Delivery and retries of preparation messages to three beacon nodes that may refuse, hang or reconnect.
#include "shared/duties/proposal/preparation_sender.hpp"

#include <gmock/gmock.h>

#include "tests/shared/duties/duty_fixture.hpp"

namespace holdfast::duties {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class PreparationSenderTest : public DutyFixture {
protected:
    PreparationSender sender{parts(), 10s};
    std::vector<std::string> sent;  // "node number"

    PreparationSenderTest() : DutyFixture({test_key(1)}) { sender.start(); }
    ~PreparationSenderTest() override {
        group.spawn("stop", sender.stop());
        time.advance(1ms);
        end_tasks();
    }

    // Each node responds according to its behaviour for prepare_proposers.
    PreparationMessage message(int number, PreparationKind kind = PreparationKind::kFeeRecipients) {
        PreparationMessage message;
        message.kind = kind;
        message.until = clock.steady() + 1h;
        message.send = [this, number](beacon::BeaconNode& node, SteadyTime deadline) {
            sent.push_back(node.url().substr(7) + " " + std::to_string(number));
            return node.prepare_proposers({}, deadline);
        };
        return message;
    }
    void node_1_fails(ErrorCode code, const std::string& why) {
        fakes[0]->behaviour["prepare_proposers"] = {{}, false, Error{code, why}};
    }
    [[nodiscard]] std::size_t count(const std::string& what) const {
        return static_cast<std::size_t>(std::ranges::count(sent, what));
    }
};

TEST_F(PreparationSenderTest, EveryNodeReceivesItOnce) {
    int accepted = 0;
    PreparationMessage one = message(1);
    one.on_accepted = [&accepted] { ++accepted; };
    sender.post(std::move(one));
    time.advance(1min);
    EXPECT_THAT(sent, ::testing::UnorderedElementsAre("node1 1", "node2 1", "node3 1"));
    EXPECT_EQ(accepted, 1);
}

TEST_F(PreparationSenderTest, NodeThatReconnects_ReceivesEverythingAgain) {
    sender.post(message(1));
    sender.post(message(2, PreparationKind::kPreferences));
    time.advance(1min);
    sent.clear();
    sender.on_return(1);
    time.advance(1s);
    EXPECT_THAT(sent, ElementsAre("node2 1", "node2 2"));
}

TEST_F(PreparationSenderTest, UnreachableNode_ReceivesItWhenItIsBack) {
    fakes[2]->behaviour["syncing"] = {{}, false, Error{ErrorCode::kUnavailable, "connection refused"}};
    time.advance(3s);
    sender.post(message(1));
    time.advance(30s);
    EXPECT_EQ(count("node3 1"), 0U);
    fakes[2]->behaviour.clear();
    time.advance(10s);
    EXPECT_EQ(count("node3 1"), 1U);
    EXPECT_EQ(count("node1 1"), 1U);
}

TEST_F(PreparationSenderTest, NodeThatHangs_DelaysNoOtherNode) {
    fakes[0]->behaviour["prepare_proposers"].hang = true;
    sender.post(message(1));
    sender.post(message(2));
    time.advance(1s);
    EXPECT_THAT(sent, SizeIs(5));
}

TEST_F(PreparationSenderTest, RefusedMessage_BlocksNoOtherMessage) {
    PreparationMessage wrong = message(1);
    wrong.send = [this](beacon::BeaconNode& node, SteadyTime deadline) {
        sent.push_back(node.url().substr(7) + " 1");
        return node.register_validators(nullptr, deadline);
    };
    fakes[0]->behaviour["register_validators"] = {{}, false, Error{ErrorCode::kRefused, "400"}};
    sender.post(std::move(wrong));
    sender.post(message(2));
    time.advance(1s);
    EXPECT_EQ(count("node1 2"), 1U);
    EXPECT_THAT(sender.problems(), SizeIs(1)) << "an accepted message does not hide it";
    time.advance(kSlotTime);
    EXPECT_EQ(count("node1 1"), 2U);
    EXPECT_EQ(count("node1 2"), 1U);
}

TEST_F(PreparationSenderTest, NodeWithoutTheEndpoint_IsNoProblem_AndReceivesItOnceItHasIt) {
    node_1_fails(ErrorCode::kNotFound, "status 410");
    for (int i = 1; i <= 3; ++i) {
        PreparationMessage one = message(i);
        one.optional = true;
        sender.post(std::move(one));
    }
    time.advance(5min);
    EXPECT_THAT(sender.problems(), IsEmpty());
    fakes[0]->behaviour.clear();
    sent.clear();
    time.advance(9 * kSlotTime);
    EXPECT_THAT(sent, ::testing::UnorderedElementsAre("node1 1", "node1 2", "node1 3"));
}

TEST_F(PreparationSenderTest, PreferencesNeedOneNodeThatSupportsThem) {
    const auto post = [this] {
        PreparationMessage one = message(1, PreparationKind::kPreferences);
        one.optional = true;
        sender.post(std::move(one));
        time.advance(1s);
    };
    node_1_fails(ErrorCode::kNotFound, "status 404");
    post();
    EXPECT_THAT(sender.problems(), IsEmpty());
    for (auto* fake : fakes) fake->behaviour["prepare_proposers"] = {{}, false, Error{ErrorCode::kNotFound, "status 404"}};
    post();
    ASSERT_THAT(sender.problems(), SizeIs(1));
    EXPECT_THAT(sender.problems()[0].detail, HasSubstr("no beacon node supports the endpoint"));
}

TEST_F(PreparationSenderTest, Preferences_DoNotWaitForAnotherKindThatHangs) {
    fakes[0]->behaviour["register_validators"].hang = true;
    PreparationMessage hanging = message(1, PreparationKind::kRegistrations);
    hanging.send = [](beacon::BeaconNode& node, SteadyTime deadline) { return node.register_validators(nullptr, deadline); };
    sender.post(std::move(hanging));
    time.advance(1s);
    sender.post(message(2, PreparationKind::kPreferences));
    time.advance(1s);
    EXPECT_EQ(count("node1 2"), 1U);
}

TEST_F(PreparationSenderTest, Preferences_AreNoProblemOfANodeThatHasJustBecomeOptimistic) {
    for (auto* fake : fakes) fake->sync.is_optimistic = true;
    sender.post(message(1, PreparationKind::kPreferences));
    for (int step = 0; step < 100; ++step) {
        time.advance(250ms);
        ASSERT_THAT(sender.problems(), IsEmpty()) << step;
    }
}

TEST_F(PreparationSenderTest, RefusedMessageThatHasExpired_IsNoProblemBesideAnAcceptedOne) {
    sender.post(message(1, PreparationKind::kPreferences));
    time.advance(1s);
    node_1_fails(ErrorCode::kUnavailable, "status 503");
    PreparationMessage refused = message(2, PreparationKind::kPreferences);
    refused.until = clock.steady() + 5s;
    sender.post(std::move(refused));
    time.advance(4s);
    EXPECT_THAT(sender.problems(), SizeIs(1));
    time.advance(2s);
    EXPECT_THAT(sender.problems(), IsEmpty());
}

TEST_F(PreparationSenderTest, RefusedMessage_IsReportedAsAProblem) {
    node_1_fails(ErrorCode::kRefused, "no builder is configured");
    sender.post(message(1, PreparationKind::kRegistrations));
    time.advance(1s);
    ASSERT_THAT(sender.problems(), SizeIs(1));
    EXPECT_THAT(sender.problems()[0].detail, HasSubstr("builder registrations"));
    EXPECT_THAT(sender.problems()[0].detail, HasSubstr("no builder is configured"));
    fakes[0]->behaviour.clear();
    time.advance(2 * kSlotTime);
    EXPECT_THAT(sender.problems(), IsEmpty());
}

TEST_F(PreparationSenderTest, EachKindOfMessage_HasItsFault) {
    node_1_fails(ErrorCode::kRefused, "status 400");
    for (const auto& [kind, fault] : {std::pair{PreparationKind::kFeeRecipients, PreparationFault::kFeeRecipientRejected},
                                      std::pair{PreparationKind::kPreferences, PreparationFault::kFeeRecipientRejected},
                                      std::pair{PreparationKind::kSubscriptions, PreparationFault::kOtherRejected},
                                      std::pair{PreparationKind::kRegistrations, PreparationFault::kBuilderRejected},
                                      std::pair{PreparationKind::kBuilderPreferences, PreparationFault::kBuilderRejected}}) {
        sender.post(message(1, kind));
        time.advance(1s);
        ASSERT_THAT(sender.problems(), SizeIs(1)) << to_string(kind);
        EXPECT_EQ(sender.problems()[0].fault, fault) << to_string(kind);
        sender.withdraw(kind);
    }
}

TEST_F(PreparationSenderTest, WithdrawnMessage_IsNoLongerAProblem) {
    node_1_fails(ErrorCode::kRefused, "no builder is configured");
    sender.post(message(1, PreparationKind::kRegistrations));
    time.advance(1s);
    ASSERT_THAT(sender.problems(), SizeIs(1));
    sender.withdraw(PreparationKind::kRegistrations);
    EXPECT_THAT(sender.problems(), IsEmpty());
}

TEST_F(PreparationSenderTest, OffDuty_OnDutyMessagesAreWithheld) {
    gate.close();
    PreparationMessage one = message(1);
    one.on_duty = true;
    sender.post(std::move(one));
    sender.post(message(2));
    time.advance(1min);
    EXPECT_EQ(count("node1 1"), 0U);
    EXPECT_EQ(count("node1 2"), 1U);
    gate.open();
    time.advance(5s);
    EXPECT_EQ(count("node1 1"), 1U);
}

TEST_F(PreparationSenderTest, ExpiredOrWithdrawn_NotSent) {
    fakes[0]->behaviour["prepare_proposers"].delay = 2s;
    sender.post(message(1));
    PreparationMessage late = message(2);
    late.until = clock.steady() + 1s;
    sender.post(std::move(late));
    sender.post(message(3, PreparationKind::kSubscriptions));
    time.advance(500ms);
    sender.withdraw(PreparationKind::kSubscriptions);
    time.advance(1min);
    EXPECT_EQ(count("node1 1"), 1U);
    EXPECT_EQ(count("node1 2") + count("node1 3"), 0U);
}

}  // namespace
}  // namespace holdfast::duties

// Duties, slot by slot: each once, with the right head, whatever the nodes and the quorum do.
#include "tests/shared/validator/engine_fixture.hpp"

namespace holdfast::validator {
namespace {

using EngineTest = EngineFixture;

TEST_F(EngineTest, WhileTheQuorumIsAsked_TheMessageIsPreparedAndNothingSigned) {
    begin();
    std::size_t asked = 0;
    quorum.on_request = [this, &asked] {
        ++asked;
        ASSERT_EQ(door->prepared.size(), asked);
        const FakeQuorum::Request& request = quorum.requests.back();
        const Root message = ethereum::attestation_signing_root(request.data, request.domain);
        EXPECT_EQ(door->prepared.back(), (std::pair{message, request.keys.size()}));
        for (const auto& [key, root] : door->made) EXPECT_NE(root, message);
    };
    go_to(20, 0s);
    EXPECT_EQ(asked, 4U);
    quorum.on_request = nullptr;  // the engine outlives `asked`
}

TEST_F(EngineTest, VotesThatNoNodeTakes_KeepNoInstanceFromHandingOver) {
    begin();
    for (FakeNode::Control& control : controls) control.votes_refused = true;
    go_to(17, 3s);
    EXPECT_FALSE(door->made.empty());
    EXPECT_TRUE(engine->idle()) << "each node has said no: what is left goes on beside";
    go_to(18, 0s);
    EXPECT_EQ(report_of(17)->waiting, 2U);
}

TEST_F(EngineTest, ARefusedKeyDoesNotHoldUpTheOthers) {
    begin();
    quorum.refused.insert(key_of(0));
    go_to(24, 0s);
    const auto sent = by_validator(controls[0]);
    EXPECT_FALSE(sent.contains(0));
    for (std::uint64_t index = 1; index < kKeys; ++index) EXPECT_EQ(sent.count(index), 1U);
    const Slot slot = chain.duty_slot(Epoch{2}, 0);
    EXPECT_TRUE(report_of(slot.value)->missed.contains(duties::MissedReason::kRefused));
}

TEST_F(EngineTest, AKeyThatGetsItsQuorumLateFollows) {
    begin();
    quorum.late.insert(key_of(0));
    go_to(24, 0s);
    expect_all_attested(2, 1, controls[0]);
    EXPECT_EQ(controls[0].posts, 9U);
}

TEST_F(EngineTest, AKeyThatCannotBeSignedIsReported) {
    begin();
    door->missing.insert(key_of(0));
    go_to(24, 0s);
    const Slot slot = chain.duty_slot(Epoch{2}, 0);
    EXPECT_TRUE(report_of(slot.value)->missed.contains(duties::MissedReason::kSigningFailed));
    EXPECT_EQ(report_of(slot.value)->attested, 1U);
}

TEST_F(EngineTest, APendingValidatorIsPickedUpWhenActive) {
    chain.statuses[5] = "pending_queued";
    begin();
    EXPECT_EQ(engine->validators().active().size(), kKeys - 1);
    go_to(22, 0s);
    chain.statuses.erase(5);
    go_to(40, 0s);
    EXPECT_EQ(engine->validators().active().size(), kKeys);
    EXPECT_GE(by_validator(controls[0]).count(5), 1U);
    expect_all_attested(4, 1, controls[0]);
}

}  // namespace
}  // namespace holdfast::validator

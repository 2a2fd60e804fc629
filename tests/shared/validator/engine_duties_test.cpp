// All duties at work: which are begun when, and what is ready ahead of time.
#include <gmock/gmock.h>

#include <algorithm>

#include "tests/shared/validator/engine_fixture.hpp"

namespace holdfast::validator {
namespace {

using ::testing::IsEmpty;
using ::testing::SizeIs;

class EngineDutiesTest : public EngineFixture {
protected:
    // The first slot that begins is so many epochs later.
    void older_by(std::int64_t epochs) {
        chain.genesis.time -= epochs * static_cast<std::int64_t>(FakeChain::kSlotsPerEpoch) * kSlotTime;
    }
    std::size_t made(signing::MessageKind kind) const {
        return static_cast<std::size_t>(std::ranges::count(door->signed_messages, kind, &signing::Message::kind));
    }
    const duties::DutyReport* of(duties::DutyKind kind, std::uint64_t slot) const {
        const auto found = std::ranges::find_if(
            others, [&](const duties::DutyReport& report) { return report.kind == kind && report.slot.value == slot; });
        return found == others.end() ? nullptr : &*found;
    }
};

TEST_F(EngineDutiesTest, ABlockIsAskedForAtTheStartOfItsSlot_AndItsRandaoIsReadyBefore) {
    chain.proposers = {{18, 1}, {19, 99}};
    chain.missing_blocks = {18};
    begin();
    go_to(17, 11s);
    EXPECT_EQ(made(signing::MessageKind::kRandaoReveal), 1U);
    EXPECT_THAT(controls[0].blocks_asked, IsEmpty());
    go_to(18, 50ms);
    for (const FakeNode::Control& control : controls) {
        ASSERT_FALSE(control.blocks_asked.empty());
        EXPECT_EQ(control.blocks_asked[0].first, Slot{18});
        EXPECT_LT(control.blocks_asked[0].second, 20ms);
    }
    EXPECT_FALSE(engine->idle()) << "a block of ours is not out yet";
    go_to(20, 0s);
    EXPECT_EQ(controls[0].blocks_asked.back().first, Slot{18}) << "slot 19 is somebody else's";
    ASSERT_NE(of(duties::DutyKind::kProposal, 18), nullptr);
    EXPECT_EQ(of(duties::DutyKind::kProposal, 18)->missed_count(), 1U);
    EXPECT_EQ(report_of(18)->attested, 2U) << "a block that nobody gives takes nothing from the attestations";
}

TEST_F(EngineDutiesTest, Gloas_NobodyNamesTheRootOfItsProposers_PreferencesNameThatOfTheCommittees) {
    chain.use_gloas();
    chain.proposers = {{30, 1}};
    options.proposers.otherwise.fee_recipient.emplace().bytes.fill(7);
    begin();
    go_to(26, 0s);
    ASSERT_THAT(controls[0].preferences, SizeIs(1));
    EXPECT_THAT(controls[0].preferences[0], ::testing::HasSubstr(to_hex(chain.dependent_root(Epoch{3}))));
    EXPECT_THAT(controls[0].preferences[0], ::testing::HasSubstr("\"30\""));
}

TEST_F(EngineDutiesTest, NodesAreToldWhereOneOfOursAggregates) {
    begin();
    go_to(24, 0s);
    const auto told = [](const beacon::CommitteeSubscription& one) { return one.is_aggregator && one.slot >= Slot{16}; };
    EXPECT_TRUE(std::ranges::any_of(controls[0].subscriptions, told));
}

// One head event starts both; attestations are due sooner.
TEST_F(EngineDutiesTest, SyncCommitteeMessagesFollowTheSlotsAttestations) {
    chain.sync_members = {3, 5};
    begin();
    go_to(18, 0s);
    // The engine starts late in slot 15, and sends only that slot's sync committee messages.
    const std::vector<std::string> expected{"sync messages", "votes", "sync messages", "votes", "sync messages"};
    EXPECT_EQ(controls[0].told, expected);
}

TEST_F(EngineDutiesTest, AKeyThatMayBeInUseElsewhereSignsNothing) {
    older_by(4);
    chain.proposers = {{50, 1}};
    doppelganger_detection = true;
    begin();
    go_to(52, 0s);
    EXPECT_EQ(door->made.size(), 0U);
    EXPECT_EQ(door->signed_messages.size(), 0U);
    EXPECT_EQ(controls[0].blocks_asked.size(), 0U);
    EXPECT_EQ(engine->validators().active().size(), 0U);
    EXPECT_EQ(engine->validators().held_back(), kKeys);
}

TEST_F(EngineDutiesTest, KeysThatThisClusterHasSignedWithLatelyDontWait) {
    older_by(4);
    doppelganger_detection = true;
    std::vector<PublicKey> all;
    for (std::uint64_t i = 1; i < kKeys; ++i) all.push_back(key_of(i));
    quorum.proved[Epoch{4}] = all;
    // The last signature is of the current slot, so no block can show another signer yet.
    const auto last = std::make_shared<ethereum::AttestationData>();
    last->slot = Slot{47};
    quorum.groups.push_back({{{}, Epoch{5}, {}}, last, all});
    begin();
    go_to(56, 0s);
    const auto sent = by_validator(controls[0]);
    EXPECT_FALSE(sent.contains(0)) << "nobody has proved that it is ours alone";
    for (std::uint64_t index = 1; index < kKeys; ++index) EXPECT_TRUE(sent.contains(index)) << index;
}

TEST_F(EngineDutiesTest, WhatMostNodesSayOfOurDutiesIsUsed) {
    chain.proposers = {{30, 2}};
    controls[0].strange_duties = true;
    begin();
    go_to(24, 0s);
    EXPECT_GT(engine->duties()->cross_check().attesters().different, 0U);
    EXPECT_GT(engine->duties()->cross_check().proposers().different, 0U);
    go_to(32, 0s);
    expect_all_attested(3, 1, controls[1]);
    EXPECT_FALSE(controls[1].blocks_asked.empty()) << "the proposal that one node doesn't know of";
}

}  // namespace
}  // namespace holdfast::validator

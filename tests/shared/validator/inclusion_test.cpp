// Goal: what became of our votes and blocks is told right, and "unknown" where it isn't known. Method: hand-made blocks of two
// forks for the book; the whole in virtual time over nodes that have these blocks.
#include "shared/validator/inclusion.hpp"

#include "tests/shared/validator/chain_blocks.hpp"
#include "tests/shared/validator/safety_fixture.hpp"

namespace holdfast::validator {
namespace {

using ::testing::HasSubstr;
using testing::make_block;
using testing::OnChain;

// 65 validators on 8 slots of 2 committees: the last committee of the epoch has 5 members, all others 4.
constexpr std::uint64_t kActive = 65;
constexpr std::uint64_t kCommittees = 16;

std::uint64_t committee_size(Slot slot, std::uint64_t index) {
    const std::uint64_t place = slot.value % 8 * 2 + index;
    return kActive * (place + 1) / kCommittees - kActive * place / kCommittees;
}

Root root_of(std::uint64_t number) { return FakeChain::root(0xB0, number); }

ethereum::AttestationData vote_for(Slot slot) {
    ethereum::AttestationData data;
    data.slot = slot;
    data.beacon_block_root = root_of(slot.value);
    data.target = {Epoch{slot.value / 8}, root_of(slot.value - slot.value % 8)};
    return data;
}

beacon::AttesterDuty duty(Slot slot, std::uint64_t validator, std::uint64_t committee, std::uint64_t place) {
    return {key_of(validator),
            ValidatorIndex{validator},
            slot,
            CommitteeIndex{committee},
            committee_size(slot, committee),
            2,
            place};
}

class InclusionBookTest : public ::testing::TestWithParam<ethereum::ForkName> {
protected:
    const ethereum::BlockTypes types{ethereum::make_block_types(GetParam(), ethereum::kMainnetPreset)};
    InclusionBook book{8};
    static constexpr Slot kSlot{86};  // of epoch 10; its committees are 12 and 13 of the epoch

    // Block `number` lies in slot `number` on the main branch, with its parent one slot before.
    void add(std::uint64_t number, const std::vector<OnChain>& attestations = {}) {
        add_as(root_of(number), number, root_of(number - 1), attestations);
    }
    void add_as(const Root& root, std::uint64_t slot, const Root& parent, const std::vector<OnChain>& attestations) {
        book.on_block(root, make_block(types, GetParam(), Slot{slot}, parent, attestations));
    }
    // The rest of the branch, and its head.
    void fill(std::uint64_t first, std::uint64_t last) {
        for (std::uint64_t number = first; number <= last; ++number) add(number);
        book.on_head(0, root_of(last), Slot{last});
    }
    InclusionReport settled() {
        const auto reports = book.settle(kSlot + 11);
        EXPECT_EQ(reports.size(), 1U);
        return reports.empty() ? InclusionReport{} : reports[0];
    }
    // Both committees of kSlot together have 4 + 4 members.
    static OnChain both_committees(std::vector<std::uint64_t> voters) {
        return {vote_for(kSlot), {0, 1}, 8, std::move(voters)};
    }
};

TEST_P(InclusionBookTest, InTheNextBlock_CountedWithItsDistance) {
    book.expect(vote_for(kSlot), {duty(kSlot, 1, 0, 2), duty(kSlot, 2, 1, 3)});
    fill(80, 86);
    add(87, {both_committees({2})});
    add(88, {both_committees({2, 7})});
    fill(89, 96);
    const InclusionReport report = settled();
    EXPECT_EQ(report.published, 2U);
    EXPECT_EQ(report.included, (std::map<std::uint64_t, std::size_t>{{1, 1}, {2, 1}}));
    EXPECT_EQ(report.missed, 0U);
    EXPECT_EQ(report.head_right, 2U);
    EXPECT_EQ(report.target_right, 2U);
}

TEST_P(InclusionBookTest, SyncAggregates_ComeFromTheNextSlotsBlockWhileItIsRecent) {
    for (const std::uint64_t slot : {85U, 86U, 87U}) book.expect_sync_messages(Slot{slot});
    book.on_head(0, root_of(88), Slot{88});
    EXPECT_EQ(book.missing_block(), root_of(88)) << "also without attestations";
    add(86);
    add(87);
    add_as(root_of(88), 88, root_of(86), {});
    using ::testing::Key;
    EXPECT_THAT(book.sync_aggregates(Slot{88}), ::testing::ElementsAre(Key(Slot{85}), Key(Slot{87}))) << "87 is orphaned";
    EXPECT_EQ(book.sync_aggregates(Slot{90}).at(Slot{87}).size(), 64U);
    EXPECT_TRUE(book.sync_aggregates(Slot{91}).empty());
}

TEST_P(InclusionBookTest, FirstVoteInTheChain_IsKnownWithItsBlock) {
    book.expect(vote_for(kSlot), {duty(kSlot, 1, 0, 2), duty(kSlot, 2, 1, 3), duty(kSlot, 3, 1, 2)});
    fill(80, 86);
    add(87, {both_committees({1, 5})});
    book.on_head(0, root_of(87), Slot{87});
    EXPECT_FALSE(book.first_in_chain()) << "these are the votes of others";
    add(88, {both_committees({1, 2, 7})});
    add(89, {both_committees({6})});
    book.on_head(0, root_of(89), Slot{89});
    const std::optional<IncludedAttestation> first = book.first_in_chain();
    ASSERT_TRUE(first);
    EXPECT_EQ(first->slot, kSlot);
    EXPECT_EQ(first->validators, 2U);
    EXPECT_EQ(first->block_slot, Slot{88});
    EXPECT_EQ(first->block, root_of(88));
}

TEST_P(InclusionBookTest, FromGloasOn_ASkippedPayloadIsReported_AndDecidesTheHeadVote) {
    const bool gloas = GetParam() >= ethereum::ForkName::kGloas;
    // Slot 85 has our block, and slot 86 none.
    ethereum::AttestationData data = vote_for(kSlot);
    data.beacon_block_root = root_of(85);
    data.index = CommitteeIndex{gloas ? 1U : 0U};
    book.expect(data, {duty(kSlot, 1, 0, 2)});
    book.expect_block(Slot{85}, root_of(85));
    fill(80, 84);
    beacon::ChainBlock ours = make_block(types, GetParam(), Slot{85}, root_of(84), {});
    if (gloas) {
        put_bytes(ours.object, {"message", "body", "signed_execution_payload_bid", "message", "block_hash"}, root_of(1).bytes);
        put_uint(ours.object, {"message", "body", "signed_execution_payload_bid", "message", "builder_index"},
                 ~std::uint64_t{0});
    }
    book.on_block(root_of(85), ours);
    add_as(root_of(87), 87, root_of(85), {{data, {0, 1}, 8, {2}}});
    fill(88, 96);
    const std::vector<InclusionReport> reports = book.settle(kSlot + 11);
    ASSERT_EQ(reports.size(), 2U);
    EXPECT_EQ(reports[0].blocks_in_chain, 1U);
    EXPECT_EQ(reports[0].payloads_skipped, gloas ? 1U : 0U);
    EXPECT_EQ(reports[1].head_wrong, gloas ? 1U : 0U);
}

TEST_P(InclusionBookTest, NotSettledBeforeItsTime) {
    book.expect(vote_for(kSlot), {duty(kSlot, 1, 0, 2)});
    EXPECT_TRUE(book.settle(kSlot + 10).empty());
    EXPECT_EQ(book.settle(kSlot + 11).size(), 1U);
    EXPECT_TRUE(book.settle(kSlot + 100).empty());
}

TEST_P(InclusionBookTest, StuckHead_DelaysTheVerdictUntilTheChainIsSeen) {
    book.expect(vote_for(kSlot), {duty(kSlot, 1, 0, 2)});
    book.expect_block(kSlot, root_of(86));
    fill(80, 85);
    EXPECT_TRUE(book.settle(kSlot + 20).empty());
    add(86);
    add(87, {both_committees({2})});
    fill(88, 106);
    const InclusionReport report = book.settle(kSlot + 21).at(0);
    EXPECT_EQ(report.included_count(), 1U);
    EXPECT_EQ(report.blocks_in_chain, 1U);
}

TEST_P(InclusionBookTest, HeadStuckForLong_InclusionIsUnknown) {
    book.expect(vote_for(kSlot), {duty(kSlot, 1, 0, 2)});
    book.expect_block(kSlot, root_of(86));
    fill(80, 85);
    const InclusionReport report = book.settle(kSlot + 43).at(0);
    EXPECT_EQ(report.unknown, 1U);
    EXPECT_EQ(report.missed + report.blocks_orphaned, 0U);
}

TEST_P(InclusionBookTest, OthersVotesOnly_Missed) {
    book.expect(vote_for(kSlot), {duty(kSlot, 1, 0, 2)});
    fill(80, 86);
    ethereum::AttestationData other = vote_for(kSlot);
    other.beacon_block_root = root_of(85);
    add(87, {both_committees({1, 3, 6}), {other, {0}, 4, {2}}, {vote_for(kSlot), {1}, 4, {2}}});
    fill(88, 96);
    EXPECT_EQ(settled().missed, 1U);
}

TEST_P(InclusionBookTest, LaterThanAnEpoch_Missed) {
    book.expect(vote_for(kSlot), {duty(kSlot, 1, 0, 2)});
    fill(80, 94);
    add(95, {both_committees({2})});
    fill(96, 96);
    EXPECT_EQ(settled().missed, 1U);
}

TEST_P(InclusionBookTest, OnAnOrphanedBlock_CountsOnlyWhereItComesAgain) {
    book.expect(vote_for(kSlot), {duty(kSlot, 1, 0, 2)});
    fill(80, 86);
    add_as(root_of(1087), 87, root_of(86), {both_committees({2})});
    add_as(root_of(88), 88, root_of(86), {});
    add(89, {both_committees({2})});
    fill(90, 96);
    EXPECT_EQ(settled().included, (std::map<std::uint64_t, std::size_t>{{3, 1}}));
}

TEST_P(InclusionBookTest, WrongHeadAndTarget_AreTold) {
    ethereum::AttestationData data = vote_for(kSlot);
    data.beacon_block_root = root_of(85);
    data.target.root = root_of(79);
    book.expect(data, {duty(kSlot, 1, 0, 2)});
    fill(80, 86);
    add(87, {{data, {0}, 4, {2}}});
    fill(88, 96);
    const InclusionReport report = settled();
    EXPECT_EQ(report.included_count(), 1U);
    EXPECT_EQ(report.head_wrong, 1U);
    EXPECT_EQ(report.target_wrong, 1U);
}

TEST_P(InclusionBookTest, EmptySlotAtTheEpochsStart_TargetIsTheBlockBefore) {
    ethereum::AttestationData data = vote_for(kSlot);
    data.target.root = root_of(79);
    book.expect(data, {duty(kSlot, 1, 0, 2)});
    add(79);
    add_as(root_of(81), 81, root_of(79), {});
    fill(82, 86);
    add(87, {{data, {0}, 4, {2}}});
    fill(88, 96);
    EXPECT_EQ(settled().target_right, 1U);
}

TEST_P(InclusionBookTest, BlockThatIsMissing_ThenItIsUnknown) {
    book.expect(vote_for(kSlot), {duty(kSlot, 1, 0, 2), duty(kSlot, 2, 1, 3)});
    fill(80, 86);
    add(88, {both_committees({2})});
    fill(89, 96);
    EXPECT_EQ(book.missing_block(), root_of(87));
    const InclusionReport report = settled();
    EXPECT_EQ(report.included_count(), 1U);
    EXPECT_EQ(report.unknown, 1U);
    EXPECT_EQ(report.missed, 0U);
    EXPECT_EQ(report.head_right + report.head_wrong, 0U);
}

TEST_P(InclusionBookTest, CommitteesOfDifferentSizes_PlacesFollow) {
    constexpr Slot kLast{87};  // committees of 4 and 5 members
    const std::vector<beacon::AttesterDuty> ours{duty(kLast, 2, 0, 1)};
    ethereum::AttestationData data = vote_for(kLast);
    book.expect(data, ours);
    book.expect(data, {beacon::AttesterDuty{key_of(3), ValidatorIndex{3}, kLast, CommitteeIndex{1}, 5, 2, 4}});
    fill(80, 87);
    add(88, {{data, {0, 1}, 9, {8}}});
    fill(89, 97);
    const auto reports = book.settle(kLast + 11);
    ASSERT_EQ(reports.size(), 1U);
    EXPECT_EQ(reports[0].included_count(), 1U);
    EXPECT_EQ(reports[0].missed, 1U);
    EXPECT_EQ(reports[0].missed_by.text(), "validator 2");
}

TEST_P(InclusionBookTest, OurBlock_InTheChainOrNot) {
    book.expect_block(Slot{86}, root_of(86));
    book.expect_block(Slot{87}, root_of(1087));
    fill(80, 98);
    const auto reports = book.settle(Slot{98});
    ASSERT_EQ(reports.size(), 2U);
    EXPECT_EQ(reports[0].blocks_in_chain, 1U);
    EXPECT_EQ(reports[1].blocks_orphaned, 1U);
}

TEST_P(InclusionBookTest, HeadOfMostNodes_IsTheChain) {
    book.expect_block(Slot{86}, root_of(86));
    fill(80, 96);
    add_as(root_of(1097), 97, root_of(85), {});
    book.on_head(1, root_of(1097), Slot{97});
    book.on_head(2, root_of(96), Slot{96});
    EXPECT_EQ(settled().blocks_in_chain, 1U);
}

TEST_P(InclusionBookTest, PublishedTwice_CountsOnce) {
    book.expect(vote_for(kSlot), {duty(kSlot, 1, 0, 2)});
    book.expect(vote_for(kSlot), {duty(kSlot, 1, 0, 2)});
    EXPECT_EQ(settled().published, 1U);
}

TEST_P(InclusionBookTest, OldBlocks_AreForgotten) {
    fill(10, 96);
    book.expect_block(Slot{90}, root_of(90));
    static_cast<void>(book.settle(Slot{96}));
    EXPECT_LE(book.blocks(), 24U);
    EXPECT_FALSE(book.missing_block());
}

TEST_P(InclusionBookTest, NothingExpected_NothingFetched) {
    book.on_head(0, root_of(96), Slot{96});
    EXPECT_FALSE(book.missing_block());
}

// A node that gives blocks that go round in circles.
TEST_P(InclusionBookTest, ParentThatIsNoOlder_EndsTheBranch) {
    book.expect_block(Slot{86}, root_of(86));
    add_as(root_of(1), 90, root_of(2), {});
    add_as(root_of(2), 90, root_of(1), {});
    book.on_head(0, root_of(1), Slot{90});
    EXPECT_FALSE(book.missing_block());
    EXPECT_EQ(settled().blocks_in_chain, 0U);
}

// --- how well everybody did ---

class ParticipationTest : public InclusionBookTest {
protected:
    // The votes of a whole slot for its right head; `without`: places that are silent.
    static OnChain everybody(std::uint64_t slot, const std::set<std::uint64_t>& without = {}) {
        const std::uint64_t members = committee_size(Slot{slot}, 0) + committee_size(Slot{slot}, 1);
        OnChain all{vote_for(Slot{slot}), {0, 1}, members, {}};
        for (std::uint64_t place = 0; place < members; ++place) {
            if (!without.contains(place)) all.voters.push_back(place);
        }
        return all;
    }
    // An epoch of which every vote comes in the next block, but for those of kSlot, and blocks up to slot 98.
    void fill_epoch(const std::map<std::uint64_t, std::vector<OnChain>>& of_blocks) {
        for (std::uint64_t number = 80; number <= 98; ++number) {
            std::vector<OnChain> attestations;
            if (number > 80 && number <= 88 && number != kSlot.value + 1) attestations.push_back(everybody(number - 1));
            const auto own = of_blocks.find(number);
            if (own != of_blocks.end()) attestations.insert(attestations.end(), own->second.begin(), own->second.end());
            add(number, attestations);
        }
        book.on_head(0, root_of(98), Slot{98});
    }
    EpochParticipation counted() {
        std::optional<EpochParticipation> sum;
        for (int slot = 0; slot < 8; ++slot) {
            EXPECT_FALSE(sum) << "it has eight slots";
            sum = book.count_votes(Slot{98});
        }
        EXPECT_TRUE(sum);
        return sum.value_or(EpochParticipation{});
    }
};

TEST_P(ParticipationTest, EachPartForItself_OursAndEverybody) {
    book.tally(Epoch{10}, {duty(kSlot, 1, 0, 2), duty(kSlot, 2, 1, 3), duty(Slot{82}, 3, 0, 0)});
    ethereum::AttestationData wrong = vote_for(kSlot);
    wrong.beacon_block_root = root_of(85);
    // Place 0 votes for another head, 7 (ours) comes a slot late, 1 three slots, 3 never.
    fill_epoch({{87, {everybody(86, {0, 1, 3, 7}), {wrong, {0}, 4, {0}}}},
                {88, {everybody(86, {0, 1, 3})}},
                {89, {{vote_for(kSlot), {0}, 4, {1}}}}});
    const EpochParticipation epoch = counted();
    EXPECT_EQ(epoch.epoch, Epoch{10});
    EXPECT_EQ(epoch.slots, 8U);
    // A vote counts for its source within 2 slots (the root of 8), for its head only in the next.
    EXPECT_EQ(epoch.all, (AttestationCounts{65, 64, 67, 63, 64, 61}));
    EXPECT_EQ(epoch.ours, (AttestationCounts{3, 3, 4, 3, 3, 2}));
}

TEST_P(ParticipationTest, WithoutABlock_ThatSlotIsLeftOut) {
    book.tally(Epoch{10}, {duty(kSlot, 1, 0, 2)});
    EXPECT_FALSE(book.missing_block()) << "no head is known";
    book.on_head(0, root_of(98), Slot{98});
    EXPECT_EQ(book.missing_block(), root_of(98)) << "needed, though nothing was published here";
    const EpochParticipation epoch = counted();
    EXPECT_EQ(epoch.slots, 0U);
    EXPECT_EQ(epoch.ours.due, 0U);
}

TEST_P(ParticipationTest, NotBeforeItsTime_AndOnce) {
    book.tally(Epoch{10}, {duty(kSlot, 1, 0, 2)});
    fill_epoch({{87, {everybody(86)}}});
    EXPECT_FALSE(book.count_votes(Slot{90}));
    EXPECT_TRUE(book.tallied(Epoch{10}));
    book.tally(Epoch{10}, {duty(kSlot, 5, 0, 0), duty(kSlot, 1, 0, 2)});
    EXPECT_EQ(counted().ours.due, 1U);
    EXPECT_FALSE(book.count_votes(Slot{120}));
    static_cast<void>(book.settle(Slot{120}));
    EXPECT_FALSE(book.missing_block()) << "nothing is needed any more";
}

INSTANTIATE_TEST_SUITE_P(Forks, ParticipationTest, ::testing::Values(ethereum::ForkName::kElectra, ethereum::ForkName::kGloas));
INSTANTIATE_TEST_SUITE_P(Forks, InclusionBookTest, ::testing::Values(ethereum::ForkName::kElectra, ethereum::ForkName::kGloas));

class InclusionCheckTest : public SafetyFixture {
protected:
    const ethereum::BlockTypes types{ethereum::make_block_types(ethereum::ForkName::kElectra, ethereum::kMainnetPreset)};
    std::vector<InclusionReport> of_slots;
    std::vector<InclusionReport> of_epochs;
    std::unique_ptr<InclusionCheck> check;

    void begin() {
        InclusionHooks hooks;
        hooks.on_slot = [this](const InclusionReport& report) { of_slots.push_back(report); };
        hooks.on_epoch = [this](const InclusionReport& report) { of_epochs.push_back(report); };
        check = std::make_unique<InclusionCheck>(clock, *nodes, slots, std::move(hooks));
        group.spawn("inclusion", check->run());
    }
    // Each node has a block in each of these slots; that after `vote` has one for our vote.
    void give_blocks(std::uint64_t first, std::uint64_t last, Slot vote) {
        for (std::uint64_t number = first; number <= last; ++number) {
            std::vector<OnChain> attestations;
            if (number == vote.value + 1) attestations.push_back({vote_for(vote), {0}, 4, {2}});
            for (Says& node : says) {
                node.blocks[to_hex(root_of(number))] =
                    make_block(types, ethereum::ForkName::kElectra, Slot{number}, root_of(number - 1), attestations);
            }
        }
    }
    void head(std::uint64_t number) {
        beacon::HeadEvent event;
        event.slot = Slot{number};
        event.block = root_of(number);
        for (std::size_t node = 0; node < says.size(); ++node) check->on_head(node, event);
    }
    [[nodiscard]] std::size_t asked() const { return says[0].block_calls + says[1].block_calls + says[2].block_calls; }
};

TEST_F(InclusionCheckTest, EpochIsSummedUp_EachBlockFetchedOnce) {
    begin();
    give_blocks(72, 110, Slot{82});
    check->expect(vote_for(Slot{82}), {duty(Slot{82}, 1, 0, 2), duty(Slot{82}, 2, 0, 3)});
    for (std::uint64_t slot = 81; slot < 102; ++slot) {
        go_to(slot);
        EXPECT_EQ(check->first_vote().has_value(), slot > 83) << slot;
        head(slot);
    }
    ASSERT_EQ(of_slots.size(), 1U);
    EXPECT_EQ(of_slots[0].included_count(), 1U);
    EXPECT_EQ(of_slots[0].missed, 1U);
    ASSERT_EQ(of_epochs.size(), 1U);
    EXPECT_EQ(of_epochs[0].epoch, Epoch{10});
    EXPECT_EQ(of_epochs[0].published, 2U);
    EXPECT_THAT(describe(of_epochs[0]), HasSubstr("epoch 10: 1 of 2 attestations are in the chain"));
    EXPECT_EQ(check->last_epoch()->included_count(), 1U);
    // From the epoch's first slot, 80, to the settled one's end.
    EXPECT_LE(asked(), 16U);
}

TEST_F(InclusionCheckTest, NodesWithoutBlocks_UnknownAndNoStorm) {
    begin();
    check->expect(vote_for(Slot{82}), {duty(Slot{82}, 1, 0, 2)});
    for (std::uint64_t slot = 81; slot < 102; ++slot) {
        go_to(slot);
        head(slot);
    }
    ASSERT_EQ(of_slots.size(), 1U);
    EXPECT_EQ(of_slots[0].unknown, 1U);
    EXPECT_LE(asked(), 3U * 14U);
}

TEST_F(InclusionCheckTest, BlockThatNobodyHas_IsAskedForNowAndThen) {
    begin();
    give_blocks(82, 110, Slot{82});  // not those of 80 and 81
    check->expect(vote_for(Slot{82}), {duty(Slot{82}, 1, 0, 2)});
    for (std::uint64_t slot = 81; slot < 102; ++slot) {
        go_to(slot);
        head(slot);
    }
    EXPECT_GE(asked(), 15U) << "newer ones are fetched all the same";
    EXPECT_LE(asked(), 15U + 3 * 3U);
}

// A new head is announced some time before its block is fetched.
TEST_F(InclusionCheckTest, WhoVotes_IsKnownAtAnyMoment) {
    begin();
    give_blocks(72, 110, Slot{82});
    check->watch(Epoch{10}, {duty(Slot{82}, 1, 0, 2), duty(Slot{82}, 2, 0, 3)});
    for (std::uint64_t slot = 81; slot < 90; ++slot) {
        go_to(slot);
        head(slot);
    }
    EXPECT_FALSE(check->presence(Epoch{10})) << "its last votes may be in blocks to come";
    go_to(90);
    head(90);
    ASSERT_TRUE(check->presence(Epoch{10}));
    EXPECT_THAT(check->presence(Epoch{10})->live, ::testing::ElementsAre(ValidatorIndex{1}));
    check->end_watch(Epoch{10});
    EXPECT_FALSE(check->presence(Epoch{10}));
}

TEST_P(InclusionBookTest, LatestSlots_AreJudgedAsSoonAsALaterBlockIsThere) {
    book.expect(vote_for(kSlot), {duty(kSlot, 1, 0, 2)});
    fill(80, 86);
    EXPECT_TRUE(book.latest(kSlot).empty());
    fill(87, 88);
    std::vector<SlotInclusion> latest = book.latest(kSlot);
    ASSERT_EQ(latest.size(), 1U);
    EXPECT_EQ(latest[0].later_blocks, 2U);
    EXPECT_EQ(latest[0].included, 0U);
    add(89, {both_committees({2})});
    book.on_head(0, root_of(89), Slot{89});
    latest = book.latest(kSlot);
    ASSERT_EQ(latest.size(), 1U);
    EXPECT_EQ(latest[0].included, 1U);
    EXPECT_EQ(latest[0].all_due, 8U);
    EXPECT_EQ(latest[0].all_included, 1U);
    EXPECT_TRUE(book.latest(kSlot + 1).empty());
}

TEST_P(InclusionBookTest, LatestSlots_NameOurBlockUntilANodeHasItAsItsHead) {
    fill(80, 86);
    book.expect_block(Slot{87}, root_of(87));
    ASSERT_EQ(book.latest(kSlot).size(), 1U);
    EXPECT_TRUE(book.latest(kSlot)[0].block_lost);
    book.on_head(1, root_of(87), Slot{87});
    book.on_head(1, root_of(86), Slot{86});
    EXPECT_FALSE(book.latest(kSlot)[0].block_lost) << "a reorg says nothing about this instance";
}

TEST_P(InclusionBookTest, LatestSlots_NameAFailedProposal_WhichIsNoOrphanedBlock) {
    fill(80, 86);
    book.on_failed_proposal(Slot{87});
    ASSERT_EQ(book.latest(kSlot).size(), 1U);
    EXPECT_TRUE(book.latest(kSlot)[0].block_lost);
    for (const InclusionReport& report : book.settle(Slot{200})) EXPECT_EQ(report.blocks_orphaned, 0U);
}

TEST_P(InclusionBookTest, LatestSlots_CountAttestationsForAStuckNodesHead) {
    ethereum::AttestationData stuck = vote_for(kSlot);
    stuck.beacon_block_root = root_of(75);
    add(75);
    book.expect(stuck, {duty(kSlot, 1, 0, 2)});
    fill(80, 88);
    const std::vector<SlotInclusion> latest = book.latest(kSlot);
    ASSERT_EQ(latest.size(), 1U);
    EXPECT_EQ(latest[0].published, 1U);
    EXPECT_EQ(latest[0].included, 0U);
}

TEST_P(InclusionBookTest, LatestSlots_LeaveOutAttestationsThatAReorgHasOrphaned) {
    book.expect(vote_for(kSlot), {duty(kSlot, 1, 0, 2)});
    fill(80, 86);
    add_as(root_of(187), 87, root_of(83), {});
    book.on_head(0, root_of(187), Slot{87});
    EXPECT_TRUE(book.latest(kSlot).empty());
}

}  // namespace
}  // namespace holdfast::validator

// Goal: the chain's blocks are followed, and participation is counted right. Method: hand-made blocks of two
// forks for the book; the whole in virtual time over nodes that have these blocks.
#include "shared/validator/inclusion.hpp"

#include "tests/shared/validator/chain_blocks.hpp"
#include "tests/shared/validator/safety_fixture.hpp"

namespace holdfast::validator {
namespace {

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
};

TEST_P(InclusionBookTest, HeadOfMostNodes_IsTheChain) {
    book.expect_block(Slot{86}, root_of(86));
    fill(80, 96);
    add_as(root_of(1097), 97, root_of(85), {});
    book.on_head(1, root_of(1097), Slot{97});
    book.on_head(2, root_of(96), Slot{96});
    EXPECT_EQ(book.at(Slot{86}).value_or(ChainSlot{}).root, root_of(86));
}

TEST_P(InclusionBookTest, OldBlocks_AreForgotten) {
    fill(10, 96);
    book.expect_block(Slot{90}, root_of(90));
    book.forget(Slot{96});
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
    EXPECT_FALSE(book.at(Slot{86}));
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
    EpochParticipation counted(Slot now = Slot{98}) {
        std::optional<EpochParticipation> sum;
        for (int slot = 0; slot < 8; ++slot) {
            EXPECT_FALSE(sum) << "it has eight slots";
            sum = book.count_votes(now);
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
    for (int slot = 0; slot < 8; ++slot) EXPECT_FALSE(book.count_votes(Slot{98})) << "the head may still be served";
    const EpochParticipation epoch = counted(Slot{128});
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
    book.forget(Slot{120});
    EXPECT_FALSE(book.missing_block()) << "nothing is needed any more";
}

INSTANTIATE_TEST_SUITE_P(Forks, ParticipationTest, ::testing::Values(ethereum::ForkName::kElectra, ethereum::ForkName::kGloas));
INSTANTIATE_TEST_SUITE_P(Forks, InclusionBookTest, ::testing::Values(ethereum::ForkName::kElectra, ethereum::ForkName::kGloas));

class InclusionCheckTest : public SafetyFixture {
protected:
    const ethereum::BlockTypes types{ethereum::make_block_types(ethereum::ForkName::kElectra, ethereum::kMainnetPreset)};
    std::unique_ptr<InclusionCheck> check;

    void begin() {
        check = std::make_unique<InclusionCheck>(clock, *nodes, slots, InclusionHooks{});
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

TEST_F(InclusionCheckTest, EachBlockIsFetchedOnce) {
    begin();
    give_blocks(72, 110, Slot{82});
    check->need_from(Slot{82});
    for (std::uint64_t slot = 81; slot < 102; ++slot) {
        go_to(slot);
        head(slot);
    }
    go_to(102);
    EXPECT_TRUE(check->book().at(Slot{80}));
    EXPECT_LE(asked(), 22U);
}

TEST_F(InclusionCheckTest, NodesWithoutBlocks_NoStorm) {
    begin();
    check->expect(vote_for(Slot{82}), {duty(Slot{82}, 1, 0, 2)});
    for (std::uint64_t slot = 81; slot < 102; ++slot) {
        go_to(slot);
        head(slot);
    }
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

}  // namespace
}  // namespace holdfast::validator

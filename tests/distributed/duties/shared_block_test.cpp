// The light form of a block has the block's root, and a lagging peer cannot make the DV cluster build on an old block.
#include "distributed/duties/shared_block.hpp"

#include <gtest/gtest.h>

#include "shared/duties/proposal/signed_block.hpp"
#include "tests/shared/duties/test_blocks.hpp"

namespace holdfast::distributed {
namespace {

namespace testing = duties::testing;
using duties::BlockExpectation;
using duties::BlockParent;
using duties::header_of;

struct SharedBlockTest : ::testing::Test {
    const Root older = testing::root_of(0xA1);
    const Root newer = testing::root_of(0xA2);
    const ethereum::BlockTypes types = make_block_types(ethereum::ForkName::kFulu, ethereum::kMinimalPreset);
    BlockExpectation expected;

    SharedBlockTest() {
        const testing::BlockPlan plan;
        expected.slot = plan.slot;
        expected.fork = plan.fork;
        expected.proposer = plan.proposer;
        expected.fee_recipient = plan.payee;
        expected.known_head = [this](const Root& block) -> std::optional<Slot> {
            if (block == older) return Slot{5};
            return block == newer ? std::optional{Slot{6}} : std::nullopt;
        };
    }
    [[nodiscard]] SharedBlock on(const Root& parent) const {
        testing::BlockPlan plan;
        plan.parent = parent;
        return light_form(testing::make_block(plan, ethereum::kMinimalPreset), types);
    }
};

TEST_F(SharedBlockTest, LightForm_HasTheBlocksRoot) {
    const beacon::ProducedBlock block = testing::make_block({}, ethereum::kMinimalPreset);
    const ethereum::schema::Part whole = block.block();
    EXPECT_EQ(light_form(block, types).block.object.root(), hash_tree_root(*whole.type, whole.bytes));
}

TEST_F(SharedBlockTest, OnAnOlderBlockThanOurs_IsLeftToTheNextLeader) {
    EXPECT_EQ(validate_shared(on(older), expected, 1, BlockParent{newer}), Validation::kBad);
    EXPECT_EQ(validate_shared(on(older), expected, 2, BlockParent{newer}), Validation::kGood);
    EXPECT_EQ(validate_shared(on(newer), expected, 1, BlockParent{newer}), Validation::kGood);
    EXPECT_EQ(validate_shared(on(newer), expected, 1, BlockParent{older}), Validation::kGood);
}

TEST_F(SharedBlockTest, ParentTwoSlotsOlderThanOurs_IsRefusedInEveryRound) {
    expected.known_head = [this](const Root& root) { return std::optional{Slot{root == newer ? 9U : 7U}}; };
    for (const std::uint64_t round : {1U, 2U, 9U})
        EXPECT_EQ(validate_shared(on(older), expected, round, BlockParent{newer}), Validation::kBad);
    EXPECT_EQ(validate_shared(on(older), expected, 2, BlockParent{older}), Validation::kGood);
}

TEST_F(SharedBlockTest, WithoutAParentToCompare_ThePeersDecide) {
    EXPECT_EQ(validate_shared(on(older), expected, 1, {}), Validation::kIfPeersAccept);
    EXPECT_EQ(validate_shared(on(testing::root_of(0xA3)), expected, 1, BlockParent{newer}), Validation::kIfPeersAccept);
}

TEST_F(SharedBlockTest, WrongFeeRecipient_IsRefusedInEveryRound) {
    const SharedBlock block = on(newer);
    expected.fee_recipient = testing::address(0x99);
    for (const std::uint64_t round : {1U, 2U, 9U}) {
        EXPECT_EQ(validate_shared(block, expected, round, BlockParent{newer}), Validation::kBad);
        EXPECT_EQ(validate_shared(block, expected, round, {}), Validation::kBad);
    }
    EXPECT_TRUE(why_refused(block, expected).starts_with("it pays 0x"));
    EXPECT_EQ(validate_shared({block.block, true}, expected, 2, BlockParent{newer}), Validation::kBad)
        << "builders are not used";
}

struct GloasSharedBlockTest : SharedBlockTest {
    const ethereum::BlockTypes gloas = make_block_types(ethereum::ForkName::kGloas, ethereum::kMinimalPreset);
    const Address right = testing::BlockPlan{}.payee;
    const Address wrong = testing::address(0x99);

    GloasSharedBlockTest() { expected.fork = ethereum::ForkName::kGloas; }
    [[nodiscard]] beacon::ProducedBlock make(const Address& in_bid, const Address& in_payload) const {
        testing::BlockPlan plan;
        plan.fork = ethereum::ForkName::kGloas;
        plan.parent = newer;
        plan.payee = in_bid;
        beacon::ProducedBlock block = testing::make_block(plan);
        put_bytes(block.object, {"execution_payload_envelope", "payload", "fee_recipient"}, in_payload.bytes);
        return block;
    }
    [[nodiscard]] Validation judge(const beacon::ProducedBlock& block, bool with_contents, std::uint64_t round = 1) const {
        return validate_shared(light_form(block, gloas), expected, round, BlockParent{newer}, with_contents ? &block : nullptr);
    }
};

TEST_F(GloasSharedBlockTest, RecipientOfBidAndPayload_BothMustBeRight) {
    EXPECT_EQ(judge(make(right, right), false), Validation::kGood);
    EXPECT_EQ(judge(make(wrong, wrong), false, 2), Validation::kBad);
    EXPECT_EQ(judge(make(right, wrong), true, 2), Validation::kBad);
}

TEST_F(GloasSharedBlockTest, BidWithoutRecipient_TheFirstRoundWaitsForThePayload) {
    EXPECT_EQ(judge(make({}, right), false), Validation::kPending);
    EXPECT_EQ(judge(make({}, right), true), Validation::kGood);
    EXPECT_EQ(judge(make({}, wrong), true), Validation::kBad);
    EXPECT_EQ(judge(make({}, right), false, 2), Validation::kGood);
}

TEST_F(GloasSharedBlockTest, AnotherPayloadStatus_IsRefusedIfTheCommitteeContradictsIt) {
    expected.known_head = nullptr;
    expected.parents->add_head(testing::gloas_head());
    testing::BlockPlan plan{.fork = ethereum::ForkName::kGloas, .parent = testing::gloas_head_root(), .parent_timely = true};
    const beacon::ProducedBlock on_empty = testing::make_block(plan);
    plan.parent_hash = plan.block_hash;
    const beacon::ProducedBlock on_full = testing::make_block(plan);
    const auto validate = [this](const auto& theirs, const auto& ours, std::uint64_t round) {
        return validate_shared(light_form(theirs, gloas), expected, round, duties::parent_of(ours));
    };
    EXPECT_EQ(validate(on_empty, on_full, 1), Validation::kIfPeersAccept) << "a peer's attestations are no evidence";
    EXPECT_EQ(validate(on_empty, on_full, 2), Validation::kGood);
    expected.parents->add_attestations(on_full);
    for (const std::uint64_t round : {1U, 2U}) {
        EXPECT_EQ(validate(on_empty, on_full, round), Validation::kBad);
        EXPECT_EQ(validate(on_full, on_empty, round), Validation::kGood);
        EXPECT_EQ(validate(on_empty, on_empty, round), Validation::kGood);
    }
}

TEST_F(GloasSharedBlockTest, WithoutBuilders_ABidIsLeftToTheNextLeader) {
    const auto bid =
        testing::make_block({.fork = ethereum::ForkName::kGloas, .parent = newer, .with_contents = false, .builder_index = 5});
    EXPECT_EQ(judge(bid, false), Validation::kBad);
    EXPECT_EQ(judge(bid, false, 2), Validation::kGood);
    expected.use_builder = true;
    EXPECT_EQ(judge(bid, false), Validation::kGood);
}

TEST_F(GloasSharedBlockTest, PayloadThatIsNotTheBids_IsRefused) {
    beacon::ProducedBlock block = make(right, right);
    put_bytes(block.object, {"execution_payload_envelope", "payload", "block_hash"}, older.bytes);
    EXPECT_EQ(judge(block, true), Validation::kBad);
}

}  // namespace
}  // namespace holdfast::distributed

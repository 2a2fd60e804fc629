// The engine follows the validators' state: a single node cannot take one off duty, a newly activated one attests in time, and
// a stopped one signs nothing.
#include <gmock/gmock.h>

#include <algorithm>
#include <utility>

#include "tests/shared/validator/engine_fixture.hpp"

namespace holdfast::validator {
namespace {

class EngineValidatorsTest : public EngineFixture {
protected:
    [[nodiscard]] HealthCheck check(const std::string& name) const {
        const std::vector<HealthCheck> checks = engine->checks();
        const auto found = std::ranges::find(checks, health::find_row(name)->id, &HealthCheck::id);
        return found == checks.end() ? HealthCheck{} : *found;
    }
};

// The node that is queried first returns an empty list, from the first epoch's lookup on.
TEST_F(EngineValidatorsTest, OneNodeThatKnowsNoneOfOurValidators_CostsNoDuty) {
    begin();
    controls[0].knows_no_validators = true;
    go_to(40, 0s);
    EXPECT_EQ(engine->validators().active().size(), kKeys);
    expect_all_attested(3, 2, controls[1]);
    EXPECT_TRUE(check("validators").ok);
}

TEST_F(EngineValidatorsTest, NoNodeReturnsOurValidators_DutiesContinueAndTheCheckFails) {
    begin();
    for (FakeNode::Control& control : controls) control.knows_no_validators = true;
    go_to(26, 0s);
    EXPECT_EQ(engine->validators().active().size(), kKeys);
    EXPECT_FALSE(check("validators").ok);
    for (FakeNode::Control& control : controls) control.knows_no_validators = false;
    go_to(28, 0s);
    EXPECT_TRUE(check("validators").ok) << "asked again in the next slot";
}

// A remote signer's keys may change over time.
TEST_F(EngineValidatorsTest, AddedAndRemovedKeys_AreLookedUpInTheNextEpoch) {
    begin();
    const std::vector<PublicKey> all = door->keys();
    door->use_keys({all.begin() + 4, all.end()});
    go_to(26, 0s);
    EXPECT_EQ(engine->validators().active().size(), kKeys - 4);
    EXPECT_FALSE(engine->validators().active().contains(all[0]));
    door->use_keys(all);
    go_to(34, 0s);
    EXPECT_EQ(engine->validators().active().size(), kKeys);
    for (const duties::SlotReport& report : reports) EXPECT_EQ(report.missed_count(), 0U) << describe(report);
}

// Validator 7's duty in epoch 3 is in the first slot, before the epoch has a block.
TEST_F(EngineValidatorsTest, AValidatorAttestsInTheFirstSlotAfterActivation) {
    chain.statuses[7] = "pending_queued";
    chain.activations[7] = Epoch{3};
    begin();
    go_to(25, 0s);
    EXPECT_THAT(by_validator(controls[0]), ::testing::Contains(::testing::Pair(7U, Slot{24})));
}

// The nodes still report it as active: their last block may be in the previous epoch.
TEST_F(EngineValidatorsTest, AValidatorThatLeaves_HasDutiesUntilItsExitEpochAndIsNotMissedAfterIt) {
    begin();
    go_to(17, 0s);
    chain.statuses[7] = "active_exiting";
    chain.exits[7] = Epoch{4};
    go_to(31, 6s);
    EXPECT_EQ(engine->validators().active().size(), kKeys);
    go_to(32, 1s);
    EXPECT_EQ(engine->validators().active().size(), kKeys - 1);
    go_to(37, 0s);
    EXPECT_TRUE(check("duties").ok) << check("duties").detail;
    const auto sent = by_validator(controls[0]);
    EXPECT_THAT(sent, ::testing::Contains(::testing::Pair(7U, chain.duty_slot(Epoch{3}, 7))));
    EXPECT_THAT(sent, ::testing::Not(::testing::Contains(::testing::Pair(7U, ::testing::Ge(Slot{32})))));
}

}  // namespace
}  // namespace holdfast::validator

// Fetching attester duties: when they are requested, and how incomplete responses are handled.
#include "shared/duties/attestation/attester_duties.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <set>

#include "tests/shared/duties/duty_fixture.hpp"

namespace holdfast::duties {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

constexpr std::uint64_t kSlots = 32;

// Validators 1 to 4; validator i attests in the i-th slot of each epoch.
class AttesterDutiesTest : public DutyFixture {
protected:
    AttesterDutiesService::Validators validators;
    std::set<std::uint64_t> omitted_by_all;
    AttesterDutiesService service{parts(), [this]() -> const AttesterDutiesService::Validators& { return validators; }, {}};

    AttesterDutiesTest() : DutyFixture({test_key(1), test_key(2), test_key(3), test_key(4)}) {
        for (std::uint8_t i = 1; i <= 4; ++i) validators.emplace(test_key(i), ValidatorIndex{i});
        for (FakeBeaconNode* fake : fakes) set_duties(fake, {});
    }
    ~AttesterDutiesTest() override { end_tasks(); }

    void begin() {
        group.spawn("attester duties", service.run());
        time.advance(1s);
    }
    // Makes the node return duties for all validators except `left_out` and `omitted_by_all`.
    void set_duties(FakeBeaconNode* fake, const std::set<std::uint64_t>& left_out, std::uint8_t dependent_root = 0xD0) {
        fake->on_attester_duties = [this, left_out, dependent_root](Epoch epoch, const std::vector<ValidatorIndex>& indices) {
            beacon::AttesterDuties duties{epoch, {}, {}};
            duties.dependent_root.bytes.fill(dependent_root);
            for (const ValidatorIndex index : indices) {
                if (left_out.contains(index.value) || omitted_by_all.contains(index.value)) continue;
                const auto number = static_cast<std::uint8_t>(index.value);
                duties.duties.push_back(
                    {test_key(number), index, Slot{epoch.value * kSlots + index.value}, CommitteeIndex{0}, 4, 2, 3});
            }
            return Result<beacon::AttesterDuties>{std::move(duties)};
        };
    }
    [[nodiscard]] std::size_t count(std::uint64_t epoch) const { return service.book().count(Epoch{epoch}); }
};

TEST_F(AttesterDutiesTest, ThisEpochAndTheNext) {
    begin();
    EXPECT_EQ(count(0), 4U);
    EXPECT_EQ(count(1), 4U);
    EXPECT_EQ(asked("attester_duties"), 2U);
    EXPECT_EQ(service.not_known(), "");
}

TEST_F(AttesterDutiesTest, AnEpochsDuties_AreKeptUntilItsLastSlotIsReported) {
    begin();
    go_to(Slot{kSlots}, 1s);
    EXPECT_EQ(count(0), 4U);
    go_to(Slot{kSlots + 2}, 1s);
    EXPECT_EQ(count(0), 0U);
}

TEST_F(AttesterDutiesTest, DutiesOmittedByOneNode_ComeFromTheOthers) {
    for (std::size_t node = 0; node < 3; ++node)
        set_duties(fakes[node], node == 2 ? std::set<std::uint64_t>{} : std::set<std::uint64_t>{1, 2, 3, 4});
    begin();
    EXPECT_EQ(count(0), 4U);
    EXPECT_EQ(count(1), 4U);
    EXPECT_FALSE(fakes[0]->subscribed.empty());
}

TEST_F(AttesterDutiesTest, DutiesOmittedByAllNodes_AreRequestedInEverySlot) {
    omitted_by_all = {1, 2, 3, 4};
    begin();
    EXPECT_EQ(count(0), 0U);
    EXPECT_EQ(service.not_known(), "") << "they may have exited in this epoch";
    go_to(Slot{3}, 1s);
    EXPECT_THAT(service.not_known(), HasSubstr("no beacon node returned a duty for 4 of 4 active validators"));
    omitted_by_all = {3};
    go_to(Slot{4}, 1s);
    EXPECT_EQ(count(0), 3U);
    EXPECT_THAT(service.not_known(), HasSubstr("1 of 4"));
    omitted_by_all = {};
    go_to(Slot{5}, 1s);
    EXPECT_EQ(count(0), 4U);
    EXPECT_EQ(count(1), 4U);
    EXPECT_EQ(service.not_known(), "");
}

TEST_F(AttesterDutiesTest, RemovedValidator_IsNoLongerRequested) {
    omitted_by_all = {4};
    begin();
    validators.erase(test_key(4));
    service.on_validators_changed();
    const std::size_t before = asked("attester_duties");
    go_to(Slot{6}, 0s);
    EXPECT_EQ(asked("attester_duties"), before);
    EXPECT_EQ(service.not_known(), "");
}

TEST_F(AttesterDutiesTest, ValidatorAddedDuringARequest_IsRequestedNext) {
    validators.erase(test_key(4));
    for (FakeBeaconNode* fake : fakes) fake->behaviour["attester_duties"].delay = 100ms;
    group.spawn("attester duties", service.run());
    time.advance(150ms);
    ASSERT_EQ(count(0), 3U);
    validators.emplace(test_key(4), ValidatorIndex{4});
    service.on_validators_changed();
    time.advance(200ms);
    EXPECT_EQ(count(0), 4U);
}

TEST_F(AttesterDutiesTest, DutiesOfAnotherBranch_AreNotMixedIn) {
    set_duties(fakes[0], {2});
    set_duties(fakes[1], {2});
    set_duties(fakes[2], {}, 0xEE);
    begin();
    EXPECT_EQ(count(0), 3U);
}

TEST_F(AttesterDutiesTest, PastSlotsAreNotSubscribed) {
    go_to(Slot{3}, 1s);
    begin();
    ASSERT_FALSE(fakes[0]->subscribed.empty());
    for (const auto& list : fakes[0]->subscribed) {
        for (const beacon::CommitteeSubscription& one : list) EXPECT_GE(one.slot, Slot{3});
    }
    EXPECT_EQ(fakes[0]->subscribed[0].size(), 2U);
}

TEST_F(AttesterDutiesTest, BeforeGenesis_OnlyTheFirstEpochIsAskedFor) {
    std::set<Epoch> epochs;
    for (FakeBeaconNode* fake : fakes) {
        fake->on_attester_duties = [&epochs, right = fake->on_attester_duties](Epoch epoch,
                                                                               const std::vector<ValidatorIndex>& indices) {
            epochs.insert(epoch);
            return right(epoch, indices);
        };
    }
    slots = ethereum::SlotClock{spec, time.wall() + 60s};
    begin();
    time.advance(50s);
    EXPECT_EQ(epochs, std::set<Epoch>{Epoch{0}});
    time.advance(30s);
    EXPECT_EQ(epochs, (std::set<Epoch>{Epoch{0}, Epoch{1}}));
}

TEST_F(AttesterDutiesTest, AllNodesFail_TheirErrorIsReported) {
    all_nodes("attester_duties", {{}, false, Error{ErrorCode::kUnavailable, "no state"}});
    group.spawn("attester duties", service.run());
    time.advance(10ms);
    EXPECT_THAT(service.not_known(), AllOf(HasSubstr("attester duties of epoch 0 are not known: "), HasSubstr("no state")));
    all_nodes("attester_duties", {});
    time.advance(12s);
    EXPECT_EQ(service.not_known(), "");
}

}  // namespace
}  // namespace holdfast::duties

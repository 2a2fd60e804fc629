// Seeded chains with mainnet's timing, in virtual time. The primary's record of duties, outcome window and checks read encoded
// blocks, and the secondary's coordinator and rules decide whether duty moves.
#include <map>
#include <random>
#include <tuple>

#include "healthcheck/coordinator.hpp"
#include "secondary/traits.hpp"
#include "shared/validator/inclusion_book.hpp"
#include "shared/validator/reports/outcome_checks.hpp"
#include "tests/healthcheck/rules_fixture.hpp"
#include "tests/shared/validator/chain_blocks.hpp"

namespace holdfast::healthcheck {
namespace {

constexpr std::uint64_t kEpochSlots = 32;
constexpr std::uint64_t kDayEpochs = 225;
constexpr std::uint64_t kCommitteeSize = 64;
constexpr std::uint64_t kSlotMembers = 2 * kCommitteeSize;
constexpr std::uint64_t kNetworkSize = kEpochSlots * kSlotMembers;

// 1 % of the slots are empty. 4 % of the blocks are late, so that half of the attesters vote for the parent, and a quarter of
// those are reorged by the next block. 0.5 % of the others' attestations and 0.1 % of ours are lost; 2 % of ours come late.
class MainnetModel {
public:
    MainnetModel(std::uint64_t validators, std::uint64_t seed) : validators_{validators}, random_{seed} {}

    // Our beacon node passes on all but so many in 20 of our attestations, evenly spread.
    std::uint64_t lost_of_20{0};
    std::uint64_t due{0};
    std::uint64_t reorgs{0};
    // Ours of the last slot.
    std::vector<beacon::AttesterDuty> duties;
    ethereum::AttestationData vote;

    void run_slot(Slot slot, validator::InclusionBook& book) {
        if (slot.value % kEpochSlots == 0) shuffle_ = {random_() | 1U, random_()};
        const bool empty = slot.value > 0 && chance(10);
        const bool late = !empty && slot.value > 0 && chance(40);
        const bool orphaned = late && chance(250);
        const Root parent = head_;
        Root root = parent;
        if (!empty) root = propose(slot, orphaned, book);
        if (!orphaned) head_ = root;
        reorgs += orphaned ? 1 : 0;
        if (slot.value % kEpochSlots == 0) target_ = head_;
        const Root& our_head = late && chance(500) ? parent : root;
        attest(slot, our_head, late ? parent : root, root);
    }

private:
    struct Pooled {
        validator::testing::OnChain aggregate;
        Slot from;  // the first slot whose block has it
    };

    std::uint64_t validators_;
    std::mt19937_64 random_;
    ethereum::BlockTypes types_{ethereum::make_block_types(ethereum::ForkName::kFulu, ethereum::kMainnetPreset)};
    std::pair<std::uint64_t, std::uint64_t> shuffle_;
    Root head_;
    Root target_;
    std::vector<Pooled> pool_;

    bool chance(std::uint64_t per_mille) { return random_() % 1000 < per_mille; }

    Root propose(Slot slot, bool orphaned, validator::InclusionBook& book) {
        std::vector<validator::testing::OnChain> aggregates;
        for (const Pooled& pooled : pool_) {
            if (pooled.from <= slot && aggregates.size() < 8) aggregates.push_back(pooled.aggregate);
        }
        std::size_t taken = orphaned ? 0 : aggregates.size();
        std::erase_if(pool_, [&](const Pooled& pooled) { return pooled.from <= slot && taken > 0 && taken-- > 0; });
        Root root;
        for (std::size_t i = 0; i < 8; ++i) root.bytes.at(i) = static_cast<std::uint8_t>((slot.value + 1) >> (8 * i));
        book.on_block(root, validator::testing::make_block(types_, ethereum::ForkName::kFulu, slot, head_, aggregates));
        book.on_head(0, root, slot);
        return root;
    }

    [[nodiscard]] ethereum::AttestationData data_for(Slot slot, const Root& head) const {
        return {slot, {}, head, {}, {Epoch{slot.value / kEpochSlots}, slot.value % kEpochSlots == 0 ? head : target_}};
    }

    void attest(Slot slot, const Root& our_head, const Root& even_head, const Root& odd_head) {
        std::map<std::pair<Root, std::uint64_t>, std::vector<std::uint64_t>> voters;  // by head and delay
        duties.clear();
        for (std::uint64_t member = 0; member < kSlotMembers; ++member) {
            const std::uint64_t place = slot.value % kEpochSlots * kSlotMembers + member;
            const std::uint64_t index = (place * shuffle_.first + shuffle_.second) % kNetworkSize;
            if (index >= validators_) {
                if (!chance(5)) voters[{member % 2 == 0 ? even_head : odd_head, 1}].push_back(member);
                continue;
            }
            duties.push_back({{},
                              ValidatorIndex{index},
                              slot,
                              CommitteeIndex{member / kCommitteeSize},
                              kCommitteeSize,
                              2,
                              member % kCommitteeSize});
            ++due;
            const bool dropped = due * lost_of_20 / 20 != (due - 1) * lost_of_20 / 20;
            if (!dropped && !chance(1)) voters[{our_head, chance(20) ? 2 + random_() % 2 : 1}].push_back(member);
        }
        vote = data_for(slot, our_head);
        for (const auto& [key, members] : voters) {
            pool_.push_back({{data_for(slot, key.first), {0, 1}, kSlotMembers, members}, slot + key.second});
        }
    }
};

class HealthyStandby final : public DutyView {
public:
    [[nodiscard]] bool has_twin() const override { return false; }
    [[nodiscard]] std::vector<validator::HealthCheck> checks() const override { return {{Check::kBeaconNodes, true, ""}}; }
    [[nodiscard]] DrainView drain_view() const override { return {}; }
    [[nodiscard]] std::optional<std::string> fenced_by() const override { return std::nullopt; }
};

class PairOnMainnet {
public:
    PairOnMainnet(std::uint64_t validators, std::uint64_t seed) : chain{validators, seed} { secondary_.start(now_); }

    void run_slot() {
        chain.run_slot(slot, book_);
        validator::DueInSlot due;
        for (const beacon::AttesterDuty& duty : chain.duties) {
            due.attesters.push_back(validator::Attester{duty.validator_index,
                                                        static_cast<std::uint16_t>(duty.validator_committee_index),
                                                        static_cast<std::uint8_t>(duty.committee_index.value)});
        }
        record_.begin_slot(slot, true);
        record_.learn_committees(chain.duties);
        record_.add_due(slot, std::move(due));
        record_.on_published(chain.vote, chain.duties);
        static_cast<void>(record_.update(book_, {slot, true}));
        window.update(record_.figures(window.since()), slot);
        book_.need_from(record_.first_open());
        book_.forget(slot);
        for (int poll = 0; poll < 4; ++poll) {
            now_ = {now_.steady + std::chrono::seconds{3}, now_.wall + std::chrono::seconds{3}};
            checks.sample(outcomes_.all({slot, true, slot}, window), now_.wall);
            secondary_.wake(now_);
            secondary_.on_poll(primary_answer(), now_);
            while (const auto order = secondary_.next()) moved = moved || order->what == Order::What::kGoOnDuty;
        }
        slot = slot + 1;
    }
    [[nodiscard]] validator::Outcome figure() const { return window.figure().value_or(validator::Outcome{}); }

    MainnetModel chain;
    Slot slot{};
    validator::OutcomeWindow window{kEpochSlots};
    Checks checks{FailoverTimes{}.rise, FailoverTimes{}.fall};
    bool moved{false};

private:
    validator::InclusionBook book_{kEpochSlots};
    validator::DutyRecord record_{kEpochSlots};
    validator::OutcomeChecks outcomes_{record_};
    Moment now_{SteadyTime{std::chrono::hours{1}}, WallTime{}};
    HealthyStandby standby_;
    Role rules_{secondary::kTraits, {}};
    Coordinator secondary_{rules_, standby_, {}, now_};

    [[nodiscard]] PolledAnswer primary_answer() const {
        const CheckState* loss = checks.first_bad(Impact::kLosesDuties);
        PolledAnswer answer;
        HealthDocument& health = answer.health.emplace();
        health.state = state::kOnDuty;
        health.on_duty = true;
        health.healthy = checks.healthy();
        health.performance = Performance{true, loss == nullptr ? "" : loss->detail, {}, false, {}};
        answer.poll = poll_of(health);
        return answer;
    }
};

class NormalDay : public testing::TestWithParam<std::uint64_t> {};

TEST_P(NormalDay, RaisesNoAlarmAndMovesNoDuty) {
    PairOnMainnet pair{GetParam(), GetParam()};
    while (pair.slot.value < kDayEpochs * kEpochSlots) {
        pair.run_slot();
        ASSERT_TRUE(pair.checks.healthy() && !pair.figure().poor) << pair.slot.value << ": " << pair.window.loss();
    }
    EXPECT_FALSE(pair.moved);
    EXPECT_GT(pair.chain.reorgs, 40U);
    EXPECT_GE(pair.figure().included, 15U);
    EXPECT_GT(100 * pair.figure().network_included, 97 * pair.figure().network_due);
}

INSTANTIATE_TEST_SUITE_P(Validators, NormalDay, testing::Values(1, 10, 1000));

// The number of validators, and how many in 20 of their attestations are lost.
class PartialLoss : public testing::TestWithParam<std::tuple<std::uint64_t, std::uint64_t>> {};

TEST_P(PartialLoss, IsReportedWithinTheWindow_AndMovesDuty) {
    const auto [validators, lost_of_20] = GetParam();
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
        PairOnMainnet pair{validators, seed};
        while (pair.chain.due < 20 || pair.slot.value < 2 * kEpochSlots + 7 * seed) pair.run_slot();
        ASSERT_FALSE(pair.moved) << seed;
        pair.chain.lost_of_20 = lost_of_20;
        const Slot begun = pair.slot;
        const std::uint64_t due_before = pair.chain.due;
        while (!pair.moved && (pair.slot < begun + 2 * kEpochSlots || pair.chain.due < due_before + 16)) pair.run_slot();
        // The window's last attestation is missing once two blocks have left it out.
        for (int i = 0; i < 3 && !pair.moved; ++i) pair.run_slot();
        EXPECT_TRUE(pair.moved) << "seed " << seed << ": " << pair.figure().text();
        EXPECT_TRUE(pair.figure().poor) << seed;
        EXPECT_FALSE(pair.checks.healthy()) << seed;
    }
}

INSTANTIATE_TEST_SUITE_P(Shares, PartialLoss,
                         testing::Combine(testing::Values<std::uint64_t>(1, 10, 1000),
                                          testing::Values<std::uint64_t>(5, 10, 18)));

}  // namespace
}  // namespace holdfast::healthcheck

// A balance shows another client only if nothing else explains it (invariant S3). The amounts are mainnet's at 35 million ETH.
#include "shared/validator/safety/look_back.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/validator/safety/baseline_file.hpp"

namespace holdfast::validator {
namespace {

// In Gwei. Those of attestations are for 32 ETH and one epoch.
class LookBackTest : public ::testing::Test {
protected:
    static constexpr std::int64_t kEther = 1'000'000'000;
    static constexpr std::int64_t kReward = 9234;
    static constexpr std::int64_t kPenalty = 6840;
    static constexpr std::int64_t kBlock = 46'800'000;
    static constexpr std::int64_t kSyncEpoch = 730'000;
    static constexpr std::int64_t kStart = (32 * kEther) + 10'000'000;
    static constexpr std::int64_t kDay = 225;

    AbsentValidator absent{
        .since = Epoch{1000},
        .signed_until = Epoch{1000},
        .baseline = Baseline{Epoch{1000}, Epoch{1001}, Gwei{kStart}, Gwei{32 * kEther}},
        .penalty = beacon::AttestationReward{ValidatorIndex{0}, -2394, -4446},
    };
    beacon::Validator validator{.index = {}, .key = {}, .status = "active_ongoing", .effective_balance = Gwei{32 * kEther}};

    // Our last two attestations are paid after the baseline.
    static std::int64_t idle(std::int64_t epochs) { return kStart + (2 * kReward) - ((epochs - 2) * kPenalty); }
    static std::int64_t attested(std::int64_t epochs, std::int64_t of) { return idle(of) + (epochs * (kReward + kPenalty)); }

    bool shows(std::int64_t balance, std::int64_t epochs = kDay) {
        validator.balance = Gwei{static_cast<std::uint64_t>(balance)};
        return balance_shows_client(absent, validator, Epoch{1000} + static_cast<std::uint64_t>(epochs), {});
    }
    void compound() { validator.withdrawal_credentials = Root{{2}}; }
};

TEST_F(LookBackTest, AnotherClientShowsAndAnIdleValidatorDoesNot) {
    for (const bool has_penalty : {true, false}) {
        if (!has_penalty) absent.penalty.reset();
        for (const std::int64_t epochs : {64, 225, 2000}) {
            EXPECT_FALSE(shows(idle(epochs), epochs)) << epochs;
            EXPECT_TRUE(shows(attested(epochs - 4, epochs), epochs)) << epochs;
        }
        EXPECT_FALSE(shows(idle(33), 33));
    }
}

TEST_F(LookBackTest, AnotherClientShowsAfterASweep) { EXPECT_TRUE(shows((32 * kEther) + (100 * kReward), 30 * kDay)); }

TEST_F(LookBackTest, OnlyPenaltiesShowThatAValidatorWasIdle) {
    const auto shows_idle = [this](std::int64_t balance) {
        validator.balance = Gwei{static_cast<std::uint64_t>(balance)};
        return balance_shows_idle(absent, validator, Epoch{1000 + kDay}, {});
    };
    EXPECT_TRUE(shows_idle(idle(kDay)));
    EXPECT_TRUE(shows_idle((32 * kEther) - (200 * kPenalty))) << "swept early";
    EXPECT_FALSE(shows_idle(attested(kDay - 4, kDay)));
    EXPECT_FALSE(shows_idle((32 * kEther) + (100 * kReward) - (4 * kPenalty))) << "attested and swept";
    EXPECT_FALSE(shows_idle((32 * kEther) - (4 * kPenalty))) << "swept late";
    EXPECT_FALSE(shows_idle(idle(kDay) + kBlock));
    absent.baseline.reset();
    EXPECT_FALSE(shows_idle(idle(kDay)));
}

TEST_F(LookBackTest, OurLastProposalIsNoSign) {
    EXPECT_TRUE(shows(idle(kDay) + kBlock));
    absent.baseline->proposals = 1;
    EXPECT_FALSE(shows(idle(kDay) + kBlock));
    EXPECT_FALSE(shows(idle(kDay) + (3 * kBlock))) << "after two empty slots";
}

TEST_F(LookBackTest, OurLastSyncCommitteeMessagesAreNoSign) {
    EXPECT_TRUE(shows(idle(33) + (2 * kSyncEpoch), 33));
    absent.baseline->sync_seats = 1;
    EXPECT_FALSE(shows(idle(33) + (2 * kSyncEpoch), 33));
    EXPECT_TRUE(shows(attested(3 * kDay, 3 * kDay), 3 * kDay));
}

TEST_F(LookBackTest, DepositsAndConsolidationsAreNoSign) {
    EXPECT_FALSE(shows(idle(kDay) + kEther));
    EXPECT_FALSE(shows(idle(100 * kDay) + kEther, 100 * kDay));
    EXPECT_FALSE(shows(idle(2 * kDay) + kEther - (256 * kSyncEpoch), 2 * kDay)) << "and it missed a whole sync committee";
    compound();
    validator.effective_balance = Gwei{64 * kEther};
    EXPECT_FALSE(shows(idle(kDay) + (32 * kEther)));
}

TEST_F(LookBackTest, ATopUpThatWasSweptIsNoSign) {
    absent.baseline->balance = Gwei{(32 * kEther) - 50'000'000};
    EXPECT_FALSE(shows((32 * kEther) - (100 * kPenalty)));
    EXPECT_TRUE(shows((32 * kEther) + (100 * kReward)));
}

TEST_F(LookBackTest, ExcessThatReturnsFromTheDepositQueueIsNoSign) {
    const Baseline before = *absent.baseline;
    compound();
    validator.balance = Gwei{32 * kEther};
    const Baseline switched = next_baseline(&before, validator, Epoch{999});
    validator.balance = Gwei{(32 * kEther) + kReward};
    absent.baseline = next_baseline(&switched, validator, Epoch{1000});
    EXPECT_FALSE(shows(idle(kDay)));

    validator.balance = Gwei{kStart + (2 * kReward)};
    EXPECT_EQ(next_baseline(&*absent.baseline, validator, Epoch{1001}).queued, Gwei{});
}

TEST_F(LookBackTest, ABaselineFromBeforeTheLastSignatureSaysNothing) {
    absent.since = absent.signed_until = Epoch{1002};
    EXPECT_FALSE(shows(idle(kDay) + kBlock));
}

TEST_F(LookBackTest, OnlyActiveEpochsCostPenalties) {
    validator.activates = Epoch{1200};
    EXPECT_FALSE(shows(kStart - (23 * kPenalty)));
    validator.activates.reset();
    validator.status = "exited_unslashed";
    EXPECT_FALSE(shows(kStart));
}

TEST(LookBackSamples, CoverOnlyTheAbsence) {
    EXPECT_THAT(epochs_to_sample(Epoch{82}, Epoch{100}),
                ::testing::ElementsAre(Epoch{98}, Epoch{97}, Epoch{96}, Epoch{94}, Epoch{90}));
    EXPECT_THAT(epochs_to_sample(Epoch{98}, Epoch{100}), ::testing::IsEmpty());
}

TEST(LookBackTally, OneNodeSufficesUnlessAnotherDenies) {
    EXPECT_TRUE((SignTally{1, 0}.is_sign()));
    EXPECT_FALSE((SignTally{1, 1}.is_sign()));
    EXPECT_TRUE((SignTally{2, 1}.is_sign()));
    EXPECT_FALSE(SignTally{}.is_sign());
}

TEST(BaselineFile, KeepsItsFormat) {
    const Root chain{{7}};
    const auto file = [&](const std::string& version, const std::string& rows) {
        return R"({"version":)" + version + R"(,"genesis_validators_root":")" + to_hex(chain) + R"(","validators":[)" + rows +
               "]}\n";
    };
    const BaselineRows rows{{ValidatorIndex{9}, Baseline{Epoch{2}, Epoch{3}, Gwei{4}, Gwei{5}, Gwei{6}, 7, 8, true}}};
    const std::string text = file("1", "[9,2,3,4,5,6,7,8,1]");
    EXPECT_EQ(render_baselines(chain, rows), text);
    EXPECT_EQ(parse_baselines(chain, text).value(), rows);
    EXPECT_FALSE(parse_baselines(Root{}, text));
    EXPECT_FALSE(parse_baselines(chain, text.substr(0, text.size() - 4)));
    EXPECT_FALSE(parse_baselines(chain, file("2", "")));
    EXPECT_FALSE(parse_baselines(chain, file("1", "[9,2,3]")));
    EXPECT_FALSE(parse_baselines(chain, file("1", "[9,2,3,4,5,6,7,8,1,0]")));
}

}  // namespace
}  // namespace holdfast::validator

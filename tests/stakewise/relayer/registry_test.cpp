// Goal: requests get the correct signatures in any order of events, and no key is offered twice.
#include "stakewise/relayer/registry.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "stakewise/relayer/shares.hpp"
#include "tests/stakewise/relayer/cluster.hpp"

namespace holdfast::relayer {
namespace {

using stakewise::Deposit;
using stakewise::ValidatorType;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr Gwei kOne{32'000'000'000};
constexpr auto kType = ValidatorType::kOrdinary;

class RegistryTest : public testing::Test {
protected:
    std::vector<TestValidator> validators = make();
    Registry registry{{validators[0].known, validators[1].known, validators[2].known}};
    std::shared_ptr<const Oracles> oracles = test_oracles("first");
    WallTime now{std::chrono::hours{1000}};
    SystemRandom random;

    static std::vector<TestValidator> make() {
        std::vector<TestValidator> all;
        all.reserve(3);
        for (std::uint64_t i = 0; i < 3; ++i) all.push_back(test_validator(i));
        return all;
    }
    PublicKey key(std::size_t position) const { return validators[position].known.key; }
    void request_registration(std::uint64_t start, std::size_t count, Gwei amount = kOne, ValidatorType type = kType) {
        const std::vector<Gwei> amounts(count, amount);
        registry.request_registration(kVault, ValidatorIndex{start}, type, amounts, now);
    }
    // Signs all current requests as `node`.
    void sign(std::size_t node) {
        for (std::size_t i = 0; i < 3; ++i) {
            const Validator& one = *registry.find(key(i));
            if (!one.requested) continue;
            const ValidatorRequest requested = *one.requested;
            registry.add_exit(key(i), requested.index,
                              validators[i].sign(node, stakewise::exit_signing_root(hoodi(), requested.index)), now);
            const Root root = stakewise::deposit_signing_root(hoodi(), key(i), *requested.deposit);
            registry.add_deposit(key(i), *requested.deposit, validators[i].sign(node, root), now);
        }
    }
    std::size_t work() {
        const std::vector<AggregationJob> jobs = registry.jobs(oracles);
        for (const AggregationJob& job : jobs) {
            const AggregationResult done = run_aggregation(job, hoodi(), random);
            EXPECT_EQ(done.problem, "");
            registry.finish(done);
        }
        return jobs.size();
    }
    bool ready(std::size_t position) const { return registry.is_ready(*registry.find(key(position)), oracles.get()); }
};

TEST_F(RegistryTest, ReportedPublicShares_AreDroppedWhenTooFewNodesSignWithThem) {
    for (const std::size_t reported : {0U, 1U}) registry.set_public_shares(key(reported), validators[reported].known.shares);
    request_registration(100, 3);
    sign(1);
    sign(2);
    const ValidatorRequest second = *registry.find(key(1))->requested;
    registry.add_exit(key(1), second.index, validators[1].sign(3, stakewise::exit_signing_root(hoodi(), second.index)), now);
    registry.add_deposit(key(1), *second.deposit, validators[1].sign(3, Root{}), now);
    registry.expire(now + kStuckAfter);
    EXPECT_TRUE(registry.find(key(0))->has_share(1));
    registry.expire(now + 2 * kStuckAfter);
    EXPECT_THAT(registry.find(key(0))->known.shares, IsEmpty());
    EXPECT_THAT(registry.exits_wanted(key(0), 1), ElementsAre(ValidatorIndex{100}));
    EXPECT_EQ(registry.deposits_wanted(key(0), 1).size(), 1U);
    EXPECT_TRUE(registry.find(key(1))->has_share(1));  // it has enough signatures
    EXPECT_TRUE(registry.find(key(2))->has_share(1));  // its shares come from a lock
}

TEST_F(RegistryTest, AClusterThatDoesNotSignIsSkippedAsAWhole) {
    validators[2].known.lock_file = "another lock with the same name";
    registry = Registry{{validators[0].known, validators[1].known, validators[2].known}};
    const std::vector<Gwei> amounts{kOne};
    EXPECT_THAT(registry.request_registration(kVault, ValidatorIndex{100}, kType, amounts, now), ElementsAre(key(0)));
    EXPECT_THAT(registry.request_registration(kVault, ValidatorIndex{100}, kType, amounts, now + 2 * kStuckAfter),
                ElementsAre(key(2)));
}

TEST_F(RegistryTest, RepeatedRequestIsStoredPeriodically) {
    request_registration(100, 3);
    const auto keep = [this] { registry.set_stored(key(0), *registry.find(key(0))->requested); };
    EXPECT_FALSE(registry.find(key(0))->is_stored());
    keep();
    now += std::chrono::seconds{12};
    request_registration(100, 3);
    EXPECT_TRUE(registry.find(key(0))->is_stored());
    now += kStoreAgainAfter;
    request_registration(100, 3);
    EXPECT_FALSE(registry.find(key(0))->is_stored());
    keep();
    request_registration(101, 3);
    EXPECT_FALSE(registry.find(key(0))->is_stored());
    keep();
    request_registration(101, 3, kOne, ValidatorType::kCompounding);
    EXPECT_FALSE(registry.find(key(0))->is_stored());
}

TEST_F(RegistryTest, AggregatesAtTheThreshold) {
    request_registration(100, 2);
    sign(1);
    sign(4);
    EXPECT_EQ(work(), 0U);
    sign(2);
    EXPECT_EQ(work(), 2U);
    ASSERT_TRUE(ready(0) && ready(1));
    EXPECT_FALSE(ready(2));
    const Validator& second = *registry.find(key(1));
    EXPECT_EQ(second.requested->index, ValidatorIndex{101});
    EXPECT_TRUE(
        ethereum::bls_verify(key(1), stakewise::exit_signing_root(hoodi(), ValidatorIndex{101}), *second.exit()->aggregate));
    EXPECT_TRUE(ethereum::bls_verify(key(1), stakewise::deposit_signing_root(hoodi(), key(1), {kVault, kType, kOne}),
                                     *second.deposit()->aggregate));
    EXPECT_EQ(work(), 0U);
}

TEST_F(RegistryTest, AnotherIndex_OnlyExitsAreSignedAgain) {
    request_registration(100, 1);
    for (const std::size_t node : {1U, 2U, 3U}) sign(node);
    work();
    request_registration(101, 1);
    EXPECT_FALSE(ready(0));
    EXPECT_THAT(registry.deposits_wanted(key(0), 1), IsEmpty());
    EXPECT_THAT(registry.exits_wanted(key(0), 1), ElementsAre(ValidatorIndex{101}));
    request_registration(100, 1);  // a reorg removed the other party's deposit
    EXPECT_TRUE(registry.find(key(0))->is_signed());
}

// Signatures for the old amount would make every registration revert.
TEST_F(RegistryTest, AnotherAmountOrType_NotTheOldSignatures) {
    request_registration(100, 1);
    for (const std::size_t node : {1U, 2U, 3U}) sign(node);
    work();
    request_registration(100, 1, Gwei{50'000'000'000}, ValidatorType::kCompounding);
    EXPECT_FALSE(ready(0));
    EXPECT_EQ(work(), 0U);
    for (const std::size_t node : {1U, 2U, 3U}) sign(node);
    work();
    EXPECT_TRUE(ready(0));
}

TEST_F(RegistryTest, OtherOracles_SplitAgain) {
    request_registration(100, 1);
    for (const std::size_t node : {1U, 2U, 3U}) sign(node);
    work();
    oracles = test_oracles("second", 3);
    EXPECT_FALSE(ready(0));
    EXPECT_EQ(work(), 1U);
    EXPECT_TRUE(ready(0));
}

TEST_F(RegistryTest, Deposited_NeverOfferedAgain) {
    request_registration(100, 1);
    registry.set_deposited({key(0)});
    EXPECT_FALSE(registry.find(key(0))->requested);
    request_registration(101, 3);
    EXPECT_FALSE(registry.find(key(0))->requested);
    EXPECT_EQ(registry.find(key(1))->requested->index, ValidatorIndex{101});
    EXPECT_EQ(registry.find(key(2))->requested->index, ValidatorIndex{102});
    EXPECT_FALSE(registry.request_signatures(key(0), ValidatorIndex{5}, std::nullopt, now));
}

TEST_F(RegistryTest, RepeatedRequestDoesNotExpire) {
    request_registration(100, 1);
    for (const std::size_t node : {1U, 2U, 3U}) sign(node);
    work();
    for (int i = 0; i < 5; ++i) {
        now += std::chrono::minutes{40};
        request_registration(100, 1);
        registry.expire(now);
    }
    EXPECT_TRUE(registry.find(key(0))->requested);
    now += std::chrono::minutes{61};
    registry.expire(now);
    EXPECT_FALSE(registry.find(key(0))->requested);
}

// If two nodes lack a key, a request for one validator must get another key instead of waiting forever.
TEST_F(RegistryTest, AKeyThatTooFewSignFor_ComesLast) {
    request_registration(100, 2);
    now += std::chrono::seconds{30};
    request_registration(101, 1);  // a new index does not reset the waiting time
    EXPECT_EQ(registry.find(key(0))->requested->index, ValidatorIndex{101});
    now += std::chrono::seconds{31};
    request_registration(101, 1);
    EXPECT_EQ(registry.find(key(2))->requested->index, ValidatorIndex{101});
    request_registration(101, 3);
    EXPECT_EQ(registry.find(key(0))->requested->index, ValidatorIndex{102});
}

TEST_F(RegistryTest, PresignedExitsCoverAnIndexShift) {
    request_registration(100, 1);
    for (const std::size_t node : {1U, 2U, 3U}) sign(node);
    work();
    const Validator& one = *registry.find(key(0));
    EXPECT_TRUE(one.wants_ahead(ValidatorIndex{101}, 1));
    EXPECT_FALSE(one.wants_ahead(ValidatorIndex{100}, 1));
    EXPECT_FALSE(one.wants_ahead(ValidatorIndex{100 + kExitsAhead + 1}, 1));
    for (std::uint64_t index = 101; index <= 100 + kExitsAhead; ++index) {
        for (const std::size_t node : {1U, 2U, 3U}) {
            const Root root = stakewise::exit_signing_root(hoodi(), ValidatorIndex{index});
            registry.add_exit(key(0), ValidatorIndex{index}, validators[0].sign(node, root), now);
        }
    }
    EXPECT_FALSE(one.wants_ahead(ValidatorIndex{101}, 1));
    EXPECT_THAT(registry.exits_wanted(key(0), 4), ElementsAre(ValidatorIndex{100}));
    request_registration(103, 1);
    EXPECT_EQ(work(), 1U);
    EXPECT_TRUE(ready(0));
}

TEST_F(RegistryTest, SecondShareOfAnIndex_Ignored) {
    request_registration(100, 1);
    const Root root = stakewise::exit_signing_root(hoodi(), ValidatorIndex{100});
    EXPECT_TRUE(registry.add_exit(key(0), ValidatorIndex{100}, validators[0].sign(1, root), now));
    EXPECT_FALSE(registry.add_exit(key(0), ValidatorIndex{100}, validators[0].sign(1, root), now));
}

TEST_F(RegistryTest, FailedAggregationIsReportedAndNotRetried) {
    request_registration(100, 1);
    const Root wrong = stakewise::exit_signing_root(hoodi(), ValidatorIndex{99});
    for (const std::size_t node : {1U, 2U, 3U}) {
        registry.add_exit(key(0), ValidatorIndex{100}, validators[0].sign(node, wrong), now);
        sign(node);
    }
    const std::vector<AggregationJob> jobs = registry.jobs(oracles);
    ASSERT_EQ(jobs.size(), 1U);
    const AggregationResult done = run_aggregation(jobs[0], hoodi(), random);
    EXPECT_NE(done.problem, "");
    registry.finish(done);
    EXPECT_THAT(registry.jobs(oracles), IsEmpty());
}

// A partial signature either matches a request or is rejected with a reason.
class ShareVerificationTest : public RegistryTest {
protected:
    ShareVerdict verify_exit(const Signature& signature, std::vector<ValidatorIndex> exits) {
        return verify_shares({key(0), validators[0].known.shares[0].key, signature, std::move(exits), std::nullopt, {}},
                             hoodi());
    }
    Signature exit_for(std::size_t node, std::uint64_t index) {
        return validators[0].sign(node, stakewise::exit_signing_root(hoodi(), ValidatorIndex{index})).signature;
    }
};

TEST_F(ShareVerificationTest, AcceptsCurrentAndLateSignatures) {
    EXPECT_EQ(verify_exit(exit_for(1, 100), {ValidatorIndex{100}}).exit, ValidatorIndex{100});
    EXPECT_EQ(verify_exit(exit_for(1, 99), {ValidatorIndex{100}, ValidatorIndex{99}}).exit, ValidatorIndex{99});
}

TEST_F(ShareVerificationTest, ReportsInvalidSignatures) {
    for (const Signature& forged : {exit_for(1, 101), exit_for(2, 100), Signature{}, Signature{{0xc0}}}) {
        const ShareVerdict verdict = verify_exit(forged, {ValidatorIndex{100}});
        EXPECT_FALSE(verdict.exit);
        EXPECT_NE(verdict.problem, "");
    }
}

// Happens if two machines have the same keys, or a node impersonates another.
TEST_F(ShareVerificationTest, NamesTheNodeWhoseShareWasUsed) {
    const auto verify_as_first = [&](std::size_t signer_index, std::uint64_t index) {
        ShareCheck check{key(0), validators[0].known.shares[0].key, exit_for(signer_index, index), {ValidatorIndex{100}}, {},
                         {}};
        check.nodes = validators[0].known.shares;
        return verify_shares(check, hoodi()).problem;
    };
    EXPECT_THAT(verify_as_first(4, 100), HasSubstr("were made with the share of node 4"));
    EXPECT_THAT(verify_as_first(1, 101), HasSubstr("its exit signature"));
    EXPECT_EQ(verify_as_first(1, 100), "");
}

}  // namespace
}  // namespace holdfast::relayer

// Goal: any modification of a lock is detected, and the error names the field. Method: change one character in each value of
// the samples ($HOLDFAST_SHARED) and of a generated cluster; also locks that are validly signed but unsafe.
#include "distributed/lock/lock_check.hpp"

#include <gmock/gmock.h>
#include <json/writer.h>

#include "distributed/lock/lock_hash.hpp"
#include "distributed/lock/new_lock.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/interop_keys.hpp"
#include "tests/distributed/dealt.hpp"
#include "tests/distributed/samples.hpp"

namespace holdfast::distributed {
namespace {

using testing::HasSubstr;

// The reason why the lock is rejected; empty if it is valid.
std::string refusal(const std::string& json) {
    const auto lock = parse_lock(json);
    if (!lock) return lock.error().message;
    const auto verified = verify_lock(lock.value());
    return verified ? "" : verified.error().message;
}

std::string refusal(const ClusterLock& lock) { return refusal(render_lock(lock)); }

// Makes a minimal change. A string gets a different digit as its last character.
void change(Json::Value& value) {
    if (value.isBool()) {
        value = !value.asBool();
    } else if (value.isNumeric()) {
        value = value.asUInt64() + 1;
    } else {
        std::string text = value.asString();
        char& last = text.back();
        last = last == '1' ? '2' : '1';
        value = text;
    }
}

// Calls `action` for every non-empty leaf below `value`, with the name of the enclosing field.
void visit(Json::Value& value, const std::string& name, const std::function<void(Json::Value&, const std::string&)>& action) {
    if (value.isObject()) {
        for (const std::string& member : value.getMemberNames()) visit(value[member], member, action);
    } else if (value.isArray()) {
        for (Json::Value& item : value) visit(item, name, action);
    } else if (!value.isNull() && !value.asString().empty()) {
        action(value, name);
    }
}

void expect_every_change_is_seen(Json::Value lock) {
    std::size_t changes = 0;
    visit(lock, "", [&](Json::Value& value, const std::string& name) {
        const Json::Value before = value;
        change(value);
        const std::string seen = refusal(Json::writeString(Json::StreamWriterBuilder{}, lock));
        // A change inside a registration, a deposit or an address pair is reported through the hash that covers it.
        const bool inner = name == "fee_recipient" || name == "gas_limit" || name == "pubkey" || name == "amount" ||
                           name == "signature" || name == "withdrawal_credentials" || name == "timestamp" ||
                           name == "fee_recipient_address" || name == "withdrawal_address";
        EXPECT_THAT(seen, inner ? HasSubstr("covers") : HasSubstr(name)) << name << " " << before;
        value = before;
        ++changes;
    });
    EXPECT_GT(changes, 60U);
    EXPECT_EQ(refusal(Json::writeString(Json::StreamWriterBuilder{}, lock)), "");
}

TEST(LockCheck, Samples_EveryChangedByteIsRefused) {
    const auto found = samples();
    if (found.empty()) GTEST_SKIP() << "no samples here (HOLDFAST_SHARED)";
    for (const Sample& sample : found) expect_every_change_is_seen(read_json(sample.lock_file()));
}

TEST(LockCheck, DealtLock_IsValidAndEveryChangedByteIsRefused) {
    const ClusterLock lock = deal(4, 3, 2).lock;
    check_lock(lock, [](const Finding& finding) {
        EXPECT_EQ(finding.problem, "") << finding.what;
        return true;
    });
    expect_every_change_is_seen(parse_json(render_lock(lock)));
}

// A dealer can validly sign any lock, including one with an unsafe threshold.
TEST(LockCheck, ThresholdMustExceedHalfOfTheNodes) {
    EXPECT_THAT(refusal(deal(4, 2, 1).lock), HasSubstr("cluster_definition.threshold: 2 of 4: two parts of the cluster"));
    EXPECT_EQ(refusal(deal(3, 2, 1).lock), "");
    EXPECT_EQ(refusal(deal(1, 1, 1).lock), "");
}

TEST(LockCheck, SharesOfADifferentKey_AreRejected) {
    DealtCluster cluster = deal(4, 3, 2);
    // The lock is signed again, so only the polynomial is wrong.
    std::swap(cluster.lock.validators[0].public_shares, cluster.lock.validators[1].public_shares);
    sign_again(cluster);
    EXPECT_THAT(refusal(cluster.lock),
                HasSubstr("distributed_validators[0].public_shares: not every set of 3 shares combines"));
}

TEST(LockCheck, DuplicateValidator_IsRejected) {
    DealtCluster cluster = deal(4, 3, 2);
    cluster.lock.validators[1] = cluster.lock.validators[0];
    sign_again(cluster);
    EXPECT_THAT(refusal(cluster.lock), HasSubstr("distributed_validators[1].distributed_public_key"));
}

TEST(LockCheck, MismatchedFeeRecipient_IsRejected) {
    DealtCluster cluster = deal(4, 3, 1);
    cluster.lock.definition.validators[0].fee_recipient = Address{{9}};
    sign_again(cluster);
    EXPECT_THAT(refusal(cluster.lock), HasSubstr("distributed_validators[0].builder_registration: its fee_recipient"));
}

TEST(LockCheck, EveryByteOfTheWithdrawalCredentialsIsCompared) {
    const auto with_byte = [](std::size_t position, std::uint8_t value, bool compounding) {
        DealtCluster cluster = deal(4, 3, 1);
        cluster.lock.definition.compounding = compounding;
        DistributedValidator& validator = cluster.lock.validators[0];
        for (SignedDeposit& deposit : validator.deposits) deposit.message.withdrawal_credentials.bytes.at(position) = value;
        std::vector<Signature> signatures;
        for (const Root& root : signing_roots(validator, cluster.lock.definition.fork_version))
            signatures.push_back(ethereum::bls_sign(ethereum::interop_secret(0), ethereum::HashedMessage{root}));
        put_signatures(signatures, validator);
        sign_again(cluster);
        return refusal(cluster.lock);
    };
    EXPECT_EQ(with_byte(0, 1, false), "");
    EXPECT_EQ(with_byte(0, 2, true), "");
    for (const std::string& refused : {with_byte(0, 0, false), with_byte(0, 2, false), with_byte(0, 1, true),
                                       with_byte(1, 1, false), with_byte(11, 1, false), with_byte(31, 9, false)})
        EXPECT_THAT(refused, HasSubstr("partial_deposit_data[0]: its withdrawal_credentials are"));
}

TEST(LockCheck, ZeroAddressesAreReportedButTheLockStillOpens) {
    const auto problems = [](const ClusterLock& lock) {
        std::vector<std::string> found;
        check_addresses(lock, [&found](const Finding& finding) {
            if (!finding.passed()) found.push_back(finding.what);
            return true;
        });
        return found;
    };
    DealtCluster cluster = deal(4, 3, 2);
    EXPECT_THAT(problems(cluster.lock), testing::IsEmpty());
    cluster.lock.definition.validators[1].withdrawal = {};
    cluster.lock.validators[1].deposits.clear();
    sign_again(cluster);
    EXPECT_EQ(refusal(cluster.lock), "");
    cluster.lock.definition.validators[0].fee_recipient = {};
    EXPECT_THAT(problems(cluster.lock), testing::ElementsAre("cluster_definition.validators[1].withdrawal_address",
                                                             "cluster_definition.validators[0].fee_recipient_address"));
}

TEST(DepositAmounts, LimitsAreThoseOfCharon) {
    const auto valid = [](const std::vector<std::uint64_t>& ether, bool compounding) {
        return check_deposit_amounts(ether, compounding).has_value();
    };
    EXPECT_TRUE(valid({}, false));
    EXPECT_TRUE(valid({1, 31}, false));
    EXPECT_TRUE(valid({16, 16}, false));
    EXPECT_TRUE(valid({2048}, true));
    EXPECT_FALSE(valid({0, 32}, true));
    EXPECT_FALSE(valid({1, 30}, true));
    EXPECT_FALSE(valid({33}, false));
    EXPECT_FALSE(valid({2049}, true));
    EXPECT_FALSE(valid(std::vector<std::uint64_t>(kDepositAmountsMax + 1, 1), true));
}

TEST(LockCheck, SafeThreshold_IsThatOfTheSpecification) {
    const std::vector<std::uint64_t> expected{1, 2, 2, 3, 4, 4, 5, 6, 6, 7};
    for (std::uint64_t nodes = 1; nodes <= expected.size(); ++nodes) EXPECT_EQ(safe_threshold(nodes), expected[nodes - 1]);
}

}  // namespace
}  // namespace holdfast::distributed

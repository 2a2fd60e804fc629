// Goal: the scan of SSV's events lists what SSV's nodes run. It survives limits and failures, and a second run continues the
// first.
#include "stakewise/common/ssv_events.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/keccak.hpp"
#include "stakewise/common/ssv.hpp"
#include "tests/stakewise/common/mock_chain.hpp"

namespace holdfast::stakewise {
namespace {

using testing::HasSubstr;

class SsvScanTest : public MockChainTest {
protected:
    const std::uint64_t first = mock.head - 50'000;
    MockNode& node = mock.nodes["a"];
    ExecutionNodes nodes{mock, clock, mock.network, {"http://a"}};
    std::string saved;

    static constexpr const char* kAddedTopic = "0x48a3ea0796746043948f6341d17ff8200937b99262a0b48c2663b951ed7114e5";

    void SetUp() override {
        register_validator(1, first + 10, 0);
        register_validator(2, mock.head - 10, 1);
    }
    static std::array<std::uint8_t, 32> secret_of(std::uint8_t validator) { return {validator}; }
    static std::string key_of(std::uint8_t validator) { return to_hex(ethereum::derive_public_key(secret_of(validator))); }
    void register_validator(std::uint8_t validator, std::uint64_t block, std::uint64_t nonce,
                            const std::vector<std::uint64_t>& operators = {1, 2, 3, 4}, const char* topic = kAddedTopic) {
        const Signature signature =
            ethereum::bls_sign(secret_of(validator), ethereum::HashedMessage{ssv_owner_digest({}, nonce)});
        std::string ids = MockChain::word(operators.size());
        for (const std::uint64_t id : operators) ids += MockChain::word(id);
        const std::string key = MockChain::word(48) + key_of(validator).substr(2) + std::string(32, '0');
        const std::string shares = to_hex(signature).substr(2) + std::string(operators.size() * 2 * (48 + 256), '0');
        const std::string offsets =
            MockChain::word(96) + MockChain::word(96 + ids.size() / 2) + MockChain::word(96 + (ids.size() + key.size()) / 2);
        mock.events.push_back(
            {block, mock.network.ssv, topic, "0x" + offsets + ids + key + MockChain::word(shares.size() / 2) + shares});
    }
    SsvScan make_scan(const Address& owner = {}) {
        return SsvScan{{mock.network, owner, first, {}, [this](const std::string& state) { saved = state; }}};
    }
    Result<std::string> run(SsvScan scan) { return finish(scan.run(nodes, clock)); }
};

TEST_F(SsvScanTest, RangeAndRateLimits_SameResult) {
    const std::string expected = run(make_scan()).value();
    EXPECT_THAT(expected, HasSubstr(key_of(1)));
    EXPECT_THAT(expected, HasSubstr(key_of(2)));
    node.refuse_logs = [this](BlockRange range) -> std::optional<Result<net::HttpResponse>> {
        if (node.log_requests % 40 >= 20) return rpc_error(429, -32005, "too many requests");
        if (range.size() > 1000) return rpc_error(200, -32602, "range too large");
        return std::nullopt;
    };
    EXPECT_EQ(run(make_scan()).value(), expected);
}

TEST_F(SsvScanTest, ASecondRunContinues) {
    const std::string expected = run(make_scan()).value();
    node.refuse_logs = [this](BlockRange range) -> std::optional<Result<net::HttpResponse>> {
        if (range.from >= first + 30'000) return failure(ErrorCode::kNobodyThere, "down");
        return std::nullopt;
    };
    EXPECT_FALSE(run(make_scan()));
    node = {};
    SsvScan second = make_scan();
    ASSERT_TRUE(second.resume(saved));
    EXPECT_EQ(run(second).value(), expected);
    EXPECT_EQ(node.served.front().from, first + 30'000);
}

TEST_F(SsvScanTest, RecentBlocksAreNotSaved) {
    ASSERT_TRUE(run(make_scan()));
    EXPECT_THAT(saved, HasSubstr(key_of(1)));
    EXPECT_THAT(saved, testing::Not(HasSubstr(key_of(2))));
}

TEST_F(SsvScanTest, ProgressOfAnotherScanOrDamaged_Refused) {
    ASSERT_TRUE(run(make_scan()));
    SsvScan other = make_scan(Address{{1}});
    EXPECT_FALSE(other.resume(saved));
    EXPECT_FALSE(other.resume(saved.substr(0, 20)));
    EXPECT_EQ(other.next_block(), first);
}

TEST_F(SsvScanTest, ProgressInFormat1_IsScannedAgain) {
    const std::string expected = run(make_scan()).value();
    const std::string current = R"("format":2)";
    ASSERT_THAT(saved, HasSubstr(current));
    saved.replace(saved.find(current), current.size(), R"("format":1)");
    SsvScan second = make_scan();
    EXPECT_FALSE(second.resume(saved));
    EXPECT_EQ(second.next_block(), first);
    EXPECT_EQ(run(second).value(), expected);
}

TEST(SsvOwnerDigest, CoversTheChecksummedAddressAndTheNonce) {
    const std::string text = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed:12";
    EXPECT_EQ(ssv_owner_digest(parse_hex<Address>(text.substr(0, 42)).value(), 12),
              ethereum::keccak256({reinterpret_cast<const std::uint8_t*>(text.data()), text.size()}));
}

TEST_F(SsvScanTest, RegistrationsThatTheNodesReject_AreLeftOutAndUseANonce) {
    register_validator(3, mock.head - 9, 1);  // a stale nonce
    register_validator(4, mock.head - 8, 3, {1, 2, 3});
    register_validator(5, mock.head - 7, 4, {1, 2, 3, 3});
    register_validator(6, mock.head - 6, 5);
    SsvScan scan = make_scan();
    const std::string file = finish(scan.run(nodes, clock)).value();
    EXPECT_THAT(file, HasSubstr(key_of(6)));
    EXPECT_THAT(file, testing::Not(testing::AnyOf(HasSubstr(key_of(3)), HasSubstr(key_of(4)), HasSubstr(key_of(5)))));
    EXPECT_THAT(scan.rejected(), testing::UnorderedElementsAre(HasSubstr("with the nonce 2"), HasSubstr("it has 3 operators"),
                                                               HasSubstr("an operator twice")));
}

TEST_F(SsvScanTest, ASecondRegistration_CountsOnlyAfterARemoval) {
    const std::string before = run(make_scan()).value();
    register_validator(1, mock.head - 9, 2, {5, 6, 7, 8});
    EXPECT_EQ(run(make_scan()).value(), before);
    register_validator(1, mock.head - 8, 0, {1, 2, 3, 4}, "0xccf4370403e5fbbde0cd3f13426479dcd8a5916b05db424b7a2c04978cf8ce6e");
    register_validator(1, mock.head - 7, 3, {5, 6, 7, 8});
    EXPECT_THAT(run(make_scan()).value(), HasSubstr("[5,6,7,8]"));
}

TEST_F(SsvScanTest, AScanAfterEarlierRegistrations_NeedsTheirNumber) {
    SsvScan::Dependencies deps{mock.network, {}, first + 11};
    EXPECT_EQ(run(SsvScan{deps}).error().code, ErrorCode::kNotFound);
    deps.first_nonce = 1;
    EXPECT_THAT(run(SsvScan{deps}).value(), HasSubstr(key_of(2)));
}

TEST_F(SsvScanTest, AStalledNode_NoResult) {
    node.lag = 100;
    EXPECT_THAT(run(make_scan()).error().message, HasSubstr("is stalled"));
}

}  // namespace
}  // namespace holdfast::stakewise

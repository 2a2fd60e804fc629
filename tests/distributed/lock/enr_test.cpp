// Goal: ENRs match those of other programs byte for byte, and one with an invalid signature is rejected. Method: the samples
// ($HOLDFAST_SHARED) and the example in EIP-778.
#include "distributed/lock/enr.hpp"

#include <gtest/gtest.h>

#include "tests/distributed/samples.hpp"

namespace holdfast::distributed {
namespace {

using Secret = std::array<std::uint8_t, 32>;

constexpr const char* kExample =
    "enr:-"
    "IS4QHCYrYZbAKWCBRlAy5zzaDZXJBGkcnh4MHcBFZntXNFrdvJjX04jRzjzCBOonrkTfj499SZuOh8R33Ls8RRcy5wBgmlkgnY0gmlwhH8AAAGJc2VjcDI1Nms"
    "x"
    "oQPKY0yuDUmstAHYpMa2_oxVtw0RW_QAdpzBQA8yWM0xOIN1ZHCCdl8";

TEST(NodeRecord, ExampleOfTheSpecification) {
    Secret secret{};
    ASSERT_TRUE(from_hex("b71c71a67e1177ad4e901695e1b4b9ee17ae16c6668d313eac2f96dbcda3f291", secret.data(), secret.size()));
    EXPECT_EQ(key_of_record(kExample).value(), ethereum::secp256k1_public_key(secret));
}

TEST(NodeRecord, OneCharacterChanged_Refused) {
    const std::string record = kExample;
    for (std::size_t i = 0; i + 1 < record.size(); ++i) {  // the last character includes padding bits
        std::string changed = record;
        changed[i] = changed[i] == 'B' ? 'C' : 'B';
        EXPECT_FALSE(key_of_record(changed)) << i;
        EXPECT_FALSE(key_of_record(record.substr(0, i))) << i;
    }
    EXPECT_EQ(key_of_record("enr:").error().code, ErrorCode::kMalformed);
    EXPECT_EQ(key_of_record("enr:" + std::string(1000, 'A')).error().code, ErrorCode::kMalformed);
}

TEST(NodeRecord, MakeRecord_MatchesOtherPrograms) {
    const auto found = samples();
    if (found.empty()) GTEST_SKIP() << "no samples here (HOLDFAST_SHARED)";
    for (const Sample& sample : found) {
        const ClusterLock lock = sample.lock();
        for (std::size_t i = 0; i < lock.definition.operators.size(); ++i) {
            const std::string& record = lock.definition.operators[i].enr;
            const auto key = key_of_record(record);
            ASSERT_TRUE(key) << key.error().message;
            const auto compressed = ethereum::compress(key.value());
            EXPECT_EQ(to_hex(compressed.data(), compressed.size()),
                      sample.expected()["operators"][static_cast<int>(i)]["public_key"].asString());
            const std::string digits = sample.read("node" + std::to_string(i) + "/charon-enr-private-key");
            Secret secret{};
            ASSERT_TRUE(from_hex(digits.substr(0, 64), secret.data(), secret.size()));
            EXPECT_EQ(make_record(secret), record);
        }
    }
}

}  // namespace
}  // namespace holdfast::distributed

// Goal: an SSV operator's shares are decrypted from the files of SSV's tools, and damaged files are rejected. Method: a
// validator and its operators' keys in the format that StakeWise's sidecar accepts.
#include "stakewise/common/ssv.hpp"

#include <unistd.h>

#include "shared/ethereum/bls.hpp"
#include "tests/stakewise/common/samples.hpp"

namespace holdfast::stakewise {
namespace {

const Address kVault{{0x5a}};

class SsvTest : public testing::Test {
protected:
    std::string path = testing::TempDir() + "keyshares-" + std::to_string(::getpid());
    Json::Value sample = read_sample("ssv.json");

    void SetUp() override {
        if (sample.isNull()) GTEST_SKIP() << "samples not available (HOLDFAST_SHARED)";
    }
    void TearDown() override { (void)std::remove(path.c_str()); }
    std::string keyshares() {
        Json::Value file;
        file["version"] = "v1.1.0";
        Json::Value& payload = file["shares"][0]["payload"];
        payload["publicKey"] = sample["public_key"];
        payload["operatorIds"] = sample["operator_ids"];
        payload["sharesData"] = sample["shares_data"];
        std::ofstream{path} << Json::writeString(Json::StreamWriterBuilder{}, file);
        return path;
    }
};

TEST_F(SsvTest, OperatorsDecryptTheirShares) {
    const auto all = read_ssv_shares({keyshares(), keyshares()}, kVault);
    ASSERT_TRUE(all) << all.error().message;
    ASSERT_EQ(all.value().size(), 1U);
    const SsvValidator& one = all.value()[0];
    EXPECT_EQ(one.known.threshold, 3U);
    EXPECT_EQ(one.known.vault, kVault);
    const Json::Value& owner = sample["operators"][1];
    EXPECT_EQ(one.known.share(owner["operator_id"].asUInt64()), bytes_of<PublicKey>(owner["public_key_share"]));
    const std::string json = Json::writeString(Json::StreamWriterBuilder{}, owner["encrypted_private_key_json"]);
    EXPECT_FALSE(SsvOperatorKey::open(json, "another"));
    const auto key = SsvOperatorKey::open(json, owner["password"].asString());
    ASSERT_TRUE(key) << key.error().message;
    const auto share = key.value().decrypt(one.encrypted[1]);
    ASSERT_TRUE(share) << share.error().message;
    EXPECT_EQ(to_hex(share.value().view().data(), share.value().view().size()), owner["key_share"].asString());
    EXPECT_FALSE(key.value().decrypt(one.encrypted[0]));
}

TEST_F(SsvTest, AChangedByte_Refused) {
    std::string data = sample["shares_data"].asString();
    data[2 + 2 * (96 + 10)] ^= 1;
    sample["shares_data"] = data;
    const auto changed = read_ssv_shares({keyshares()}, kVault);
    ASSERT_FALSE(changed);
    EXPECT_NE(changed.error().message.find(path), std::string::npos);
    sample["shares_data"] = data.substr(0, data.size() - 2);
    EXPECT_FALSE(read_ssv_shares({keyshares()}, kVault));
}

}  // namespace
}  // namespace holdfast::stakewise

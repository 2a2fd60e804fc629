// Goal: the validators manager's digests and signatures match those of StakeWise's own programs.
#include "stakewise/relayer/manager.hpp"

#include <json/writer.h>

#include "stakewise/relayer/account_keystore.hpp"
#include "tests/stakewise/common/samples.hpp"

namespace holdfast::relayer {
namespace {

using stakewise::bytes_of;
using stakewise::read_sample;

ValidatorBytes list_of(const Json::Value& sample, const Address& vault) {
    ValidatorBytes list;
    const std::string call = sample["call"].asString();
    const Json::Value& keys = sample["public_keys"];
    for (Json::ArrayIndex i = 0; i < keys.size(); ++i) {
        const auto key = bytes_of<PublicKey>(keys[i]);
        const Gwei amount{sample["amounts"][i].asUInt64()};
        if (call == "fund") add_funding(list, key, vault, amount);
        if (call == "withdraw") add_withdrawal(list, key, amount);
        if (call != "register") continue;
        const auto type = stakewise::parse_validator_type(sample["validator_type"].asString()).value();
        add_registration(list, key, {vault, type, amount}, bytes_of<Signature>(sample["deposit_signatures"][i]));
    }
    for (Json::ArrayIndex i = 0; i < sample["source_public_keys"].size(); ++i) {
        add_consolidation(list, bytes_of<PublicKey>(sample["source_public_keys"][i]),
                          bytes_of<PublicKey>(sample["target_public_keys"][i]));
    }
    return list;
}

std::string written(const Json::Value& value) { return Json::writeString(Json::StreamWriterBuilder{}, value); }

TEST(Manager, MatchesReferenceSignatures) {
    const Json::Value sample = read_sample("manager_signature.json");
    if (sample.isNull()) GTEST_SKIP() << "samples not available (HOLDFAST_SHARED)";
    const auto vault = bytes_of<Address>(sample["vault"]);
    const std::string password = sample["keystore_password"].asString();
    for (const char* kind : {"keystore_scrypt", "keystore_pbkdf2"}) {
        const Json::Value& keystore = sample[kind];
        auto secret = decrypt_account(written(keystore), password);
        ASSERT_TRUE(secret) << secret.error().message;
        const Manager manager{std::move(secret.value())};
        EXPECT_EQ(manager.address(), bytes_of<Address>(sample["address"]));
        for (const Json::Value& one : sample["cases"]) {
            const ValidatorBytes list = list_of(one, vault);
            EXPECT_EQ(to_hex(list.data(), list.size()), one["validators_field"].asString());
            const auto root_or_nonce = bytes_of<Root>(one["registry_root_field"]);
            EXPECT_TRUE(!one.isMember("nonce") || as_word(one["nonce"].asUInt64()) == root_or_nonce);
            const Root digest = manager_digest(sample["chain_id"].asUInt64(), vault, root_or_nonce, list);
            EXPECT_EQ(digest, bytes_of<Root>(one["digest"]));
            EXPECT_EQ(to_hex(manager.sign(digest)), "0x" + one["signature"].asString());
        }
    }
}

TEST(AccountKeystore, WrongPasswordAndDamage_Refused) {
    const Json::Value sample = read_sample("manager_signature.json");
    if (sample.isNull()) GTEST_SKIP() << "samples not available (HOLDFAST_SHARED)";
    const std::string password = sample["keystore_password"].asString();
    const Json::Value& good = sample["keystore_pbkdf2"];
    EXPECT_EQ(decrypt_account(written(good), "other").error().code, ErrorCode::kRefused);
    for (const char* field : {"cipher", "ciphertext", "kdf", "mac"}) {
        Json::Value bad = good;
        std::string text = bad["crypto"][field].asString();
        text[0] = text[0] == '0' ? '1' : '0';
        bad["crypto"][field] = text;
        EXPECT_FALSE(decrypt_account(written(bad), password)) << field;
    }
    Json::Value other = good;
    other["address"] = std::string(40, '1');
    EXPECT_FALSE(decrypt_account(written(other), password));
    EXPECT_FALSE(decrypt_account("{}", password));
    EXPECT_FALSE(decrypt_account("no json", password));
}

TEST(ValidatorBatches, SizesThatTheVaultRejects) {
    for (std::size_t count = 1; count <= 50; ++count) {
        EXPECT_EQ(is_ambiguous_batch(stakewise::ValidatorType::kOrdinary, count), count == 23 || count == 46) << count;
        EXPECT_EQ(is_ambiguous_batch(stakewise::ValidatorType::kCompounding, count), count == 22 || count == 44) << count;
    }
    EXPECT_FALSE(is_ambiguous_batch(stakewise::ValidatorType::kOrdinary, 0));
}

}  // namespace
}  // namespace holdfast::relayer

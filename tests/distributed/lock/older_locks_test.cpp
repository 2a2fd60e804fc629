// Goal: locks of the versions 1.0 to 1.7 have the hashes that Charon computes. Method: a lock with placeholder values in each
// version's encoding. The expected hashes come from Charon e628470.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>

#include "distributed/lock/lock.hpp"
#include "distributed/lock/lock_hash.hpp"
#include "shared/base/base64.hpp"

namespace holdfast::distributed {
namespace {

// It has the fields of all these versions. `sparse`: the optional values are empty.
std::string older_lock(std::uint64_t version, bool sparse) {
    const auto text = [](const std::string& value) { return "\"" + value + "\""; };
    const auto optional = [&](const std::string& value) { return sparse ? text("") : value; };
    const auto hex = [&](std::size_t size) { return text(to_hex(std::vector<std::uint8_t>(size, 0xab).data(), size)); };
    const auto bytes = [&](std::size_t size) { return version < 2 ? text(to_base64(std::string(size, '\xab'))) : hex(size); };
    const auto three = [](const std::string& value) { return "[" + value + "," + value + "," + value + "]"; };
    const std::string address = optional(text("0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed"));
    std::string signature = version < 3 ? text("") : optional(hex(65));
    if (version < 2) signature = "null";
    const std::string account = R"({"address":)" + address + R"(,"config_signature":)" + signature;
    const std::string definition =
        R"({"name":)" + optional(text("name")) + R"(,"operators":)" +
        three(account + R"(,"enr_signature":)" + signature + R"(,"enr":)" + text("enr:-" + std::string(40, 'x')) + "}") +
        R"(,"uuid":"U","version":"v1.)" + std::to_string(version) + R"(.0","timestamp":)" + optional(text("T")) +
        R"(,"num_validators":3,"threshold":2,"dkg_algorithm":"default","fork_version":"0x00001020","config_hash":)" +
        bytes(32) + R"(,"definition_hash":)" + bytes(32) + R"(,"creator":)" + account + R"(},"fee_recipient_address":)" +
        address + R"(,"withdrawal_address":)" + hex(20) + R"(,"validators":)" +
        three(R"({"fee_recipient_address":)" + hex(20) + R"(,"withdrawal_address":)" + hex(20) + "}") + "}";
    const std::string validator = R"({"distributed_public_key":)" + hex(48) + R"(,"public_shares":)" + three(bytes(48)) +
                                  R"(,"deposit_data":{"pubkey":)" + optional(hex(48)) + R"(,"withdrawal_credentials":)" +
                                  optional(hex(32)) + R"(,"amount":)" + text(sparse ? "0" : "7") + R"(,"signature":)" +
                                  optional(hex(96)) + R"(},"builder_registration":{"message":{"fee_recipient":)" + hex(20) +
                                  R"(,"gas_limit":1,"timestamp":2,"pubkey":)" + hex(48) + R"(},"signature":)" + hex(96) + "}}";
    return R"({"cluster_definition":)" + definition + R"(,"distributed_validators":)" + three(validator) +
           R"(,"signature_aggregate":)" + bytes(96) + R"(,"lock_hash":)" + bytes(32) + R"(,"node_signatures":[]})";
}

TEST(OlderLocks, HashAsInCharon) {
    // By version: how config_hash and lock_hash begin, then the same for the sparse lock.
    const std::vector<std::array<const char*, 4>> expected{
        {"b3e43f225cfcb752", "439e9a88e300add5", "6b9df26f2e505bb9", "419f93346d59488f"},
        {"d19005611b23971c", "c33bc231a9081d0e", "3449b40bb32c6b0f", "aaaf9e2141b0ef0d"},
        {"a772fe31975c8410", "2aa567d6dad06a12", "3da0d8c27bf2bea2", "0f85dbb7f1ecc622"},
        {"a15e43633e0ece72", "ed70d20e1c972d3b", "1cf5c4298b6e6c2c", "04afe9f9903fd978"},
        {"1f300ccb37902f0f", "dda072f529d13d41", "8d10cd134cda605e", "9f0f0fe020807851"},
        {"80d38cf56b2f5707", "a227875c57c7fcee", "d3b9c79e9db21402", "5bafad2c4f616fd1"},
        {"3b49cc3efe769df7", "e8421af2a0dc85c9", "aa5d4bf41ecf3741", "b13b129dddd65a38"},
        {"826e8dee1a68bb95", "c4c497ada284a6c8", "2481fd8cfe50feb1", "b3abaf3ac2ed40be"},
    };
    for (std::uint64_t version = 0; version < expected.size(); ++version) {
        for (const std::size_t column : {0U, 2U}) {
            SCOPED_TRACE("version " + std::to_string(version) + ", column " + std::to_string(column));
            const Result<ClusterLock> lock = parse_lock(older_lock(version, column > 0));
            ASSERT_TRUE(lock) << lock.error().message;
            EXPECT_EQ(to_hex(config_hash(lock.value().definition)).substr(2, 16), expected[version][column]);
            EXPECT_EQ(to_hex(lock_hash(lock.value())).substr(2, 16), expected[version][column + 1]);
        }
    }
}

TEST(OlderLocks, AreRenderedAsTheyWereRead) {
    const std::string json = older_lock(7, false);
    EXPECT_EQ(render_lock(parse_lock(json).value()), json);
}

TEST(OlderLocks, WithoutRegistrations_StillHaveTheirFeeRecipient) {
    const ClusterLock lock = parse_lock(older_lock(4, false)).value();
    const auto& [message, signature] = lock.validators.back().registration;
    EXPECT_EQ(to_hex(message.fee_recipient), "0x5aaeb6053f3e94c9b9a09f33669435e7ef1beaed");
    EXPECT_EQ(message.pubkey, lock.validators.back().key);
    EXPECT_TRUE(signature.is_zero());
}

}  // namespace
}  // namespace holdfast::distributed

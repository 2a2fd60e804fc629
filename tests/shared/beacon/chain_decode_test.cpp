#include "shared/beacon/messages/chain_decode.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/shared/beacon/fake_beacon_node.hpp"
#include "tests/shared/beacon/response_bodies.hpp"

namespace holdfast::beacon {
namespace {

using ::testing::HasSubstr;

TEST(ChainDecode, Genesis) {
    const auto genesis = decode_genesis(genesis_json());
    ASSERT_TRUE(genesis.has_value());
    EXPECT_EQ(genesis.value().time, WallTime{std::chrono::seconds{1'700'000'000}});
    EXPECT_EQ(genesis.value().validators_root, root(0xaa));
    EXPECT_EQ(genesis.value().fork_version, (ForkVersion{{0x10, 0, 0, 0x42}}));
    const std::string late = R"({"data":{"genesis_time":"18446744073709551615","genesis_validators_root":")" + hex('a', 32) +
                             R"(","genesis_fork_version":"0x10000042"}})";
    EXPECT_EQ(decode_genesis(late).error().code, ErrorCode::kMalformed);
}

TEST(ChainDecode, SpecIgnoresNonStringsAndNamesMissingValues) {
    Json::Value document;
    for (const auto& [name, value] : testing::spec_values()) document["data"][name] = value;
    document["data"]["BLOB_SCHEDULE"] = Json::Value{Json::arrayValue};
    const auto spec = decode_spec(write(document));
    ASSERT_TRUE(spec.has_value()) << spec.error().message;
    EXPECT_EQ(spec.value().slots_per_epoch(), 32U);
    document["data"].removeMember("SLOTS_PER_EPOCH");
    const auto without = decode_spec(write(document));
    ASSERT_FALSE(without.has_value());
    EXPECT_EQ(without.error().code, ErrorCode::kMalformed);
    EXPECT_THAT(without.error().message, HasSubstr("SLOTS_PER_EPOCH"));
    for (const char* body : {"", "[]", "{}", R"({"data":[]})", R"({"data":{}})", R"({"data":7})"}) {
        EXPECT_EQ(decode_spec(body).error().code, ErrorCode::kMalformed) << body;
    }
}

TEST(ChainDecode, SpecWithAScheduleOfGasLimits) {
    Json::Value document;
    for (const auto& [name, value] : testing::spec_values()) document["data"][name] = value;
    Json::Value& schedule = document["data"]["GAS_LIMIT_SCHEDULE"];
    schedule[0]["EPOCH"] = "5";
    schedule[0]["GAS_LIMIT"] = "200000000";
    schedule[1] = "nonsense";
    EXPECT_EQ(decode_spec(write(document)).value().gas_limit_at(Epoch{5}), 200'000'000U);
    document["data"]["BLOB_SCHEDULE"][0]["EPOCH"] = "5";
    document["data"]["BLOB_SCHEDULE"][0]["MAX_BLOBS_PER_BLOCK"] = "21";
    EXPECT_EQ(decode_spec(write(document)).value().blobs_max_at(Epoch{4}), 9U);
    EXPECT_EQ(decode_spec(write(document)).value().blobs_max_at(Epoch{5}), 21U);
    schedule = "5:7";
    EXPECT_TRUE(decode_spec(write(document)).has_value());
}

TEST(ChainDecode, ASlotThatLeavesNoRoomForArithmeticIsMalformed) {
    const std::string body = R"({"data":{"head_slot":"18446744073709551615","is_syncing":false}})";
    EXPECT_EQ(decode_syncing(body).error().code, ErrorCode::kMalformed);
}

TEST(ChainDecode, SyncingWithoutTheNewerFields) {
    const auto status = decode_syncing(R"({"data":{"head_slot":"7","sync_distance":"1","is_syncing":true}})");
    ASSERT_TRUE(status.has_value());
    EXPECT_EQ(status.value().head_slot, Slot{7});
    EXPECT_TRUE(status.value().is_syncing);
    EXPECT_EQ(status.value().distance, 1U);
    EXPECT_FALSE(status.value().is_optimistic || status.value().el_offline);
}

TEST(ChainDecode, UnrequestedValidatorsAreMalformed) {
    EXPECT_EQ(decode_validators(validators_json(), {key(0x22)}).error().code, ErrorCode::kMalformed);
    const auto known = decode_validators(validators_json(), {key(0x22), key(0x11)});
    ASSERT_TRUE(known.has_value());
    ASSERT_EQ(known.value().size(), 1U);
    EXPECT_EQ(known.value()[0].index, ValidatorIndex{3});
    EXPECT_TRUE(known.value()[0].attests());
}

}  // namespace
}  // namespace holdfast::beacon

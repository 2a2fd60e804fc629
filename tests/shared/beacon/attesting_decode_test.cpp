#include "shared/beacon/messages/attesting_decode.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/ssz.hpp"
#include "tests/shared/beacon/response_bodies.hpp"

namespace holdfast::beacon {
namespace {

TEST(AttestingDecode, Duties) {
    const auto duties = decode_attester_duties(duties_json(), Epoch{1}, {ValidatorIndex{3}, ValidatorIndex{4}});
    ASSERT_TRUE(duties.has_value());
    EXPECT_EQ(duties.value().dependent_root, root(0x55));
    ASSERT_EQ(duties.value().duties.size(), 1U);
    const AttesterDuty& duty = duties.value().duties[0];
    EXPECT_EQ(duty.key, key(0x11));
    EXPECT_EQ(duty.validator_index, ValidatorIndex{3});
    EXPECT_EQ(duty.slot, Slot{40});
    EXPECT_EQ(duty.committee_index, CommitteeIndex{1});
    EXPECT_EQ(duty.committee_length, 8U);
    EXPECT_EQ(duty.committees_at_slot, 2U);
    EXPECT_EQ(duty.validator_committee_index, 5U);
}

TEST(AttestingDecode, InconsistentDutiesAreMalformed) {
    const auto with = [](const char* field, const char* value) {
        Json::Value document = parse(duties_json());
        document["data"][0][field] = value;
        return decode_attester_duties(write(document), Epoch{1}, {ValidatorIndex{3}});
    };
    EXPECT_EQ(with("committee_index", "2").error().code, ErrorCode::kMalformed);
    EXPECT_EQ(with("validator_committee_index", "8").error().code, ErrorCode::kMalformed);
    EXPECT_EQ(with("committee_length", "0").error().code, ErrorCode::kMalformed);
    EXPECT_EQ(with("validator_index", "4").error().code, ErrorCode::kMalformed);
}

TEST(AttestingDecode, DuplicateOrExtraDutiesAreMalformed) {
    Json::Value document = parse(duties_json());
    document["data"].append(document["data"][0]);
    EXPECT_EQ(decode_attester_duties(write(document), Epoch{1}, {ValidatorIndex{3}, ValidatorIndex{4}}).error().code,
              ErrorCode::kMalformed);
    EXPECT_EQ(decode_attester_duties(write(document), Epoch{1}, {ValidatorIndex{3}}).error().code, ErrorCode::kMalformed);
}

TEST(AttestingDecode, AttestationDataInBothForms) {
    ethereum::AttestationData data;
    data.slot = Slot{7};
    data.beacon_block_root = root(0x11);
    data.source = {Epoch{1}, root(0x22)};
    data.target = {Epoch{2}, root(0x33)};
    const auto from_json = decode_attestation_data(data_json());
    ASSERT_TRUE(from_json.has_value());
    EXPECT_EQ(from_json.value(), data);
    const auto bytes = ethereum::ssz::serialize(data);
    const std::string body{bytes.begin(), bytes.end()};
    const auto from_ssz = decode_attestation_data_ssz(body);
    ASSERT_TRUE(from_ssz.has_value());
    EXPECT_EQ(from_ssz.value(), data);
    for (const std::string& wrong : {std::string{}, body.substr(1), body + "x", body + body}) {
        EXPECT_EQ(decode_attestation_data_ssz(wrong).error().code, ErrorCode::kMalformed) << wrong.size();
    }
}

}  // namespace
}  // namespace holdfast::beacon

#include "shared/beacon/attesting_encode.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/beacon/messages/attesting_decode.hpp"
#include "tests/shared/beacon/response_bodies.hpp"

namespace holdfast::beacon {
namespace {

TEST(AttestingEncode, AttestationsRoundTrip) {
    ethereum::SingleAttestation one;
    one.committee_index = CommitteeIndex{4};
    one.attester_index = ValidatorIndex{~std::uint64_t{0}};
    one.data.slot = Slot{7};
    one.data.beacon_block_root = root(0xab);
    one.data.target.epoch = Epoch{2};
    one.signature.bytes.fill(0xcd);
    ethereum::SingleAttestation two = one;
    two.data.slot = Slot{8};
    EXPECT_EQ(encode_attestations({}), "[]");
    const Json::Value list = parse(encode_attestations({one, one, two}));
    ASSERT_EQ(list.size(), 3U);
    EXPECT_EQ(list[0], list[1]);
    EXPECT_EQ(list[0]["committee_index"].asString(), "4");
    EXPECT_EQ(list[0]["attester_index"].asString(), "18446744073709551615");
    EXPECT_EQ(list[0]["signature"].asString(), to_hex(one.signature));
    EXPECT_EQ(list[2]["data"]["slot"].asString(), "8");
    Json::Value wrapped;
    wrapped["data"] = list[0]["data"];
    EXPECT_EQ(decode_attestation_data(write(wrapped)).value(), one.data);
}

}  // namespace
}  // namespace holdfast::beacon

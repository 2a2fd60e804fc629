#include "shared/beacon/messages/proposers.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/shared/beacon/response_bodies.hpp"

namespace holdfast::beacon {
namespace {

TEST(ProposersDecode, Proposers) {
    const auto duties = decode_proposer_duties(proposers_json(), Epoch{1}, 1);
    ASSERT_TRUE(duties.has_value());
    ASSERT_EQ(duties.value().duties.size(), 1U);
    EXPECT_EQ(duties.value().duties[0].key, key(0x11));
    EXPECT_EQ(duties.value().duties[0].validator_index, ValidatorIndex{3});
    EXPECT_EQ(duties.value().duties[0].slot, Slot{40});
    Json::Value twice = parse(proposers_json());
    twice["data"].append(twice["data"][0]);
    EXPECT_EQ(decode_proposer_duties(write(twice), Epoch{1}, 1).error().code, ErrorCode::kMalformed);
}

}  // namespace
}  // namespace holdfast::beacon

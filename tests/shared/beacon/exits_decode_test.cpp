// Goal: voluntary exits in responses and files are decoded, and anything else is rejected.
#include "shared/beacon/messages/exits.hpp"

#include <gmock/gmock.h>

#include "tests/shared/beacon/response_bodies.hpp"

namespace holdfast::beacon {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

std::string exit_json() { return R"({"message":{"epoch":"7","validator_index":"5"},"signature":")" + hex('a', 96) + "\"}"; }

TEST(ExitsDecode, RoundTrip) {
    const auto one = decode_exits(exit_json());
    ASSERT_TRUE(one) << one.error().message;
    EXPECT_EQ(encode_exit(one.value().front()), exit_json());
    EXPECT_EQ(decode_exits("\n [" + exit_json() + "," + exit_json() + "]\n").value().size(), 2U);
    EXPECT_EQ(decode_exits("{\"data\":" + exit_json() + "}").value().size(), 1U) << "the Keymanager API format";
}

TEST(ExitsDecode, InvalidExitsAreMalformed) {
    for (const char* text :
         {"", "{}", "[{}]", "null", R"({"message":{"epoch":"7"},"signature":"0x"})", "[] []", R"({"a":1}])"}) {
        EXPECT_EQ(decode_exits(text).error().code, ErrorCode::kMalformed) << text;
    }
    EXPECT_THAT(decode_exits("[" + exit_json() + ",{}]").error().message, HasSubstr("message"));
}

TEST(ExitsDecode, PendingExitsWithdrawalsAndConsolidations) {
    EXPECT_THAT(decode_waiting_exits(R"({"data":[)" + exit_json() + "]}").value(), ElementsAre(ValidatorIndex{5}));
    EXPECT_THAT(
        decode_withdrawals(R"({"version":"fulu","data":[{"validator_index":"3","amount":"1","withdrawable_epoch":"9"}]})")
            .value(),
        ElementsAre(ValidatorIndex{3}));
    const auto moving = decode_consolidations(R"({"data":[{"source_index":"3","target_index":"4"}]})");
    ASSERT_TRUE(moving);
    EXPECT_EQ(moving.value().front().target, ValidatorIndex{4});
    EXPECT_EQ(decode_withdrawals(R"({"data":[{"validator_index":3}]})").error().code, ErrorCode::kMalformed);
}

}  // namespace
}  // namespace holdfast::beacon

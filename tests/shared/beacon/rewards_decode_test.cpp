// Goal: penalties keep their sign, and a response that would falsify the recorded income is refused.
#include "shared/beacon/messages/rewards.hpp"

#include <gtest/gtest.h>

#include <string>

namespace holdfast::beacon {
namespace {

std::string reward_row(const std::string& index, const std::string& source = "-14") {
    return R"({"validator_index":")" + index + R"(","source":")" + source + R"(","target":"-26","head":"0","inactivity":"5"})";
}

Result<AttestationRewards> decode_reward_rows(const std::string& rows, const std::string& optimistic = "false") {
    const std::string body = R"({"execution_optimistic":)" + optimistic + R"(,"data":{"ideal_rewards":[],"total_rewards":[)";
    return decode_attestation_rewards(body + rows + "]}}", {ValidatorIndex{1}, ValidatorIndex{2}});
}

TEST(RewardsDecode, PenaltiesAreNegative_AndIdealRewardsMayBeMissing) {
    const AttestationReward reward = decode_reward_rows(reward_row("2")).value().total.at(0);
    EXPECT_EQ(reward.source, -14);
    EXPECT_EQ(reward.target, -26);
    EXPECT_EQ(reward.inactivity, -5);
}

TEST(RewardsDecode, InvalidOrOptimisticResponsesAreRejected) {
    EXPECT_FALSE(decode_reward_rows(reward_row("3")));
    EXPECT_FALSE(decode_reward_rows(reward_row("1") + "," + reward_row("1")));
    for (const char* amount : {"", "-", "1.5", "9223372036854775807"})
        EXPECT_FALSE(decode_reward_rows(reward_row("1", amount)));
    EXPECT_EQ(decode_reward_rows(reward_row("1"), "true").error().code, ErrorCode::kUnavailable);
    EXPECT_FALSE(decode_sync_rewards(R"({"data":null})", {ValidatorIndex{1}}));
}

}  // namespace
}  // namespace holdfast::beacon

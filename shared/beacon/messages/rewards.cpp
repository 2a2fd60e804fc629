#include "shared/beacon/messages/rewards.hpp"

#include <cstdlib>
#include <string>

#include "shared/beacon/messages/large_json.hpp"
#include "shared/beacon/messages/response_decode.hpp"

namespace holdfast::beacon {

namespace {

// One row for each possible effective balance, up to 2,048 ETH.
constexpr std::size_t kIdealRowsMax = 10'000;
// 10,000 ETH: more than any reward or balance, and small enough for the sums of an epoch to fit 64 bits.
constexpr std::uint64_t kRewardMax = 10'000'000'000'000;

// An Int64 of the API.
Result<std::int64_t> reward_field(const LargeValue& row, const char* name) {
    HOLDFAST_TRY(std::string_view text, string_field(row, name, kDigitsMax));
    const bool negative = text.starts_with('-');
    if (negative) text.remove_prefix(1);
    const Result<std::uint64_t> number = parse_decimal(text);
    if (!number || number.value() > kRewardMax) return malformed("field '" + std::string{name} + "' is not an amount in Gwei");
    const auto amount = static_cast<std::int64_t>(number.value());
    return negative ? -amount : amount;
}

Result<LargeJson> parse_rewards(std::string_view body) {
    HOLDFAST_TRY(LargeJson json, LargeJson::parse(body));
    HOLDFAST_TRY(const bool optimistic, bool_field_or(json.root(), "execution_optimistic", false));
    HOLDFAST_TRY(refuse_optimistic(optimistic));
    return json;
}

Result<IdealReward> decode_ideal_row(const LargeValue& row) {
    IdealReward ideal;
    HOLDFAST_TRY(ideal.effective_balance.value, number_field(row, "effective_balance"));
    HOLDFAST_TRY(ideal.source, reward_field(row, "source"));
    HOLDFAST_TRY(ideal.target, reward_field(row, "target"));
    HOLDFAST_TRY(ideal.head, reward_field(row, "head"));
    return ideal;
}

Result<AttestationReward> decode_total_row(const LargeValue& row) {
    AttestationReward reward;
    HOLDFAST_TRY(reward.validator.value, number_field(row, "validator_index"));
    HOLDFAST_TRY(reward.source, reward_field(row, "source"));
    HOLDFAST_TRY(reward.target, reward_field(row, "target"));
    HOLDFAST_TRY(reward.head, reward_field(row, "head"));
    HOLDFAST_TRY(const std::int64_t inactivity, reward_field(row, "inactivity"));
    // Always a penalty, although the API's example has no minus sign.
    reward.inactivity = -std::abs(inactivity);
    return reward;
}

Result<SyncReward> decode_sync_row(const LargeValue& row) {
    SyncReward reward;
    HOLDFAST_TRY(reward.validator.value, number_field(row, "validator_index"));
    HOLDFAST_TRY(reward.reward, reward_field(row, "reward"));
    return reward;
}

}  // namespace

Result<AttestationRewards> decode_attestation_rewards(std::string_view body, const std::vector<ValidatorIndex>& requested) {
    HOLDFAST_TRY(const LargeJson json, parse_rewards(body));
    HOLDFAST_TRY(const LargeValue data, object_field(json.root(), "data"));
    HOLDFAST_TRY(const std::vector<LargeValue> ideal, array_field(data, "ideal_rewards", kIdealRowsMax));
    HOLDFAST_TRY(const std::vector<LargeValue> total, array_field(data, "total_rewards", requested.size()));
    AttestationRewards rewards;
    for (std::size_t i = 0; i < ideal.size(); ++i) {
        const Result<IdealReward> row = decode_ideal_row(ideal[i]);
        if (!row) return at_element(i, row.error());
        rewards.ideal.push_back(row.value());
    }
    const auto validator_of = [](const AttestationReward& reward) { return reward.validator; };
    HOLDFAST_TRY(rewards.total, decode_requested<AttestationReward>(total, requested, decode_total_row, validator_of));
    return rewards;
}

Result<std::vector<SyncReward>> decode_sync_rewards(std::string_view body, const std::vector<ValidatorIndex>& requested) {
    HOLDFAST_TRY(const LargeJson json, parse_rewards(body));
    HOLDFAST_TRY(const std::vector<LargeValue> rows, array_field(json.root(), "data", requested.size()));
    return decode_requested<SyncReward>(rows, requested, decode_sync_row, [](const SyncReward& row) { return row.validator; });
}

Result<BlockReward> decode_block_reward(std::string_view body) {
    HOLDFAST_TRY(const LargeJson json, parse_rewards(body));
    HOLDFAST_TRY(const LargeValue data, object_field(json.root(), "data"));
    BlockReward reward;
    HOLDFAST_TRY(reward.proposer.value, number_field(data, "proposer_index"));
    HOLDFAST_TRY(reward.total, reward_field(data, "total"));
    return reward;
}

}  // namespace holdfast::beacon

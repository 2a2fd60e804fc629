#include "shared/beacon/messages/chain_decode.hpp"

#include <limits>
#include <map>

#include "shared/beacon/messages/large_json.hpp"
#include "shared/beacon/messages/response_decode.hpp"

namespace holdfast::beacon {
namespace {

// Returns nullopt for FAR_FUTURE_EPOCH and for a missing field.
std::optional<Epoch> decided_epoch(const LargeValue& validator, const char* name) {
    const Result<std::uint64_t> epoch = number_field(validator, name);
    if (!epoch || Epoch{epoch.value()} == kFarFutureEpoch) return std::nullopt;
    return Epoch{epoch.value()};
}

Result<Validator> decode_validator(const LargeValue& value) {
    constexpr std::size_t kStatusMax = 64;
    Validator validator;
    HOLDFAST_TRY(validator.index.value, number_field(value, "index"));
    HOLDFAST_TRY(const std::string_view status, string_field(value, "status", kStatusMax));
    validator.status = printable(status);
    HOLDFAST_TRY(const LargeValue details, object_field(value, "validator"));
    HOLDFAST_TRY(validator.key, bytes_field<PublicKey>(details, "pubkey"));
    validator.activates = decided_epoch(details, "activation_epoch");
    validator.exits = decided_epoch(details, "exit_epoch");
    validator.withdrawable = decided_epoch(details, "withdrawable_epoch");
    const Result<std::uint64_t> balance = number_field(value, "balance");
    if (balance) validator.balance = Gwei{balance.value()};
    const Result<std::uint64_t> effective = number_field(details, "effective_balance");
    if (effective) validator.effective_balance = Gwei{effective.value()};
    const Result<Root> credentials = bytes_field<Root>(details, "withdrawal_credentials");
    if (credentials) {
        validator.pays_out = credentials.value().bytes[0] != 0;
        validator.withdrawal_credentials = credentials.value();
    }
    return validator;
}

Result<Liveness> decode_one_liveness(const LargeValue& value) {
    Liveness one;
    HOLDFAST_TRY(one.validator_index.value, number_field(value, "index"));
    HOLDFAST_TRY(one.is_live, bool_field(value, "is_live"));
    return one;
}

// Converts [{"EPOCH":"1","GAS_LIMIT":"2"}] to "1:2 ", as ChainSpec expects. Malformed entries are skipped,
// because the schedule is only advisory.
std::string schedule_text(const Json::Value& schedule, const char* field) {
    std::string text;
    if (!schedule.isArray()) return text;
    for (const Json::Value& entry : schedule) {
        if (!entry.isObject() || !entry["EPOCH"].isString() || !entry[field].isString()) continue;
        text += entry["EPOCH"].asString() + ":" + entry[field].asString() + " ";
    }
    return text;
}

}  // namespace

Result<ethereum::ChainSpec> decode_spec(std::string_view body) {
    constexpr std::size_t kValuesMax = 10'000;
    HOLDFAST_TRY(const Json::Value root, parse_json_object(body));
    HOLDFAST_TRY(const Json::Value* data, object_field(root, "data"));
    if (data->size() > kValuesMax) return failure(ErrorCode::kMalformed, "field 'data' has too many entries");
    std::map<std::string, std::string> values;
    for (auto value = data->begin(); value != data->end(); ++value) {
        if (value->isString()) values.emplace(value.name(), value->asString());
        if (value.name() == "GAS_LIMIT_SCHEDULE") values.emplace(value.name(), schedule_text(*value, "GAS_LIMIT"));
        if (value.name() == "BLOB_SCHEDULE") values.emplace(value.name(), schedule_text(*value, "MAX_BLOBS_PER_BLOCK"));
    }
    return ethereum::ChainSpec::parse(values);
}

Result<ethereum::Genesis> decode_genesis(std::string_view body) {
    HOLDFAST_TRY(const Json::Value root, parse_json_object(body));
    HOLDFAST_TRY(const Json::Value* data, object_field(root, "data"));
    HOLDFAST_TRY(const std::uint64_t seconds, number_field(*data, "genesis_time"));
    // Nanoseconds since 1970 end in 2262; half of that leaves room for the slots.
    constexpr std::uint64_t kSecondsMax = std::numeric_limits<std::int64_t>::max() / 2'000'000'000;
    if (seconds > kSecondsMax) return failure(ErrorCode::kMalformed, "field 'genesis_time' is out of range");
    ethereum::Genesis genesis;
    genesis.time = WallTime{std::chrono::seconds{static_cast<std::int64_t>(seconds)}};
    HOLDFAST_TRY(genesis.validators_root, bytes_field<Root>(*data, "genesis_validators_root"));
    HOLDFAST_TRY(genesis.fork_version, bytes_field<ForkVersion>(*data, "genesis_fork_version"));
    return genesis;
}

Result<std::string> decode_version(std::string_view body) {
    constexpr std::size_t kVersionMax = 10'000;
    HOLDFAST_TRY(const Json::Value root, parse_json_object(body));
    HOLDFAST_TRY(const Json::Value* data, object_field(root, "data"));
    HOLDFAST_TRY(const std::string_view version, string_field(*data, "version", kVersionMax));
    return printable(version);
}

Result<SyncStatus> decode_syncing(std::string_view body) {
    HOLDFAST_TRY(const Json::Value root, parse_json_object(body));
    HOLDFAST_TRY(const Json::Value* data, object_field(root, "data"));
    SyncStatus status;
    HOLDFAST_TRY(status.head_slot, slot_field(*data, "head_slot"));
    HOLDFAST_TRY(status.is_syncing, bool_field(*data, "is_syncing"));
    HOLDFAST_TRY(status.is_optimistic, bool_field_or(*data, "is_optimistic", false));
    HOLDFAST_TRY(status.el_offline, bool_field_or(*data, "el_offline", false));
    const Result<Slot> distance = slot_field(*data, "sync_distance");
    if (distance) status.distance = distance.value().value;
    return status;
}

Result<PeerCount> decode_peer_count(std::string_view body) {
    HOLDFAST_TRY(const Json::Value root, parse_json_object(body));
    HOLDFAST_TRY(const Json::Value* data, object_field(root, "data"));
    PeerCount count;
    HOLDFAST_TRY(count.connected, number_field(*data, "connected"));
    HOLDFAST_TRY(count.disconnected, number_field(*data, "disconnected"));
    return count;
}

Result<Root> decode_block_root(std::string_view body) {
    HOLDFAST_TRY(const Json::Value root, parse_json_object(body));
    HOLDFAST_TRY(refuse_optimistic(root));
    HOLDFAST_TRY(const Json::Value* data, object_field(root, "data"));
    return bytes_field<Root>(*data, "root");
}

Result<BlockHeader> decode_block_header(std::string_view body) {
    HOLDFAST_TRY(const Json::Value root, parse_json_object(body));
    HOLDFAST_TRY(refuse_optimistic(root));
    HOLDFAST_TRY(const Json::Value* data, object_field(root, "data"));
    HOLDFAST_TRY(const Json::Value* signed_header, object_field(*data, "header"));
    HOLDFAST_TRY(const Json::Value* message, object_field(*signed_header, "message"));
    BlockHeader header;
    HOLDFAST_TRY(header.slot, slot_field(*message, "slot"));
    HOLDFAST_TRY(header.root, bytes_field<Root>(*data, "root"));
    HOLDFAST_TRY(header.parent, bytes_field<Root>(*message, "parent_root"));
    return header;
}

Result<std::vector<Validator>> decode_validators(std::string_view body, const std::vector<PublicKey>& keys) {
    HOLDFAST_TRY(const LargeJson json, LargeJson::parse(body));
    HOLDFAST_TRY(const std::vector<LargeValue> data, array_field(json.root(), "data", keys.size()));
    return decode_requested<Validator>(data, keys, decode_validator, [](const Validator& validator) { return validator.key; });
}

Result<std::vector<Liveness>> decode_liveness(std::string_view body, const std::vector<ValidatorIndex>& indices) {
    HOLDFAST_TRY(const LargeJson json, LargeJson::parse(body));
    HOLDFAST_TRY(const std::vector<LargeValue> data, array_field(json.root(), "data", indices.size()));
    return decode_requested<Liveness>(data, indices, decode_one_liveness,
                                      [](const Liveness& one) { return one.validator_index; });
}

}  // namespace holdfast::beacon

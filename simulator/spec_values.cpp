#include "simulator/spec_values.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <cctype>
#include <utility>

namespace holdfast::sim {
namespace {

using SpecValues = std::vector<std::pair<std::string, std::string>>;

struct SameValue {
    const char* name;
    const char* value;
};
struct PresetValue {
    const char* name;
    const char* mainnet;
    const char* minimal;
    const char* gnosis;
};

// Values common to all presets, except the gossip message sizes, which nodes do not report.
constexpr SameValue kInAllPresets[] = {{"BYTES_PER_LOGS_BLOOM", "256"},
                                       {"CELLS_PER_EXT_BLOB", "128"},
                                       {"EFFECTIVE_BALANCE_INCREMENT", "1000000000"},
                                       {"FIELD_ELEMENTS_PER_BLOB", "4096"},
                                       {"FIELD_ELEMENTS_PER_CELL", "64"},
                                       {"FIELD_ELEMENTS_PER_EXT_BLOB", "8192"},
                                       {"HISTORICAL_ROOTS_LIMIT", "16777216"},
                                       {"HYSTERESIS_DOWNWARD_MULTIPLIER", "1"},
                                       {"HYSTERESIS_QUOTIENT", "4"},
                                       {"HYSTERESIS_UPWARD_MULTIPLIER", "5"},
                                       {"INACTIVITY_PENALTY_QUOTIENT_ALTAIR", "50331648"},
                                       {"INACTIVITY_PENALTY_QUOTIENT_BELLATRIX", "16777216"},
                                       {"KZG_COMMITMENTS_INCLUSION_PROOF_DEPTH", "4"},
                                       {"KZG_COMMITMENT_INCLUSION_PROOF_DEPTH", "17"},
                                       {"MAX_ATTESTATIONS", "128"},
                                       {"MAX_ATTESTATIONS_ELECTRA", "8"},
                                       {"MAX_ATTESTER_SLASHINGS", "2"},
                                       {"MAX_ATTESTER_SLASHINGS_ELECTRA", "1"},
                                       {"MAX_BLOB_COMMITMENTS_PER_BLOCK", "4096"},
                                       {"MAX_BLS_TO_EXECUTION_CHANGES", "16"},
                                       {"MAX_BUILDER_DEPOSIT_REQUESTS_PER_PAYLOAD", "64"},
                                       {"MAX_BUILDER_EXIT_REQUESTS_PER_PAYLOAD", "16"},
                                       {"MAX_BYTES_PER_TRANSACTION", "1073741824"},
                                       {"MAX_CONSOLIDATION_REQUESTS_PER_PAYLOAD", "2"},
                                       {"MAX_DEPOSITS", "16"},
                                       {"MAX_DEPOSIT_REQUESTS_PER_PAYLOAD", "8192"},
                                       {"MAX_EFFECTIVE_BALANCE", "32000000000"},
                                       {"MAX_EFFECTIVE_BALANCE_ELECTRA", "2048000000000"},
                                       {"MAX_EXTRA_DATA_BYTES", "32"},
                                       {"MAX_PAYLOAD_ATTESTATIONS", "4"},
                                       {"MAX_PENDING_DEPOSITS_PER_EPOCH", "16"},
                                       {"MAX_PROPOSER_SLASHINGS", "16"},
                                       {"MAX_SEED_LOOKAHEAD", "4"},
                                       {"MAX_TRANSACTIONS_PER_PAYLOAD", "1048576"},
                                       {"MAX_VALIDATORS_PER_COMMITTEE", "2048"},
                                       {"MAX_VOLUNTARY_EXITS", "16"},
                                       {"MAX_WITHDRAWAL_REQUESTS_PER_PAYLOAD", "16"},
                                       {"MIN_ACTIVATION_BALANCE", "32000000000"},
                                       {"MIN_ATTESTATION_INCLUSION_DELAY", "1"},
                                       {"MIN_DEPOSIT_AMOUNT", "1000000000"},
                                       {"MIN_EPOCHS_TO_INACTIVITY_PENALTY", "4"},
                                       {"MIN_SEED_LOOKAHEAD", "1"},
                                       {"MIN_SLASHING_PENALTY_QUOTIENT_ALTAIR", "64"},
                                       {"MIN_SLASHING_PENALTY_QUOTIENT_BELLATRIX", "32"},
                                       {"MIN_SLASHING_PENALTY_QUOTIENT_ELECTRA", "4096"},
                                       {"MIN_SYNC_COMMITTEE_PARTICIPANTS", "1"},
                                       {"NUMBER_OF_COLUMNS", "128"},
                                       {"PENDING_DEPOSITS_LIMIT", "134217728"},
                                       {"PROPORTIONAL_SLASHING_MULTIPLIER_ALTAIR", "2"},
                                       {"PROPORTIONAL_SLASHING_MULTIPLIER_BELLATRIX", "3"},
                                       {"PROPOSER_REWARD_QUOTIENT", "8"},
                                       {"VALIDATOR_REGISTRY_LIMIT", "1099511627776"},
                                       {"WHISTLEBLOWER_REWARD_QUOTIENT", "512"},
                                       {"WHISTLEBLOWER_REWARD_QUOTIENT_ELECTRA", "4096"}};

// Values that differ between presets. Gnosis has its own preset up to Electra; clients use mainnet's values for later forks.
// For partial withdrawals per sweep, the preset file has 8 but clients use 6 (Consensys/teku 90ed09b, presets/gnosis).
constexpr PresetValue kByPreset[] = {{"BASE_REWARD_FACTOR", "64", "64", "25"},
                                     {"EPOCHS_PER_ETH1_VOTING_PERIOD", "64", "4", "64"},
                                     {"EPOCHS_PER_HISTORICAL_VECTOR", "65536", "64", "65536"},
                                     {"EPOCHS_PER_SLASHINGS_VECTOR", "8192", "64", "8192"},
                                     {"INACTIVITY_PENALTY_QUOTIENT", "67108864", "33554432", "67108864"},
                                     {"MAX_BUILDERS_PER_WITHDRAWALS_SWEEP", "16384", "16", "8192"},
                                     {"MAX_PENDING_PARTIALS_PER_WITHDRAWALS_SWEEP", "8", "2", "6"},
                                     {"MAX_VALIDATORS_PER_WITHDRAWALS_SWEEP", "16384", "16", "8192"},
                                     {"MIN_SLASHING_PENALTY_QUOTIENT", "128", "64", "128"},
                                     {"PENDING_CONSOLIDATIONS_LIMIT", "262144", "64", "262144"},
                                     {"PENDING_PARTIAL_WITHDRAWALS_LIMIT", "134217728", "64", "134217728"},
                                     {"PROPORTIONAL_SLASHING_MULTIPLIER", "1", "2", "1"},
                                     {"SHUFFLE_ROUND_COUNT", "90", "10", "90"},
                                     {"SLOTS_PER_HISTORICAL_ROOT", "8192", "64", "8192"},
                                     {"UPDATE_TIMEOUT", "8192", "64", "8192"}};

// Values from the configuration rather than a preset.
constexpr SameValue kOfConfiguration[] = {{"AGGREGATE_DUE_BPS", "6667"},
                                          {"AGGREGATE_DUE_BPS_GLOAS", "5000"},
                                          {"ATTESTATION_DUE_BPS", "3333"},
                                          {"ATTESTATION_DUE_BPS_GLOAS", "2500"},
                                          {"ATTESTATION_PROPAGATION_SLOT_RANGE", "32"},
                                          {"ATTESTATION_SUBNET_COUNT", "64"},
                                          {"ATTESTATION_SUBNET_EXTRA_BITS", "0"},
                                          {"BALANCE_PER_ADDITIONAL_CUSTODY_GROUP", "32000000000"},
                                          {"BLOB_SIDECAR_SUBNET_COUNT", "6"},
                                          {"BLOB_SIDECAR_SUBNET_COUNT_ELECTRA", "9"},
                                          {"CHURN_LIMIT_QUOTIENT", "65536"},
                                          {"CONTRIBUTION_DUE_BPS", "6667"},
                                          {"CONTRIBUTION_DUE_BPS_GLOAS", "5000"},
                                          {"CUSTODY_REQUIREMENT", "4"},
                                          {"DATA_COLUMN_SIDECAR_SUBNET_COUNT", "128"},
                                          {"DEPOSIT_CHAIN_ID", "1337"},
                                          {"DEPOSIT_CONTRACT_ADDRESS", "0x1234567890123456789012345678901234567890"},
                                          {"DEPOSIT_NETWORK_ID", "1337"},
                                          {"DOMAIN_AGGREGATE_AND_PROOF", "0x06000000"},
                                          {"DOMAIN_APPLICATION_BUILDER", "0x00000001"},
                                          {"DOMAIN_BEACON_ATTESTER", "0x01000000"},
                                          {"DOMAIN_BEACON_BUILDER", "0x0b000000"},
                                          {"DOMAIN_BEACON_PROPOSER", "0x00000000"},
                                          {"DOMAIN_BLS_TO_EXECUTION_CHANGE", "0x0a000000"},
                                          {"DOMAIN_CONTRIBUTION_AND_PROOF", "0x09000000"},
                                          {"DOMAIN_DEPOSIT", "0x03000000"},
                                          {"DOMAIN_PROPOSER_PREFERENCES", "0x0d000000"},
                                          {"DOMAIN_PTC_ATTESTER", "0x0c000000"},
                                          {"DOMAIN_RANDAO", "0x02000000"},
                                          {"DOMAIN_SELECTION_PROOF", "0x05000000"},
                                          {"DOMAIN_SYNC_COMMITTEE", "0x07000000"},
                                          {"DOMAIN_SYNC_COMMITTEE_SELECTION_PROOF", "0x08000000"},
                                          {"DOMAIN_VOLUNTARY_EXIT", "0x04000000"},
                                          {"EJECTION_BALANCE", "16000000000"},
                                          {"EPOCHS_PER_SUBNET_SUBSCRIPTION", "256"},
                                          {"ETH1_FOLLOW_DISTANCE", "2048"},
                                          {"GENESIS_DELAY", "0"},
                                          {"INACTIVITY_SCORE_BIAS", "4"},
                                          {"INACTIVITY_SCORE_RECOVERY_RATE", "16"},
                                          {"MAXIMUM_GOSSIP_CLOCK_DISPARITY", "500"},
                                          {"MAX_BLOBS_PER_BLOCK", "6"},
                                          {"MAX_BLOBS_PER_BLOCK_ELECTRA", "9"},
                                          {"MAX_PAYLOAD_SIZE", "10485760"},
                                          {"MAX_PER_EPOCH_ACTIVATION_CHURN_LIMIT", "8"},
                                          {"MAX_REQUEST_BLOB_SIDECARS", "768"},
                                          {"MAX_REQUEST_BLOCKS", "1024"},
                                          {"MAX_REQUEST_BLOCKS_DENEB", "128"},
                                          {"MESSAGE_DOMAIN_INVALID_SNAPPY", "0x00000000"},
                                          {"MESSAGE_DOMAIN_VALID_SNAPPY", "0x01000000"},
                                          {"MIN_EPOCHS_FOR_BLOB_SIDECARS_REQUESTS", "4096"},
                                          {"MIN_EPOCHS_FOR_BLOCK_REQUESTS", "33024"},
                                          {"MIN_EPOCHS_FOR_DATA_COLUMN_SIDECARS_REQUESTS", "4096"},
                                          {"MIN_GENESIS_TIME", "0"},
                                          {"MIN_PER_EPOCH_CHURN_LIMIT", "4"},
                                          {"MIN_PER_EPOCH_CHURN_LIMIT_ELECTRA", "128000000000"},
                                          {"MIN_VALIDATOR_WITHDRAWABILITY_DELAY", "256"},
                                          {"NUMBER_OF_CUSTODY_GROUPS", "128"},
                                          {"PAYLOAD_ATTESTATION_DUE_BPS", "7500"},
                                          {"PAYLOAD_DUE_BPS", "5000"},
                                          {"PROPOSER_REORG_CUTOFF_BPS", "1667"},
                                          {"PROPOSER_SCORE_BOOST", "40"},
                                          {"SAMPLES_PER_SLOT", "8"},
                                          {"SECONDS_PER_ETH1_BLOCK", "14"},
                                          {"SHARD_COMMITTEE_PERIOD", "2"},
                                          {"SUBNETS_PER_NODE", "2"},
                                          {"SYNC_COMMITTEE_SUBNET_COUNT", "4"},
                                          {"SYNC_MESSAGE_DUE_BPS", "3333"},
                                          {"SYNC_MESSAGE_DUE_BPS_GLOAS", "2500"},
                                          {"TARGET_AGGREGATORS_PER_COMMITTEE", "16"},
                                          {"TARGET_AGGREGATORS_PER_SYNC_SUBCOMMITTEE", "16"},
                                          {"VALIDATOR_CUSTODY_REQUIREMENT", "8"}};

std::string upper(std::string text) {
    std::transform(text.begin(), text.end(), text.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    return text;
}

// Where mainnet's configuration differs from kOfConfiguration.
constexpr SameValue kOfMainnet[] = {{"DEPOSIT_CHAIN_ID", "1"},
                                    {"DEPOSIT_CONTRACT_ADDRESS", "0x00000000219ab540356cBB839Cbe05303d7705Fa"},
                                    {"DEPOSIT_NETWORK_ID", "1"},
                                    {"GENESIS_DELAY", "604800"},
                                    {"SHARD_COMMITTEE_PERIOD", "256"}};

const char* configured_value(const ChainConfig& config, const SameValue& entry) {
    for (const SameValue& other : kOfMainnet) {
        if (config.mainnet && std::string_view{other.name} == entry.name) return other.value;
    }
    return entry.value;
}

// Values that the simulation itself depends on.
SpecValues values_of_chain(const ChainConfig& config) {
    return {{"PRESET_BASE", config.preset},
            {"CONFIG_NAME", config.mainnet_genesis ? "mainnet" : "holdfast-sim"},
            {"SLOTS_PER_EPOCH", std::to_string(config.slots_per_epoch)},
            {"MAX_COMMITTEES_PER_SLOT", std::to_string(config.max_committees_per_slot)},
            {"TARGET_COMMITTEE_SIZE", std::to_string(config.target_committee_size)},
            {"SYNC_COMMITTEE_SIZE", std::to_string(config.sync_committee_size)},
            {"EPOCHS_PER_SYNC_COMMITTEE_PERIOD", std::to_string(config.epochs_per_sync_period)},
            {"MAX_WITHDRAWALS_PER_PAYLOAD", std::to_string(config.withdrawals_per_payload)},
            {"PTC_SIZE", std::to_string(config.ptc_size)},
            {"SLOT_DURATION_MS", std::to_string(config.slot_ms)},
            {"SECONDS_PER_SLOT", std::to_string((config.slot_ms + 999) / 1000)},
            {"MIN_GENESIS_ACTIVE_VALIDATOR_COUNT", std::to_string(config.mainnet ? 16'384 : config.validators)}};
}

SpecValues values_of_forks(const ChainConfig& config) {
    SpecValues values;
    for (const ForkEntry& fork : forks_of(config)) {
        const std::string name = upper(fork.name);
        values.emplace_back((fork.name == "phase0" ? "GENESIS" : name) + "_FORK_VERSION", to_hex(fork.version));
        if (fork.name != "phase0") values.emplace_back(name + "_FORK_EPOCH", to_string(fork.epoch));
    }
    return values;
}

std::string schedule_json(const std::vector<ScheduleEntry>& schedule, const char* value_name) {
    std::string list = "[";
    for (const ScheduleEntry& entry : schedule) {
        if (list.back() == '}') list += ',';
        list += fmt::format(R"({{"EPOCH":"{}","{}":"{}"}})", entry.epoch.value, value_name, entry.value);
    }
    return list + "]";
}

}  // namespace

std::string spec_json(const ChainConfig& config) {
    std::string body = R"({"data":{"BLOB_SCHEDULE":)" + schedule_json(config.blob_schedule, "MAX_BLOBS_PER_BLOCK");
    if (!config.gas_limit_schedule.empty())
        body += R"(,"GAS_LIMIT_SCHEDULE":)" + schedule_json(config.gas_limit_schedule, "GAS_LIMIT");
    const auto add = [&](const std::string& name, const std::string& value) {
        if (!config.untold.contains(name)) body += fmt::format(R"(,"{}":"{}")", name, value);
    };
    for (const auto& [name, value] : values_of_chain(config)) add(name, value);
    for (const auto& [name, value] : values_of_forks(config)) add(name, value);
    for (const SameValue& entry : kInAllPresets) add(entry.name, entry.value);
    for (const SameValue& entry : kOfConfiguration) add(entry.name, configured_value(config, entry));
    for (const PresetValue& entry : kByPreset) {
        add(entry.name, config.preset == "minimal" ? entry.minimal : config.preset == "gnosis" ? entry.gnosis : entry.mainnet);
    }
    return body + "}}";
}

std::string fork_schedule_json(const ChainConfig& config) {
    std::string body{R"({"data":[)"};
    const std::vector<ForkEntry> forks = forks_of(config);
    ForkVersion previous = forks.front().version;
    for (const ForkEntry& fork : forks) {
        if (fork.epoch == kFarFutureEpoch) continue;
        if (body.back() == '}') body += ',';
        body += fmt::format(R"({{"previous_version":"{}","current_version":"{}","epoch":"{}"}})", to_hex(previous),
                            to_hex(fork.version), fork.epoch.value);
        previous = fork.version;
    }
    return body + "]}";
}

}  // namespace holdfast::sim

#include "simulator/chain_config.hpp"

#include <spdlog/fmt/fmt.h>

#include <utility>

#include "simulator/digest.hpp"
#include "simulator/mainnet_profile.hpp"

namespace holdfast::sim {

Slot ChainConfig::anchor_slot() const {
    constexpr std::uint64_t kHistoryEpochs = 3;
    const Epoch start = epoch_of(start_slot);
    return start.value > kHistoryEpochs ? first_slot(start - kHistoryEpochs) : Slot{0};
}

Result<ChainConfig> config_of_preset(std::string_view preset) {
    ChainConfig config;
    if (preset == "minimal") return config;
    if (preset != "mainnet" && preset != "gnosis")
        return failure(ErrorCode::kInvalidArgument,
                       fmt::format("unknown preset '{}'; choose minimal, mainnet or gnosis", preset));
    config.preset = preset;
    config.slots_per_epoch = 32;
    config.max_committees_per_slot = 64;
    config.target_committee_size = 128;
    config.sync_committee_size = 512;
    config.epochs_per_sync_period = 256;
    config.withdrawals_per_payload = 16;
    config.ptc_size = 512;
    if (preset == "gnosis") {
        config.slots_per_epoch = 16;
        config.epochs_per_sync_period = 512;
        config.withdrawals_per_payload = 8;
        config.slot_ms = 5000;
    }
    return config;
}

std::vector<ForkEntry> forks_of(const ChainConfig& config) {
    std::vector<ForkEntry> forks;
    const char* const names[] = {"phase0", "altair", "bellatrix", "capella", "deneb", "electra", "fulu", "gloas", "heze"};
    std::uint8_t first_byte = 0x10;
    for (const char* name : names) {
        forks.push_back({name, ForkVersion{{first_byte, 0, 0, 0x53}}, Epoch{0}});
        first_byte = static_cast<std::uint8_t>(first_byte + 0x10);
    }
    if (config.mainnet) use_mainnet_forks(forks);
    if (config.genesis_fork_version) forks[0].version = *config.genesis_fork_version;
    forks[6].epoch = config.fulu_epoch;
    forks[7].epoch = config.gloas_epoch;
    forks[8].epoch = config.heze_epoch;
    return forks;
}

ForkEntry fork_at(const ChainConfig& config, Epoch epoch) {
    ForkEntry current;
    for (ForkEntry& fork : forks_of(config)) {
        if (fork.name != "heze" && fork.epoch <= epoch && fork.epoch != kFarFutureEpoch) current = std::move(fork);
    }
    return current;
}

Root genesis_validators_root_of(const ChainConfig& config) {
    if (config.mainnet_genesis) return mainnet_validators_root();
    return digest("validators", {config.seed, config.validators, config.slots_per_epoch});
}

}  // namespace holdfast::sim

#include "simulator/mainnet_profile.hpp"

#include <array>
#include <cmath>
#include <numbers>

#include "simulator/digest.hpp"

namespace holdfast::sim {
namespace {

std::uint64_t between(Random& random, std::uint64_t low, std::uint64_t high) { return low + random.below(high - low + 1); }

// Box-Muller, because the distributions of <random> differ between standard libraries.
std::uint64_t log_normal(Random& random, double median, double sigma) {
    constexpr std::uint64_t kSteps = 1'000'000;
    const auto uniform = [&random] { return static_cast<double>(random.below(kSteps) + 1) / static_cast<double>(kSteps); };
    const double radius = std::sqrt(-2 * std::log(uniform()));
    const double normal = radius * std::cos(2 * std::numbers::pi * uniform());
    return static_cast<std::uint64_t>(std::llround(median * std::exp(sigma * normal)));
}

}  // namespace

// consensus-specs, configs/mainnet.yaml.
ChainConfig mainnet_config() {
    ChainConfig config = config_of_preset("mainnet").value();
    config.mainnet = true;
    config.transactions = true;
    config.mainnet_genesis = true;
    config.slot_ms = kMainnetSlotMs;
    config.fulu_epoch = Epoch{411'392};
    config.blob_schedule = {{Epoch{412'672}, 15}, {Epoch{419'072}, 21}};
    config.blobs = {0, 22};
    config.validators = 1000;
    config.first_index = 2'200'000;
    config.others = 1'005'650;
    config.participation = 99;
    return config;
}

Root mainnet_validators_root() {
    return parse_hex<Root>("0x4b363db94e286120d76eb905340fdd4e54bfe9f06bf33ff6cf5ad27f511bfe95").value();
}

void use_mainnet_forks(std::vector<ForkEntry>& forks) {
    constexpr std::array<std::uint64_t, 6> kEpochs{0, 74'240, 144'896, 194'048, 269'568, 364'032};
    for (std::size_t i = 0; i < forks.size(); ++i) {
        forks[i].version = ForkVersion{{static_cast<std::uint8_t>(i), 0, 0, 0}};
        if (i < kEpochs.size()) forks[i].epoch = Epoch{kEpochs[i]};
    }
}

std::uint64_t effective_balance_eth(const ChainConfig& config, std::uint64_t validator) {
    return config.mainnet && validator % 20 == 0 ? 2048 : 32;
}

PayloadSize payload_size(const ChainConfig& config, Slot slot) {
    PayloadSize size;
    if (!config.transactions && config.blobs.count == 0) return size;
    SeededRandom random{draw("payload", {config.seed, slot.value})};
    if (config.blobs.count > 0) size.blobs = config.blobs.first + random.below(config.blobs.count);
    if (!config.transactions) return size;
    size.transactions = between(random, 75, 330);
    // Aggregates add up to 30 kB.
    size.transaction_bytes = random.chance(1) ? 2'000'000 : between(random, 35'000, 150'000);
    return size;
}

std::optional<std::uint64_t> block_arrival_ms(const ChainConfig& config, Slot slot) {
    SeededRandom random{draw("arrival", {config.seed, slot.value})};
    const std::uint64_t per_mille = random.below(1000);
    if (per_mille < 5) return std::nullopt;
    // The times were measured with an attestation deadline of 4 s. Proposers aim at the deadline, which is 3 s from Gloas on.
    const std::uint64_t deadline_s = config.epoch_of(slot) >= config.gloas_epoch ? 3 : 4;
    const auto scaled = [&](std::uint64_t ms) { return scaled_ms(config, ms * deadline_s / 4); };
    if (per_mille < 7) return scaled(between(random, 4000, 8000));
    if (per_mille < 67) return scaled(between(random, 3000, 4000));
    const std::uint64_t percent = random.below(100);
    if (percent < 67) return scaled(1500);
    return scaled(percent < 89 ? 2400 : 3200);
}

std::uint64_t block_import_ms(const ChainConfig& config, Slot slot, std::size_t node) {
    constexpr std::array<double, 3> kMedians{40, 75, 210};
    constexpr double kSigma = 0.95;  // the slowest node's 95th percentile is 1 s
    SeededRandom random{draw("import", {config.seed, slot.value, node})};
    const std::uint64_t gossip = between(random, 0, 500);
    return scaled_ms(config, gossip + log_normal(random, kMedians[node % kMedians.size()], kSigma));
}

std::uint64_t api_latency_ms(const ChainConfig& config, std::string_view path, Random& random) {
    constexpr double kSigma = 1.46;  // the 99th percentile is 300 ms
    const auto has = [path](std::string_view part) { return path.contains(part); };
    std::uint64_t ms = log_normal(random, 10, kSigma);
    if (has("/validator/duties/") || has("/validator/blocks/") || path.ends_with("/validators")) ms += 300;
    if (has("/rewards/")) ms += 5000;
    return scaled_ms(config, ms);
}

TransitionStall transition_stall(const ChainConfig& config, Epoch epoch, std::size_t nodes) {
    SeededRandom random{draw("transition", {config.seed, epoch.value})};
    const std::size_t node = random.below(nodes);
    return {node, scaled_ms(config, 8000), scaled_ms(config, between(random, 1000, 4000))};
}

}  // namespace holdfast::sim

// The public networks that are known by name. These values determine signing domains. Source: the configurations that
// eth-clients and gnosischain publish.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "shared/base/types.hpp"

namespace holdfast::ethereum {

struct PublicNetwork {
    std::string_view name;
    std::uint64_t chain_id{0};     // of the execution layer
    std::int64_t genesis_time{0};  // Unix time in seconds
    Root genesis_validators_root;
    std::int64_t seconds_per_slot{0};
    std::uint64_t slots_per_epoch{0};
    ForkVersion genesis_fork_version;
    ForkVersion capella_fork_version;
    ForkVersion gloas_fork_version;
    std::uint64_t gas_limit{60'000'000};  // the default of proposers; by convention, not from the configuration
};

// Mainnet first. The entries live as long as the process.
[[nodiscard]] std::span<const PublicNetwork> public_networks();

// Null if there is no such network.
[[nodiscard]] const PublicNetwork* find_public_network(std::string_view name);
[[nodiscard]] const PublicNetwork* find_public_network(const Root& genesis_validators_root);
[[nodiscard]] const PublicNetwork* find_public_network(const ForkVersion& genesis_fork_version);

}  // namespace holdfast::ethereum

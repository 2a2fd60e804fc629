// The gas limit that proposers ask for unless the operator sets one.
#pragma once

#include <cstdint>

#include "shared/base/types.hpp"
#include "shared/ethereum/chain_spec.hpp"
#include "shared/ethereum/networks.hpp"

namespace holdfast::ethereum {

// A network that is not public gets mainnet's.
[[nodiscard]] inline std::uint64_t default_gas_limit(const ForkVersion& genesis_fork_version) {
    const PublicNetwork* network = find_public_network(genesis_fork_version);
    return (network == nullptr ? public_networks().front() : *network).gas_limit;
}

// The chain's own schedule takes precedence.
[[nodiscard]] inline std::uint64_t default_gas_limit(const Genesis& genesis, const ChainSpec& spec, Epoch epoch) {
    return spec.gas_limit_at(epoch).value_or(default_gas_limit(genesis.fork_version));
}

}  // namespace holdfast::ethereum

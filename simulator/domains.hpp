// Signing roots on one chain: with the fork version of an epoch. Pure.
#pragma once

#include "simulator/chain_config.hpp"
#include "simulator/merkle.hpp"

namespace holdfast::sim {

class Domains {
public:
    explicit Domains(const ChainConfig& config) : config_{config}, validators_root_{genesis_validators_root_of(config)} {}

    [[nodiscard]] Root signing_root(const Root& object_root, Purpose purpose, Epoch epoch) const {
        return signing_root_of(object_root, purpose, fork_at(config_, epoch).version, validators_root_);
    }
    // Capella's version, whatever fork is in force (EIP-7044): this chain begins with Deneb behind it.
    [[nodiscard]] Root exit_signing_root(const ethereum::VoluntaryExit& exit) const {
        constexpr std::size_t kCapella = 3;
        return signing_root_of(root_of(exit), Purpose::kExit, forks_of(config_)[kCapella].version, validators_root_);
    }
    // For builders, by whom forks and chains are not told apart.
    [[nodiscard]] Root builder_signing_root(const Root& object_root, Purpose purpose = Purpose::kBuilder) const {
        return signing_root_of(object_root, purpose, forks_of(config_).front().version, Root{});
    }

private:
    ChainConfig config_;
    Root validators_root_;
};

}  // namespace holdfast::sim

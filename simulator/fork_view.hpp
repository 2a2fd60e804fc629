// The fork schedule as one simulated node knows it. A release that predates the scheduling of a fork does not follow the chain
// past that fork. No I/O.
#pragma once

#include <json/value.h>

#include "shared/base/result.hpp"
#include "simulator/chain_config.hpp"

namespace holdfast::sim {

class ForkView {
public:
    // Starts with the chain's complete fork schedule.
    explicit ForkView(const ChainConfig& chain) : chain_{chain}, seen_{chain} {}

    // Simulates an upgrade or downgrade, such as {"GLOAS_FORK_EPOCH": 40}, for Fulu, Gloas and Heze. Omitted forks are
    // unchanged. 18446744073709551615 means known but not scheduled; null removes the fork's epoch and version from
    // config/spec. Invalid input gives kInvalidArgument.
    Result<void> learn(const Json::Value& forks);
    // Removes the chain's last scheduled fork from this node's schedule.
    void forget_last();

    // The chain configuration as this node sees it.
    [[nodiscard]] const ChainConfig& config() const { return seen_; }
    // Whether all blocks up to `epoch` belong to the forks that the node expects.
    [[nodiscard]] bool follows(Epoch epoch) const;

private:
    ChainConfig chain_;
    ChainConfig seen_;
};

}  // namespace holdfast::sim

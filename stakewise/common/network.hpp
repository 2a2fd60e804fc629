// The networks that have StakeWise vaults, with the contracts that the relayer reads.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/chain_spec.hpp"

namespace holdfast::stakewise {

// The oracle configuration `cid` was in force at the end of `block`, so earlier logs are not needed.
struct OraclesCheckpoint {
    std::uint64_t block{0};  // 0: no checkpoint
    std::string cid{};
};

struct Network {
    std::string_view name{};
    std::uint64_t chain_id{0};
    Duration slot_duration{};
    WallTime genesis_time{};
    Root genesis_validators_root{};
    ForkVersion genesis_fork_version{};
    // An exit signed with Capella's version and a past epoch stays valid (EIP-7044).
    ForkVersion exit_fork_version{};
    Epoch exit_epoch{};
    Address deposit_contract{};
    Address keeper{};               // emits ConfigUpdated with the CID of the oracle configuration
    Address ssv{};                  // SSV's contract; zero if there is none
    std::uint64_t ssv_block{0};     // the deployment block of SSV's contract
    std::uint64_t keeper_block{0};  // has a ConfigUpdated event, so no search goes further back
    OraclesCheckpoint checkpoint{};
};

// "mainnet", "hoodi" or "gnosis"; kInvalidArgument for any other name.
[[nodiscard]] Result<const Network*> find_network(std::string_view name);

// The network that beacon nodes follow. Without StakeWise vaults it has no contracts, and its name points into `spec`, which
// must outlive it. kNotFound or kMalformed: a value of `spec` is missing or invalid.
[[nodiscard]] Result<Network> network_of(const ethereum::ChainSpec& spec, const ethereum::Genesis& genesis);

}  // namespace holdfast::stakewise

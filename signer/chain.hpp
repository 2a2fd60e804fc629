// Inputs to a signing root that a request may omit: three fork versions and the preset. They are built in for public networks;
// other networks need --fork-versions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/block_types.hpp"

namespace holdfast::signer {

struct ForkVersions {
    ForkVersion genesis;  // for builder registrations
    ForkVersion capella;  // for voluntary exits
    ForkVersion gloas;    // changes how the root of an aggregate is computed
    friend bool operator==(const ForkVersions&, const ForkVersions&) = default;
};

struct Chain {
    Root genesis_validators_root;
    std::uint64_t slots_per_epoch{32};
    ForkVersions forks;

    [[nodiscard]] Epoch epoch_of(Slot slot) const { return Epoch{slot.value / slots_per_epoch}; }
    // Inferred from the epoch length: 8 slots is minimal, 16 is Gnosis, 32 is mainnet.
    [[nodiscard]] ethereum::BlockPreset preset() const;
};

// Nullopt if no public network has this genesis.
[[nodiscard]] std::optional<ForkVersions> find_fork_versions(const Root& genesis_validators_root);
// Parses "genesis=0x10000038", "capella=0x40000038" and "gloas=0x80000038", in any order. Returns kInvalidArgument if one is
// malformed, missing or repeated.
[[nodiscard]] Result<ForkVersions> parse_fork_versions(const std::vector<std::string>& texts);

}  // namespace holdfast::signer

// Compares the deposit data files beside keystores with the network that the keys are about to be used on.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/signing/key_folder.hpp"

namespace holdfast::cli {

struct DepositNetwork {
    Root genesis_validators_root;
    // Without it, two networks that are not public cannot be told apart.
    std::optional<ForkVersion> genesis_fork_version{};
};

// A warning if some of `keys` have deposit data only for another network; otherwise empty. Reads deposit*.json in `path` and
// beside the keystores of `folder`. Also warns if a file that may hold their deposits is unreadable.
[[nodiscard]] std::string foreign_deposit_warning(const std::string& path, const signing::KeyFolder& folder,
                                                  const std::vector<PublicKey>& keys, const DepositNetwork& network);
// The withdrawal addresses in the same files' deposits for `keys`.
[[nodiscard]] std::set<Address> withdrawal_addresses_of(const std::string& path, const signing::KeyFolder& folder,
                                                        const std::vector<PublicKey>& keys);

}  // namespace holdfast::cli

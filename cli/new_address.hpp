// Checks a fee recipient or withdrawal address that a command is given (shared/ethereum/unsafe_address.hpp).
#pragma once

#include <set>
#include <string>

#include "shared/base/config.hpp"
#include "shared/ethereum/networks.hpp"

namespace holdfast::cli {

// `allowed` must outlive set.parse().
void declare_allow_unsafe_address(OptionSet& set, bool& allowed);

// Refuses an unsafe address, or only prints a warning on a testnet and if it is `allowed`. `what` names the input in both.
[[nodiscard]] Result<void> check_new_addresses(const std::string& what, const std::set<Address>& addresses,
                                               const ethereum::PublicNetwork* network, bool allowed);

}  // namespace holdfast::cli

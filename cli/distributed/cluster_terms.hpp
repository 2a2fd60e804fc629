// A cluster's settings: the options of `create` and `plan`, and how commands show them.
#pragma once

#include <cstdint>
#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "cli/screen.hpp"
#include "distributed/lock/new_lock.hpp"
#include "shared/base/config.hpp"

namespace holdfast::cli {

// An empty or zero field means that the option was not given.
struct ClusterTerms {
    std::string name;
    std::uint64_t threshold{0};
    std::string chain;
    std::string fork_version;
    std::vector<std::string> fee_recipient;  // one for all validators, or one for each
    std::vector<std::string> withdrawal;
    bool allow_unsafe_address{false};
    std::uint64_t gas_limit{0};
    bool compounding{false};
    std::vector<std::string> deposit_amounts;
};

void declare_threshold(OptionSet& set, ClusterTerms& terms);
// Declares all options except --threshold.
void declare_terms(OptionSet& set, ClusterTerms& terms);

// Returns the given threshold, or the default for this number of nodes.
[[nodiscard]] std::uint64_t resolve_threshold(const ClusterTerms& terms, std::uint64_t nodes, bool crashes_only,
                                              Problems& problems);
// Fills in everything except nodes, threshold and addresses. `new_keys`: the keys have no earlier builder registration.
[[nodiscard]] distributed::ClusterPlan parse_cluster_terms(const ClusterTerms& terms, bool new_keys, WallTime now,
                                                           Problems& problems);
// The same for validators that are added to `lock`, whose settings are the defaults.
[[nodiscard]] distributed::ClusterPlan parse_added_terms(ClusterTerms terms, const distributed::ClusterLock& lock, WallTime now,
                                                         Problems& problems);
// Returns `validators` entries.
[[nodiscard]] std::vector<distributed::ValidatorAddresses> parse_validator_addresses(const ClusterTerms& terms,
                                                                                     std::size_t validators,
                                                                                     Problems& problems);
// Applies check_new_addresses() to both addresses of each validator.
[[nodiscard]] Result<void> check_plan_addresses(const distributed::ClusterPlan& plan, bool allow_unsafe);
// Prints the withdrawal addresses, the type of credentials and the fee recipients. Validators count from `first`.
void show_addresses(std::span<const distributed::ValidatorAddresses> validators, std::size_t first, bool compounding,
                    Screen& screen);

// Returns a warning line if one faulty node can cause a slashing or the threshold is below two thirds; otherwise "".
[[nodiscard]] std::string threshold_warning(std::uint64_t threshold, std::uint64_t nodes);
// "hoodi (genesis fork version 0x10000910)"
[[nodiscard]] std::string describe_network(const ForkVersion& fork_version);
// "1 ETH (deposit-data-1eth.json), 32 ETH (deposit-data.json)"
[[nodiscard]] std::string describe_deposits(const distributed::DistributedValidator& validator);
// Prints the values that must be confirmed before a deposit.
void print_cluster_summary(const distributed::ClusterLock& lock, const std::filesystem::path& folder);
// The lock's addresses, with the fee recipients that the overrides in `folder` set.
[[nodiscard]] Result<std::vector<distributed::ValidatorAddresses>> read_addresses(const distributed::ClusterLock& lock,
                                                                                  const std::filesystem::path& folder);

}  // namespace holdfast::cli

// Deposit data files in the format of the staking deposit CLI, which the launchpad accepts.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "distributed/lock/lock.hpp"
#include "shared/base/result.hpp"

namespace holdfast::distributed {

inline constexpr std::string_view kDepositFileHead = "deposit-data";

struct DepositFile {
    std::string name;  // as in Charon: "deposit-data.json" for 32 ETH, otherwise like "deposit-data-1eth.json"
    std::string json;
};

[[nodiscard]] std::string deposit_file_name(Gwei amount);
// Requires at least one deposit. The file is named after the amount of the first.
[[nodiscard]] DepositFile render_deposits(std::span<const SignedDeposit> deposits, const ForkVersion& fork_version);
// Renders deposits[number] of the validators from position `first` on.
[[nodiscard]] DepositFile render_deposits(const ClusterLock& lock, std::size_t number, std::size_t first = 0);

[[nodiscard]] Domain deposit_domain(const ClusterLock& lock);
[[nodiscard]] Root deposit_signing_root(const ClusterLock& lock, const ethereum::DepositMessage& message);
// Whether the credentials are of type 0x01 or 0x02, with the lock's withdrawal address of the validator at `position`.
[[nodiscard]] bool withdraws_as_locked(const ClusterLock& lock, std::size_t position, const Root& credentials);

// Checks that each deposit in `json` is for a validator of the lock and its withdrawal address, with a valid signature and
// correct roots. kMalformed: not a deposit file. kRefused: a deposit does not match and must not be made.
[[nodiscard]] Result<void> check_deposits(const ClusterLock& lock, std::string_view json);

}  // namespace holdfast::distributed

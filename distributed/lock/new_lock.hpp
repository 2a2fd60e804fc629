// The unsigned contents of a new lock, shared by the trusted dealer (dealer.hpp) and the DKG (dkg/).
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "distributed/lock/lock.hpp"
#include "shared/base/random.hpp"
#include "shared/base/result.hpp"
#include "shared/base/time.hpp"

namespace holdfast::distributed {

struct ClusterPlan {
    std::string name;
    std::size_t nodes{0};
    std::size_t threshold{0};  // 1 to `nodes`
    ForkVersion fork_version;
    std::vector<ValidatorAddresses> addresses;  // one for each key
    std::uint64_t gas_limit{kDefaultGasLimit};
    bool compounding{false};             // withdrawal credentials 0x02
    std::uint64_t registration_time{0};  // timestamp of the builder registrations, in Unix seconds
    WallTime now;
    std::vector<std::uint64_t> deposit_ether{};  // passes check_deposit_amounts(); empty: 1 and 32
    friend bool operator==(const ClusterPlan&, const ClusterPlan&) = default;
};

inline constexpr const char* kZeroWithdrawal = "the zero address has no owner, so the stake could never be withdrawn";
inline constexpr const char* kZeroFeeRecipient = "the zero address has no owner, so the fees would be lost";

// MIN_ACTIVATION_BALANCE and MAX_EFFECTIVE_BALANCE_ELECTRA of the consensus specification.
inline constexpr std::uint64_t kActivationEther = 32;
inline constexpr std::uint64_t kCompoundingEtherMax = 2048;
// The partial signatures of this many deposits for 1,000 validators fit into one DKG message.
inline constexpr std::size_t kDepositAmountsMax = 128;

// Charon's rules, which it also applies when it loads a lock: each amount is from 1 to 32 ETH (2,048 with `compounding`), and
// their sum is at least 32. An amount may repeat. An empty list is valid. kInvalidArgument otherwise.
[[nodiscard]] Result<void> check_deposit_amounts(std::span<const std::uint64_t> ether, bool compounding);

// The gas limit for further validators of a cluster.
[[nodiscard]] std::uint64_t gas_limit_of(const ClusterLock& lock);

// 0x01 (0x02 with `compounding`), eleven zero bytes and the address.
[[nodiscard]] Root withdrawal_credentials(const Address& withdrawal, bool compounding);

// A version 4 UUID (RFC 9562), in upper case like Charon's.
[[nodiscard]] std::string make_uuid(Random& random);

// Creates a version 1.10 definition. `records`: the nodes' ENRs, in order.
[[nodiscard]] ClusterDefinition make_definition(const ClusterPlan& plan, std::string uuid,
                                                std::span<const std::string> records);
// Sets config_hash, then definition_hash, which covers it.
void set_hashes(ClusterDefinition& definition);

// The validator's builder registration and one deposit per distinct amount, ascending; no signatures or shares yet.
[[nodiscard]] DistributedValidator make_validator(const ClusterPlan& plan, const PublicKey& key,
                                                  const ValidatorAddresses& addresses);
// The signing roots of the registration and of each deposit. put_signatures() expects the same order.
[[nodiscard]] std::vector<Root> signing_roots(const DistributedValidator& validator, const ForkVersion& fork_version);
void put_signatures(std::span<const Signature> signatures, DistributedValidator& validator);

}  // namespace holdfast::distributed

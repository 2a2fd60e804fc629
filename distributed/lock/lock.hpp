// The cluster lock: the validators of a DV cluster, each node's public shares and the operators' signatures. The file is
// Obol's cluster-lock.json, definition versions 1.0 to 1.11 (ObolNetwork/charon, cluster/). lock_check.hpp validates it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "distributed/cryptography/threshold.hpp"
#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/secp256k1.hpp"
#include "shared/ethereum/validator_messages.hpp"

namespace holdfast::distributed {

inline constexpr const char* kLockFile = "cluster-lock.json";
inline constexpr std::size_t kLockBytesMax = 256U << 20U;
inline constexpr std::size_t kOperatorsMax = 256;
inline constexpr std::size_t kValidatorsMax = 65536;
inline constexpr std::uint64_t kDefaultGasLimit = 60'000'000;
// The first version with builder registrations and node signatures.
inline constexpr std::uint64_t kVersionWithRegistrations = 7;
inline constexpr std::uint64_t kGweiPerEther = 1'000'000'000;

// Account signatures, 65 bytes each: one, or from version 1.11 on several by a contract's owners. Empty if a single
// operator created the cluster.
using AccountSignatures = std::vector<ethereum::Secp256k1Signature>;

struct ClusterOperator {
    std::optional<Address> address;  // absent if a single operator created the cluster
    std::string enr;                 // see enr.hpp
    AccountSignatures config_signature;
    AccountSignatures enr_signature;
    friend bool operator==(const ClusterOperator&, const ClusterOperator&) = default;
};

struct ClusterCreator {
    std::optional<Address> address;
    AccountSignatures config_signature;
    friend bool operator==(const ClusterCreator&, const ClusterCreator&) = default;
};

struct ValidatorAddresses {
    Address fee_recipient;
    Address withdrawal;
    friend bool operator==(const ValidatorAddresses&, const ValidatorAddresses&) = default;
};

// The parameters that are fixed before the keys exist.
struct ClusterDefinition {
    std::string name;
    ClusterCreator creator;
    std::vector<ClusterOperator> operators;
    std::string uuid;
    std::uint64_t version{10};  // the x in v1.x.0
    std::string timestamp;      // RFC 3339
    std::uint64_t num_validators{0};
    std::uint64_t threshold{0};
    std::vector<ValidatorAddresses> validators;
    std::string dkg_algorithm;
    ForkVersion fork_version;           // genesis fork version; identifies the network
    std::vector<Gwei> deposit_amounts;  // from 1.8 on
    std::string consensus_protocol;     // from 1.9 on
    std::uint64_t target_gas_limit{0};  // from 1.10 on
    bool compounding{false};            // from 1.10 on
    Root config_hash;
    Root definition_hash;
    // Up to 1.4: the fee recipient, the withdrawal address and each operator's address as written, which the hashes depend on.
    std::vector<std::string> address_texts{};
    friend bool operator==(const ClusterDefinition&, const ClusterDefinition&) = default;
};

struct SignedDeposit {
    ethereum::DepositMessage message;
    Signature signature;
    friend bool operator==(const SignedDeposit&, const SignedDeposit&) = default;
};

struct SignedRegistration {
    ethereum::ValidatorRegistration message;
    Signature signature;
    friend bool operator==(const SignedRegistration&, const SignedRegistration&) = default;
};

struct DistributedValidator {
    PublicKey key;                         // the validator's public key
    std::vector<PublicKey> public_shares;  // operators[i] holds the share with the index i + 1
    SignedRegistration registration;       // before 1.7 it has only the fee recipient and a default gas limit, and no signature
    std::vector<SignedDeposit> deposits;
    friend bool operator==(const DistributedValidator&, const DistributedValidator&) = default;

    // The public shares with their indices, for threshold.hpp.
    [[nodiscard]] std::vector<ethereum::PublicKeyShare> indexed_shares() const;
};

struct ClusterLock {
    ClusterDefinition definition;
    std::vector<DistributedValidator> validators;
    Signature signature_aggregate;
    Root lock_hash;
    std::vector<ethereum::Secp256k1Signature> node_signatures;  // from 1.7 on
    std::string source{};  // before 1.8: the file's text, since only later versions are rendered
    friend bool operator==(const ClusterLock&, const ClusterLock&) = default;
};

// What identifies the cluster in peer messages and certificates: the hash of its first lock. Adding validators keeps it, so
// that nodes can change to the new lock one at a time. Such a lock has the id as its `uuid`, in 64 hexadecimal digits.
[[nodiscard]] Root cluster_id(const ClusterLock& lock);

// The validator and the node that a share belongs to.
struct ShareOwner {
    std::size_t validator{0};  // index into ClusterLock::validators
    std::size_t node{0};       // index into ClusterDefinition::operators; the share's index is node + 1
};
[[nodiscard]] std::unordered_map<PublicKey, ShareOwner> share_owners(const ClusterLock& lock);

// Checks the syntax only. kMalformed names the line and the field.
[[nodiscard]] Result<ClusterLock> parse_lock(std::string_view json);
// Reads and parses a lock file. Errors name the file.
[[nodiscard]] Result<ClusterLock> read_lock(const std::string& path);
// Renders the lock in Charon's layout.
[[nodiscard]] std::string render_lock(const ClusterLock& lock);

}  // namespace holdfast::distributed

// The files that the operators of a DV cluster exchange to sign exits, builder registrations and deposits. Pure.
// docs/integrate/distributed-operations.md describes the formats. Parsers check only the form; kMalformed names the field.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "distributed/lock/lock.hpp"
#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/validator_messages.hpp"

namespace holdfast::distributed {

inline constexpr std::size_t kOperationFileBytesMax = std::size_t{64} << 20U;

// Includes the domain, so that partial exits can be verified without a beacon node.
struct ExitMessage {
    PublicKey pubkey;  // the validator's
    ethereum::VoluntaryExit exit;
    Domain domain;
    friend bool operator==(const ExitMessage&, const ExitMessage&) = default;
};

template <class Message>
struct SignedMessage {
    Message message;
    Signature signature;
};

// The partial signatures of one node.
template <class Message>
struct PartialFile {
    Root lock_hash;
    std::uint64_t node{0};  // index into ClusterDefinition::operators
    std::vector<SignedMessage<Message>> parts;
};
using PartialExits = PartialFile<ExitMessage>;
using PartialDeposits = PartialFile<ethereum::DepositMessage>;
using PartialRegistrations = PartialFile<ethereum::ValidatorRegistration>;

[[nodiscard]] Result<PartialExits> parse_partial_exits(std::string_view json);
[[nodiscard]] std::string render_partial_exits(const PartialExits& file);
[[nodiscard]] Result<PartialDeposits> parse_partial_deposits(std::string_view json);
[[nodiscard]] std::string render_partial_deposits(const PartialDeposits& file);
[[nodiscard]] Result<PartialRegistrations> parse_partial_registrations(std::string_view json);
[[nodiscard]] std::string render_partial_registrations(const PartialRegistrations& file);

// Charon's builder_registrations_overrides.json (ObolNetwork/charon e628470, app/builderregistration.go).
[[nodiscard]] Result<std::vector<SignedRegistration>> parse_overrides(std::string_view json);
[[nodiscard]] std::string render_overrides(const std::vector<SignedRegistration>& registrations);

}  // namespace holdfast::distributed

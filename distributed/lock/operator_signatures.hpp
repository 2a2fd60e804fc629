// EIP-712 signatures of the cluster definition by the accounts of the operators and the creator. The domain is Obol's,
// version 1, with the chain id.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "distributed/lock/lock.hpp"
#include "shared/base/result.hpp"
#include "shared/base/types.hpp"

namespace holdfast::distributed {

enum class OperatorStatement : std::uint8_t {
    kOperatorToConfig,            // an operator signs the config hash
    kCreatorToConfig,             // the creator signs the config hash
    kOperatorToConfigOfVersion3,  // an operator signs the config hash in version 1.3
    kOperatorToRecord,            // an operator signs the node's ENR
};

// `value`: the hash in hexadecimal with 0x, or the ENR.
[[nodiscard]] Root statement_digest(OperatorStatement statement, const std::string& value, std::uint64_t chain_id);

// An account signature that cannot be verified offline.
struct UnverifiedSignature {
    std::string field;   // "operators[2].enr_signature"
    std::string reason;  // names the account
};

// Checks that the creator and all operators signed, or no operator if one person created the cluster; kRefused otherwise.
// Returns the signatures that the account's own key did not make. Only the chain can tell whether the account is a contract,
// such as a Safe, that accepts them (ERC-1271). Running the cluster does not depend on them: all shares have signed the lock.
[[nodiscard]] Result<std::vector<UnverifiedSignature>> check_operator_signatures(const ClusterDefinition& definition);

}  // namespace holdfast::distributed

// Encodes signing requests in the JSON of remote-signing-api 1.4.0. Requires Web3Signer 25.11 or later, or 26.9 or later for
// Gloas messages. Pure.
#pragma once

#include <string>

#include "shared/base/result.hpp"
#include "shared/ethereum/chain_spec.hpp"
#include "shared/ethereum/type_table.hpp"
#include "shared/signing/approval.hpp"
#include "shared/signing/message.hpp"

namespace holdfast::signing {

// The current configuration of the chain being signed for.
struct SignedChain {
    ethereum::ChainSpec spec;
    ethereum::Genesis genesis;
    ethereum::TypeTablePtr types;
};

// The body of POST /api/v1/eth2/sign/{pubkey}, which is the same for every key. It includes the signing root, which the signer
// checks, and the fork of the message's domain (Capella for exits, EIP-7044). Returns kMalformed if the object does not match
// its kind, and kInvalidArgument if its domain does not belong to this chain.
[[nodiscard]] Result<std::string> signing_request(const SignedChain& chain, const Message& message);
[[nodiscard]] Result<std::string> signing_request(const SignedChain& chain, const SlashableObject& object);

}  // namespace holdfast::signing

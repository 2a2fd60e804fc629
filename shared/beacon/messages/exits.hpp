// Voluntary exits and the pending operations that affect them, with their JSON. Pure. Paths and fields: ethereum/beacon-APIs.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/containers.hpp"

namespace holdfast::beacon {

struct Consolidation {
    ValidatorIndex source;  // exits, and its balance moves to `target`
    ValidatorIndex target;
};

struct Leaving {
    std::vector<ValidatorIndex> waiting;        // voluntary exit waiting for inclusion in a block
    std::vector<ValidatorIndex> withdrawing;    // pending partial withdrawal, which blocks an exit
    std::vector<Consolidation> consolidations;  // pending
};

// GET /eth/v1/beacon/pool/voluntary_exits
[[nodiscard]] Result<std::vector<ValidatorIndex>> decode_waiting_exits(std::string_view body);
// GET /eth/v1/beacon/states/head/pending_partial_withdrawals
[[nodiscard]] Result<std::vector<ValidatorIndex>> decode_withdrawals(std::string_view body);
// GET /eth/v1/beacon/states/head/pending_consolidations
[[nodiscard]] Result<std::vector<Consolidation>> decode_consolidations(std::string_view body);

// Decodes a file with one signed exit, as common tools write it, or a list of them. kMalformed describes the error.
[[nodiscard]] Result<std::vector<ethereum::SignedVoluntaryExit>> decode_exits(std::string_view text);

// The body of POST /eth/v1/beacon/pool/voluntary_exits.
[[nodiscard]] std::string encode_exit(const ethereum::SignedVoluntaryExit& exit);

}  // namespace holdfast::beacon

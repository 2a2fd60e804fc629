// Converts between the registry and the JSON of the sidecars' API. Pure.
#pragma once

#include <json/value.h>

#include <optional>
#include <string>
#include <vector>

#include "stakewise/relayer/body.hpp"
#include "stakewise/relayer/node_names.hpp"
#include "stakewise/relayer/registry.hpp"

namespace holdfast::relayer {

// The bodies of GET /validators and, for first-generation sidecars, of GET /exits.
[[nodiscard]] Json::Value validators_value(const Registry& registry);
[[nodiscard]] Json::Value exits_value(const Registry& registry);
// Whether any listed validator is not signed yet.
[[nodiscard]] bool has_something_to_sign(const Registry& registry, bool exits_only);

// {"public_keys": [..], "encrypted_exit_signatures": [..]}
[[nodiscard]] Json::Value oracle_shares_value(const OracleShares& shares);

// Why a requested validator is not ready: "validator 0x1234..cdef has 2 of 3 partial signatures; missing from home: node 3, 4".
[[nodiscard]] std::string missing_text(const Validator& validator, bool has_oracles, const NodeNames& names);

// One element of `shares` in a sidecar's request.
struct SubmittedShare {
    PublicKey key;
    std::optional<Signature> exit;
    std::optional<Signature> deposit;
    std::vector<ethereum::PublicKeyShare> claimed;  // optional: all nodes' public key shares, by index
};
// Errors are recorded in `body`.
[[nodiscard]] std::vector<SubmittedShare> read_shares(Body& body, bool exits_only);

// One element of `exits`: an exit for one of the next indexes.
struct AheadExit {
    PublicKey key;
    ValidatorIndex index;
    Signature exit;
};
// Empty if there are none.
[[nodiscard]] std::vector<AheadExit> read_ahead(Body& body);

}  // namespace holdfast::relayer

// Signs the non-slashable objects that precede a proposal, each with one key.
#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>

#include "shared/base/task.hpp"
#include "shared/ethereum/ssz.hpp"
#include "shared/signing/door.hpp"

namespace holdfast::duties {

template <class T>
signing::Message message_of(signing::MessageKind kind, const T& object, const Domain& domain) {
    signing::Message message;
    message.kind = kind;
    message.object_root = ethereum::ssz::hash_tree_root(object);
    message.domain = domain;
    message.object = ethereum::ssz::serialize(object);
    return message;
}

// Empty if signing fails. Logs the reason as a warning, or at debug level if the caller will retry (`again`).
Task<std::optional<Signature>> sign_ahead(signing::SigningDoor& signer, signing::Message message, PublicKey key,
                                          bool again = false);

// A value that changes when validators are added or removed, independent of the map's order.
[[nodiscard]] std::uint64_t validator_set_digest(const std::unordered_map<PublicKey, ValidatorIndex>& validators);

}  // namespace holdfast::duties

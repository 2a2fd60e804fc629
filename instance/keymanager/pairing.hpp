// Decides whom an instance exchanges keystores with. A certificate alone is not enough, because its key is also in the cluster
// folder and in backups of it. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "shared/signing/keymanager/key_registry.hpp"

namespace holdfast::keymanager {

// The other side of a key sync exchange, as its message describes it.
struct Contact {
    std::string name{};
    std::string key{};       // its public pairing key
    bool has_token{false};   // both sides have the Keymanager token, which already gives access to the keys
    bool has_secret{false};  // it has proved that it has our pairing secret
};

struct PairingFacts {
    std::string approved{};                   // by the operator; may be empty
    bool secret_is_for_first_pairing{false};  // --first-pairing-secret-file
};

enum class Admission : std::uint8_t {
    kPaired,  // its key is recorded
    kPair,    // record its key
    kRefuse,
};

[[nodiscard]] Admission admit(const PairingRecord& pairing, const Contact& contact, const PairingFacts& facts);

}  // namespace holdfast::keymanager

// The secret that the operator gives both instances, so that a rebuilt machine pairs without a manual step. It is never sent:
// an instance proves that it has it, for its own name and pairing key only. Pure.
#pragma once

#include <string>
#include <string_view>

#include "instance/keymanager/pairing.hpp"

namespace holdfast::keymanager {

struct PairingSecret {
    std::string text{};             // empty: none
    bool for_first_pairing{false};  // it stops counting once this instance has paired
};

// HMAC-SHA256, in hexadecimal. Empty without a secret.
[[nodiscard]] std::string pairing_proof(std::string_view secret, const Contact& sender);
// False without a secret.
[[nodiscard]] bool is_valid_pairing_proof(std::string_view secret, const Contact& sender, std::string_view proof);

}  // namespace holdfast::keymanager

#include "instance/keymanager/pairing.hpp"

#include <algorithm>

namespace holdfast::keymanager {

Admission admit(const PairingRecord& pairing, const Contact& contact, const PairingFacts& facts) {
    const auto has_this_key = [&contact](const auto& partner) { return partner.second == contact.key; };
    if (std::ranges::any_of(pairing.keys, has_this_key)) return Admission::kPaired;
    const bool has_valid_secret = contact.has_secret && (!facts.secret_is_for_first_pairing || pairing.keys.empty());
    return contact.has_token || has_valid_secret || contact.key == facts.approved ? Admission::kPair : Admission::kRefuse;
}

}  // namespace holdfast::keymanager

#include "instance/keymanager/pairing.hpp"

#include <algorithm>

namespace holdfast::keymanager {

Admission admit(const KeyRegistry& registry, const Contact& contact, const PairingFacts& facts) {
    const PairingRecord& pairing = registry.pairing();
    const auto has_this_key = [&contact](const auto& partner) { return partner.second == contact.key; };
    if (std::ranges::any_of(pairing.keys, has_this_key)) return Admission::kPaired;
    if (contact.has_token || contact.has_secret || contact.key == facts.approved) return Admission::kPair;
    // With a secret, and from the first pairing on, nobody is trusted on first use.
    if (facts.uses_secret || !pairing.keys.empty()) return Admission::kRefuse;
    // The registries of releases without pairing name only their partners.
    const bool synced_before = registry.partners().contains(contact.name) && !facts.retired.contains(contact.name);
    if (contact.is_configured || synced_before) return Admission::kPair;
    return registry.partners().empty() && facts.now < pairing.open_until ? Admission::kPair : Admission::kRefuse;
}

}  // namespace holdfast::keymanager

#include "instance/keymanager/pairing.hpp"

#include <algorithm>

namespace holdfast::keymanager {

Admission admit(const KeyRegistry& registry, const Contact& contact, const PairingFacts& facts) {
    const PairingRecord& pairing = registry.pairing();
    const bool is_older = contact.key.empty();
    const Admission accept = is_older ? Admission::kUnencrypted : Admission::kPair;
    const auto has_this_key = [&contact](const auto& partner) { return partner.second == contact.key; };
    if (!is_older && std::ranges::any_of(pairing.keys, has_this_key)) return Admission::kPaired;
    if (contact.has_token || (!is_older && contact.key == facts.approved)) return accept;
    // From the first pairing on, nobody else is trusted on first use, and nobody can pose as an older version.
    if (!pairing.keys.empty()) return Admission::kRefuse;
    const bool synced_before = registry.partners().contains(contact.name) && !facts.retired.contains(contact.name);
    if (contact.is_configured || synced_before) return accept;
    if (!registry.partners().empty() || facts.now >= pairing.open_until) return Admission::kRefuse;
    // Only an upgrade is a reason to send keystores unencrypted, and then the instances have synchronised before.
    const auto is_local = [&registry](const PublicKey& key) { return !registry.find(key)->remote; };
    return is_older && std::ranges::any_of(registry.in_state(KeyState::kUsed), is_local) ? Admission::kRefuse : accept;
}

}  // namespace holdfast::keymanager

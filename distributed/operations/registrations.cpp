#include "distributed/operations/registrations.hpp"

#include "shared/ethereum/address.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::distributed {

using ethereum::ValidatorRegistration;

Domain registration_domain(const ClusterLock& lock) {
    return ethereum::compute_domain(ethereum::kDomainApplicationBuilder, lock.definition.fork_version, Root{});
}

Root registration_signing_root(const ClusterLock& lock, const ValidatorRegistration& message) {
    return ethereum::compute_signing_root(ethereum::ssz::hash_tree_root(message), registration_domain(lock));
}

std::string describe_registration(const ValidatorRegistration& message) {
    return "fee recipient " + ethereum::checksummed(message.fee_recipient) + ", gas limit " +
           std::to_string(message.gas_limit) + ", timestamp " + std::to_string(message.timestamp);
}

Registrations::Registrations(const ClusterLock& lock) : lock_{&lock} {
    for (const DistributedValidator& validator : lock.validators)
        entries_.emplace(validator.key, Entry{validator.registration});
}

Result<void> Registrations::merge(const std::vector<SignedRegistration>& registrations) {
    for (const SignedRegistration& one : registrations) {
        const SignedRegistration* current = find(one.message.pubkey);
        if (current == nullptr || *current == one) continue;
        if (!ethereum::bls_verify(one.message.pubkey, registration_signing_root(*lock_, one.message), one.signature)) {
            return failure(ErrorCode::kRefused, "invalid signature for validator " + to_short_hex(one.message.pubkey) +
                                                    ": the registration was edited, or is for another network");
        }
    }
    for (const SignedRegistration& one : registrations) {
        const auto entry = entries_.find(one.message.pubkey);
        if (entry == entries_.end() || one.message.timestamp <= entry->second.registration.message.timestamp) continue;
        entry->second = {one, true};
    }
    return success();
}

const SignedRegistration* Registrations::find(const PublicKey& validator) const {
    const auto entry = entries_.find(validator);
    return entry == entries_.end() ? nullptr : &entry->second.registration;
}

std::vector<SignedRegistration> Registrations::overrides() const {
    std::vector<SignedRegistration> all;
    for (const auto& [key, entry] : entries_) {
        if (entry.overridden) all.push_back(entry.registration);
    }
    return all;
}

bool Registrations::is_overridden(const PublicKey& validator) const {
    const auto entry = entries_.find(validator);
    return entry != entries_.end() && entry->second.overridden;
}

std::string Registrations::mismatch(const std::vector<SignedRegistration>& file) const {
    std::map<PublicKey, ValidatorRegistration> newest;
    for (const SignedRegistration& one : file) {
        const PublicKey& key = one.message.pubkey;
        if (!entries_.contains(key)) return "validator " + to_short_hex(key) + " is not in this cluster";
        ValidatorRegistration& known = newest.try_emplace(key, one.message).first->second;
        if (one.message.timestamp > known.timestamp) known = one.message;
    }
    for (const auto& [key, entry] : entries_) {
        const ValidatorRegistration& used = entry.registration.message;
        const auto found = newest.find(key);
        if (found == newest.end()) {
            if (entry.overridden) return "the override for validator " + to_short_hex(key) + " is missing";
        } else if (found->second.fee_recipient != used.fee_recipient || found->second.gas_limit != used.gas_limit) {
            return "the registration of validator " + to_short_hex(key) + " has timestamp " +
                   std::to_string(found->second.timestamp) + " and is not newer than the one in use (" +
                   describe_registration(used) + ")";
        }
    }
    return {};
}

}  // namespace holdfast::distributed

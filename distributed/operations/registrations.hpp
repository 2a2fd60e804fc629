// The builder registrations in force in a DV cluster, which set each validator's fee recipient and gas limit. As in Charon, a
// registration signed by the validator's key overrides the lock's if its timestamp is strictly newer. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "distributed/lock/lock.hpp"
#include "shared/base/result.hpp"

namespace holdfast::distributed {

[[nodiscard]] Domain registration_domain(const ClusterLock& lock);
[[nodiscard]] Root registration_signing_root(const ClusterLock& lock, const ethereum::ValidatorRegistration& message);
// "fee recipient 0x.., gas limit 60000000, timestamp 1742213400"
[[nodiscard]] std::string describe_registration(const ethereum::ValidatorRegistration& message);

class Registrations {
public:
    // `lock` is verified, and must outlive the object.
    explicit Registrations(const ClusterLock& lock);

    // Adopts the newer registrations, and ignores those of other validators. If a signature is invalid, fails with kRefused and
    // adopts none. Takes a few milliseconds for each registration that is not already in force.
    Result<void> merge(const std::vector<SignedRegistration>& registrations);

    // Null for a key that is not a validator of the cluster.
    [[nodiscard]] const SignedRegistration* find(const PublicKey& validator) const;
    // The registrations that override the lock's, sorted by validator key.
    [[nodiscard]] std::vector<SignedRegistration> overrides() const;
    [[nodiscard]] bool is_overridden(const PublicKey& validator) const;
    // Why an overrides file with this content does not describe what is in force; empty if it does. Call it after merge().
    [[nodiscard]] std::string mismatch(const std::vector<SignedRegistration>& file) const;

private:
    struct Entry {
        SignedRegistration registration;
        bool overridden{false};
    };

    const ClusterLock* lock_;
    std::map<PublicKey, Entry> entries_;
};

}  // namespace holdfast::distributed

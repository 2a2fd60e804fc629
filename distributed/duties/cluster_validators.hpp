// Converts a DV cluster's builder registrations for the validator registry.
#pragma once

#include <cstddef>
#include <vector>

#include "distributed/operations/registrations.hpp"
#include "shared/duties/registry/validator_registry.hpp"

namespace holdfast::distributed {

// `registrations` are those of `lock`, which has a share of each validator for `node`.
[[nodiscard]] inline std::vector<duties::ClusterValidator> cluster_validators(const ClusterLock& lock, std::size_t node,
                                                                              const Registrations& registrations) {
    std::vector<duties::ClusterValidator> all;
    for (const DistributedValidator& validator : lock.validators) {
        const SignedRegistration& used = *registrations.find(validator.key);
        all.push_back(
            {validator.public_shares.at(node), {used.message, used.signature}, registrations.is_overridden(validator.key)});
    }
    return all;
}

}  // namespace holdfast::distributed

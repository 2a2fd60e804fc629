// Maps between validator keys and this node's public key shares. Immutable.
#pragma once

#include <cstddef>
#include <optional>
#include <unordered_map>
#include <vector>

#include "distributed/lock/lock.hpp"
#include "shared/base/types.hpp"

namespace holdfast::distributed {

class ShareKeys {
public:
    // `node`: index into ClusterDefinition::operators.
    ShareKeys(const ClusterLock& lock, std::size_t node) {
        for (std::size_t i = 0; i < lock.validators.size(); ++i) {
            const PublicKey& group_key = lock.validators[i].key;
            const PublicKey& share = lock.validators[i].public_shares.at(node);
            indices_.emplace(group_key, i);
            group_keys_.emplace(share, group_key);
            shares_.push_back(share);
            keys_.push_back(group_key);
        }
    }

    // The index into ClusterLock::validators, or nullopt for any other key.
    [[nodiscard]] std::optional<std::size_t> index_of(const PublicKey& group_key) const {
        const auto found = indices_.find(group_key);
        return found == indices_.end() ? std::nullopt : std::optional{found->second};
    }
    [[nodiscard]] const PublicKey& key_at(std::size_t index) const { return keys_.at(index); }
    // A key that is not the cluster's maps to itself, in both directions. No signer or protector knows it.
    [[nodiscard]] PublicKey share_of(const PublicKey& group_key) const {
        const auto found = indices_.find(group_key);
        return found == indices_.end() ? group_key : shares_[found->second];
    }
    [[nodiscard]] PublicKey validator_key_of(const PublicKey& share) const {
        const auto found = group_keys_.find(share);
        return found == group_keys_.end() ? share : found->second;
    }
    [[nodiscard]] std::vector<PublicKey> shares_of(std::vector<PublicKey> group_keys) const {
        for (PublicKey& key : group_keys) key = share_of(key);
        return group_keys;
    }
    [[nodiscard]] std::vector<PublicKey> validator_keys_of(std::vector<PublicKey> shares) const {
        for (PublicKey& key : shares) key = validator_key_of(key);
        return shares;
    }

private:
    std::unordered_map<PublicKey, std::size_t> indices_;   // by validator
    std::unordered_map<PublicKey, PublicKey> group_keys_;  // by share
    std::vector<PublicKey> keys_;                          // in the order of ClusterLock::validators
    std::vector<PublicKey> shares_;
};

}  // namespace holdfast::distributed

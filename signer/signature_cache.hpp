// Caches signatures that clients request repeatedly; BLS signatures are deterministic. An entry lives for the epoch in which it
// was created and the next one. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <unordered_map>

#include "shared/base/types.hpp"

namespace holdfast::signer {

class SignatureCache {
public:
    // `capacity` is the maximum number of entries per epoch.
    explicit SignatureCache(std::size_t capacity) : capacity_{capacity} {}

    [[nodiscard]] std::optional<Signature> find(const PublicKey& key, const Root& signing_root) const;
    void insert(const PublicKey& key, const Root& signing_root, const Signature& signature, Epoch now);

private:
    struct CacheKey {
        PublicKey key;
        Root signing_root;
        friend bool operator==(const CacheKey&, const CacheKey&) = default;
    };
    struct CacheKeyHash {
        std::size_t operator()(const CacheKey& place) const noexcept {
            return std::hash<PublicKey>{}(place.key) ^ std::hash<Root>{}(place.signing_root);
        }
    };
    using Signatures = std::unordered_map<CacheKey, Signature, CacheKeyHash>;

    std::size_t capacity_;
    Epoch epoch_;
    Signatures current_;
    Signatures previous_;
};

}  // namespace holdfast::signer

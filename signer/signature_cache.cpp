#include "signer/signature_cache.hpp"

#include <utility>

namespace holdfast::signer {

std::optional<Signature> SignatureCache::find(const PublicKey& key, const Root& signing_root) const {
    for (const Signatures* all : {&current_, &previous_}) {
        const auto found = all->find({key, signing_root});
        if (found != all->end()) return found->second;
    }
    return std::nullopt;
}

void SignatureCache::insert(const PublicKey& key, const Root& signing_root, const Signature& signature, Epoch now) {
    if (now > epoch_) {
        previous_ = now == epoch_ + 1 ? std::exchange(current_, {}) : Signatures{};
        current_.clear();
        epoch_ = now;
    }
    if (current_.size() < capacity_) current_.emplace(CacheKey{key, signing_root}, signature);
}

}  // namespace holdfast::signer

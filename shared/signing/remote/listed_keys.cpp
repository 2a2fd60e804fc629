#include "shared/signing/remote/listed_keys.hpp"

#include <utility>

namespace holdfast::signing {

bool ListedKeys::apply(const std::vector<PublicKey>& listed) {
    if (listed.empty()) return false;
    const std::set<PublicKey> now{listed.begin(), listed.end()};
    const std::set<PublicKey> missed_before = std::exchange(missed_, {});
    std::set<PublicKey> keys = now;
    for (const PublicKey& key : keys_) {
        if (now.contains(key) || missed_before.contains(key)) continue;
        missed_.insert(key);
        keys.insert(key);
    }
    const bool changed = keys != keys_;
    keys_ = std::move(keys);
    absent_ = missed_;
    return changed;
}

bool ListedKeys::refresh(const std::vector<PublicKey>& listed) {
    if (listed.empty()) return false;
    const std::size_t before = keys_.size();
    absent_ = keys_;
    for (const PublicKey& key : listed) {
        keys_.insert(key);
        absent_.erase(key);
        missed_.erase(key);
    }
    return keys_.size() != before;
}

}  // namespace holdfast::signing

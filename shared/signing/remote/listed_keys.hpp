// How much of a signer's lists of keys is believed. Signers have been seen that named no keys, or some, while they loaded them:
// a key that joins is believed at once, one that is missing only when a second list in a row lacks it, and a list without any
// key never. Pure.
#pragma once

#include <set>
#include <vector>

#include "shared/base/types.hpp"

namespace holdfast::signing {

class ListedKeys {
public:
    // The next list. True if keys() has changed.
    bool apply(const std::vector<PublicKey>& listed);
    // A list that was requested out of turn. It adds keys and updates offers(), but never removes a key.
    bool refresh(const std::vector<PublicKey>& listed);

    // Whether the latest list has the key.
    [[nodiscard]] bool offers(const PublicKey& key) const { return keys_.contains(key) && !absent_.contains(key); }
    [[nodiscard]] const std::set<PublicKey>& keys() const { return keys_; }
    // A list with keys has come.
    [[nodiscard]] bool known() const { return !keys_.empty(); }

private:
    std::set<PublicKey> keys_;
    std::set<PublicKey> missed_;  // in the last list given to apply()
    std::set<PublicKey> absent_;  // from the last list of either kind
};

}  // namespace holdfast::signing

// For validators without a cluster lock, the nodes report the public key shares. A set is accepted once a threshold of nodes
// has signed with its shares. A Byzantine node can invent a set that matches the validator's key, but cannot sign for a
// threshold of it. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "distributed/cryptography/threshold.hpp"
#include "stakewise/relayer/store.hpp"

namespace holdfast::relayer {

// Sorted by share index, without duplicates.
using ShareSet = std::vector<ethereum::PublicKeyShare>;

class Claims {
public:
    // Whether a node has already reported this set, which means that it was verified against the key.
    [[nodiscard]] bool has(const PublicKey& key, const ShareSet& set) const;
    // Records that `node` signed with its share of this set. Its signatures are held until the set is accepted.
    void add(const PublicKey& key, const ShareSet& set, std::uint64_t node, std::vector<StoredShare> signatures);

    struct Agreed {
        ShareSet set;
        std::vector<StoredShare> signatures;
        std::vector<std::uint64_t> others;  // nodes that reported a different set
    };
    // Returns the set that `threshold` nodes have reported, if any, and then discards all claims for the key.
    std::optional<Agreed> settle(const PublicKey& key, std::size_t threshold);

private:
    struct Claim {
        ShareSet set;
        std::map<std::uint64_t, std::vector<StoredShare>> nodes;
    };
    std::map<PublicKey, std::vector<Claim>> claims_;
};

// Finds the partial signatures of one message that combine to the validator's signature, without knowing the public shares.
// Empty if no `threshold` of them do. `all` may contain several from one node. Blocks for about a millisecond per subset, and
// tries at most a few hundred.
[[nodiscard]] std::vector<ethereum::SignatureShare> find_valid(const PublicKey& key, const Root& signing_root,
                                                               std::size_t threshold,
                                                               const std::vector<ethereum::SignatureShare>& all);

}  // namespace holdfast::relayer

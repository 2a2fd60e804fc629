// Threshold aggregation. Partial signatures are combined unverified, and the group signatures are verified in one batch. Only
// if that fails are the partial signatures verified one by one, to find the invalid ones. Takes about 0.2 ms per signature and
// per message, so call it on a worker thread. Thread-safe.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "distributed/cryptography/threshold.hpp"
#include "distributed/lock/lock.hpp"
#include "shared/base/random.hpp"
#include "shared/base/result.hpp"
#include "shared/ethereum/bls.hpp"

namespace holdfast::distributed {

// One validator's partial signatures of a message. Those beyond the threshold replace invalid ones.
struct Gathered {
    Root message;              // the signing root
    std::size_t validator{0};  // index into ClusterLock::validators
    std::vector<ethereum::SignatureShare> shares;
};
struct GroupSignature {
    Root message;
    std::size_t validator{0};
    Signature signature;
};
struct InvalidShare {
    Root message;
    std::size_t validator{0};
    std::size_t node{0};
};
struct Aggregated {
    std::vector<GroupSignature> group_signatures;  // each verified with the validator's key
    std::vector<InvalidShare> invalid;             // invalid partial signatures; unused ones are not checked
};

class ThresholdAggregator {
public:
    // kMalformed if a key of the lock is invalid.
    [[nodiscard]] static Result<ThresholdAggregator> create(const ClusterLock& lock);

    // Entries of one message must be adjacent. `random` must be cryptographically secure.
    [[nodiscard]] Aggregated combine(std::span<const Gathered> gathered, Random& random) const;

private:
    std::size_t threshold_{0};
    std::vector<ethereum::DecodedPublicKey> keys_;
    std::vector<std::vector<PublicKey>> shares_;

    [[nodiscard]] std::vector<ethereum::SignatureShare> valid_shares(const ethereum::HashedMessage& message,
                                                                     const Gathered& gathered,
                                                                     std::vector<InvalidShare>& invalid) const;
};

}  // namespace holdfast::distributed

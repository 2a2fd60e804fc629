#include "distributed/partial_signatures/aggregator.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace holdfast::distributed {

using ethereum::DecodedPublicKey;
using ethereum::SignatureShare;

Result<ThresholdAggregator> ThresholdAggregator::create(const ClusterLock& lock) {
    ThresholdAggregator result;
    result.threshold_ = lock.definition.threshold;
    for (const DistributedValidator& validator : lock.validators) {
        HOLDFAST_TRY(const DecodedPublicKey key, DecodedPublicKey::decode(validator.key));
        result.keys_.push_back(key);
        result.shares_.push_back(validator.public_shares);
    }
    return result;
}

Aggregated ThresholdAggregator::combine(std::span<const Gathered> gathered, Random& random) const {
    std::map<Root, ethereum::HashedMessage> hashed;
    Aggregated result;
    std::vector<DecodedPublicKey> keys;
    std::vector<const ethereum::HashedMessage*> messages;
    std::vector<Signature> signatures;
    std::vector<const Gathered*> combined;
    std::vector<const Gathered*> failed;
    for (const Gathered& entry : gathered) {
        if (entry.shares.size() < threshold_) continue;
        const auto signature = ethereum::combine_signatures(std::span{entry.shares}.first(threshold_));
        if (!signature) {
            failed.push_back(&entry);
            continue;
        }
        keys.push_back(keys_.at(entry.validator));
        messages.push_back(&hashed.try_emplace(entry.message, entry.message).first->second);
        signatures.push_back(signature.value());
        combined.push_back(&entry);
    }
    const std::vector<bool> valid = ethereum::bls_verify_each(keys, messages, signatures, random);
    for (std::size_t i = 0; i < combined.size(); ++i) {
        if (valid[i]) {
            result.group_signatures.push_back({combined[i]->message, combined[i]->validator, signatures[i]});
        } else {
            failed.push_back(combined[i]);
        }
    }
    for (const Gathered* entry : failed) {
        const ethereum::HashedMessage& message = hashed.try_emplace(entry->message, entry->message).first->second;
        const std::vector<SignatureShare> usable = valid_shares(message, *entry, result.invalid);
        if (usable.size() < threshold_) continue;
        const auto signature = ethereum::combine_signatures(usable);
        if (signature && ethereum::bls_verify(keys_.at(entry->validator), message, signature.value()))
            result.group_signatures.push_back({entry->message, entry->validator, signature.value()});
    }
    return result;
}

// Returns the first valid partial signatures, up to the threshold.
std::vector<SignatureShare> ThresholdAggregator::valid_shares(const ethereum::HashedMessage& message, const Gathered& gathered,
                                                              std::vector<InvalidShare>& invalid) const {
    const std::vector<PublicKey>& keys = shares_.at(gathered.validator);
    std::vector<SignatureShare> valid;
    for (const SignatureShare& share : gathered.shares) {
        if (valid.size() == threshold_) break;
        const std::size_t node = share.index - 1;
        const auto key = node < keys.size() ? DecodedPublicKey::decode(keys[node])
                                            : failure(ErrorCode::kInvalidArgument, "no node has this index");
        if (key && ethereum::bls_verify(key.value(), message, share.signature)) {
            valid.push_back(share);
        } else {
            invalid.push_back({gathered.message, gathered.validator, node});
        }
    }
    return valid;
}

}  // namespace holdfast::distributed

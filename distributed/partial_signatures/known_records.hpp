// The last messages of this node's key shares that it has learned of from its protectors. With them, consensus rejects a
// slashable proposal without a request. The protectors still decide what is signed. Pure.
#pragma once

#include <algorithm>
#include <span>
#include <unordered_map>

#include "shared/protection/verdict.hpp"

namespace holdfast::distributed {

class KnownRecords {
public:
    // A record without a signing root may be a mere bound, and is ignored.
    void note(const PublicKey& key, const decltype(protection::Verdict::record)& record) {
        const auto* attestation = std::get_if<protection::AttestationMark>(&record);
        if (attestation != nullptr && !attestation->signing_root.is_zero()) attestations_.insert_or_assign(key, *attestation);
        const auto* block = std::get_if<protection::BlockMark>(&record);
        if (block != nullptr && !block->signing_root.is_zero()) blocks_.insert_or_assign(key, *block);
    }

    // consensus-specs: is_slashable_attestation_data, in either order. False without keys.
    [[nodiscard]] bool is_slashable_for_all(std::span<const PublicKey> keys, const protection::AttestationMark& next) const {
        return !keys.empty() && std::ranges::all_of(keys, [&](const PublicKey& key) {
            const auto known = attestations_.find(key);
            if (known == attestations_.end()) return false;
            const protection::AttestationMark& last = known->second;
            if (last.target == next.target) return last != next;
            return last.target < next.target ? next.source < last.source : last.source < next.source;
        });
    }

    [[nodiscard]] bool is_slashable(const PublicKey& key, const protection::BlockMark& next) const {
        const auto known = blocks_.find(key);
        return known != blocks_.end() && known->second.slot == next.slot && known->second != next;
    }

private:
    std::unordered_map<PublicKey, protection::AttestationMark> attestations_;
    std::unordered_map<PublicKey, protection::BlockMark> blocks_;
};

}  // namespace holdfast::distributed

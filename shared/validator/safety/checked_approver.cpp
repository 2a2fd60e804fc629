#include "shared/validator/safety/checked_approver.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::validator {

Task<std::vector<protection::Denial>> CheckedApprover::check(std::vector<PublicKey>& keys,
                                                             const ethereum::AttestationData* attestation,
                                                             SteadyTime deadline) {
    using Kind = protection::Denial::Kind;
    DoppelgangerWatch& watch = safety_->doppelganger();
    const Result<void> compared = co_await watch.resume_after_gap(deadline);
    const bool clock_is_behind = watch.clock_is_behind();
    std::vector<std::uint8_t> encoded;
    if (attestation != nullptr) std::ranges::copy(ethereum::ssz::serialize(*attestation), std::back_inserter(encoded));

    std::vector<protection::Denial> denials;
    std::erase_if(keys, [&](const PublicKey& key) {
        std::string reason;
        if (!compared) {
            reason = compared.error().message;
        } else if (clock_is_behind) {
            reason = "the clock is more than half an epoch behind the chain, as after a restored snapshot; correct the clock";
        } else if (!watch.allows(key)) {
            reason = "doppelganger detection has stopped the key";
        } else if (attestation != nullptr && watch.conflicts_with_chain(key, attestation->slot, encoded)) {
            reason = "a block already has another attestation by this validator";
        } else {
            return false;
        }
        denials.push_back({key, compared ? Kind::kRefused : Kind::kNoQuorum, std::move(reason), {}});
        denials.back().suspended = compared && (clock_is_behind || !watch.allows(key));
        return true;
    });
    co_return denials;
}

Task<protection::Decision> CheckedApprover::approve_attestation(ethereum::AttestationData data, Domain domain,
                                                                std::vector<PublicKey> keys, SteadyTime deadline,
                                                                Slot live_slot) {
    std::vector<protection::Denial> denials = co_await check(keys, &data, deadline);
    protection::Decision decision;
    if (!keys.empty()) decision = co_await quorum_.approve_attestation(data, domain, std::move(keys), deadline, live_slot);
    std::ranges::move(denials, std::back_inserter(decision.denials));
    co_return decision;
}

Task<protection::Decision> CheckedApprover::approve_block(ethereum::BeaconBlockHeader header, Domain domain, PublicKey key,
                                                          SteadyTime deadline) {
    std::vector<PublicKey> keys(1, key);
    protection::Decision decision;
    decision.denials = co_await check(keys, nullptr, deadline);
    if (keys.empty()) co_return decision;
    const protection::BlockMark block{header.slot,
                                      ethereum::compute_signing_root(ethereum::ssz::hash_tree_root(header), domain)};
    const auto conflict = co_await safety_->doppelganger().conflicting_record(key, block, deadline);
    if (!conflict) {
        decision.denials.push_back({key, protection::Denial::Kind::kNoQuorum, conflict.error().message, {}});
    } else if (const std::optional<protection::BlockMark> record = conflict.value()) {
        decision.denials.push_back(
            {key, protection::Denial::Kind::kRefused, "a protector has another block of this slot", *record});
    } else {
        decision = co_await quorum_.approve_block(header, domain, key, deadline);
    }
    co_return decision;
}

}  // namespace holdfast::validator

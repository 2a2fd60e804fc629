#include "shared/protection/bound.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "shared/protection/admin/import_check.hpp"
#include "shared/protection/rejoin.hpp"

namespace holdfast::protection {

ChainTime latest_approvable(const ChainIdentity& chain, WallTime when) {
    return chain_time_at(chain, when + chain.slot_duration);
}

Bound bound_at(const ChainIdentity& chain, WallTime when) {
    constexpr std::uint64_t kEpochsWithoutBound = 2;
    if (chain_time_at(chain, when).epoch.value < kEpochsWithoutBound) return {};
    const ChainTime latest = latest_approvable(chain, when);
    return {latest.epoch, latest.slot};
}

ValidatorRecord with_bound_as_record(ValidatorRecord record, const Bound& also) {
    const Bound bound = std::max(std::exchange(record.bound, {}), also);
    if (!bound.is_set()) return record;
    ValidatorRecord missing;
    missing.attestation = bound.attestation();
    missing.block = BlockMark{bound.slot, Root{}};
    merge_upwards(record, missing);
    return record;
}

ValidatorRecord with_bounds_as_record(ValidatorRecord record, const Bound& loss, const Bound& restart) {
    const Bound counting = std::max(loss_bound_for(record, loss), restart_bound_for(record, restart));
    if (restart.is_set() && (!record.block || record.block->slot < restart.slot))
        record.block = BlockMark{restart.slot, Root{}};
    // Receipts waive only the source.
    if (loss > counting) {
        ValidatorRecord missing;
        missing.attestation = AttestationMark{record.attestation ? record.attestation->source : Epoch{}, loss.target, Root{}};
        missing.block = BlockMark{loss.slot, Root{}};
        if (record.attestation && record.attestation->target > loss.target) missing.attestation.reset();
        merge_upwards(record, missing);
    }
    return with_bound_as_record(std::move(record), counting);
}

}  // namespace holdfast::protection

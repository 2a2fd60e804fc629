#include "shared/protection/peer_copy.hpp"

#include <algorithm>
#include <format>
#include <map>
#include <string>

#include "shared/protection/admin/import_check.hpp"
#include "shared/protection/rules.hpp"

namespace holdfast::protection {

namespace {

Bound highest_bound(const ValidatorRecord& record) {
    return {record.bound.target, std::max(record.bound.slot, record.complete_at)};
}

bool reaches(const Bound& bound, const Bound& other) { return bound.target >= other.target && bound.slot >= other.slot; }

// Whether no protector with a correct clock can have set this bound by `now`, even in a rejoin, which may add an epoch.
bool bound_in_future(const Bound& bound, ChainTime now, std::uint64_t slots_per_epoch) {
    const Floor highest = floor_above(now.slot + 1, slots_per_epoch);
    return !reaches({highest.target + 1, highest.slot}, bound);
}

// Whether `record` has everything that lies in the future in `claimed`.
bool covers_future(const ValidatorRecord& record, const ValidatorRecord& claimed, ChainTime now,
                   std::uint64_t slots_per_epoch) {
    const AttestationMark attested = record.attestation.value_or(AttestationMark{});
    const AttestationMark attestation = claimed.attestation.value_or(AttestationMark{});
    if (attestation_in_future(claimed, now) && (attested.source < attestation.source || attested.target < attestation.target))
        return false;
    if (block_in_future(claimed, now) && record.block.value_or(BlockMark{}).slot < claimed.block.value_or(BlockMark{}).slot)
        return false;
    return !bound_in_future(highest_bound(claimed), now, slots_per_epoch) ||
           reaches(highest_bound(record), highest_bound(claimed));
}

Error refuse_copy(const MemberRecords& copy, const std::string& what) {
    return failure(ErrorCode::kRefused,
                   std::format("{} alone has {} in the future, so its records are not copied: check the clocks, and then the "
                               "database of that protector",
                               copy.node, what));
}

}  // namespace

Result<void> check_peer_copy(const MemberRecords& copy, const std::vector<const MemberRecords*>& others, ChainTime now,
                             std::uint64_t slots_per_epoch) {
    if (!in_force(Rule::kPeerCopyNotInFuture)) return success();
    for (const Bound& bound : {copy.bound, copy.restart_bound}) {
        const auto has_it = [&](const MemberRecords* other) {
            return other != &copy && reaches(std::max(other->bound, other->restart_bound), bound);
        };
        if (bound_in_future(bound, now, slots_per_epoch) && std::ranges::none_of(others, has_it))
            return refuse_copy(copy, "a bound");
    }
    // The peer's clock may be a slot ahead.
    const ChainTime latest{Epoch{(now.slot.value + 1) / slots_per_epoch}, now.slot + 1};
    std::multimap<PublicKey, const ValidatorRecord*> unconfirmed;
    for (const MemberRecords::Entry& entry : copy.entries) {
        if (!covers_future({}, entry.record, latest, slots_per_epoch)) unconfirmed.emplace(entry.key, &entry.record);
    }
    for (const MemberRecords* other : others) {
        if (other == &copy || unconfirmed.empty()) continue;
        for (const MemberRecords::Entry& entry : other->entries) {
            const auto found = unconfirmed.find(entry.key);
            if (found != unconfirmed.end() && covers_future(entry.record, *found->second, latest, slots_per_epoch))
                unconfirmed.erase(found);
        }
    }
    if (unconfirmed.empty()) return success();
    return refuse_copy(copy, "a record of " + to_hex(unconfirmed.begin()->first));
}

}  // namespace holdfast::protection

#include "shared/protection/admin/import_check.hpp"

#include <algorithm>
#include <optional>
#include <unordered_set>

namespace holdfast::protection {

namespace {

constexpr Duration kFarFuture = std::chrono::hours{24};

// Some files have a source above its target, which stops the validator as well.
Epoch highest_epoch(const AttestationMark& mark) { return std::max(mark.source, mark.target); }

Duration saturated_product(Duration unit, std::uint64_t count) {
    const auto most = static_cast<std::uint64_t>(Duration::max() / unit);
    return count >= most ? Duration::max() : unit * static_cast<std::int64_t>(count);
}

std::optional<FutureRecord> furthest_future_record(const MemberRecords::Entry& entry, const ChainIdentity& chain,
                                                   ChainTime now) {
    std::optional<FutureRecord> found;
    if (attestation_in_future(entry.record, now)) {
        const std::uint64_t epoch = highest_epoch(*entry.record.attestation).value;
        const Duration epoch_duration = saturated_product(chain.slot_duration, chain.slots_per_epoch);
        found = FutureRecord{entry.key, false, epoch, saturated_product(epoch_duration, epoch - now.epoch.value)};
    }
    if (block_in_future(entry.record, now)) {
        const std::uint64_t slot = entry.record.block->slot.value;
        const Duration blocked_for = saturated_product(chain.slot_duration, slot - now.slot.value);
        if (!found || blocked_for > found->blocked_for) found = FutureRecord{entry.key, true, slot, blocked_for};
    }
    return found;
}

}  // namespace

ChainTime chain_time_at(const ChainIdentity& chain, WallTime when) {
    if (when < chain.genesis_time) return {};
    const auto slot = static_cast<std::uint64_t>((when - chain.genesis_time) / chain.slot_duration);
    return {Epoch{slot / chain.slots_per_epoch}, Slot{slot}};
}

bool attestation_in_future(const ValidatorRecord& record, ChainTime now) {
    return record.attestation && highest_epoch(*record.attestation) > now.epoch + kMarginEpochs;
}

bool block_in_future(const ValidatorRecord& record, ChainTime now) {
    return record.block && record.block->slot > now.slot + kMarginSlots;
}

bool in_future(const ValidatorRecord& record, ChainTime now) {
    return attestation_in_future(record, now) || block_in_future(record, now);
}

bool ImportFindings::far_future() const {
    return std::ranges::any_of(future, [](const FutureRecord& record) { return record.blocked_for > kFarFuture; });
}

ImportFindings check_import(std::span<const PublicKey> keys, std::span<const MemberRecords::Entry> history,
                            const std::set<PublicKey>& halted, const ChainIdentity& chain, WallTime now) {
    ImportFindings findings;
    // Keys without a history can be imported before there is a cluster, and so before the chain is known.
    if (!history.empty()) findings.now = chain_time_at(chain, now);
    std::unordered_set<PublicKey> covered;
    for (const MemberRecords::Entry& entry : history) {
        covered.insert(entry.key);
        if (const auto record = furthest_future_record(entry, chain, findings.now)) findings.future.push_back(*record);
    }
    for (const PublicKey& key : keys) {
        if (!covered.contains(key)) findings.uncovered.push_back(key);
        if (halted.contains(key)) findings.halted.push_back(key);
    }
    return findings;
}

}  // namespace holdfast::protection

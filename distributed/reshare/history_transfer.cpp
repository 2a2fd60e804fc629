#include "distributed/reshare/history_transfer.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>

#include "shared/protection/admin/import_check.hpp"

namespace holdfast::distributed {
namespace {

using protection::ValidatorRecord;

// Keyed by validator key.
std::unordered_map<PublicKey, ValidatorRecord> highest_of(const ClusterLock& old, const std::vector<StopReceipt>& stopped) {
    std::unordered_map<PublicKey, ValidatorRecord> highest;
    for (std::size_t i = 0; i < old.validators.size(); ++i) {
        ValidatorRecord& record = highest[old.validators[i].key];
        record.enrolled = true;
        for (const StopReceipt& node : stopped) protection::merge_upwards(record, node.watermarks.at(i));
    }
    return highest;
}

std::string names_of(const std::set<std::size_t>& nodes) {
    std::string names;
    for (const std::size_t node : nodes) names += (names.empty() ? "" : ", ") + std::to_string(node);
    return names.empty() ? "none" : names;
}

}  // namespace

std::size_t stops_needed(const ClusterLock& old, bool assume_honest) {
    const std::size_t threshold = old.definition.threshold;
    return assume_honest ? old.definition.operators.size() - threshold + 1 : threshold;
}

Result<void> check_shares_replaced(const ClusterLock& old, const ClusterLock& fresh) {
    const auto old_shares = share_owners(old);
    for (const DistributedValidator& validator : fresh.validators) {
        if (std::ranges::none_of(validator.public_shares, [&](const PublicKey& share) { return old_shares.contains(share); }))
            continue;
        return failure(ErrorCode::kRefused,
                       "both locks have the same shares of " + to_hex(validator.key) +
                           ", as after adding validators, so there is nothing to hand over: start the new folder with the "
                           "node's existing protectors. If `holdfast distributed stop` has halted the shares and they were "
                           "never reshared, delete the stop receipts and run `holdfast protection lift` for each share");
    }
    return success();
}

Result<HistoryTransfer> transfer_history(const ClusterLock& old, const std::vector<StopReceipt>& stopped,
                                         const ClusterLock& fresh, std::size_t node, bool assume_honest) {
    HOLDFAST_TRY(check_shares_replaced(old, fresh));
    std::set<std::size_t> stopped_nodes;
    for (const StopReceipt& each : stopped) stopped_nodes.insert(each.node);
    const std::size_t needed = stops_needed(old, assume_honest);
    if (stopped_nodes.size() < needed) {
        return failure(ErrorCode::kRefused,
                       std::to_string(needed) + " of the " + std::to_string(old.definition.operators.size()) +
                           " old nodes must stop before the new shares may sign, but there are stop receipts of only " +
                           std::to_string(stopped_nodes.size()) + " (" + names_of(stopped_nodes) + ")");
    }
    std::unordered_map<PublicKey, ValidatorRecord> highest = highest_of(old, stopped);
    HistoryTransfer transfer;
    for (const DistributedValidator& validator : fresh.validators) {
        const auto found = highest.find(validator.key);
        if (found == highest.end()) {
            ++transfer.added_validators;
        } else {
            transfer.history.push_back({validator.public_shares.at(node), std::move(found->second)});
        }
    }
    if (!transfer.history.empty()) return transfer;
    return failure(ErrorCode::kRefused, "the old cluster and the new one have no validator in common");
}

Result<void> check_not_ahead(const StopReceipt& stopped, const ClusterLock& lock, const protection::ChainTime& now) {
    // A protector's clock and this one may differ.
    const protection::ChainTime latest{now.epoch + protection::kMarginEpochs, now.slot + protection::kMarginSlots};
    for (std::size_t i = 0; i < stopped.watermarks.size(); ++i) {
        const ValidatorRecord& watermark = stopped.watermarks[i];
        if (!protection::in_future(watermark, latest)) continue;
        const std::string what = protection::attestation_in_future(watermark, latest)
                                     ? "an attestation for epoch " +
                                           to_string(std::max(watermark.attestation->source, watermark.attestation->target))
                                     : "a block of slot " + to_string(watermark.block->slot);
        return failure(ErrorCode::kRefused, "node " + std::to_string(stopped.node) + " reports " + what + " by " +
                                                to_hex(lock.validators.at(i).key) + ", but the current epoch is " +
                                                to_string(now.epoch) + ": that validator could not sign until then");
    }
    return success();
}

bool is_outdated(const ValidatorRecord& record, Epoch now) {
    const Epoch last = record.attestation ? record.attestation->target : Epoch{};
    return now > last && now.value - last.value > kHistoryEpochsMax;
}

void apply_floor(ValidatorRecord& record, const protection::Floor& floor) {
    ValidatorRecord raised;
    raised.attestation = protection::AttestationMark{Epoch{}, floor.target, Root{}};
    raised.block = protection::BlockMark{floor.slot, Root{}};
    protection::merge_upwards(record, raised);
}

std::size_t cover_unknown_signatures(std::vector<protection::MemberRecords::Entry>& history, const FloorInputs& inputs) {
    std::unordered_map<PublicKey, const ValidatorRecord*> recorded;
    for (const auto& entry : inputs.recorded) recorded.emplace(entry.key, &entry.record);
    std::unordered_map<PublicKey, std::size_t> positions;
    for (std::size_t i = 0; i < history.size(); ++i) positions.emplace(history[i].key, i);
    std::size_t covered = 0;
    for (const PublicKey& share : inputs.shares) {
        const auto position = positions.find(share);
        const auto known = recorded.find(share);
        const bool listed = position != positions.end();
        ValidatorRecord newest = listed ? history[position->second].record : ValidatorRecord{};
        if (known != recorded.end()) protection::merge_upwards(newest, *known->second);
        const bool lost = inputs.repeated && known == recorded.end();
        if (!lost && !is_outdated(newest, inputs.now)) continue;
        if (!listed) history.push_back({share, {}});
        apply_floor(listed ? history[position->second].record : history.back().record, inputs.floor);
        ++covered;
    }
    return covered;
}

std::set<PublicKey> proved_complete(std::span<const protection::MemberRecords::Entry> history, const FloorInputs& inputs) {
    std::unordered_map<PublicKey, const ValidatorRecord*> recorded;
    for (const auto& entry : inputs.recorded) recorded.emplace(entry.key, &entry.record);
    // The bound of a new database may have raised the target and the slot, but it has no signing root.
    const auto has_only = [](const ValidatorRecord& record, const ValidatorRecord& imported) {
        const protection::AttestationMark last = record.attestation.value_or(protection::AttestationMark{});
        const protection::AttestationMark given = imported.attestation.value_or(protection::AttestationMark{});
        const bool raised = last.source == given.source && last.target >= given.target && last.signing_root.is_zero();
        return (last == given || raised) &&
               (record.block == imported.block || (record.block && record.block->signing_root.is_zero()));
    };
    std::set<PublicKey> shares;
    for (const auto& entry : history) {
        const auto known = recorded.find(entry.key);
        const bool unchanged = known != recorded.end() && has_only(*known->second, entry.record);
        if (!is_outdated(entry.record, inputs.now) && (!inputs.repeated || unchanged)) shares.insert(entry.key);
    }
    return shares;
}

}  // namespace holdfast::distributed

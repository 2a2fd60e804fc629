// The part of DoppelgangerWatch that compares the chain's blocks with the protectors' records.
#include <algorithm>

#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/validator/doppelganger_watch.hpp"

namespace holdfast::validator {

namespace {

using Shortcut = Doppelganger::Shortcut;

// With several beacon nodes, the evidence of a single one never halts a key.
constexpr std::size_t kNodesToHalt = 2;

}  // namespace

// Keys that are cleared if the blocks show no other signer.
struct DoppelgangerWatch::Candidates {
    Shortcut shortcut;
    std::map<PublicKey, Epoch> keys{};   // with the epoch that they would be cleared for
    std::map<PublicKey, Slot> sought{};  // the keys to search for, each with its first slot
};

Task<Result<SignatureRecords>> DoppelgangerWatch::read_records() {
    const Epoch now = current_epoch();
    const Epoch first = now - std::min(now.value, Doppelganger::kSilentEpochs);
    const protection::RecordQuery recent{first, now, std::nullopt, true};
    Result<SignatureRecords> records = co_await foreign_->read(recent);
    if (!records) co_return records;
    for (const PublicKey& key : std::set{halted_}) note_halt(key, records.value().halted(key));
    for (const auto& [key, epoch] : rule_.found()) note_halt(key, records.value().halted(key));
    std::erase_if(never_attested_, [&records](const PublicKey& key) { return records.value().latest_own(key).has_value(); });
    if (records_read_) co_return records;

    // Older protectors report one epoch at a time. For them, read only the last two epochs in which any key attested.
    const Epoch highest = std::min(records.value().highest_target(), now);
    Result<SignatureRecords> last = records;
    const auto lacks_record = [&records](const auto& watched) { return !records.value().latest_own(watched.first); };
    if (std::ranges::any_of(rule_.watched(), lacks_record)) {
        const protection::RecordQuery before_outage{
            .first = highest - std::min<std::uint64_t>(highest.value, 1), .last = highest, .with_earlier = true};
        last = co_await foreign_->read(before_outage);
    }
    if (!last) co_return last;
    records_read_ = true;
    for (const auto& [key, since] : rule_.watched()) {
        if (!last.value().latest_own(key)) continue;
        rule_.on_earlier_use(key);
        never_attested_.erase(key);
    }
    co_return records;
}

Task<bool> DoppelgangerWatch::review(SteadyTime deadline) {
    if (rule_.watched().empty() && rule_.expiring_before(current_epoch() + 1).empty()) co_return true;
    const Result<SignatureRecords> records = co_await read_records();
    if (!records) co_return false;

    const Epoch now = current_epoch();
    std::vector<PublicKey> keys = rule_.expiring_before(now + 1);
    for (const auto& [key, since] : rule_.watched()) keys.push_back(key);
    Candidates recent{Shortcut::kSinceRecord};
    Candidates after_gap{Shortcut::kRecentEpochs};
    for (const PublicKey& key : keys) {
        const std::optional<Epoch> recorded = records.value().latest_own(key);
        const Shortcut shortcut = rule_.shortcut(key, recorded, now);
        if (shortcut == Shortcut::kRecentEpochs) after_gap.keys.emplace(key, now);
        if (shortcut != Shortcut::kSinceRecord || !recorded) continue;
        rule_.renew(key, *recorded);
        if (!rule_.allows(key)) recent.keys.emplace(key, *recorded);
    }
    if (!recent.keys.empty()) seek_since_last_signature(records.value(), recent);
    const bool recent_done = co_await clear_by_blocks(std::move(recent), deadline);
    if (!recent_done) co_return false;
    const bool gap_done = co_await clear_by_blocks(std::move(after_gap), deadline);
    co_return gap_done;
}

// Another signer's message for any key that we used puts all keys in doubt, so none is cleared until all were searched.
void DoppelgangerWatch::seek_since_last_signature(const SignatureRecords& records, Candidates& candidates) const {
    const ethereum::ChainSpec spec = nodes_.spec();
    const Epoch now = current_epoch();
    const Slot oldest = spec.first_slot(now - std::min<std::uint64_t>(now.value, 1));
    const Slot last_signature = records.latest_own_slot().value_or(Slot{});
    const bool blocks_since = last_signature + 1 < current_slot();
    for (const auto& [key, since] : rule_.watched()) {
        const std::optional<Epoch> recorded = records.latest_own(key);
        if (rule_.shortcut(key, recorded, now) == Shortcut::kNone) continue;
        if (recorded && records.halted(key)) {
            // The message for which the other instance or an earlier process halted it may precede our last signature.
            candidates.sought.emplace(key, oldest);
        } else if (blocks_since && recorded < now) {
            candidates.sought.emplace(key, std::clamp(last_signature, oldest, spec.first_slot(now)));
        }
    }
}

Task<bool> DoppelgangerWatch::clear_by_blocks(Candidates candidates, SteadyTime deadline) {
    if (candidates.keys.empty()) co_return true;
    const ethereum::ChainSpec spec = nodes_.spec();
    const bool after_gap = candidates.shortcut == Shortcut::kRecentEpochs;
    const Slot now = current_slot();
    const Slot epoch_start = spec.first_slot(spec.epoch_of(now));
    ScanRequest request;
    if (after_gap) {
        request.blocks_from = epoch_start - std::min(epoch_start.value, spec.slots_per_epoch());
        // The previous epoch's last attestations are in a block of this one at the earliest.
        request.head_min =
            std::max(epoch_start, now - std::min(now.value, std::max<std::uint64_t>(2, spec.slots_per_epoch() / 4)));
        for (const auto& [key, epoch] : candidates.keys) candidates.sought.emplace(key, *request.blocks_from);
    }
    ForeignSigners::Keys keys;
    for (const auto& [key, from] : candidates.sought) {
        const auto active = active_().find(key);
        if (active == active_().end()) continue;
        request.from.emplace(active->second, from);
        keys.emplace(active->second, key);
    }

    const std::uint64_t doubts = doubts_;
    if (after_gap || !keys.empty()) {
        const std::size_t enough = after_gap ? options_.threshold : 1;
        const Result<ForeignMessages> messages = co_await foreign_->search(std::move(request), keys, enough, deadline);
        if (!messages) co_return false;
        on_foreign(messages.value());
        if (messages.value().nodes < enough) co_return false;
        for (const auto& [key, message] : messages.value().by_key) candidates.keys.erase(key);
        for (const ValidatorIndex index : messages.value().unsure) {
            if (after_gap) candidates.keys.erase(keys.at(index));
        }
    }
    if (doubts != doubts_) co_return false;

    std::vector<PublicKey> cleared;
    for (const auto& [key, epoch] : candidates.keys) {
        // A doubt may have come up since the candidates were chosen.
        const std::optional<Epoch> recorded = after_gap ? std::nullopt : std::optional{epoch};
        if (rule_.in_doubt(key) && rule_.shortcut(key, recorded, current_epoch()) == Shortcut::kNone) continue;
        if (rule_.clear(key, epoch)) cleared.push_back(key);
    }
    on_cleared(cleared, after_gap ? "the blocks of this epoch and the previous one show no other signer"
                                  : "the protectors' records prove that no other client was signing");
    co_return true;
}

// DutyBook drops an epoch while its attestations can still be included.
void DoppelgangerWatch::update_sought(const duties::DutyBook& duties) {
    const ethereum::ChainSpec spec = nodes_.spec();
    const Epoch now = current_epoch();
    const Slot oldest = spec.first_slot(now - std::min<std::uint64_t>(now.value, 1));
    blocks_.examine_from(oldest);
    sought_.duties.erase(sought_.duties.begin(), sought_.duties.lower_bound(oldest));
    const std::pair version{now, duties.version(now)};
    if (!duties.knows(now) || std::exchange(sought_version_, version) == version) return;
    sought_.duties.erase(sought_.duties.lower_bound(spec.first_slot(now)), sought_.duties.end());
    const beacon::AttesterDuties all = duties.all(now);
    for (const beacon::AttesterDuty& duty : all.duties) {
        sought_.duties[duty.slot].push_back(duty);
        sought_.proposers.insert(duty.validator_index);
        sought_keys_.insert_or_assign(duty.validator_index, duty.key);
    }
}

Task<void> DoppelgangerWatch::monitor(const duties::DutyBook& duties) {
    if (!options_.enabled) co_return;
    blocks_.examine_from(current_slot());
    std::vector<Sighting> open;  // not yet evaluated, for lack of protectors or nodes
    for (;;) {
        co_await blocks_.next_blocks();
        update_sought(duties);
        std::ranges::move(blocks_.take_sightings(sought_).found, std::back_inserter(open));
        const Slot now = current_slot();
        std::erase_if(open, [&](const Sighting& one) {
            return one.slot + 2 * nodes_.spec().slots_per_epoch() < now || !rule_.allows(sought_keys_.at(one.validator));
        });
        if (open.empty()) continue;

        std::vector<Sightings> seen(1);
        seen.front().found = open;
        ForeignSigners::Keys keys;
        for (const Sighting& one : open) keys.emplace(one.validator, sought_keys_.at(one.validator));
        const Result<ForeignMessages> suspects = co_await foreign_->judge(std::move(seen), std::move(keys));
        if (!suspects) continue;
        // These duties may belong to another branch, so confirm the suspicion with each node.
        std::vector<PublicKey> suspected;
        Slot from = now;
        for (const auto& [key, message] : suspects.value().by_key) {
            suspected.push_back(key);
            from = std::min(from, message.slot);
        }
        bool judged = suspected.empty();
        if (!judged) judged = co_await investigate(std::move(suspected), from);
        if (judged) open.clear();
    }
}

Task<bool> DoppelgangerWatch::investigate(std::vector<PublicKey> keys, Slot from) {
    ScanRequest request;
    // Earlier blocks of the epoch reveal its committee sizes.
    request.blocks_from = nodes_.spec().first_slot(nodes_.spec().epoch_of(from));
    ForeignSigners::Keys indices;
    for (const PublicKey& key : keys) {
        const auto active = active_().find(key);
        if (active == active_().end()) continue;
        request.from.emplace(active->second, from);
        indices.emplace(active->second, key);
    }
    const SteadyTime deadline = clock_.steady() + std::max(nodes_.spec().slot_duration(), options_.call_timeout);
    Result<ForeignMessages> messages =
        co_await foreign_->search(std::move(request), std::move(indices), nodes_.size(), deadline);
    if (!messages) co_return false;
    // A message that most nodes do not have is treated as a node's error.
    const std::size_t nodes = messages.value().nodes;
    std::erase_if(messages.value().by_key, [nodes](const auto& entry) { return 2 * entry.second.nodes <= nodes; });
    on_foreign(messages.value());
    if (!to_halt_.empty()) co_await halt_found();
    co_return nodes > 0;
}

void DoppelgangerWatch::on_foreign(const ForeignMessages& messages) {
    if (messages.by_key.empty()) return;
    const Epoch now = current_epoch();
    const std::size_t nodes_needed = std::max(options_.threshold, std::min(kNodesToHalt, nodes_.size()));
    for (const auto& [key, message] : messages.by_key) {
        const auto exclusive = exclusive_from_.find(key);
        if (exclusive == exclusive_from_.end()) continue;
        // A new key, or one that the operator has moved, is no evidence about the other keys.
        const bool first_sign = !rule_.in_doubt(key) && !message.moved;
        bool& moved = moved_.try_emplace(key, true).first->second;
        moved = moved && message.moved;
        if (first_sign) {
            doubt_ = "the chain has a message of validator " + to_hex(key) + " for slot " + to_string(message.slot) +
                     " that the protectors have no record of";
            log_error(
                "Doppelganger detection: {}. Another client has these keys, or this machine is a copy; all keys must wait",
                doubt_);
            rule_.doubt_all(now);
            ++doubts_;
        }
        rule_.doubt({key}, now);
        note_halt(key, message.halted);
        if (message.slot < exclusive->second) continue;
        rule_.on_found(key, nodes_.spec().epoch_of(message.slot), now);
        if (message.certain && !message.halted && message.nodes >= nodes_needed) to_halt_.insert(key);
    }
    added_.notify_all();
    if (on_change_) on_change_();
}

// Messages that the other client signed before the operator lifted a halt do not cause a new one.
void DoppelgangerWatch::note_halt(const PublicKey& key, bool halted) {
    if (halted) {
        halted_.insert(key);
    } else if (halted_.erase(key) > 0) {
        exclusive_from_.insert_or_assign(key, current_slot() + 1);
    }
}

// The halt is recorded at the protectors, so that it binds the other instance and survives a restart.
Task<void> DoppelgangerWatch::halt_found() {
    const std::vector<PublicKey> keys{to_halt_.begin(), to_halt_.end()};
    std::vector<PublicKey> request = keys;
    const Result<void> halted = co_await quorum_.halt(std::move(request), clock_.steady() + options_.call_timeout);
    if (!halted) {
        log_error("Doppelganger detection: cannot halt {} at the protectors yet: {}", count_text(keys.size(), "key"),
                  halted.error().message);
        co_return;
    }
    const std::size_t open = to_halt_.size();
    for (const PublicKey& key : keys) {
        if (to_halt_.erase(key) > 0) halted_.insert(key);
    }
    if (to_halt_.size() == open) co_return;
    log_error(
        "Doppelganger detection: halted {} keys at the protectors (first: {}) because another client signs "
        "with them. Stop that client, then run holdfast protection lift KEY for each; "
        "holdfast protection halts lists the keys",
        keys.size(), to_hex(keys.front()));
}

}  // namespace holdfast::validator

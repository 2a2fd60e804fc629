// The part of DoppelgangerWatch that compares the chain's blocks with the protectors' records.
#include <algorithm>

#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/safety_rule.hpp"
#include "shared/validator/safety/doppelganger_watch.hpp"

namespace holdfast::validator {

namespace {

using Shortcut = Doppelganger::Shortcut;

// A message is normally in a block, at every node, and evaluated within this many slots.
constexpr std::uint64_t kSlotsToEvaluate = 4;

std::string unrecorded_message(const PublicKey& key, Slot slot) {
    return "the chain has a message of validator " + to_hex(key) + " for slot " + to_string(slot) +
           " that the protectors have no record of";
}

protection::RecordQuery latest_records(Epoch now) {
    return {.first = now - std::min(now.value, Doppelganger::kSilentEpochs),
            .last = now,
            .with_status = true,
            .with_earlier = true};
}

}  // namespace

// Keys that are cleared if the blocks show no other signer.
struct DoppelgangerWatch::Candidates {
    Shortcut shortcut;
    std::map<PublicKey, Epoch> keys{};   // with the epoch that they would be cleared for
    std::map<PublicKey, Slot> sought{};  // the keys to search for, each with its first slot
    std::map<PublicKey, std::optional<Epoch>> recorded{};
    std::vector<PublicKey> expired{};  // searched for, but not cleared
    bool needs_recent_head{true};
};

Task<Result<SignatureRecords>> DoppelgangerWatch::read_records() {
    // Lifts and removals decide which records count.
    if (!halts_.known()) co_await halts_.exchange(clock_.steady() + options_.call_timeout);
    if (!halts_.known()) co_return failure(ErrorCode::kUnavailable, "too few protectors reported their halts");
    const Epoch now = current_epoch();
    const protection::RecordQuery recent = latest_records(now);
    Result<SignatureRecords> records = co_await foreign_->read(recent);
    if (!records) co_return records;
    note_imports(records.value());
    std::erase_if(never_attested_, [&](const PublicKey& key) { return last_signed(records.value(), key).has_value(); });
    if (records_read_) co_return records;

    // A key without a recent record may have one from before an outage.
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
    note_imports(last.value());
    note_earlier_use(last.value());
    co_return records;
}

void DoppelgangerWatch::note_imports(const SignatureRecords& records) {
    std::map<PublicKey, Epoch> targets;
    const auto note = [&](const PublicKey& key) {
        const std::optional<Epoch> target = records.raised_by_import(key);
        // A merged conflict at one protector must not stop a key that signs without interruption.
        const bool signing = rule_.allows(key) && !progress_.needs_records();
        if (target && (!signing || target > records.latest_own(key))) targets.emplace(key, *target);
    };
    for (const auto& [key, index] : active_()) note(key);
    for (const auto& [key, since] : rule_.watched()) note(key);
    on_imported(targets);
}

void DoppelgangerWatch::on_imported(const std::map<PublicKey, Epoch>& targets) {
    std::size_t waiting = 0;
    for (const auto& [key, target] : targets) {
        if (rule_.on_imported_record(key, target, current_epoch())) ++waiting;
    }
    if (waiting == 0) return;
    log_warn(
        "Doppelganger detection: imported records show that another client has used {}; the full wait applies. Make sure that "
        "it is stopped",
        count_text(waiting, "key"));
    added_.notify_all();
    if (on_change_) on_change_();
}

void DoppelgangerWatch::note_earlier_use(const SignatureRecords& records) {
    std::vector<PublicKey> doubted;
    for (const auto& [key, since] : rule_.watched()) {
        const std::optional<Epoch> recorded = last_signed(records, key);
        const std::optional<Epoch> cleared = stored_clearance(key);
        if (recorded) {
            rule_.on_earlier_use(key, *recorded);
            never_attested_.erase(key);
        }
        if (cleared) rule_.on_earlier_clearance(key, *cleared);
        const std::optional<Epoch> last = std::max(recorded, cleared);
        if (last && last <= halts_.doubt()) doubted.push_back(key);
    }
    if (doubted.empty()) return;
    doubt_ = "before the restart, the chain had a message that the protectors have no record of";
    rule_.doubt(doubted, current_epoch());
}

std::optional<Epoch> DoppelgangerWatch::last_signed(const SignatureRecords& records, const PublicKey& key) const {
    return halts_.unless_imported_since(key, rule_.unless_superseded(key, records.latest_own(key)));
}

// An import, a lift or a removal since then ends it, as it ends a record.
std::optional<Epoch> DoppelgangerWatch::stored_clearance(const PublicKey& key) const {
    const auto stored = halts_.cleared().find(key);
    if (stored == halts_.cleared().end() || stored->second > current_epoch()) return std::nullopt;
    return halts_.unless_imported_since(key, rule_.unless_superseded(key, stored->second));
}

// The operator is told only of an installation that was absent as a whole. A current head shows that the clock is not just
// fast, and that the wait has begun.
void DoppelgangerWatch::note_absence(const SignatureRecords& records, const std::vector<PublicKey>& expired) {
    const std::optional<Slot> signed_in = records.latest_own_slot();
    const bool signs = signed_in && nodes_.spec().epoch_of(*signed_in) + Doppelganger::kSilentEpochs >= current_epoch();
    const auto is_active = [this](const PublicKey& key) { return active_().contains(key); };
    const auto keys =
        signs || !follows_chain(current_slot()) ? 0 : static_cast<std::size_t>(std::ranges::count_if(expired, is_active));
    if (std::exchange(after_absence_, keys > 0) || keys == 0) return;
    log_warn(
        "Doppelganger detection: {} not signed here for more than {} epochs, so the full wait applies. If the keys have moved "
        "to "
        "another client, stop this installation now",
        count_text(keys, "key has", "keys have"), quick_check_epochs());
}

Task<bool> DoppelgangerWatch::review(SteadyTime deadline) {
    if (rule_.watched().empty() && rule_.expiring_before(current_epoch() + 1).empty()) co_return true;
    const Result<SignatureRecords> records = co_await read_records();
    if (!records || clock_is_behind()) co_return false;

    const Epoch now = current_epoch();
    std::vector<PublicKey> keys = rule_.expiring_before(now + 1);
    for (const auto& [key, since] : rule_.watched()) keys.push_back(key);
    Candidates recent{Shortcut::kSinceRecord};
    Candidates after_gap{Shortcut::kRecentEpochs};
    for (const PublicKey& key : keys) {
        const std::optional<Epoch> recorded = last_signed(records.value(), key);
        note_absent_key(records.value(), key, recorded, now);
        Shortcut shortcut = rule_.shortcut(key, recorded, now);
        // An exited validator has no slashable duty left, but may still be in a sync committee.
        if (shortcut == Shortcut::kExpired && recorded && is_inactive(key, now)) shortcut = Shortcut::kRecentEpochs;
        // Without its index, the blocks cannot be searched for the key.
        if (shortcut != Shortcut::kNone && !active_().contains(key) && !is_inactive(key, now)) {
            awaits_lookup_ = true;
            continue;
        }
        if (shortcut == Shortcut::kExpired) after_gap.expired.push_back(key);
        if (shortcut == Shortcut::kRecentEpochs) {
            after_gap.keys.emplace(key, now);
            after_gap.recorded.emplace(key, recorded);
        }
        if (shortcut != Shortcut::kSinceRecord || !recorded) continue;
        rule_.renew(key, *recorded);
        if (rule_.allows(key)) unsure_.erase(key);
        if (!rule_.allows(key)) recent.keys.emplace(key, *recorded);
    }
    absences_noted_in_ = current_slot();
    has_new_absences_ = !absent_.empty();
    absences_noted_.notify_all();
    note_absence(records.value(), after_gap.expired);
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
    // After a short stop, a node that has fallen behind misses no more than the running process would have.
    candidates.needs_recent_head = last_signature + std::max(kSlotsToEvaluate, spec.slots_per_epoch() / 4) < current_slot();
    for (const auto& [key, index] : active_()) {
        const std::optional<Epoch> recorded = last_signed(records, key);
        if (!recorded || rule_.allows(key)) continue;
        // The epoch of the key's own record was searched already, unless the installation stopped soon after that record,
        // or had no quorum for it.
        const Slot own = records.latest_own_slot(key).value_or(Slot{});
        const bool searched = own + kSlotsToEvaluate < last_signature && records.holders_of_latest_own(key) >= quorum_.quorum();
        const Slot from = std::max(oldest, searched ? spec.first_slot(*recorded + 1) : own);
        if (from + 1 < current_slot() && is_searched(key, from)) candidates.sought.emplace(key, from);
    }
}

Task<bool> DoppelgangerWatch::clear_by_blocks(Candidates candidates, SteadyTime deadline) {
    if (candidates.keys.empty() && candidates.expired.empty()) co_return true;
    const ethereum::ChainSpec spec = nodes_.spec();
    const bool after_gap = candidates.shortcut == Shortcut::kRecentEpochs;
    const Slot now = current_slot();
    const Slot epoch_start = spec.first_slot(spec.epoch_of(now));
    ScanRequest request;
    if (candidates.needs_recent_head)
        request.head_min = now - std::min(now.value, std::max<std::uint64_t>(2, spec.slots_per_epoch() / 4));
    const Slot oldest = epoch_start - std::min(epoch_start.value, spec.slots_per_epoch());
    // Earlier blocks also help to determine a bit.
    if (after_gap || !unsure_.empty()) request.blocks_from = oldest;
    if (after_gap) {
        // The previous epoch's last attestations are in a block of this one at the earliest.
        request.head_min = std::max(request.head_min, epoch_start);
        for (const auto& [key, epoch] : candidates.keys) candidates.sought.emplace(key, oldest);
        for (const PublicKey& key : candidates.expired) candidates.sought.emplace(key, oldest);
    }
    // A recent imported record must not hide its client from the other keys.
    for (const auto& [key, since] : rule_.watched()) {
        if (established(key) && !rule_.unless_superseded(key, spec.epoch_of(oldest))) candidates.sought.emplace(key, oldest);
    }
    ForeignSigners::Keys keys;
    for (const auto& [key, from] : candidates.sought) {
        const auto active = active_().find(key);
        if (active == active_().end()) continue;
        request.from.emplace(active->second, from);
        keys.emplace(active->second, key);
    }

    const std::uint64_t doubts = doubts_;
    if ((after_gap || !keys.empty()) && in_force(SafetyRule::kRestartSearchesBlocks)) {
        const std::size_t enough = after_gap ? nodes_.threshold() : 1;
        const Result<ForeignMessages> messages = co_await foreign_->search(std::move(request), keys, enough, deadline);
        if (!messages) co_return false;
        on_foreign(messages.value());
        if (messages.value().nodes < enough) co_return false;
        for (const auto& [key, message] : messages.value().by_key) candidates.keys.erase(key);
        for (const ValidatorIndex index : messages.value().unsure) {
            if (candidates.keys.erase(keys.at(index)) > 0) unsure_.insert(keys.at(index));
        }
    }
    if (doubts != doubts_) co_return false;

    std::vector<PublicKey> cleared;
    for (const auto& [key, epoch] : candidates.keys) {
        // A doubt, a lift or a new import may have come since the candidates were chosen.
        const std::optional<Epoch> own = rule_.unless_superseded(key, after_gap ? candidates.recorded[key] : epoch);
        if (rule_.imported_in(key) && !halts_.unless_imported_since(key, own)) continue;
        const std::optional<Epoch> recorded = after_gap ? std::nullopt : std::optional{epoch};
        if (rule_.in_doubt(key) && rule_.shortcut(key, recorded, current_epoch()) == Shortcut::kNone) continue;
        unsure_.erase(key);
        if (rule_.clear(key, epoch)) cleared.push_back(key);
        if (!after_gap) rule_.renew(key, epoch);
    }
    on_cleared(cleared, after_gap ? "the blocks of this epoch and the previous one show no other signer"
                                  : "the protectors' records prove that no other client was signing");
    co_return true;
}

// DutyBook drops an epoch while its attestations can still be included, and has no duties of keys that must not sign. No stop
// may hide a key's messages, so those duties are kept or fetched here.
Task<void> DoppelgangerWatch::update_sought(const duties::DutyBook& duties) {
    const ethereum::ChainSpec spec = nodes_.spec();
    const Epoch now = current_epoch();
    const Slot oldest = spec.first_slot(now - std::min<std::uint64_t>(now.value, 1));
    blocks_.examine_from(oldest);
    progress_.forget_before(oldest);
    sought_.duties.erase(sought_.duties.begin(), sought_.duties.lower_bound(oldest));
    const std::tuple version{now, duties.version(now), active_().size()};
    if (std::exchange(sought_version_, version) == version) co_return;

    std::map<ValidatorIndex, beacon::AttesterDuty> current;
    const beacon::AttesterDuties known = duties.all(now);
    for (const beacon::AttesterDuty& duty : known.duties) current.emplace(duty.validator_index, duty);
    for (auto of_slot = sought_.duties.lower_bound(spec.first_slot(now)); of_slot != sought_.duties.end(); ++of_slot) {
        for (const beacon::AttesterDuty& duty : of_slot->second) current.emplace(duty.validator_index, duty);
    }
    std::vector<ValidatorIndex> missing;
    for (const auto& [key, index] : active_()) {
        sought_.proposers.insert(index);
        sought_keys_.insert_or_assign(index, key);
        // A key that is missing from its source may be cleared, and is not in the book either.
        const bool left_out = !rule_.allows(key) || duties.knows(now);
        if (!current.contains(index) && left_out && is_searched(key, current_slot())) missing.push_back(index);
    }
    if (!missing.empty()) {
        std::ranges::sort(missing);
        const SteadyTime deadline = clock_.steady() + spec.slot_duration() / 4;
        const Result<beacon::AttesterDuties> fetched =
            co_await nodes_.first(&beacon::BeaconNode::attester_duties, deadline, now, std::move(missing));
        if (fetched) {
            for (const beacon::AttesterDuty& duty : fetched.value().duties) current.emplace(duty.validator_index, duty);
        } else {
            sought_version_ = {};
        }
    }
    sought_.duties.erase(sought_.duties.lower_bound(spec.first_slot(now)), sought_.duties.end());
    for (const auto& [index, duty] : current) {
        if (sought_keys_.contains(index) && spec.epoch_of(duty.slot) == now) sought_.duties[duty.slot].push_back(duty);
    }
}

bool DoppelgangerWatch::is_searched(const PublicKey& key, Slot slot) const {
    if (!halts_.halted(key)) return active_().contains(key);
    return !halts_.halted_for(key, HaltWatch::Reason::kSecondSigner) && !halts_.halted_before(key, slot, true);
}

Task<void> DoppelgangerWatch::monitor(const duties::DutyBook& duties) {
    if (!options_.enabled) co_return;
    blocks_.examine_from(clock_is_behind() ? oldest_head() : current_slot());
    for (;;) {
        co_await blocks_.next_blocks();
        if (clock_is_behind()) continue;
        if (!unsure_.empty()) review_soon();
        co_await update_sought(duties);
        Sightings sightings = blocks_.take_sightings(sought_);
        const Slot now = current_slot();
        progress_.on_blocks(sightings, nodes_.fit_count() > 0 ? oldest_head() : now, now);
        if (in_force(SafetyRule::kSearchWhileSigning)) std::ranges::move(sightings.found, std::back_inserter(open_));
        std::erase_if(open_, [&](const Sighting& one) {
            return one.slot + 2 * nodes_.spec().slots_per_epoch() < now ||
                   !is_searched(sought_keys_.at(one.validator), one.slot);
        });
        const Result<void> resumed = co_await resume_after_gap(clock_.steady() + options_.call_timeout);
        if (!resumed) continue;
        const Result<ForeignMessages> suspects = co_await judge_open();
        if (!suspects) continue;
        // A block that only one node has now may be proof in the next slot.
        const bool has_nodes = nodes_.fit_count() > 0;
        std::erase_if(open_, [&](const Sighting& one) {
            const bool unexplained = suspects.value().by_key.contains(sought_keys_.at(one.validator));
            return !unexplained || (has_nodes && one.slot + kSlotsToEvaluate < now);
        });
    }
}

Task<Result<ForeignMessages>> DoppelgangerWatch::judge_open() {
    if (open_.empty()) co_return ForeignMessages{};
    std::vector<NodeSightings> seen(1);
    seen.front().found = open_;
    ForeignSigners::Keys keys;
    for (const Sighting& one : open_) keys.emplace(one.validator, sought_keys_.at(one.validator));
    Result<ForeignMessages> suspects = co_await foreign_->judge(std::move(seen), std::move(keys));
    if (!suspects) {
        progress_.on_comparison(false);
        co_return suspects;
    }
    on_foreign({.imported = suspects.value().imported});
    // These duties may belong to another branch, so confirm the suspicion with each node.
    co_await investigate(suspects.value());
    co_return suspects;
}

// The blocks were read all along, so the keys stay cleared, and sync committee messages go on during the gap.
Task<Result<void>> DoppelgangerWatch::resume_after_gap(SteadyTime deadline) {
    if (!progress_.needs_records() || !in_force(SafetyRule::kGapNeedsRecords)) co_return success();
    const protection::RecordQuery query = latest_records(current_epoch());
    const Result<SignatureRecords> records = co_await read_signature_records(*options_.records, query, deadline);
    if (!records) co_return records.error();
    note_imports(records.value());
    const Result<ForeignMessages> suspects = co_await judge_open();
    if (!suspects) co_return suspects.error();
    progress_.on_comparison(true);
    co_return success();
}

Task<Result<std::optional<protection::BlockMark>>> DoppelgangerWatch::conflicting_record(PublicKey key,
                                                                                         protection::BlockMark block,
                                                                                         SteadyTime deadline) {
    std::optional<protection::BlockMark> conflict;
    if (!options_.enabled || !progress_.was_interrupted_in(block.slot)) co_return conflict;
    const auto latest = co_await options_.records->recorded_blocks(key, deadline);
    if (!latest) co_return latest.error();
    for (const std::optional<protection::BlockMark>& mark : latest.value()) {
        if (mark && mark->slot == block.slot && *mark != block) conflict = mark;
    }
    co_return conflict;
}

// The previous client's last messages are no evidence.
bool DoppelgangerWatch::predates_import(const PublicKey& key, const ForeignMessage& message) const {
    if (halts_.unless_imported_since(key, message.own)) return false;
    const std::optional<Epoch> imported = left_.contains(key) ? left_.at(key) : rule_.imported_in(key);
    return nodes_.spec().epoch_of(message.last) <= imported || message.last <= added_without_wait_in_;
}

Task<void> DoppelgangerWatch::investigate(ForeignMessages suspects) {
    std::vector<PublicKey> keys;
    Slot from = current_slot();
    for (const auto& [key, message] : suspects.by_key) {
        if (!is_searched(key, message.first) || predates_import(key, message)) continue;
        keys.push_back(key);
        from = std::min(from, message.first);
    }
    if (!keys.empty()) co_await investigate(std::move(keys), from);
}

Task<void> DoppelgangerWatch::investigate(std::vector<PublicKey> keys, Slot from) {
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
    // A slow node must not delay the stop, and a fast one must not hide what the others show.
    const Result<ForeignMessages> fastest = co_await foreign_->search(request, indices, 1, deadline);
    if (fastest) on_foreign(fastest.value());
    if (nodes_.fit_count() <= 1 || clock_.steady() >= deadline) co_return;
    const Result<ForeignMessages> all =
        co_await foreign_->search(std::move(request), std::move(indices), nodes_.count(), deadline);
    if (all) on_foreign(all.value());
}

// With complete records a message is evidence, and otherwise it gives the full wait. Either applies to all keys if this one was
// permitted to sign here at the time of the message, and otherwise to this key alone.
void DoppelgangerWatch::on_foreign(const ForeignMessages& messages) {
    on_imported(messages.imported);
    // Without the import, such a message would halt all keys. Its client may still run, and have keys that it has not used yet.
    const auto was_permitted = [this](const auto& entry) { return established(entry.first) && rule_.in_doubt(entry.first); };
    if (std::ranges::any_of(messages.imported, was_permitted)) {
        const std::size_t before = rule_.doubted();
        rule_.doubt_all(current_epoch());
        if (rule_.doubted() > before) {
            log_warn(
                "Doppelganger detection: another client has recently signed with keys of this installation; all keys must "
                "wait");
            halts_.set_doubt(current_epoch());
            ++doubts_;
            if (on_change_) on_change_();
        }
    }
    if (messages.by_key.empty() || clock_is_behind()) return;
    follow_clock();
    for (const auto& [key, message] : messages.by_key) {
        if (!is_searched(key, message.first) || predates_import(key, message)) continue;
        const bool signed_here = halts_.unless_imported_since(key, message.own).has_value();
        const bool permitted = (signed_here || established(key)) && !halts_.halted_before(key, message.first);
        if (!message.evidence.empty() && in_force(SafetyRule::kProofHalts)) {
            const bool all =
                permitted ? in_force(SafetyRule::kProofHaltsInstallation) : !in_force(SafetyRule::kOtherKeyHaltsAlone);
            for (const auto& [node, sighting] : message.evidence) {
                if (!predates_import(key, {sighting.slot, sighting.slot, message.own}))
                    evidence_.report(claim_of(key, sighting), node, all);
            }
        } else if (in_force(SafetyRule::kWeakEvidenceWaits)) {
            if (permitted && !rule_.found().contains(key)) doubt_all(unrecorded_message(key, message.last));
            // It gets the full wait when it returns.
            if (left_.contains(key)) continue;
            rule_.on_found(key, nodes_.spec().epoch_of(message.last), current_epoch());
        }
    }
    evidence_.settle();
    added_.notify_all();
    if (on_change_) on_change_();
}

void DoppelgangerWatch::on_evidence(const std::vector<Evidence>& proven) {
    halt(proven);
    const std::set<PublicKey> before = std::exchange(accused_, {});
    const bool stopped_all = std::exchange(stops_all_, false);
    const Evidence* shown = nullptr;
    for (const auto& [id, evidence] : evidence_.book().all()) {
        const bool pending = evidence.status == Evidence::Status::kPending;
        if (evidence.claim.is_slashing() || (!pending && evidence.status != Evidence::Status::kDenied)) continue;
        accused_.insert(evidence.claim.key);
        stops_all_ = stops_all_ || (pending && evidence.against_all);
        if (shown == nullptr || pending) shown = &evidence;
    }
    if (shown != nullptr) {
        accusation_ = "according to one beacon node, " + unrecorded_message(shown->claim.key, shown->claim.slot);
        accusation_ += shown->status == Evidence::Status::kPending
                           ? "; signing has stopped, and a halt follows unless another node denies this"
                           : "; another node denies this, so only " + count_text(accused_.size(), "key stops", "keys stop") +
                                 ", for two epochs";
    }
    if (accused_ == before && stops_all_ == stopped_all) return;
    if (accused_.size() > before.size() || (shown != nullptr && stops_all_ != stopped_all))
        log_error("Doppelganger detection: {}", accusation_);
    if (accused_.size() < before.size()) review_soon();
    if (on_change_) on_change_();
}

void DoppelgangerWatch::halt(const std::vector<Evidence>& proven) {
    using Reason = HaltWatch::Reason;
    std::map<PublicKey, std::string> alone;
    for (const Evidence& evidence : proven) {
        const Claim& claim = evidence.claim;
        if (claim.is_slashing() || halts_.halted_for(claim.key, Reason::kSecondSigner)) continue;
        // The operator may have dealt with it while this instance was down.
        if (evidence.restored && !halts_.unless_imported_since(claim.key, nodes_.spec().epoch_of(claim.slot))) continue;
        const std::string text = unrecorded_message(claim.key, claim.slot);
        if (evidence.against_all) {
            log_error("Doppelganger detection: halting all keys, because another client signs with them");
            halts_.halt_installation(protection::make_halt_id(Reason::kSecondSigner, "all " + text), Reason::kSecondSigner,
                                     text);
            ++doubts_;
            return;
        }
        alone.emplace(claim.key, text);
    }
    if (alone.empty()) return;
    log_error("Doppelganger detection: halting {}, because another client signs with them", count_text(alone.size(), "key"));
    std::string seed = alone.begin()->second;
    std::vector<PublicKey> keys;
    for (const auto& [key, text] : alone) {
        seed += to_hex(key);
        keys.push_back(key);
    }
    halts_.halt_keys(protection::make_halt_id(Reason::kSecondSigner, seed), Reason::kSecondSigner, keys, alone.begin()->second);
}

// Lodestar also reports a validator as live in the epoch of the block that includes its attestation. If that explains liveness
// in the first epoch of a wait, the blocks decide about that epoch.
Task<void> DoppelgangerWatch::explain_late_inclusions(Doppelganger::Round& round) {
    const ethereum::ChainSpec spec = nodes_.spec();
    std::erase_if(included_late_, [&round](const auto& entry) { return entry.second + 1 < round.epoch; });
    ScanRequest request;
    request.blocks_from = spec.first_slot(round.epoch);
    ForeignSigners::Keys keys;
    for (const PublicKey& key : round.live[round.epoch]) {
        const auto watched = rule_.watched().find(key);
        if (watched == rule_.watched().end() || watched->second + 1 != round.epoch || !active_().contains(key)) continue;
        request.from.emplace(active_().at(key), spec.first_slot(watched->second));
        keys.emplace(active_().at(key), key);
    }
    std::vector<NodeSightings> scans;
    if (!keys.empty())
        scans = co_await foreign_->scanner().scan(std::move(request), 1, clock_.steady() + options_.call_timeout);
    for (const NodeSightings& scan : scans) {
        for (const Sighting& one : scan.found) {
            if (scan.blocks.contains(one.block)) included_late_.insert_or_assign(keys.at(one.validator), round.epoch);
        }
        for (const Sighting& one : scan.found) {
            if (spec.epoch_of(one.slot) >= round.epoch) included_late_.erase(keys.at(one.validator));
        }
    }
    for (const auto& [key, epoch] : included_late_) round.live[epoch].erase(key);
}

void DoppelgangerWatch::doubt_all(std::string why) {
    if (rule_.doubted() == 0)
        log_error("Doppelganger detection: {}. Another client may have these keys; all keys must wait", why);
    doubt_ = std::move(why);
    rule_.doubt_all(current_epoch());
    halts_.set_doubt(current_epoch());
    ++doubts_;
}

}  // namespace holdfast::validator

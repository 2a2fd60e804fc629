#include "shared/validator/safety/halt_watch.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/base/tick.hpp"
#include "shared/protection/stops/halt_messages.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

using protection::HaltRecord;

std::string explain_halt(const HaltRecord& halt) {
    return describe(halt) + "; " + std::string{protection::halt_remedy(halt.reason)};
}

// Halts nothing, and makes the keys count as imported.
HaltRecord removal_of(const std::vector<PublicKey>& keys, WallTime now) {
    const protection::HaltReason reason = protection::HaltReason::kRemoved;
    const std::string seed = to_hex(keys.front()) + std::to_string(now.time_since_epoch().count());
    HaltRecord record{protection::make_halt_id(reason, seed), reason, now};
    for (const PublicKey& key : keys) record.lifted.emplace(key, now);
    return record;
}

}  // namespace

HaltWatch::HaltWatch(Clock& clock, protection::QuorumClient& quorum, ethereum::ChainSpec spec, const ethereum::SlotClock& slots,
                     std::function<const std::vector<PublicKey>&()> keys, std::function<void(const Change&)> on_change,
                     const HaltOptions& options)
    : clock_{clock},
      quorum_{quorum},
      spec_{std::move(spec)},
      slots_{slots},
      keys_{std::move(keys)},
      on_change_{std::move(on_change)},
      call_timeout_{options.call_timeout},
      file_{options.data_dir.file(kFileName)} {}

Task<void> HaltWatch::begin(SteadyTime deadline) {
    if (file_.enabled() && in_force(SafetyRule::kInstanceStoresHalts)) co_await load();
    loaded_ = true;
    co_await exchange(deadline);
}

Task<void> HaltWatch::load() {
    auto work = [file = file_.path()]() -> Result<protection::HaltsFile> {
        HOLDFAST_TRY(const std::string text, read_file(file, protection::kHaltsFileBytesMax));
        return protection::parse_halts_file(text);
    };
    const Result<protection::HaltsFile> stored = co_await file_.reader().run(std::move(work));
    if (!stored) {
        if (stored.error().code != ErrorCode::kNotFound)
            log_error("Cannot read {}: {}; using the protectors' copy of the halts", file_.path(), stored.error().message);
        co_return;
    }
    for (const PublicKey& key : stored.value().flagged) flagged_.emplace(key, WallTime{});
    doubt_ = std::max(doubt_, stored.value().doubt);
    if (in_force(SafetyRule::kClearanceIsStored)) cleared_ = stored.value().cleared;
    const auto before = records_;
    merge(stored.value().records);
    update_loaded_keys(*before);
}

void HaltWatch::store() const {
    if (!loaded_ || !file_.enabled()) return;
    protection::HaltsFile content{{}, {}, doubt_, cleared_};
    for (const auto& [key, since] : flagged_) content.flagged.push_back(key);
    file_.store([content = std::move(content), records = records_] {
        protection::HaltsFile whole = content;
        whole.records = records->all();
        return render(whole);
    });
}

// Late in the slot, when its duties are done and a lift or halt is in time for the next one.
Task<void> HaltWatch::run() {
    const Duration slot = spec_.slot_duration();
    for (;;) {
        const WallTime due = slots_.start_of(slots_.slot_at(clock_.now() + slot / 6) + 1) - slot / 6;
        const SteadyTime until = std::min(at_slot_tick(clock_.steady_at(due), slot), clock_.steady() + slot);
        while (!unsent_ && clock_.steady() < until) co_await changed_.wait_until(clock_, until);
        co_await exchange(clock_.steady() + std::min(call_timeout_, slot));
    }
}

Task<void> HaltWatch::exchange(SteadyTime deadline) {
    unsent_ = false;
    const auto sent = records_;
    const protection::HaltExchange result = co_await quorum_.exchange_halts(sent, deadline);
    const auto before = records_;
    bool changed = merge(result.records);
    if (result.quorum) {
        const std::map<PublicKey, WallTime> flagged = flagged_;
        const bool derived = merge(follow_flags(result));
        unsent_ = unsent_ || derived;
        changed = changed || derived || flagged != flagged_;
        known_ = true;
    }
    if (!changed) co_return;
    store();
    update_loaded_keys(*before);
}

// Earlier releases stored a halt as a flag alone. Returns the records that say the same.
std::vector<HaltRecord> HaltWatch::follow_flags(const protection::HaltExchange& exchange) {
    const WallTime now = clock_.now();
    std::vector<PublicKey> unrecorded;
    std::erase_if(flagged_, [&](const auto& entry) {
        if (exchange.flagged.contains(entry.first)) return false;
        if (!records_->halts(entry.first)) unrecorded.push_back(entry.first);
        return true;
    });
    std::vector<HaltRecord> changes;
    if (!unrecorded.empty()) changes.push_back(removal_of(unrecorded, now));
    HaltRecord older{protection::kOlderHaltsId};
    for (const PublicKey& key : exchange.blocked) {
        flagged_.try_emplace(key, known_ ? now : WallTime{});
        // After a lift, the flag may be one that the lift has yet to reach.
        if (!records_->listed().contains(key) && !records_->lifted_at(key)) older.keys.insert(key);
    }
    if (!older.keys.empty()) changes.push_back(std::move(older));
    return changes;
}

void HaltWatch::halt_keys(protection::HaltId id, Reason reason, const std::vector<PublicKey>& keys, std::string evidence) {
    if (is_recorded(id, reason, keys)) return;
    HaltRecord halt{id, reason, clock_.now(), std::move(evidence)};
    for (const PublicKey& key : keys) halt.keys.insert(quorum_.recorded_key(key));
    apply({std::move(halt)});
}

void HaltWatch::halt_installation(protection::HaltId id, Reason reason, std::string evidence) {
    const HaltRecord* known = records_->find(id);
    if (known == nullptr || known->reason != reason || !known->installation)
        apply({HaltRecord{id, reason, clock_.now(), std::move(evidence), {}, true}});
}

// An id can be predicted, so one protector may have taken it with a record that halts nothing.
bool HaltWatch::is_recorded(protection::HaltId id, Reason reason, const std::vector<PublicKey>& keys) const {
    const HaltRecord* known = records_->find(id);
    return known != nullptr && known->reason == reason && std::ranges::all_of(keys, [&](const PublicKey& key) {
               const PublicKey recorded = quorum_.recorded_key(key);
               return known->keys.contains(recorded) || known->lifted.contains(recorded);
           });
}

void HaltWatch::on_keys(const std::vector<PublicKey>& removed) {
    std::vector<PublicKey> keys;
    keys.reserve(removed.size());
    for (const PublicKey& key : removed) keys.push_back(quorum_.recorded_key(key));
    std::vector<HaltRecord> changes;
    if (!keys.empty()) changes.push_back(removal_of(keys, clock_.now()));
    apply(changes);
}

void HaltWatch::set_doubt(Epoch epoch) {
    doubt_ = epoch;
    store();
}

void HaltWatch::set_cleared(std::map<PublicKey, Epoch> cleared) {
    if (cleared == cleared_) return;
    cleared_ = std::move(cleared);
    store();
}

void HaltWatch::apply(const std::vector<HaltRecord>& changes) {
    const auto before = records_;
    add(changes);
    update_loaded_keys(*before);
}

// For changes that begin at this instance.
void HaltWatch::add(const std::vector<HaltRecord>& changes) {
    if (!merge(changes)) return;
    unsent_ = true;
    store();
}

// Replaces the records, because requests in flight still read the previous ones.
bool HaltWatch::merge(const std::vector<HaltRecord>& changes) {
    if (changes.empty()) return false;
    auto merged = std::make_shared<protection::HaltRecords>(*records_);
    if (merged->merge(changes).empty()) return false;
    for (const HaltRecord* halt : merged->active()) {
        if (const HaltRecord* known = records_->find(halt->id); known != nullptr && known->active()) continue;
        const std::string scope = halt->installation ? "all validators" : count_text(halt->keys.size(), "validator");
        const bool by_operator = halt->reason > Reason::kSlashing;
        log_line(by_operator ? LogLevel::kWarn : LogLevel::kError, "Halted " + scope + ": " + explain_halt(*halt));
    }
    records_ = std::move(merged);
    return true;
}

void HaltWatch::update_loaded_keys(const protection::HaltRecords& before) {
    if (records_->halts_installation()) {
        // The record lists the keys, so that the operator sees them.
        std::vector<PublicKey> keys;
        for (const PublicKey& key : keys_()) keys.push_back(quorum_.recorded_key(key));
        std::erase_if(keys, [this](const PublicKey& key) { return flagged_.contains(key); });
        add(records_->list_covered(keys));
    }
    Change change;
    const auto halted_before = std::exchange(halted_, {});
    explanations_.clear();
    const HaltRecord flag_only;
    for (const PublicKey& key : keys_()) {
        const PublicKey recorded = quorum_.recorded_key(key);
        std::vector<const HaltRecord*> halts = records_->covering(recorded);
        if (halts.empty() && flagged_.contains(recorded)) halts.push_back(&flag_only);
        for (const HaltRecord* halt : halts) {
            Reason& reason = halted_.try_emplace(key, halt->reason).first->second;
            reason = std::min(reason, halt->reason);
            if (!explanations_.contains(halt->reason)) explanations_.emplace(halt->reason, explain_halt(*halt));
        }
        if (!halts.empty()) {
            if (!halted_before.contains(key)) change.halted.push_back(key);
        } else if (halted_before.contains(key) || records_->lifted_at(recorded) > before.lifted_at(recorded)) {
            change.lifted.push_back(key);
        }
    }
    std::vector<PublicKey> resumed;
    std::ranges::copy_if(change.lifted, std::back_inserter(resumed),
                         [&](const PublicKey& key) { return halted_before.contains(key); });
    if (!resumed.empty()) log_warn("The halt of {} was lifted", count_text(resumed.size(), "validator"));
    import_now(resumed);
    changed_.notify_all();
    on_change_(change);
}

// A lift has the time of the slowest protector's clock, which may be before the key's last signature.
void HaltWatch::import_now(const std::vector<PublicKey>& resumed) {
    const WallTime now = clock_.now();
    std::vector<PublicKey> keys;
    for (const PublicKey& key : resumed) {
        if (unless_imported_since(key, spec_.epoch_of(slots_.slot_at(now)))) keys.push_back(quorum_.recorded_key(key));
    }
    if (!keys.empty()) add({removal_of(keys, now)});
}

std::optional<HaltWatch::Reason> HaltWatch::reason(const PublicKey& key) const {
    const auto found = halted_.find(key);
    return found == halted_.end() ? std::nullopt : std::optional{found->second};
}

bool HaltWatch::halted_before(const PublicKey& key, Slot slot, bool permanently) const {
    if (!halted(key)) return false;
    const PublicKey recorded = quorum_.recorded_key(key);
    const WallTime start = slots_.start_of(slot);
    const std::vector<const HaltRecord*> halts = records_->covering(recorded);
    if (halts.empty()) return flagged_.at(recorded) <= start;
    return std::ranges::any_of(halts, [&](const HaltRecord* halt) {
        return halt->time <= start && (!permanently || protection::is_permanent(halt->reason));
    });
}

bool HaltWatch::halted_for(const PublicKey& key, Reason reason) const {
    const std::vector<const HaltRecord*> halts = records_->covering(quorum_.recorded_key(key));
    return std::ranges::any_of(halts, [reason](const HaltRecord* halt) { return halt->reason == reason; });
}

std::optional<Epoch> HaltWatch::unless_imported_since(const PublicKey& key, std::optional<Epoch> signed_in) const {
    const std::optional<WallTime> left = records_->lifted_or_removed_at(quorum_.recorded_key(key));
    return signed_in && left && *signed_in <= spec_.epoch_of(slots_.slot_at(*left)) ? std::nullopt : signed_in;
}

std::string HaltWatch::explain(Reason reason) const {
    const auto found = explanations_.find(reason);
    return found == explanations_.end() ? "" : found->second;
}

bool HaltWatch::all_halted(const Validators& active) const {
    return !active.empty() && halted_.size() >= active.size() &&
           std::ranges::all_of(active, [this](const auto& validator) { return halted(validator.first); });
}

std::size_t HaltWatch::count_slashed(const Validators& active) const {
    const auto is_slashed = [&active](const auto& entry) {
        return entry.second == Reason::kSlashed && active.contains(entry.first);
    };
    const auto count = static_cast<std::size_t>(std::ranges::count_if(halted_, is_slashed));
    return count > 0 && all_halted(active) ? 0 : count;
}

HealthCheck HaltWatch::check(const Validators& active) const {
    const bool all = all_halted(active);
    std::size_t count = 0;
    std::set<Reason> reasons;
    for (const auto& [key, reason] : halted_) {
        if (!active.contains(key) || (reason == Reason::kSlashed && !all)) continue;
        ++count;
        reasons.insert(reason);
    }
    std::string text;
    for (const Reason reason : reasons) text += (text.empty() ? "" : "; also ") + explain(reason);
    for (const HaltRecord* halt : records_->active()) {
        if (!halt->installation || !reasons.insert(halt->reason).second) continue;
        text += (text.empty() ? "" : "; also ") + explain_halt(*halt);
    }
    if (text.empty()) return {Check::kHalts, true, "no halt needs attention", Extent::kPartial};
    const std::string scope =
        all ? "all active validators are" : count_text(count, "active validator is", "active validators are");
    return {Check::kHalts, false, scope + " halted: " + text + "; see holdfast protection halts", total_if(all)};
}

}  // namespace holdfast::validator

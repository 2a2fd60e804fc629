// The part of DoppelgangerWatch that looks back after a long absence.
#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/safety_rule.hpp"
#include "shared/validator/safety/baseline_store.hpp"
#include "shared/validator/safety/doppelganger_watch.hpp"
#include "shared/validator/safety/look_back_collector.hpp"

namespace holdfast::validator {

namespace {

// A look-back outlasts an undisturbed wait. A longer wait needs another one, because it may contain another outage.
constexpr std::uint64_t kRepeatLookBackAfterEpochs = 4;
constexpr std::uint64_t kLookBackValidEpochs = 6;
// Evidence in recent blocks halts the whole installation, but not once its key is halted. It is proof by then.
constexpr std::uint64_t kSlotsBeforeLookBackHalts = 4;

}  // namespace

bool DoppelgangerWatch::is_ours_alone(const PublicKey& key) const {
    return allows(key) && rule_.is_current(key, current_epoch());
}

// A lift, a removal or an imported record ends both `recorded` and a stored clearance, so the comparison restarts.
std::optional<Epoch> DoppelgangerWatch::absent_since(const PublicKey& key, std::optional<Epoch> recorded, Epoch now) const {
    if (recorded && *recorded + quick_check_epochs() >= now) return std::nullopt;
    const std::optional<Epoch> last = std::max(recorded, stored_clearance(key));
    if (!last || *last + quick_check_epochs() >= now || !rule_.watched().contains(key)) return std::nullopt;
    return in_force(SafetyRule::kAbsenceLooksBack) ? last : std::nullopt;
}

void DoppelgangerWatch::note_absent_key(const SignatureRecords& records, const PublicKey& key, std::optional<Epoch> recorded,
                                        Epoch now) {
    const std::optional<Epoch> since = absent_since(key, recorded, now);
    if (!since) {
        absent_.erase(key);
        return;
    }
    AbsentKey& absent = absent_[key];
    if (absent.since != *since) absent = {*since};
    // A block can precede the key's attestation of the same epoch.
    const Epoch installation = nodes_.spec().epoch_of(records.latest_own_slot().value_or(Slot{}));
    absent.signed_until = recorded ? std::min(*recorded + 1, installation) : Epoch{};
}

bool DoppelgangerWatch::awaits_look_back(const PublicKey& key, Epoch epoch) const {
    if (!absences_noted_in_ || nodes_.spec().epoch_of(*absences_noted_in_) + 1 < epoch) return true;
    const auto absent = absent_.find(key);
    if (absent == absent_.end() || !active_().contains(key)) return false;
    return absent->second.valid_until < epoch;
}

std::vector<AbsentValidator> DoppelgangerWatch::absences_to_check(const BaselineStore& baselines, Epoch now) {
    std::erase_if(absent_, [this](const auto& entry) { return !rule_.watched().contains(entry.first); });
    std::vector<AbsentValidator> absences;
    for (const auto& [key, absent] : absent_) {
        const auto active = active_().find(key);
        if (absent.due > now || active == active_().end()) continue;
        std::optional<Baseline> baseline = baselines.find(active->second);
        if (baseline && !halts_.unless_imported_since(key, rule_.unless_superseded(key, baseline->epoch))) baseline.reset();
        absences.push_back({key, active->second, absent.since, absent.signed_until, baseline});
    }
    return absences;
}

Task<void> DoppelgangerWatch::look_back(const BaselineStore& baselines) {
    if (!options_.enabled) co_return;
    for (;;) {
        while (!std::exchange(has_new_absences_, false)) co_await absences_noted_.wait();
        const bool is_current = absences_noted_in_ && nodes_.spec().epoch_of(*absences_noted_in_) == current_epoch();
        bool done = false;
        if (is_current && baselines.loaded() && follows_chain(current_slot())) done = co_await look_back_once(baselines);
        if (done || absent_.empty()) continue;
        has_new_absences_ = true;
        co_await sleep_for(clock_, nodes_.spec().slot_duration());
    }
}

// False if it must be retried.
Task<bool> DoppelgangerWatch::look_back_once(const BaselineStore& baselines) {
    const Slot begun = current_slot();
    const Epoch epoch = nodes_.spec().epoch_of(begun);
    const std::vector<AbsentValidator> absences = absences_to_check(baselines, epoch);
    if (absences.empty()) co_return true;
    LookBackCollector collector{clock_, nodes_, options_.call_timeout, absences, begun};
    const Result<LookBackResult> result = co_await collector.run();
    if (!result) {
        log_debug("Doppelganger detection: cannot look back yet: {}", result.error().message);
        co_return false;
    }
    if (!result.value().signs.empty()) {
        co_await sleep_for(clock_, nodes_.spec().slot_duration() * kSlotsBeforeLookBackHalts);
        // The other instance may have signed meanwhile, or the operator may have imported the other client's records.
        const Result<SignatureRecords> records = co_await read_records();
        if (!records) co_return false;
        // Keys usually move together, and a sweep or a last block of ours can hide the sign of one.
        std::vector<AbsentValidator> suspects = absences;
        std::erase_if(suspects, [&result = result.value()](const AbsentValidator& absence) {
            return !result.signs.contains(absence.key) && result.idle.contains(absence.key);
        });
        halt_for_signs(suspects, result.value().signs, records.value());
    }
    for (const AbsentValidator& absence : absences) {
        const auto absent = absent_.find(absence.key);
        if (absent == absent_.end() || absent->second.since != absence.since) continue;
        absent->second.valid_until = epoch + kLookBackValidEpochs;
        // A node that has just synced may serve rewards an epoch later.
        absent->second.due = epoch + (result.value().has_rewards ? kRepeatLookBackAfterEpochs : 1);
    }
    log_info("Doppelganger detection: looked back for {}, {} with a balance from that time, {} rewards: {} of another client",
             count_text(absences.size(), "key"), std::ranges::count_if(absences, &AbsentValidator::is_comparable),
             result.value().has_rewards ? "and with" : "but without", count_text(result.value().signs.size(), "sign"));
    co_return true;
}

void DoppelgangerWatch::halt_for_signs(const std::vector<AbsentValidator>& absences,
                                       const std::map<PublicKey, std::string>& signs, const SignatureRecords& records) {
    constexpr HaltWatch::Reason kReason = HaltWatch::Reason::kSecondSigner;
    std::vector<PublicKey> keys;
    std::string seed = "absence";
    for (const AbsentValidator& absence : absences) {
        if (absent_since(absence.key, last_signed(records, absence.key), current_epoch()) != absence.since) continue;
        keys.push_back(absence.key);
        seed += " " + to_string(absence.index) + ":" + to_string(absence.since);
    }
    const auto has_sign = [&signs](const PublicKey& key) { return signs.contains(key); };
    const auto first = std::ranges::find_if(keys, has_sign);
    if (first == keys.end()) return;
    log_error(
        "Doppelganger detection: halting {}, because another client has used {} of them while this installation was absent",
        count_text(keys.size(), "key"), std::ranges::count_if(keys, has_sign));
    halts_.halt_keys(protection::make_halt_id(kReason, seed), kReason, keys, signs.at(*first));
}

}  // namespace holdfast::validator

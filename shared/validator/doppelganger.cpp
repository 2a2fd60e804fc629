#include "shared/validator/doppelganger.hpp"

#include <algorithm>
#include <iterator>

#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

// Nobody can have signed before; so there is nothing to see.
constexpr Epoch kFirstToWatch{2};

}  // namespace

void Doppelganger::add(const std::vector<PublicKey>& keys, Epoch now) {
    for (const PublicKey& key : keys) {
        if (cleared_.contains(key) || watched_.contains(key)) continue;
        if (now < kFirstToWatch || !in_force(SafetyRule::kImportWaits)) {
            cleared_.emplace(key, now);
            note_use(key, {now, true});
        } else {
            watched_.emplace(key, now);
            imported_.insert_or_assign(key, now);
        }
    }
}

void Doppelganger::forget(const std::vector<PublicKey>& keys) {
    suspend(keys);
    for (const PublicKey& key : keys) imported_.erase(key);
}

void Doppelganger::suspend(const std::vector<PublicKey>& keys) {
    for (const PublicKey& key : keys) {
        watched_.erase(key);
        found_.erase(key);
        doubted_.erase(key);
        cleared_.erase(key);
        last_use_.erase(key);
    }
}

void Doppelganger::on_lifted(const std::vector<PublicKey>& keys, Epoch now) {
    std::vector<PublicKey> doubted;
    std::ranges::copy_if(keys, std::back_inserter(doubted), [this](const PublicKey& key) { return in_doubt(key); });
    forget(keys);
    add(keys, now);
    doubt(doubted, now);
}

void Doppelganger::note_use(const PublicKey& key, LastUse use) {
    LastUse& last = last_use_.try_emplace(key, use).first->second;
    if (use.epoch > last.epoch || (use.epoch == last.epoch && !use.needs_storing)) last = use;
}

void Doppelganger::on_earlier_use(const PublicKey& key, Epoch epoch) {
    imported_.erase(key);
    note_use(key, {epoch});
}

void Doppelganger::on_earlier_clearance(const PublicKey& key, Epoch epoch) {
    imported_.erase(key);
    if (!in_doubt(key)) note_use(key, {epoch, true});
}

Doppelganger::Clearances Doppelganger::unrecorded() const {
    Clearances clearances;
    for (const auto& [key, use] : last_use_) {
        if (use.needs_storing) clearances.emplace(key, use.epoch);
    }
    return clearances;
}

bool Doppelganger::on_imported_record(const PublicKey& key, Epoch target, Epoch now) {
    if (target < kFirstToWatch || !in_force(SafetyRule::kImportEndsShortcuts)) return false;
    Epoch& known = imported_targets_[key];
    if (target <= known) return false;
    known = target;
    if (imported_.contains(key) || in_doubt(key)) return false;
    doubt({key}, now);
    return in_doubt(key);
}

std::optional<Epoch> Doppelganger::unless_superseded(const PublicKey& key, std::optional<Epoch> recorded) const {
    const auto imported = imported_targets_.find(key);
    return imported != imported_targets_.end() && recorded <= imported->second ? std::nullopt : recorded;
}

std::optional<Epoch> Doppelganger::imported_in(const PublicKey& key) const {
    const auto found = imported_.find(key);
    return found == imported_.end() ? std::nullopt : std::optional{found->second};
}

Doppelganger::Shortcut Doppelganger::shortcut(const PublicKey& key, std::optional<Epoch> recorded, Epoch now) const {
    // Only a signature after the doubt counts: the other instance has then finished its own wait.
    const bool doubt = doubted_.contains(key);
    if (doubt && recorded.value_or(Epoch{}) <= watched_.at(key)) return Shortcut::kNone;
    if (recorded && *recorded + 1 >= now) return Shortcut::kSinceRecord;
    if (doubt) return Shortcut::kNone;
    const auto use = last_use_.find(key);
    const std::optional<Epoch> last = use == last_use_.end() ? recorded : std::max(recorded, std::optional{use->second.epoch});
    if (last && *last + kSilentEpochs >= now && watched_.contains(key)) return Shortcut::kRecentEpochs;
    if (!check_gaps_ || imported_.contains(key)) return Shortcut::kNone;
    const bool expired = !last || *last + quick_check_epochs_ < now;
    return expired && in_force(SafetyRule::kQuickCheckExpires) ? Shortcut::kExpired : Shortcut::kRecentEpochs;
}

bool Doppelganger::clear(const PublicKey& key, Epoch epoch) {
    found_.erase(key);
    doubted_.erase(key);
    const bool was_watched = watched_.erase(key) > 0;
    if (!was_watched && !allows(key)) return false;
    imported_.erase(key);
    cleared_[key] = std::max(cleared_[key], epoch);
    note_use(key, {epoch, true});
    return was_watched;
}

void Doppelganger::renew(const PublicKey& key, Epoch epoch) {
    const auto cleared = cleared_.find(key);
    if (cleared == cleared_.end()) return;
    cleared->second = std::max(cleared->second, epoch);
    note_use(key, {epoch});
}

bool Doppelganger::is_current(const PublicKey& key, Epoch now) const {
    const auto cleared = cleared_.find(key);
    return cleared != cleared_.end() && cleared->second + kSilentEpochs >= now;
}

std::vector<PublicKey> Doppelganger::expiring_before(Epoch epoch) const {
    std::vector<PublicKey> keys;
    for (const auto& [key, last] : cleared_) {
        if (last + kSilentEpochs < epoch) keys.push_back(key);
    }
    return keys;
}

std::size_t Doppelganger::expire(Epoch now) { return watch_again(expiring_before(now), now); }

std::size_t Doppelganger::expire_all(Epoch now) {
    return now < kFirstToWatch ? 0 : watch_again(expiring_before(now + kSilentEpochs + 2), now);
}

void Doppelganger::on_outage(Epoch now) {
    if (in_force(SafetyRule::kWaitFollowsOutage)) outage_end_ = now;
}

void Doppelganger::on_clock_step(std::int64_t epochs, Epoch now) {
    // A step forward may be a suspended machine that has resumed.
    outage_end_ = epochs > 0 ? now : std::min(outage_end_, now);
    const auto shift = [&](auto& by_key) {
        for (auto& [key, epoch] : by_key) {
            const std::int64_t shifted = std::max<std::int64_t>(0, static_cast<std::int64_t>(epoch.value) + epochs);
            epoch = std::min(now, Epoch{static_cast<std::uint64_t>(shifted)});
        }
    };
    shift(watched_);
    shift(found_);
    shift(imported_);
    shift(cleared_);
    expire_all(now);
}

std::size_t Doppelganger::watch_again(const std::vector<PublicKey>& keys, Epoch now) {
    if (keys.empty() || !in_force(SafetyRule::kClearanceExpires)) return 0;
    for (const PublicKey& key : keys) {
        cleared_.erase(key);
        watched_.emplace(key, now);
    }
    return keys.size();
}

void Doppelganger::doubt(const std::vector<PublicKey>& keys, Epoch now) {
    for (const PublicKey& key : keys) {
        if (cleared_.erase(key) == 0 && !watched_.contains(key)) continue;
        last_use_.erase(key);
        if (doubted_.insert(key).second) watched_.insert_or_assign(key, now);
    }
}

void Doppelganger::doubt_all(Epoch now) {
    std::vector<PublicKey> keys;
    keys.reserve(cleared_.size() + watched_.size());
    for (const auto& [key, last] : cleared_) keys.push_back(key);
    for (const auto& [key, since] : watched_) keys.push_back(key);
    doubt(keys, now);
}

void Doppelganger::on_found(const PublicKey& key, Epoch epoch, Epoch now) {
    doubt({key}, now);
    const auto watched = watched_.find(key);
    if (watched == watched_.end()) return;
    watched->second = std::max(watched->second, epoch);
    found_.insert_or_assign(key, epoch);
}

Doppelganger::Change Doppelganger::on_round(const Round& round) {
    Change change;
    for (const auto& [key, since] : watched_) {
        std::optional<Epoch> seen;
        for (const auto& [epoch, live] : round.live) {
            if (epoch > since && live.contains(key) && in_force(SafetyRule::kLivenessRestartsWait)) seen = epoch;
        }
        if (seen) {
            change.found.emplace(key, *seen);
        } else if (round.enough_answers && !round.unsure.contains(key) && round.epoch >= end_of_wait(since)) {
            change.cleared.push_back(key);
        }
    }
    for (const PublicKey& key : change.cleared) clear(key, round.epoch);
    for (const auto& [key, epoch] : change.found) on_found(key, epoch, epoch);
    return change;
}

}  // namespace holdfast::validator

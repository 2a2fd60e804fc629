#include "shared/validator/validator_set.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

namespace holdfast::validator {

namespace {

using SharedIndices = std::shared_ptr<const ValidatorSet::Indices>;

bool same(const SharedIndices& one, const SharedIndices& other) { return one == other || *one == *other; }

bool has_left_in(const duties::AbsentKeys& absent, const PublicKey& key) {
    const auto found = absent.find(key);
    return found != absent.end() && found->second != duties::Absence::kMissing;
}

template <class Entries, class Takes>
SharedIndices indices_of(const Entries& entries, Takes takes) {
    auto indices = std::make_shared<ValidatorSet::Indices>();
    indices->reserve(entries.size());
    for (const auto& entry : entries) {
        if (takes(entry)) indices->insert({entry.key, entry.index});
    }
    return indices;
}

}  // namespace

ValidatorSet::ValidatorSet(std::vector<PublicKey> keys) : keys_{std::move(keys)} { std::ranges::sort(keys_); }

const ValidatorSet::Known* ValidatorSet::find_known(const PublicKey& key) const {
    const auto found = std::ranges::lower_bound(known_, key, {}, &Known::key);
    return found == known_.end() || found->key != key ? nullptr : &*found;
}

std::uint32_t ValidatorSet::place_of(const std::string& status) {
    const auto place = static_cast<std::uint32_t>(std::ranges::find(words_, status) - words_.begin());
    if (place == words_.size()) words_.push_back(status);
    return place;
}

void ValidatorSet::renew_active() {
    SharedIndices active = indices_of(known_, std::mem_fn(&Known::active));
    if (same(active, active_on_chain_)) return;
    active_on_chain_ = std::move(active);
    ++version_;
}

bool ValidatorSet::has_left(const PublicKey& key) const { return has_left_in(absent_, key); }

ValidatorSet::KeyChange ValidatorSet::use_keys(std::vector<PublicKey> keys, duties::AbsentKeys absent) {
    for (const auto& [key, absence] : absent) keys.push_back(key);
    if (!std::ranges::is_sorted(keys)) std::ranges::sort(keys);
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    KeyChange change;
    for (const auto& [key, absence] : absent) {
        if (has_left_in(absent, key) && !has_left(key)) change.left.push_back(key);
    }
    for (const auto& [key, absence] : absent_) {
        if (has_left(key) && !has_left_in(absent, key) && std::ranges::binary_search(keys, key)) change.returned.push_back(key);
    }
    change.absence_changed = absent != absent_;
    absent_ = std::move(absent);
    std::ranges::set_difference(keys, keys_, std::back_inserter(change.added));
    std::ranges::set_difference(keys_, keys, std::back_inserter(change.removed));
    keys_ = std::move(keys);
    by_status_.clear();
    ++version_;
    const auto is_removed = [&change](const PublicKey& key) { return std::ranges::binary_search(change.removed, key); };
    std::erase_if(known_, [&](const Known& one) { return is_removed(one.key); });
    total_balance_ = Gwei{};
    for (const Known& one : known_) total_balance_.value += one.balance.value;
    std::erase_if(activates_, [&](const auto& entry) { return is_removed(entry.first); });
    std::erase_if(exits_, [&](const auto& entry) { return is_removed(entry.first); });
    renew_active();
    return change;
}

bool ValidatorSet::apply(const std::vector<beacon::Validator>& validators) {
    known_.clear();
    known_.reserve(keys_.size());
    by_status_.clear();
    activates_.clear();
    exits_.clear();
    total_balance_ = Gwei{};
    for (const beacon::Validator& validator : validators) {
        if (!std::ranges::binary_search(keys_, validator.key)) continue;
        known_.push_back({validator.key, validator.index, place_of(validator.status), validator.attests(), std::nullopt,
                          validator.activates, validator.exits, validator.withdrawable, validator.balance,
                          validator.effective_balance, validator.withdrawal_credentials});
        total_balance_.value += validator.balance.value;
        if (validator.attests()) {
            known_.back().since = validator.activates;
            if (validator.exits) exits_[validator.key] = *validator.exits;
        } else if (validator.activates && validator.status.starts_with("pending")) {
            activates_[validator.key] = *validator.activates;
        }
    }
    std::ranges::sort(known_, {}, &Known::key);
    applied_ = true;
    renew_active();
    return look_again();
}

bool ValidatorSet::begin_epoch(Epoch now) {
    if (activates_.empty() && exits_.empty()) return false;
    bool changed = false;
    for (Known& one : known_) {
        const auto activates = activates_.find(one.key);
        if (activates != activates_.end() && activates->second <= now) {
            one.status = place_of("active_ongoing");
            one.active = changed = true;
            activates_.erase(activates);
        }
        const auto exits = exits_.find(one.key);
        if (exits != exits_.end() && exits->second <= now) {
            one.status = place_of(status_after_exit(words_[one.status]));
            one.active = false;
            changed = true;
            exits_.erase(exits);
        }
    }
    if (!changed) return false;
    by_status_.clear();
    renew_active();
    return look_again();
}

void ValidatorSet::hold_back(std::function<bool(const PublicKey&)> allows) { allows_ = std::move(allows); }

bool ValidatorSet::look_again() {
    std::vector<Known> held;
    if (allows_) std::ranges::copy_if(known_, std::back_inserter(held), [this](const Known& one) { return !allows_(one.key); });
    const auto allowed = [&held](const Known& one) { return !std::ranges::binary_search(held, one.key, {}, &Known::key); };
    SharedIndices active = active_on_chain_;
    if (!held.empty()) active = indices_of(known_, [&](const Known& one) { return one.active && allowed(one); });
    SharedIndices with_index = active;
    if (!std::ranges::all_of(known_, std::mem_fn(&Known::active))) with_index = indices_of(known_, allowed);
    const bool others_active = !same(active, active_);
    const bool changed = others_active || !same(with_index, with_index_);
    if (others_active) ++version_;
    active_ = std::move(active);
    with_index_ = std::move(with_index);
    return changed;
}

std::vector<PublicKey> ValidatorSet::active_since(Epoch epoch) const {
    std::vector<std::pair<Epoch, PublicKey>> old;
    for (const Known& one : known_) {
        if (one.since && *one.since <= epoch) old.emplace_back(*one.since, one.key);
    }
    std::ranges::sort(old);
    std::vector<PublicKey> keys;
    keys.reserve(old.size());
    for (const auto& [since, key] : old) keys.push_back(key);
    return keys;
}

std::vector<beacon::Validator> ValidatorSet::on_chain() const {
    std::vector<beacon::Validator> result;
    result.reserve(known_.size());
    for (const Known& one : known_) result.push_back(validator_of(one));
    std::ranges::sort(result, {}, &beacon::Validator::index);
    return result;
}

std::optional<beacon::Validator> ValidatorSet::find(const PublicKey& key) const {
    const Known* const known = find_known(key);
    if (known == nullptr) return std::nullopt;
    return validator_of(*known);
}

beacon::Validator ValidatorSet::validator_of(const Known& known) const {
    beacon::Validator validator{known.index, known.key, words_[known.status]};
    validator.activates = known.activates;
    validator.exits = known.exits;
    validator.withdrawable = known.withdrawable;
    validator.balance = known.balance;
    validator.effective_balance = known.effective_balance;
    validator.withdrawal_credentials = known.withdrawal_credentials;
    validator.pays_out = !known.withdrawal_credentials || known.withdrawal_credentials->bytes[0] != 0;
    return validator;
}

std::vector<PublicKey> ValidatorSet::unknown() const {
    std::vector<PublicKey> result;
    std::ranges::copy_if(keys_, std::back_inserter(result),
                         [this](const PublicKey& key) { return find_known(key) == nullptr; });
    return result;
}

const std::map<std::string, std::size_t>& ValidatorSet::by_status() const {
    if (!by_status_.empty()) return by_status_;
    for (const PublicKey& key : keys_) {
        const Known* const known = find_known(key);
        ++by_status_[known == nullptr ? "unknown" : words_[known->status]];
    }
    return by_status_;
}

std::string status_after_exit(const std::string& active) {
    return active.ends_with("_slashed") ? "exited_slashed" : "exited_unslashed";
}

std::string describe(const ValidatorSet& set) {
    std::string text;
    for (const auto& [status, count] : set.by_status()) {
        if (!text.empty()) text += ", ";
        text += std::to_string(count) + " " + status;
    }
    return text;
}

}  // namespace holdfast::validator

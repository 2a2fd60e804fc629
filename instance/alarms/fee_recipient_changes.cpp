#include "instance/alarms/fee_recipient_changes.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

#include "healthcheck/drift.hpp"
#include "shared/base/text.hpp"

namespace holdfast::instance {

namespace {

constexpr std::string_view kAnnouncedFeesHeader = "announced-fees 1\n";
constexpr std::size_t kFeeChangesShownMax = 3;
// Key sync takes a second or two, so each instance learns of the other's notification before its own turn.
constexpr Duration kFeeTurn = std::chrono::seconds{10};
// Changes that never pause must not postpone the notification for ever.
constexpr Duration kFeeBurstMax = std::chrono::minutes{5};
// Tools import a key first, and then set its fee recipient.
constexpr Duration kNewKeyTime = std::chrono::minutes{1};

std::string fee_address_text(const std::optional<Address>& address) { return address ? to_hex(*address) : "none"; }

const char* describe_fee_origin(duties::SettingOrigin origin) {
    using enum duties::SettingOrigin;
    switch (origin) {
        case kClusterOverrides: return "the operators of the DV cluster";
        case kClusterLock: return "the DV cluster lock";
        case kKeymanager: return "the Keymanager API or holdfast set --validators";
        case kProposerSettings:
        case kProposerDefaults: return "the proposer settings";
        case kKeyFolder: return "the key folder's settings";
        case kFeeRecipientFile: return "the fee recipient file";
        case kCommand: return "holdfast set";
        case kOptions: return "the configuration";
        case kNone: break;
    }
    return "a removed setting";
}

}  // namespace

FeeRecipientChanges::FeeRecipientChanges(bool is_primary, std::string_view stored) : is_primary_{is_primary} {
    if (!stored.starts_with(kAnnouncedFeesHeader)) return;
    std::istringstream lines{std::string{stored.substr(kAnnouncedFeesHeader.size())}};
    if (!(lines >> announced_.number)) return;
    for (std::string key_text, address_text; lines >> key_text >> address_text;) {
        const Result<PublicKey> key = parse_hex<PublicKey>(key_text);
        const Result<Address> address = parse_hex<Address>(address_text);
        if (key && address) known_[key.value()] = address.value();
        if (key && address_text == "none") known_[key.value()] = std::nullopt;
    }
    is_new_ = false;
}

void FeeRecipientChanges::observe(const std::vector<KeyFeeRecipient>& current, const std::vector<PublicKey>& excluded,
                                  SteadyTime now) {
    for (const PublicKey& key : excluded) unsaved_ = known_.erase(key) > 0 || unsaved_;
    std::erase_if(added_, [now](const auto& added) { return now - added.second > kNewKeyTime; });
    Addresses addresses;
    for (const KeyFeeRecipient& one : current) {
        addresses.emplace(one.key, one.address);
        const auto [known, is_added] = known_.try_emplace(one.key, one.address);
        if (is_added && has_observed_ && one.origin != duties::SettingOrigin::kKeymanager) added_[one.key] = now;
        unsaved_ = unsaved_ || is_added;
        if (known->second == one.address) continue;
        const std::optional<Address> before = std::exchange(known->second, one.address);
        if (one.origin == duties::SettingOrigin::kKeymanager && added_.erase(one.key) > 0) {
            unsaved_ = true;
        } else {
            add_change(one, before, now);
        }
    }
    has_observed_ = true;
    digest_ = healthcheck::digest_of_fee_recipients(addresses);
    if (!pending_) announced_.digest = digest_;
}

void FeeRecipientChanges::add_change(const KeyFeeRecipient& current, const std::optional<Address>& before, SteadyTime now) {
    if (!pending_) pending_ = Pending{.first = now, .at_start = !has_observed_};
    Pending& pending = *pending_;
    pending.last = now;
    pending.before.try_emplace(current.key, before);
    const auto same = std::ranges::find_if(pending.changes, [&](const Change& change) {
        return change.from == before && change.to == current.address && change.origin == current.origin;
    });
    if (same != pending.changes.end()) {
        same->keys.insert(current.key);
    } else if (pending.changes.size() < kFeeChangesShownMax) {
        pending.changes.push_back({before, current.address, current.origin, {current.key}});
    } else {
        pending.has_more = true;
    }
}

void FeeRecipientChanges::on_other_instance(const AnnouncedFees& other, SteadyTime now) {
    // A new machine starts with its files, and then gets the installation's settings. That changes nothing for the operator.
    if (std::exchange(is_new_, false)) inherited_digest_ = other.digest;
    // The other instance is reporting this burst.
    if (std::exchange(other_number_, other.number) < other.number && pending_) pending_->first = now;
    if (other.digest != digest_) return;
    if (other.number <= announced_.number && inherited_digest_ != digest_) return;
    announced_.number = std::max(announced_.number, other.number);
    settle();
}

std::optional<std::string> FeeRecipientChanges::take_due(SteadyTime now, bool can_notify) {
    if (!pending_) return std::nullopt;
    // An instance that was restarted with an edit goes first, because only it knows the origin.
    const Duration wait = kFeeTurn * ((pending_->at_start ? 1 : 3) + (is_primary_ ? 0 : 1));
    if (now - pending_->last < wait && now - pending_->first < kFeeBurstMax + wait) return std::nullopt;
    std::string text = describe(*pending_);
    settle();
    if (!can_notify) return std::nullopt;
    announced_.number = std::max(announced_.number, other_number_) + 1;
    return text;
}

void FeeRecipientChanges::settle() {
    pending_.reset();
    inherited_digest_.clear();
    announced_.digest = digest_;
    unsaved_ = true;
}

bool FeeRecipientChanges::take_unsaved() { return std::exchange(unsaved_, false); }

// Addresses are never shortened, because one with the same first and last digits is easy to generate.
std::string FeeRecipientChanges::describe(const Pending& pending) {
    std::string text = "The fee recipient of " + count_text(pending.before.size(), "validator") + " changed";
    for (const Change& change : pending.changes) {
        if (pending.changes.size() > 1)
            text += (&change == &pending.changes.front() ? ": for " : "; for ") + std::to_string(change.keys.size());
        text += " from " + fee_address_text(change.from) + " to " + fee_address_text(change.to) +
                " (source: " + describe_fee_origin(change.origin) + ")";
    }
    if (pending.has_more) text += "; and more";
    return text + ". If you did not expect this, run `holdfast keys list` and correct it";
}

std::string FeeRecipientChanges::render() const {
    std::string text = std::string{kAnnouncedFeesHeader} + std::to_string(announced_.number) + "\n";
    for (const auto& [key, address] : known_) {
        const bool is_pending = pending_ && pending_->before.contains(key);
        text += to_hex(key) + " " + fee_address_text(is_pending ? pending_->before.at(key) : address) + "\n";
    }
    return text;
}

}  // namespace holdfast::instance

#include "shared/duties/proposal/builder_registrations.hpp"

#include <algorithm>
#include <limits>
#include <memory>
#include <string>
#include <unordered_set>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/beacon/clients/consensus_clients.hpp"
#include "shared/beacon/messages/proposers.hpp"
#include "shared/duties/proposal/signed_ahead.hpp"
#include "shared/ethereum/gas_limit.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::duties {

using beacon::SignedRegistration;
using ethereum::ValidatorRegistration;

namespace {

// Relays reject timestamps that are further ahead.
constexpr Duration kTimestampTolerance = std::chrono::seconds{10};

bool same_settings(const ValidatorRegistration& a, const ValidatorRegistration& b) {
    return a.fee_recipient == b.fee_recipient && a.gas_limit == b.gas_limit;
}

// Nimbus and Grandine forward only the last registration, so the standby's could hide the real one. Prysm and Teku need it, and
// other clients show by their response whether their builder works.
bool tolerates_standby_registrations(std::string_view version) {
    const beacon::ConsensusClient client = beacon::identify_client(version);
    return !version.empty() && client != beacon::ConsensusClient::kNimbus && client != beacon::ConsensusClient::kGrandine;
}

}  // namespace

BuilderRegistrations::BuilderRegistrations(const DutyParts& parts, PreparationSender& sender, const ProposerSettings& settings,
                                           std::function<const Validators&()> validators,
                                           std::function<std::uint64_t()> version, std::size_t per_request)
    : parts_{parts},
      sender_{sender},
      settings_{settings},
      validators_{std::move(validators)},
      version_{std::move(version)},
      per_request_{per_request} {}

Task<void> BuilderRegistrations::send_due(Slot slot, Proposals proposals) {
    if (!settings_.anybody_uses_builders()) co_return;
    if (parts_.fork_of(slot) >= ethereum::ForkName::kGloas) {
        signed_.clear();
        start_over();
        co_return;
    }
    const Duration offset = parts_.clock.now().time_since_epoch() - parts_.clock.steady().time_since_epoch();
    if (std::chrono::abs(offset - std::exchange(clock_offset_, offset)) > kTimestampTolerance) {
        signed_.clear();
        start_over();
    }
    if (on_duty_ != parts_.may_perform(slot)) {
        on_duty_ = !on_duty_;
        // New signatures must supersede those of the instance that was on duty before.
        if (on_duty_) signed_.clear();
        start_over();
    }
    if (is_withheld(slot)) {
        start_over();
        co_return;
    }
    const std::vector<PublicKey> keys = due(slot, proposals);
    std::vector<SignedRegistration> batch;
    for (const PublicKey& key : keys) {
        const std::optional<Address> recipient = settings_.fee_recipient(key);
        if (!recipient || !settings_.uses_builder(key)) continue;
        std::optional<SignedRegistration> made = co_await registration(key, *recipient);
        if (on_duty_ != parts_.may_perform(slot)) {
            sent_at_.reset();  // the rest is still sent, even if duty moves back before the next slot
            co_return;
        }
        if (made) batch.push_back(*made);
        if (batch.size() == per_request_) post(std::exchange(batch, {}));
    }
    if (!batch.empty()) post(batch);
}

bool BuilderRegistrations::is_withheld(Slot slot) const {
    return (settings_.prepare_on_duty_only || settings_.register_on_duty_only) && !parts_.may_perform(slot);
}

void BuilderRegistrations::start_over() {
    sent_at_.reset();
    sender_.withdraw(PreparationKind::kRegistrations);
}

// Returns the keys whose slot has come since the last call, keys that were never registered if the validator set has changed,
// and keys whose settings differ from their last registration.
std::vector<PublicKey> BuilderRegistrations::due(Slot slot, const Proposals& proposals) {
    const std::uint64_t slots = parts_.nodes.spec().slots_per_epoch();
    const std::uint64_t since = !sent_at_ ? slots : *sent_at_ < slot ? std::min(slots, slot - *sent_at_) : 0;
    sent_at_ = slot;
    const auto has_turn = [&](ValidatorIndex index) {
        return (slot.value % slots + slots - index.value % slots) % slots < since;
    };
    const Inputs now{version_ ? version_() : validator_set_digest(validators_()), settings_.version,
                     ethereum::default_gas_limit(parts_.nodes.genesis(), parts_.nodes.spec(), parts_.epoch_of(slot))};
    std::vector<Turn> due;
    if (!version_ || now != sent_for_ || turns_.size() != slots) {
        due = due_of_all(has_turn, now);
    } else {
        for (std::uint64_t turn = 0; turn < slots; ++turn) {
            if (has_turn(ValidatorIndex{turn})) due.insert(due.end(), turns_[turn].begin(), turns_[turn].end());
        }
    }
    std::ranges::sort(due, {}, [&proposals](const Turn& turn) {
        const auto next = proposals.find(turn.first);
        return std::pair{next == proposals.end() ? std::numeric_limits<std::uint64_t>::max() : next->second.value, turn.first};
    });
    std::vector<PublicKey> keys;
    keys.reserve(due.size());
    for (const auto& [index, key] : due) keys.push_back(key);
    return keys;
}

std::vector<BuilderRegistrations::Turn> BuilderRegistrations::due_of_all(const std::function<bool(ValidatorIndex)>& has_turn,
                                                                         const Inputs& now) {
    const Inputs before = std::exchange(sent_for_, now);
    const bool changed = before.validators != now.validators || before.settings != now.settings;
    const auto settings_changed = [&](const PublicKey& key) {
        const auto previous = signed_.find(key);
        if (previous == signed_.end()) return false;
        const std::optional<Address> recipient = settings_.fee_recipient(key);
        return recipient != previous->second.message.fee_recipient ||
               settings_.gas_limit(key, now.gas_limit) != previous->second.message.gas_limit;
    };
    // A key that was suspended for a while may have missed its slot.
    std::unordered_set<PublicKey> known;
    for (const std::vector<Turn>& of_slot : turns_) {
        for (const Turn& turn : of_slot) known.insert(turn.second);
    }
    const auto is_new = [&](const PublicKey& key) { return changed && (!signed_.contains(key) || !known.contains(key)); };
    turns_.assign(parts_.nodes.spec().slots_per_epoch(), {});
    std::vector<Turn> due;
    for (const auto& [key, index] : validators_()) {
        turns_[index.value % turns_.size()].emplace_back(index, key);
        if (has_turn(index) || is_new(key) || settings_changed(key)) due.emplace_back(index, key);
    }
    return due;
}

// The message expires after one epoch, when these validators are due again.
void BuilderRegistrations::post(const std::vector<SignedRegistration>& registrations) {
    const ethereum::ChainSpec spec = parts_.nodes.spec();
    PreparationMessage preparation;
    preparation.kind = PreparationKind::kRegistrations;
    preparation.send = [this, registrations](beacon::BeaconNode& node, SteadyTime deadline) {
        return send(node, registrations, deadline);
    };
    if (!on_duty_) preparation.is_for = tolerates_standby_registrations;
    preparation.until = parts_.clock.steady() + spec.slot_duration() * static_cast<std::int64_t>(spec.slots_per_epoch());
    preparation.on_accepted = [this, count = registrations.size()] { accepted_ += count; };
    sender_.post(std::move(preparation));
}

// A retry, or a repetition for a node that was down, must not bring back settings that have changed since.
Task<Result<void>> BuilderRegistrations::send(beacon::BeaconNode& node, std::vector<SignedRegistration> registrations,
                                              SteadyTime deadline) const {
    std::erase_if(registrations, [this](const SignedRegistration& one) {
        const auto latest = signed_.find(one.message.pubkey);
        return one.message.fee_recipient != settings_.fee_recipient(one.message.pubkey) ||
               (latest != signed_.end() && latest->second.signature != one.signature);
    });
    if (registrations.empty() || (!on_duty_ && is_withheld(parts_.slots.slot_at(parts_.clock.now())))) co_return success();
    auto body = std::make_shared<const std::string>(beacon::encode_registrations(registrations));
    co_return co_await node.register_validators(std::move(body), deadline);
}

// Reuses the previous signature while the settings are unchanged.
Task<std::optional<SignedRegistration>> BuilderRegistrations::registration(PublicKey key, Address fee_recipient) {
    const auto agreed = settings_.agreed.find(key);
    if (agreed != settings_.agreed.end()) {
        if (agreed->second.signature.is_zero()) co_return std::nullopt;  // cluster locks before version 1.7 have none
        signed_.insert_or_assign(key, agreed->second);
        co_return agreed->second;
    }
    if (!on_duty_ && !parts_.policy.standby_can_sign) co_return std::nullopt;
    const WallTime now = parts_.clock.now();
    const WallTime signed_at = on_duty_ ? now : std::min(now, parts_.slots.genesis());
    ValidatorRegistration wanted;
    wanted.fee_recipient = fee_recipient;
    wanted.gas_limit = settings_.gas_limit(
        key, ethereum::default_gas_limit(parts_.nodes.genesis(), parts_.nodes.spec(), parts_.epoch_of(*sent_at_)));
    wanted.timestamp =
        static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::seconds>(signed_at.time_since_epoch()).count());
    wanted.pubkey = key;
    const auto known = signed_.find(key);
    if (known != signed_.end() && same_settings(known->second.message, wanted)) co_return known->second;
    // Relays ignore a change within the same second.
    if (on_duty_ && known != signed_.end()) wanted.timestamp = std::max(wanted.timestamp, known->second.message.timestamp + 1);
    const Domain domain =
        ethereum::compute_domain(ethereum::kDomainApplicationBuilder, parts_.nodes.genesis().fork_version, Root{});
    signing::Message message = message_of(signing::MessageKind::kValidatorRegistration, wanted, domain);
    const std::optional<Signature> signature = co_await sign_ahead(parts_.door, std::move(message), key);
    if (!signature) co_return std::nullopt;
    const SignedRegistration registration{wanted, *signature};
    signed_[key] = registration;
    co_return registration;
}

}  // namespace holdfast::duties

#include "shared/duties/proposal/proposer_preparation.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/beacon/messages/proposers.hpp"
#include "shared/duties/proposal/signed_ahead.hpp"
#include "shared/ethereum/gas_limit.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::duties {

using beacon::BeaconNode;
using beacon::SignedPreferences;
using ethereum::ProposerPreferences;

namespace {

// How soon an instance that has withheld its fee recipients sends them after it has gone on duty.
constexpr Duration kWithheldCheckInterval = std::chrono::milliseconds{100};
// For proposer preferences that are still unsigned in the slot before their proposal.
constexpr std::int64_t kLastAttemptsPerSlot = 12;

// Another number once others are paid, or somebody else.
std::uint64_t mark_of_payees(const ProposerPreparation::Validators& payees, const ProposerSettings& settings) {
    std::uint64_t mark = validator_set_digest(payees);
    for (const auto& [key, index] : payees) {
        const std::optional<Address> payee = settings.fee_recipient(key);
        if (payee) mark += std::hash<Address>{}(*payee) * (2 * index.value + 1);
    }
    return mark;
}

Task<Result<void>> send_nothing() { co_return success(); }

}  // namespace

ProposerPreparation::ProposerPreparation(const DutyParts& parts, PreparationSender& notices, const ProposerSettings& settings,
                                         ExternalBuilders& builders, std::function<const Validators&()> validators,
                                         std::function<const Validators&()> payees, std::function<Proposals(Epoch)> proposals,
                                         PreparationOptions options)
    : parts_{parts},
      notices_{notices},
      settings_{settings},
      builders_{builders},
      validators_{validators},
      payees_{std::move(payees)},
      proposals_{std::move(proposals)},
      options_{std::move(options)},
      registrations_{parts, notices, settings, std::move(validators), options_.version, options_.registrations_per_request},
      store_{options_.history_dir} {}

Task<void> ProposerPreparation::run() {
    recorded_for_.reset();  // the store has been loaded since
    for (;;) {
        const Slot slot = parts_.slots.slot_at(parts_.clock.now());
        const bool withheld = registrations_.is_withheld(slot);
        tell_fee_recipients(slot);
        co_await tell_preferences(slot);
        co_await tell_builders(slot);
        BuilderRegistrations::Proposals proposals = proposals_from(slot);
        co_await registrations_.send_due(slot, std::move(proposals));
        const Duration half = parts_.nodes.spec().slot_duration() / 2;
        SteadyTime next_turn = parts_.soon(parts_.start_of(parts_.slots.slot_at(parts_.clock.now() + half)) + half);
        // The next regular turn would be too late for the next slot's preferences, and a signer may return before then.
        const SteadyTime retry = parts_.clock.steady() + parts_.nodes.spec().slot_duration() / kLastAttemptsPerSlot;
        const auto is_for_next_slot = [slot](const auto& due) { return due.second.proposal_slot == slot + 1; };
        if (retry < parts_.start_of(slot + 1) && std::ranges::any_of(preferences_due(slot), is_for_next_slot))
            next_turn = std::min(next_turn, retry);
        if (!withheld) co_await repeat_.wait_until(parts_.clock, next_turn);
        while (withheld && parts_.clock.steady() < next_turn && !parts_.may_perform(parts_.slots.slot_at(parts_.clock.now()))) {
            co_await sleep_for(parts_.clock, kWithheldCheckInterval);
        }
    }
}

void ProposerPreparation::on_validators_changed() {
    tell_fee_recipients(parts_.slots.slot_at(parts_.clock.now()));
    wake();
}

void ProposerPreparation::wake() {
    const WallTime now = parts_.clock.now();
    const Slot slot = parts_.slots.slot_at(now);
    record_fee_recipients(slot);
    if (now >= parts_.slots.start_of(slot) + parts_.nodes.spec().slot_duration() / 2) repeat_.raise();
}

PreparationCounters ProposerPreparation::counters() const {
    PreparationCounters counters = counters_;
    counters.registrations = registrations_.accepted();
    return counters;
}

bool ProposerPreparation::is_recent_fee_recipient(const beacon::ProposerDuty& duty, const Address& address) const {
    return address == settings_.fee_recipient(duty.key) || store_.history().accepts(duty.validator_index, address, duty.slot);
}

bool ProposerPreparation::lacks_preferences(Slot slot) const {
    return parts_.fork_of(slot) >= ethereum::ForkName::kGloas && std::ranges::none_of(preferences_, [slot](const auto& one) {
               return one.first.first == slot && one.second.accepted;
           });
}

std::uint64_t ProposerPreparation::payees_mark() const {
    return options_.version ? options_.version() + settings_.version : mark_of_payees(payees_(), settings_);
}

// Also on standby: after a takeover, blocks may pay what the other instance has announced.
void ProposerPreparation::record_fee_recipients(Slot slot) {
    const std::pair inputs{parts_.epoch_of(slot), payees_mark()};
    if (std::exchange(recorded_for_, inputs) == inputs) return;
    Preparations configured;
    for (const auto& [key, index] : payees_()) {
        if (const std::optional<Address> address = settings_.fee_recipient(key)) configured.push_back({index, *address});
    }
    store_.update(configured, slot, FeeRecipientHistory::kEpochsAccepted * parts_.nodes.spec().slots_per_epoch());
}

void ProposerPreparation::tell_fee_recipients(Slot slot) {
    if (settings_.prepare_on_duty_only && !parts_.may_perform(slot)) {
        record_fee_recipients(slot);
        prepared_in_.reset();
        notices_.withdraw(PreparationKind::kFeeRecipients);
        return;
    }
    post_fee_recipients(slot);
}

void ProposerPreparation::on_gate_opening() {
    if (settings_.prepare_on_duty_only) post_fee_recipients(parts_.slots.slot_at(parts_.clock.now()));
}

void ProposerPreparation::post_fee_recipients(Slot slot) {
    const Epoch epoch = parts_.epoch_of(slot);
    record_fee_recipients(slot);
    const std::uint64_t mark = payees_mark();
    // The time before genesis counts as an epoch of its own.
    const Epoch period = parts_.before_genesis() ? Epoch{~std::uint64_t{0}} : epoch;
    if (prepared_in_ == period && prepared_mark_ == mark) return;
    // Nodes keep them for some epochs of their own clock, which counts on below zero: those of before genesis may be gone soon.
    prepared_in_ = period;
    prepared_mark_ = mark;
    counters_.prepared = 0;
    notices_.withdraw(PreparationKind::kFeeRecipients);
    const Preparations all = preparations_from(slot);
    for (std::size_t from = 0; from < all.size(); from += options_.preparations_per_request) {
        const std::size_t to = std::min(all.size(), from + options_.preparations_per_request);
        const Preparations part{all.begin() + static_cast<std::ptrdiff_t>(from), all.begin() + static_cast<std::ptrdiff_t>(to)};
        PreparationMessage notice;
        notice.kind = PreparationKind::kFeeRecipients;
        notice.send = [part](beacon::BeaconNode& node, SteadyTime deadline) { return node.prepare_proposers(part, deadline); };
        notice.until = parts_.start_of(parts_.nodes.spec().first_slot(epoch + 2));
        notice.optional = parts_.nodes.spec().fork_at(epoch).name >= ethereum::ForkName::kGloas;
        notice.on_accepted = [this, count = part.size()] { counters_.prepared += count; };
        notices_.post(std::move(notice));
    }
}

// Who proposes soonest comes first.
ProposerPreparation::Preparations ProposerPreparation::preparations_from(Slot slot) const {
    const std::unordered_map<ValidatorIndex, Slot> proposals = proposals_from(slot);
    const auto turn = [&](const beacon::ProposerPreparation& one) {
        const auto proposal = proposals.find(one.validator_index);
        const Slot when = proposal == proposals.end() ? Slot{std::numeric_limits<std::uint64_t>::max()} : proposal->second;
        return std::pair{when, one.validator_index};
    };
    Preparations all;
    for (const auto& [key, index] : payees_()) {
        const std::optional<Address> payee = settings_.fee_recipient(key);
        if (payee) all.push_back({index, *payee});
    }
    std::ranges::sort(all, {}, turn);
    return all;
}

// The first of each validator.
std::unordered_map<ValidatorIndex, Slot> ProposerPreparation::proposals_from(Slot slot) const {
    std::unordered_map<ValidatorIndex, Slot> proposals;
    const Epoch now = parts_.epoch_of(slot);
    for (const Epoch epoch : {now, now + 1}) {
        for (const beacon::ProposerDuty& duty : proposals_(epoch).duties) {
            if (duty.slot < slot) continue;
            Slot& first = proposals.try_emplace(duty.validator_index, duty.slot).first->second;
            first = std::min(first, duty.slot);
        }
    }
    return proposals;
}

// For every remaining slot of this epoch and the next, as soon as its proposer is known. Preferences cannot be published once
// their slot has begun, so a standby publishes those of the next slot: its nodes may have missed or forgotten them, or follow
// another branch. Those of the instance on duty came earlier, and take precedence. The same goes for a key whose doppelganger
// wait may end in the next slot.
std::vector<std::pair<PublicKey, ProposerPreferences>> ProposerPreparation::preferences_due(Slot slot) const {
    std::vector<std::pair<PublicKey, ProposerPreferences>> due;
    const bool on_duty = parts_.may_perform(slot);
    if (!on_duty && settings_.prepare_on_duty_only) return due;
    const Epoch now = parts_.epoch_of(slot);
    for (const Epoch epoch : {now, now + 1}) {
        if (parts_.nodes.spec().fork_at(epoch).name < ethereum::ForkName::kGloas) continue;
        Proposals proposals = proposals_(epoch);
        if (!proposals.dependent_root) continue;
        const auto next = std::ranges::find(proposals.suspended, slot + 1, &beacon::ProposerDuty::slot);
        if (next != proposals.suspended.end()) proposals.duties.insert(proposals.duties.begin(), *next);
        const std::uint64_t of_chain = ethereum::default_gas_limit(parts_.nodes.genesis(), parts_.nodes.spec(), epoch);
        for (const beacon::ProposerDuty& duty : proposals.duties) {
            const std::optional<Address> payee = settings_.fee_recipient(duty.key);
            const bool told = preferences_.contains({duty.slot, *proposals.dependent_root});
            if (duty.slot <= slot || !payee || told || parts_.unknown_fork_at(duty.slot)) continue;
            if (!on_duty && duty.slot != slot + 1) continue;
            due.emplace_back(duty.key, ProposerPreferences{*proposals.dependent_root, duty.slot, duty.validator_index, *payee,
                                                           settings_.target_gas_limit(duty.key, of_chain)});
        }
    }
    return due;
}

Task<void> ProposerPreparation::tell_preferences(Slot slot) {
    preferences_.erase(preferences_.begin(), preferences_.lower_bound({slot, Root{}}));
    repeat_next_preferences(slot);
    const std::vector<std::pair<PublicKey, ProposerPreferences>> due = preferences_due(slot);
    const bool on_duty = parts_.may_perform(slot);
    std::vector<SignedPreferences> all;
    for (const auto& [key, preferences] : due) {
        if (on_duty && !parts_.may_perform(slot)) co_return;
        const std::optional<SignedPreferences> made = co_await sign_preferences(key, preferences);
        if (made) all.push_back(*made);
    }
    if (all.empty()) co_return;
    // Before a restart or takeover, they may have been published with the previous address.
    const bool may_be_duplicate = !on_duty || std::ranges::any_of(all, [this](const SignedPreferences& one) {
        return store_.history().has_previous(one.message.validator_index, one.message.proposal_slot);
    });
    for (const SignedPreferences& one : all) {
        preferences_.emplace(PreferenceKey{one.message.proposal_slot, one.message.dependent_root},
                             Preference{one, false, one.message.proposal_slot == slot + 1});
    }
    post(std::move(all), on_duty, may_be_duplicate);
}

// A node that has lost them, as in a restart that went unnoticed, would pay another address. That shows only in its block, when
// nodes no longer accept the slot's preferences.
void ProposerPreparation::repeat_next_preferences(Slot slot) {
    const bool on_duty = parts_.may_perform(slot);
    if (!on_duty && settings_.prepare_on_duty_only) return;
    std::vector<SignedPreferences> next;
    for (auto& [key, preference] : preferences_) {
        if (key.first == slot + 1 && !std::exchange(preference.repeated, true)) next.push_back(preference.signed_message);
    }
    if (!next.empty()) post(std::move(next), on_duty, true);
}

// `preferences` are in the order of their slots.
void ProposerPreparation::post(std::vector<SignedPreferences> preferences, bool on_duty, bool may_be_duplicate) {
    PreparationMessage notice;
    notice.kind = PreparationKind::kPreferences;
    notice.until = parts_.start_of(preferences.back().message.proposal_slot);
    notice.on_duty = on_duty;
    notice.may_be_duplicate = may_be_duplicate;
    notice.optional = true;
    notice.send = [this, all = std::move(preferences)](beacon::BeaconNode& node, SteadyTime deadline) {
        return send_preferences(node, all, deadline);
    };
    notices_.post(std::move(notice));
}

// Leaves out those whose slot has begun or whose branch was abandoned, for which a node may reject the whole request.
Task<Result<void>> ProposerPreparation::send_preferences(beacon::BeaconNode& node, std::vector<SignedPreferences> preferences,
                                                         SteadyTime deadline) {
    const Slot now = parts_.slots.slot_at(parts_.clock.now());
    const Epoch epoch = parts_.epoch_of(now);
    const std::optional<Root> this_root = proposals_(epoch).dependent_root;
    const std::optional<Root> next_root = proposals_(epoch + 1).dependent_root;
    std::erase_if(preferences, [&](const SignedPreferences& one) {
        if (one.message.proposal_slot <= now) return true;
        const std::optional<Root>& root = parts_.epoch_of(one.message.proposal_slot) == epoch ? this_root : next_root;
        if (!root || *root == one.message.dependent_root) return false;
        // They are signed again if that branch returns.
        preferences_.erase({one.message.proposal_slot, one.message.dependent_root});
        return true;
    });
    if (preferences.empty()) co_return success();
    auto body = std::make_shared<const std::string>(beacon::encode_preferences(preferences));
    const ethereum::ForkName fork = parts_.fork_of(preferences.back().message.proposal_slot);
    const Result<void> published = co_await node.publish_preferences(std::move(body), fork, deadline);
    if (!published) co_return published;
    for (const SignedPreferences& one : preferences) {
        const auto known = preferences_.find({one.message.proposal_slot, one.message.dependent_root});
        if (known != preferences_.end() && !std::exchange(known->second.accepted, true)) ++counters_.preferences;
    }
    co_return success();
}

// One list for each proposal: it is of use until then.
Task<void> ProposerPreparation::tell_builders(Slot slot) {
    builders_told_.erase(builders_told_.begin(), builders_told_.lower_bound({slot, PublicKey{}}));
    const Epoch now = parts_.epoch_of(slot);
    for (const Epoch epoch : {now, now + 1}) {
        const Proposals proposals = proposals_(epoch);
        if (parts_.nodes.spec().fork_at(epoch).name < ethereum::ForkName::kGloas) continue;
        for (const beacon::ProposerDuty& duty : proposals.duties) {
            if (!parts_.may_perform(slot)) co_return;
            if (duty.slot <= slot) continue;
            const std::vector<ExternalBuilder> wanted = settings_.bid_terms(duty.key).builders;
            if (std::exchange(builders_told_[{duty.slot, duty.key}], wanted) == wanted) continue;
            const std::vector<beacon::BuilderPreferences> preferences = co_await builders_.preferences(duty);
            if (preferences.empty()) continue;
            const auto body = std::make_shared<const std::string>(beacon::encode_builder_preferences(preferences));
            PreparationMessage notice;
            notice.kind = PreparationKind::kBuilderPreferences;
            notice.send = [this, body, duty, wanted](beacon::BeaconNode& node, SteadyTime deadline) {
                // A retry must not bring back builders or terms that have changed since.
                if (settings_.bid_terms(duty.key).builders != wanted) return send_nothing();
                return node.publish_builder_preferences(body, parts_.fork_of(duty.slot), deadline);
            };
            notice.until = parts_.start_of(duty.slot);
            notice.on_duty = true;
            notice.optional = true;
            notices_.post(std::move(notice));
        }
    }
}

// In the domain of the fork in force at the proposal, also before the fork: what clients do, whatever state they have.
Task<std::optional<SignedPreferences>> ProposerPreparation::sign_preferences(PublicKey key, ProposerPreferences preferences) {
    const Domain domain = parts_.domain_at(ethereum::kDomainProposerPreferences, parts_.epoch_of(preferences.proposal_slot));
    signing::Message message = message_of(signing::MessageKind::kProposerPreferences, preferences, domain);
    // A late signer is asked until the slot before the proposal.
    const Slot last = parts_.slots.slot_at(parts_.clock.now()) + 1;
    const bool again = parts_.policy.signer_may_be_late && preferences.proposal_slot > last;
    // The signing guard refuses a suspended key unless it only waits.
    const bool may_fail = again || !validators_().contains(key);
    const std::optional<Signature> signature = co_await sign_ahead(parts_.door, std::move(message), key, may_fail);
    if (!signature) co_return std::nullopt;
    co_return SignedPreferences{preferences, *signature};
}

}  // namespace holdfast::duties

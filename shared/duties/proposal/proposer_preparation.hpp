// Tells the nodes ahead of time what blocks of ours shall be like: fee recipients (each epoch, and when validators or they
// change, in parts: who proposes soonest first) and, from one epoch before Gloas on, preferences, signed for each slot that one
// of ours proposes in, with what the operator's builders may know of it. Nothing of it can be slashed. An instance on standby
// sends fee recipients, registrations and the next slot's preferences too, so that its nodes are ready for a takeover.
// Registrations with builders: builder_registrations.hpp. Specification: Beacon API prepareBeaconProposer (deprecated and
// optional from Gloas on; but there are nodes that know whom their own payloads pay from nowhere else),
// submitProposerPreferences; consensus-specs, gloas/validator.md, "Broadcasting SignedProposerPreferences".
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/duties/proposal/builder_registrations.hpp"
#include "shared/duties/proposal/external_builders.hpp"
#include "shared/duties/proposal/fee_recipient_store.hpp"
#include "shared/duties/proposal/preparation_sender.hpp"
#include "shared/duties/registry/proposer_settings.hpp"

namespace holdfast::duties {

struct PreparationOptions {
    std::size_t registrations_per_request{500};
    std::size_t preparations_per_request{5000};
    // Another number when `payees` are others than before. Without it they are looked through in every slot.
    std::function<std::uint64_t()> version{};
    StateDirectory history_dir{};  // see FeeRecipientStore
};

struct PreparationCounters {
    std::uint64_t prepared{0};       // validators that a node was told of, since the last time that all had to be
    std::uint64_t registrations{0};  // accepted by a node
    std::uint64_t preferences{0};    // accepted by a node
};

class ProposerPreparation {
public:
    using Validators = std::unordered_map<PublicKey, ValidatorIndex>;
    // Our proposals of an epoch that are known, with the dependent root of their epoch where it is known.
    struct Proposals {
        std::vector<beacon::ProposerDuty> duties;
        std::optional<Root> dependent_root;
        std::vector<beacon::ProposerDuty> suspended{};  // of keys that may not propose now
    };

    // `validators` may sign now; `payees` also those that may not yet (doppelganger detection), so that the nodes know whom
    // their first block pays. Everything passed must outlive the object, and `notices` end before it.
    ProposerPreparation(const DutyParts& parts, PreparationSender& notices, const ProposerSettings& settings,
                        ExternalBuilders& builders, std::function<const Validators&()> validators,
                        std::function<const Validators&()> payees, std::function<Proposals(Epoch)> proposals,
                        PreparationOptions options);

    // For ever; ends by cancellation. At once at the start, then slot by slot, in the second half of the slot.
    Task<void> run();
    // A new validator may propose in the next slot, so its fee recipient and preferences must be sent in this one.
    void on_validators_changed();
    // The settings or the proposer duties have changed. Repeats this slot's round if it has passed.
    void wake();
    // Sends fee recipients that were withheld on standby, while the quorum is still being asked: a block may be due at once.
    void on_gate_opening();
    [[nodiscard]] PreparationCounters counters() const;
    // Whether the block may pay this address: it is the configured one, or was within the last two epochs.
    [[nodiscard]] bool is_recent_fee_recipient(const beacon::ProposerDuty& duty, const Address& address) const;
    // Whether the slot needs proposer preferences, and no node has accepted any from this process.
    [[nodiscard]] bool lacks_preferences(Slot slot) const;
    // The owner loads and runs it.
    [[nodiscard]] FeeRecipientStore& store() { return store_; }

private:
    using Preparations = std::vector<beacon::ProposerPreparation>;
    using PreferenceKey = std::pair<Slot, Root>;  // proposal slot, dependent root: the first for a pair is the one that counts
    struct Preference {
        beacon::SignedPreferences signed_message;
        bool accepted{false};  // by any node
        bool repeated{false};  // it was posted in the slot before the proposal
    };

    DutyParts parts_;
    PreparationSender& notices_;
    const ProposerSettings& settings_;
    ExternalBuilders& builders_;
    std::function<const Validators&()> validators_;
    std::function<const Validators&()> payees_;
    std::function<Proposals(Epoch)> proposals_;
    PreparationOptions options_;
    BuilderRegistrations registrations_;
    PreparationCounters counters_;
    WorkSignal repeat_;
    std::optional<Epoch> prepared_in_;
    std::uint64_t prepared_mark_{0};  // of whom it was
    std::map<PreferenceKey, Preference> preferences_;
    FeeRecipientStore store_;
    std::optional<std::pair<Epoch, std::uint64_t>> recorded_for_;  // with payees_mark()
    std::map<std::pair<Slot, PublicKey>, std::vector<ExternalBuilder>> builders_told_;

    [[nodiscard]] std::uint64_t payees_mark() const;
    void record_fee_recipients(Slot slot);
    void tell_fee_recipients(Slot slot);
    void post_fee_recipients(Slot slot);
    [[nodiscard]] Preparations preparations_from(Slot slot) const;
    [[nodiscard]] std::unordered_map<ValidatorIndex, Slot> proposals_from(Slot slot) const;
    Task<void> tell_preferences(Slot slot);
    [[nodiscard]] std::vector<std::pair<PublicKey, ethereum::ProposerPreferences>> preferences_due(Slot slot) const;
    Task<std::optional<beacon::SignedPreferences>> sign_preferences(PublicKey key, ethereum::ProposerPreferences preferences);
    void repeat_next_preferences(Slot slot);
    void post(std::vector<beacon::SignedPreferences> preferences, bool on_duty, bool may_be_duplicate);
    Task<Result<void>> send_preferences(beacon::BeaconNode& node, std::vector<beacon::SignedPreferences> preferences,
                                        SteadyTime deadline);
    Task<void> tell_builders(Slot slot);
};

}  // namespace holdfast::duties

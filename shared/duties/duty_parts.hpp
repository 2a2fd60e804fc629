// What every duty stands on. Everything outlives the duties.
#pragma once

#include <algorithm>
#include <functional>
#include <optional>
#include <unordered_map>
#include <vector>

#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/duties/gate.hpp"
#include "shared/duties/refetching.hpp"
#include "shared/protection/approver.hpp"
#include "shared/signing/door.hpp"

namespace holdfast::duties {

class Agreement;
// The Agreement that signs every candidate as it is.
[[nodiscard]] Agreement& local_agreement();

// What an Agreement or a signer may require of the duties' schedule.
struct DutyPolicy {
    bool decide_every_slot{false};         // attestation data is decided also in slots without an attester of ours
    bool keep_previous_epoch{false};       // attester duties of the previous epoch are fetched and kept
    bool early_payload_attestation{true};  // a payload that is present is attested before the deadline
    bool signer_may_be_late{false};        // signing ahead may fail without a fault, and is retried until it is too late
    bool standby_can_sign{true};           // builder registrations can be signed off duty
};

struct DutyParts {
    Executor executor;
    Clock& clock;
    beacon::BeaconNodes& nodes;
    const ethereum::SlotClock& slots;
    const Gate& gate;
    signing::SigningDoor& door;
    protection::Approver& approver;
    // Whether `door` would sign with the key. Nothing is due of one that is suspended.
    std::function<bool(const PublicKey&)> may_sign;
    Agreement* agreement{&local_agreement()};
    DutyPolicy policy{};

    // Whether duties of `slot` may be performed now: the gate is open for it and nobody has fenced us. Asked before each step
    // that asks protectors, signs or publishes; what is signed is published.
    [[nodiscard]] bool may_perform(Slot slot) const { return gate.open_for(slot) && !approver.fenced_by(); }
    [[nodiscard]] Epoch epoch_of(Slot slot) const { return nodes.spec().epoch_of(slot); }
    [[nodiscard]] ethereum::ForkName fork_of(Slot slot) const { return nodes.spec().fork_at(epoch_of(slot)).name; }
    // The fork in force at `slot`, if this version has no rules for it: nothing is signed then.
    [[nodiscard]] std::optional<ethereum::Fork> unknown_fork_at(Slot slot) const;
    [[nodiscard]] SteadyTime start_of(Slot slot) const { return clock.steady_at(slots.start_of(slot)); }
    // Limits a wait to two slots. A clock that is before genesis may only be wrong, and be corrected meanwhile.
    [[nodiscard]] SteadyTime soon(SteadyTime when) const {
        return std::min(when, clock.steady() + 2 * nodes.spec().slot_duration());
    }
    [[nodiscard]] Domain domain_at(DomainType type, Epoch epoch) const;
    [[nodiscard]] bool before_genesis() const { return clock.now() < slots.genesis(); }
    // The epochs whose duties are asked for ahead: this one and the next. Before genesis the first one alone: nodes refuse
    // more.
    [[nodiscard]] std::vector<Epoch> epochs_ahead() const;
};

// From when on it is wrong not to know duties: half an epoch before genesis. Until one epoch before it there are nodes that
// refuse to tell them (Lodestar, those of attesters), and nothing is missed.
[[nodiscard]] WallTime duties_due(const ethereum::SlotClock& slots, const ethereum::ChainSpec& spec);
// As nodes are asked for them.
[[nodiscard]] std::vector<ValidatorIndex> sorted_indices(const std::unordered_map<PublicKey, ValidatorIndex>& validators);
// When what is not urgent may be asked for: not in the first three quarters of an epoch's first slot, whose block comes first.
[[nodiscard]] SteadyTime quiet_from(const DutyParts& parts);
// When whoever keeps duties of this and the next epoch looks again whether any are to be asked for: after `pause` at the
// latest, when an epoch begins, when it has become quiet, and when `again` has something due, but not before `soonest` from
// now.
[[nodiscard]] SteadyTime next_look(const DutyParts& parts, Duration pause, const Refetching& again, Duration soonest);

}  // namespace holdfast::duties

#include "tests/world/judge/losses.hpp"

namespace holdfast::world {

namespace {

enum DutyKind : std::uint8_t { kAttestationKind, kProposalKind, kHeadVoteKind, kSyncMessageKind, kDutyKinds };
constexpr char kLostLetter = 'L';
constexpr char kDoneLetter = 'D';

// Whether a source that is signed in this slot of the split is above all that the valid branch justifies until the split ends.
bool locks_out(const Timeline& timeline, const Fault& split, std::uint64_t slot, std::uint64_t source) {
    if (!split.splits_chain() || !split.overlaps(start_of(slot), start_of(slot))) return false;
    const auto& justified = timeline.recording.justified;
    return std::ranges::none_of(justified.begin(), justified.upper_bound(slot_at(split.end())),
                                [source](const auto& entry) { return entry.second >= source; });
}

template <class DutyDone, class VoteDone>
Losses losses_unless(const Recording& recording, DutyDone duty_done, VoteDone vote_done) {
    Losses losses;
    for (const auto* duties : {&recording.duties, &recording.orphaned_proposals}) {
        for (const Recording::Duty& duty : *duties) {
            if (duty_done(duty)) continue;
            const bool only_payload = duty.proposal && !duty.done && duty.included_slot != 0;
            ++(only_payload ? losses.payloads : duty.proposal ? losses.blocks : losses.attestations);
            losses.slots.insert(duty.slot);
        }
    }
    for (const Recording::HeadVote& vote : recording.head_votes) {
        if (vote_done(vote)) continue;
        ++(vote.sync_committee ? losses.sync_messages : losses.head_votes);
        losses.slots.insert(vote.slot);
    }
    return losses;
}

}  // namespace

const Recording::Attestation* find_lockout(const Timeline& timeline, const Fault& split) {
    const Recording::Attestation* first = nullptr;
    for (const auto* list : {&timeline.recording.attestations, &timeline.recording.approval_requests}) {
        for (const Recording::Attestation& made : *list) {
            if (made.instance == kForeignSigner || (first != nullptr && first->time <= made.time)) continue;
            if (locks_out(timeline, split, made.slot, made.source)) first = &made;
        }
    }
    return first;
}

Losses installation_losses(const Timeline& timeline) {
    const auto done = [](const auto& duty) { return duty.done; };
    Losses losses = losses_unless(timeline.recording, done, done);
    for (const Fault& fault : timeline.scenario.faults)
        losses.locked_out = losses.locked_out || find_lockout(timeline, fault) != nullptr;
    return losses;
}

Losses plain_client_losses(const Timeline& timeline) {
    const auto performs = [&](std::uint64_t slot, Time into_slot, const auto& right) {
        const Time due = start_of(slot) + into_slot;
        return timeline.scenario.find(FaultKind::kKill, 0, due, due) == nullptr &&
               std::ranges::any_of(timeline.nodes(0, slot), right);
    };
    const auto duty_done = [&](const Recording::Duty& duty) {
        const auto right = [&](const View::Node& node) { return node.gossips && timeline.serves(node, duty); };
        return performs(duty.slot, duty.proposal ? Time{} : kSlotTime / 3, right);
    };
    const auto vote_done = [&](const Recording::HeadVote& vote) {
        const auto right = [&](const View::Node& node) {
            return node.head == vote.head && (vote.sync_committee ? !node.loses_sync : node.gossips);
        };
        return performs(vote.slot, kSlotTime / 3, right);
    };
    Losses losses = losses_unless(timeline.recording, duty_done, vote_done);
    for (const Fault& fault : timeline.scenario.faults) {
        for (std::uint64_t slot = 0; slot < timeline.slots(); ++slot) {
            const auto locks = [&](const View::Node& node) { return locks_out(timeline, fault, slot, node.source); };
            losses.locked_out = losses.locked_out || performs(slot, kSlotTime / 3, locks);
        }
    }
    return losses;
}

std::string outcomes_by_slot(const Recording& recording) {
    std::string outcomes;
    const auto add = [&outcomes](std::uint64_t slot, DutyKind kind, bool done) {
        outcomes.resize(std::max<std::size_t>(outcomes.size(), (slot + 1) * kDutyKinds), '-');
        char& letter = outcomes[slot * kDutyKinds + kind];
        if (letter != kLostLetter) letter = done ? kDoneLetter : kLostLetter;
    };
    for (const auto* duties : {&recording.duties, &recording.orphaned_proposals}) {
        for (const Recording::Duty& duty : *duties) add(duty.slot, duty.proposal ? kProposalKind : kAttestationKind, duty.done);
    }
    for (const Recording::HeadVote& vote : recording.head_votes)
        add(vote.slot, vote.sync_committee ? kSyncMessageKind : kHeadVoteKind, vote.done);
    return outcomes;
}

int slots_lost_only_in(std::string_view outcomes, std::string_view other_outcomes) {
    std::set<std::size_t> slots;
    for (std::size_t i = 0; i < std::min(outcomes.size(), other_outcomes.size()); ++i) {
        if (outcomes[i] == kLostLetter && other_outcomes[i] == kDoneLetter) slots.insert(i / kDutyKinds);
    }
    return static_cast<int>(slots.size());
}

}  // namespace holdfast::world

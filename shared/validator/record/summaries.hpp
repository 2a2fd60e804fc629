// What the record of duties gives its readers: the status, the outcome figure, the metrics and the list of problems.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "shared/duties/duty_report.hpp"
#include "shared/duties/sync_committee/sync_members.hpp"
#include "shared/validator/record/chain_evidence.hpp"
#include "shared/validator/reports/outcome.hpp"

namespace holdfast::validator {

// Duties of one kind that were missed in a slot for one reason.
struct MissedInSlot {
    static constexpr std::size_t kDetailMax = 240;  // bytes

    duties::DutyKind duty{};
    duties::MissedReason reason{};
    std::size_t count{0};
    std::string detail{};                      // of the first miss, truncated
    std::vector<ValidatorIndex> validators{};  // the lowest ValidatorNames::kNamedMax, ascending
};

// One slot in the status. A result may change until it is final, as when the other instance catches up on an attestation.
struct SlotOutcome {
    Slot slot;
    Epoch epoch;
    std::size_t due{0};       // attestations
    std::size_t included{0};  // of `due`, on the chain
    std::size_t attested{0};  // `included`, and those that were published here and are pending
    std::size_t waiting{0};   // signed, but not yet accepted by a beacon node
    bool performed{false};    // this instance was on duty
    bool block_due{false};    // one of our validators was the proposer
    bool block_done{false};   // it is in the chain, or was published here and is pending
    // These two count the duties that blocks can show: attestations, blocks, payloads and sync committee messages.
    std::size_t pending{0};
    std::size_t unknown{0};
    bool duties_known{true};             // otherwise more may have been due
    std::vector<MissedInSlot> missed{};  // of all kinds
};

// An inclusive range of slots in which this process ran.
struct RunningSlots {
    Slot first;
    Slot last;
    friend bool operator==(const RunningSlots&, const RunningSlots&) = default;
};

// One slot for the outcome figure. Without another word, the members count attestations.
struct SlotFigures {
    Slot slot{};
    bool duties_known{true};
    // The results: `due` is the sum of the next four.
    std::size_t due{0};
    std::size_t done{0};
    std::size_t pending{0};
    std::size_t unknown{0};
    std::map<duties::MissedReason, std::size_t> missed{};
    std::size_t wrong_head{0};  // those of `done` that vote for another head block than the chain has
    std::size_t later_blocks{0};
    SlotParticipation all{};
    SyncCounts sync{};

    // What this instance did, for the judgement of whether the other one may do better.
    std::size_t accepted{0};        // by a beacon node
    std::size_t published{0};       // those of `accepted` about which the blocks give evidence
    std::size_t included{0};        // of `published`
    std::size_t losses{0};          // not published, apart from routine waits
    std::size_t unexplained{0};     // those of `losses` that no failing check accounted for
    std::size_t done_by_others{0};  // DV peers, in a slot in which this node was on duty
    bool block_lost{false};         // no node gave or accepted our block, or none has had it as its head
    // By subnet: the sync committee messages that it tried to publish, if it saw the next block while that was recent.
    std::array<SyncCounts, duties::kSyncSubcommittees> tried_sync{};
};

// What the chain shows of the attestations and blocks of one or more slots.
struct InclusionReport {
    std::size_t due{0};
    std::map<std::uint64_t, std::size_t> included{};  // by distance in slots, 1 at best
    std::size_t missed{0};
    std::size_t unknown{0};
    // Of those included, as far as the chain of that time is known.
    std::size_t head_right{0};
    std::size_t head_wrong{0};
    std::size_t target_right{0};
    std::size_t target_wrong{0};
    std::size_t blocks_in_chain{0};
    std::size_t blocks_missing{0};
    std::size_t payloads_skipped{0};
};

// A duty without a health check of its own that has failed in each of its last slots.
struct FailingDuty {
    duties::DutyKind duty{};
    std::size_t slots{0};
    duties::MissedReason reason{};  // the most frequent one
    std::string detail{};           // of the latest failure
};

// Conclusions for the list of problems. No decision of failover or signing reads them.
struct RecordFindings {
    std::vector<FailingDuty> failing{};
    std::string low_participation{};  // describes it while it lasts; otherwise empty
    std::string wrong_heads{};        // likewise
    // The most frequent recent reasons. The first two count only failures that this instance has reported.
    std::optional<duties::MissedReason> attestation_failure{};
    std::optional<duties::MissedReason> sync_failure{};
    std::optional<duties::MissedReason> message_loss{};  // of attestations and sync committee messages
    std::optional<duties::MissedReason> proposal_loss{};
};

}  // namespace holdfast::validator

// What became of duties that were due: the chain's result, and our reason for a miss.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/duties/duty_report.hpp"
#include "shared/duties/missed_reasons.hpp"

namespace holdfast::duties {

enum class DutyResult {
    kPending,  // the chain has not decided yet
    kDone,
    kDonePoorly,  // an attestation with a wrong head vote, or a sync committee message for only some of its seats
    kMissed,
    kUnknown,  // the blocks or the duties could not be obtained
};

// The duties of one kind in one slot that have the same result and reason. From Gloas on, a self-built proposal has two:
// kProposal for its block, and kEnvelope for its payload. It is done only if both are.
struct DutyOutcome {
    Slot slot;
    DutyKind kind{};
    DutyResult result{DutyResult::kPending};
    std::vector<ValidatorIndex> validators{};  // ascending
    std::optional<MissedReason> reason{};      // of every miss
    std::string detail{};
    BlockPayment payment{};  // of kProposal
    // The number of duties. `validators` is empty if only some aggregates, contributions or payload attestations of a slot
    // have failed, because their reports do not say which.
    std::size_t count{0};
};

// Called once for each duty, when its result is final.
using OutcomeObserver = std::function<void(const DutyOutcome&)>;

}  // namespace holdfast::duties

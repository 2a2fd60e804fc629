// What became of duties that were due: the chain's result, and our reason for a miss.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/beacon/messages/blocks_types.hpp"
#include "shared/duties/duty_report.hpp"
#include "shared/duties/missed_reasons.hpp"

namespace holdfast::duties {

enum class DutyResult {
    kPending,  // the chain has not decided yet
    kDone,
    kDonePoorly,  // an attestation in a block, but with a wrong head vote
    kMissed,
    kUnknown,  // the blocks or the duties could not be obtained
};

// What a block of ours earned on the execution layer, as far as this instance knows.
struct BlockPayment {
    std::optional<beacon::Wei> value{};
    std::optional<Address> payee{};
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
};

// Called once for each duty, when its result is final.
using OutcomeObserver = std::function<void(const DutyOutcome&)>;

}  // namespace holdfast::duties

// Why a duty was missed: one table for logs, metrics and docs/operate/alerts.md (a test compares).
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace holdfast::duties {

enum class MissedReason : std::uint8_t {
    kTooFewNodes,
    kNoData,
    kNoAgreement,
    kNoQuorum,
    kRefused,
    kLockedOut,
    kFenced,
    kNotAdoptable,
    kSigningFailed,
    kPublishFailed,
    kTooLate,
    kNoRandao,
    kNoBlock,
    kAlreadyRecorded,
    kNoPayload,
    kNoVote,
    kNoAggregate,
    kNoHead,
    kNoPayloadStatus,
    kUnknownFork,
    kDisputedCheckpoints,
    kBelowFloor,
    kChainSplit,
    kSuspended,
    // No duty reports these. The record of duties gives them to what the chain lacks.
    kNotSigned,
    kNotIncluded,
    kOffDuty,
};

struct MissedReasonText {
    MissedReason reason;
    std::string_view code;     // label of duty_missed_total, word in the log
    std::string_view summary;  // one line
    std::string_view advice;   // what it means and what to look at
};

[[nodiscard]] std::span<const MissedReasonText> missed_reasons();
[[nodiscard]] const MissedReasonText& text_of(MissedReason reason);
[[nodiscard]] inline std::string_view code_of(MissedReason reason) { return text_of(reason).code; }

}  // namespace holdfast::duties

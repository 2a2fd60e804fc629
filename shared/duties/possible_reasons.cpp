#include "shared/duties/possible_reasons.hpp"

#include "shared/base/assert.hpp"

namespace holdfast::duties {

namespace {

using enum MissedReason;

constexpr std::array kOfAttestation{kTooFewNodes, kNoData,      kNoAgreement,         kNoQuorum,      kRefused,
                                    kLockedOut,   kFenced,      kNotAdoptable,        kSigningFailed, kPublishFailed,
                                    kTooLate,     kUnknownFork, kDisputedCheckpoints, kBelowFloor,    kChainSplit,
                                    kSuspended,   kNotSigned,   kNotIncluded,         kOffDuty};
constexpr std::array kOfProposal{kNoRandao,      kNoBlock,       kNoQuorum,    kRefused,     kAlreadyRecorded, kFenced,
                                 kSigningFailed, kPublishFailed, kTooLate,     kUnknownFork, kBelowFloor,      kSuspended,
                                 kTooFewNodes,   kNotSigned,     kNotIncluded, kOffDuty};
constexpr std::array kOfEnvelope{kNoPayload,   kSigningFailed, kPublishFailed, kTooLate, kSuspended,
                                 kTooFewNodes, kNotSigned,     kNotIncluded,   kOffDuty};
constexpr std::array kOfSyncMessage{kNoHead,    kSigningFailed, kPublishFailed, kTooLate,     kUnknownFork,
                                    kSuspended, kTooFewNodes,   kNotSigned,     kNotIncluded, kOffDuty};
// Of aggregates and of contributions.
constexpr std::array kOfSum{kNoVote, kNoAggregate, kSigningFailed, kPublishFailed, kTooLate, kUnknownFork};
constexpr std::array kOfPayloadAttestation{kNoPayloadStatus, kSigningFailed, kPublishFailed, kTooLate,
                                           kUnknownFork,     kSuspended,     kTooFewNodes,   kNotSigned};

}  // namespace

std::span<const MissedReason> possible_reasons(DutyKind duty) {
    switch (duty) {
        case DutyKind::kAttestation: return kOfAttestation;
        case DutyKind::kProposal: return kOfProposal;
        case DutyKind::kEnvelope: return kOfEnvelope;
        case DutyKind::kSyncMessage: return kOfSyncMessage;
        case DutyKind::kAggregation:
        case DutyKind::kSyncContribution: return kOfSum;
        case DutyKind::kPayloadAttestation: return kOfPayloadAttestation;
    }
    HOLDFAST_ASSERT(false && "duty kind without missed reasons");
    return {};
}

}  // namespace holdfast::duties

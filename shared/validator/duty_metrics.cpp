#include "shared/validator/duty_metrics.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "shared/duties/possible_reasons.hpp"
#include "shared/validator/engine.hpp"
#include "shared/validator/metrics/metric_helpers.hpp"

namespace holdfast::validator {

using duties::DutyKind;
using duties::MissedReason;

namespace {

const std::vector<double> kSlotSeconds{0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.3, 0.4, 0.5, 0.75, 1,  1.5, 2, 2.5,
                                       3,     3.5,  4,    4.5,  5,   6,   7,   8,   8.5, 9,    10, 11,  12};
constexpr std::uint64_t kDistanceMax = 4;  // from there on they are one

struct Published {
    DutyKind duty;
    const char* name;
    const char* help;
};
constexpr std::array kPublished{
    Published{DutyKind::kAttestation, "vc_published_attestations_total", "Attestations that a beacon node accepted"},
    Published{DutyKind::kAggregation, "vc_published_aggregate_attestations_total", "Aggregates that a beacon node accepted"},
    Published{DutyKind::kProposal, "vc_published_blocks_total", "Blocks that a beacon node accepted"},
    Published{DutyKind::kEnvelope, "vc_published_payload_envelopes_total",
              "Execution payload envelopes that a beacon node accepted"},
    Published{DutyKind::kSyncMessage, "vc_published_sync_committee_messages_total",
              "Sync committee messages that a beacon node accepted"},
    Published{DutyKind::kSyncContribution, "vc_published_sync_committee_contributions_total",
              "Sync committee contributions that a beacon node accepted"},
    Published{DutyKind::kPayloadAttestation, "vc_published_payload_attestations_total",
              "Payload attestations that a beacon node accepted"},
};
constexpr std::array kErrors{"attestation-consensus",
                             "attestation-publish",
                             "aggregate-attestation-produce",
                             "aggregate-attestation-publish",
                             "block-produce",
                             "block-publish",
                             "sync-committee-message-produce",
                             "sync-committee-message-publish",
                             "sync-committee-contribution-produce",
                             "sync-committee-contribution-publish",
                             "signature",
                             "other"};

// Vero's names, and for what it doesn't sign names like them.
std::string message_type(const std::optional<signing::MessageKind>& kind) {
    using enum signing::MessageKind;
    if (!kind) return "SlashableMessage";
    switch (*kind) {
        case kRandaoReveal: return "RandaoRevealSignableMessage";
        case kSelectionProof: return "AggregationSlotSignableMessage";
        case kAggregateAndProof: return "AggregateAndProofV2SignableMessage";
        case kSyncCommitteeMessage: return "SyncCommitteeMessageSignableMessage";
        case kSyncSelectionProof: return "SyncCommitteeSelectionProofSignableMessage";
        case kContributionAndProof: return "SyncCommitteeContributionAndProofSignableMessage";
        case kValidatorRegistration: return "ValidatorRegistrationSignableMessage";
        case kVoluntaryExit: return "VoluntaryExitSignableMessage";
        case kPayloadAttestation: return "PayloadAttestationSignableMessage";
        case kExecutionPayloadEnvelope: return "ExecutionPayloadEnvelopeSignableMessage";
        case kProposerPreferences: return "ProposerPreferencesSignableMessage";
        case kBuilderRequestAuth: return "BuilderRequestAuthSignableMessage";
        case kDeposit: return "DepositSignableMessage";
    }
    return "other";
}

// Vero's word for what went wrong.
std::string error_type(DutyKind duty, MissedReason reason) {
    if (reason == MissedReason::kSigningFailed || reason == MissedReason::kNoRandao) return "signature";
    const bool publish = reason == MissedReason::kPublishFailed;
    const std::string step = publish ? "-publish" : "-produce";
    switch (duty) {
        case DutyKind::kAttestation: {
            const bool undecided = reason == MissedReason::kTooFewNodes || reason == MissedReason::kNoData ||
                                   reason == MissedReason::kNoAgreement || reason == MissedReason::kDisputedCheckpoints;
            if (publish) return "attestation-publish";
            return undecided ? "attestation-consensus" : "other";
        }
        case DutyKind::kAggregation: return "aggregate-attestation" + step;
        case DutyKind::kProposal: return "block" + step;
        case DutyKind::kSyncMessage: return "sync-committee-message" + step;
        case DutyKind::kSyncContribution: return "sync-committee-contribution" + step;
        default: return "other";
    }
}

}  // namespace

DutyMetrics::DutyMetrics(Metrics& metrics)
    : metrics_{metrics},
      adopted_{metrics.counter("vc_adopted_attestations_total",
                               "Attestations of the previous instance that were republished during a failover")},
      consensus_failures_{metrics.counter("vc_attestation_consensus_failures_total",
                                          "Slots in which too few beacon nodes agreed on attestation data")},
      consensus_{metrics.histogram("vc_attestation_consensus_time",
                                   "Seconds into the slot when the attestation data was selected", kSlotSeconds)} {
    for (const Published& one : kPublished) {
        const MetricLabels label{{"duty", std::string{to_string(one.duty)}}};
        duties_.try_emplace(
            one.duty,
            OfDuty{
                metrics.histogram("duty_start_time", "Seconds into the slot when the duty started", kSlotSeconds, label),
                metrics.histogram("duty_submission_time",
                                  "Seconds into the slot when a beacon node accepted the duty's message", kSlotSeconds, label),
                metrics.counter(one.name, one.help)});
        // What never came up is shown as 0.
        for (const MissedReason reason : duties::possible_reasons(one.duty)) missed(one.duty, reason).add(0);
    }
    for (const char* type : kErrors) errors(type).add(0);
    // Prometheus sees no increase in a counter that begins at 1, such as that of orphaned blocks after a takeover.
    on_inclusion(InclusionReport{});
}

Counter DutyMetrics::missed(DutyKind duty, MissedReason reason) {
    return metrics_.counter("duty_missed_total", "Duties that the chain lacks, by type and reason; both instances count them",
                            {{"duty", std::string{to_string(duty)}}, {"reason", std::string{duties::code_of(reason)}}});
}

Counter DutyMetrics::errors(const std::string& type) {
    return metrics_.counter("errors_total", "Slots in which duties failed at this instance, by Vero's error types",
                            {{"error_type", type}});
}

void DutyMetrics::add_errors(DutyKind duty, const std::map<MissedReason, duties::MissedDuties>& missed_duties) {
    for (const auto& [reason, entry] : missed_duties) errors(error_type(duty, reason)).add();
}

void DutyMetrics::on_outcome(const duties::DutyOutcome& outcome) {
    if (outcome.result == duties::DutyResult::kMissed && outcome.reason)
        missed(outcome.kind, *outcome.reason).add(static_cast<double>(outcome.count));
}

void DutyMetrics::on_report(const duties::SlotReport& report) {
    // What is only decided is no duty of ours, missed or not.
    if (report.only_decided) return;
    const OfDuty& duty = duties_.at(DutyKind::kAttestation);
    (report.adopted ? adopted_ : duty.published).add(static_cast<double>(report.attested));
    add_errors(DutyKind::kAttestation, report.missed);
    if (report.adopted || report.caught_up) return;
    if (report.started) duty.started.observe(metric_seconds(*report.started));
    if (report.posted) duty.submitted.observe(metric_seconds(*report.posted));
    if (!report.vote) {
        consensus_failures_.add();
        return;
    }
    if (report.decided) consensus_.observe(metric_seconds(*report.decided));
}

void DutyMetrics::on_duty(const duties::DutyReport& report) {
    if (report.only_decided) return;
    const OfDuty& duty = duties_.at(report.kind);
    duty.published.add(static_cast<double>(report.done));
    add_errors(report.kind, report.missed);
    if (report.started) duty.started.observe(metric_seconds(*report.started));
    if (report.posted) duty.submitted.observe(metric_seconds(*report.posted));
}

void DutyMetrics::on_inclusion(const InclusionReport& report) {
    const auto add = [this](const char* name, const char* help, const MetricLabels& labels, std::size_t count) {
        metrics_.counter(name, help, labels).add(static_cast<double>(count));
    };
    for (std::uint64_t distance = 1; distance <= kDistanceMax; ++distance) {
        std::size_t count = 0;
        for (const auto& [of, found] : report.included) {
            if (std::min(of, kDistanceMax) == distance) count += found;
        }
        add("vc_included_attestations_total", "Included attestations by inclusion distance in slots (4 means 4 or more)",
            {{"distance", std::to_string(distance)}}, count);
    }
    const char* kNotFound = "Published attestations that were not included, or whose inclusion is unknown";
    add("vc_not_included_attestations_total", kNotFound, {{"result", "missed"}}, report.missed);
    add("vc_not_included_attestations_total", kNotFound, {{"result", "unknown"}}, report.unknown);
    const char* kRight = "Head and target votes of included attestations, by whether they match the chain";
    add("vc_attestation_votes_total", kRight, {{"vote", "head"}, {"right", "true"}}, report.head_right);
    add("vc_attestation_votes_total", kRight, {{"vote", "head"}, {"right", "false"}}, report.head_wrong);
    add("vc_attestation_votes_total", kRight, {{"vote", "target"}, {"right", "true"}}, report.target_right);
    add("vc_attestation_votes_total", kRight, {{"vote", "target"}, {"right", "false"}}, report.target_wrong);
    const char* kBlocks = "Published blocks by whether they are in the chain or orphaned";
    add("vc_included_blocks_total", kBlocks, {{"result", "in_chain"}}, report.blocks_in_chain);
    add("vc_included_blocks_total", kBlocks, {{"result", "orphaned"}}, report.blocks_missing);
}

void DutyMetrics::on_signed(const std::optional<signing::MessageKind>& kind, std::size_t count) {
    metrics_.counter("signed_messages_total", "Signatures by message type", {{"signable_message_type", message_type(kind)}})
        .add(static_cast<double>(count));
}

void DutyMetrics::read(const Engine& engine) {
    const EngineDuties* duties = engine.duties();
    if (duties == nullptr) return;
    const auto count = [this](const char* name, const char* help, const MetricLabels& labels, std::uint64_t total) {
        raise_to(metrics_.counter(name, help, labels), total);
    };
    const auto checked = [&count](const char* what, const duties::CrossCheckCounters& counters) {
        const char* kHelp = "Comparisons of the duties that different beacon nodes returned";
        count("duty_cross_checks_total", kHelp, {{"duties", what}, {"result", "same"}}, counters.same);
        count("duty_cross_checks_total", kHelp, {{"duties", what}, {"result", "different"}}, counters.different);
    };
    checked("attester", duties->cross_check().attesters());
    checked("proposer", duties->cross_check().proposers());
    const duties::PreparationCounters& prepared = duties->preparation().counters();
    metrics_.gauge("vc_prepared_proposers", "Validators whose fee recipient was sent to the beacon nodes in the last round")
        .set(static_cast<double>(prepared.prepared));
    count("vc_builder_registrations_total", "Builder registrations that a beacon node accepted", {}, prepared.registrations);
    count("vc_proposer_preferences_total", "Proposer preferences that a beacon node accepted", {}, prepared.preferences);
}

}  // namespace holdfast::validator

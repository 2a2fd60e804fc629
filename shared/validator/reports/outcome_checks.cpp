#include "shared/validator/reports/outcome_checks.hpp"

#include <utility>

#include "shared/health/problems.hpp"

namespace holdfast::validator {

namespace {

// On a healthy chain about one slot in two hundred is empty.
constexpr std::uint64_t kHeadAgeMax = 8;
// One failure may be a relay's. The next proposal may be months away, so the verdict expires.
constexpr std::size_t kFailedProposalsMin = 2;
constexpr std::uint64_t kFailedProposalEpochs = 4;
constexpr std::size_t kFailedSyncSlotsMin = 3;
// A slot's failure may be reported in the next one. After that, the validators have left the committee or duty has moved.
constexpr std::uint64_t kFailedSyncSlotAge = 2;

HealthCheck check_chain_head(const OutcomeChecks::Now& now) {
    if (!OutcomeChecks::head_is_old(now)) return {Check::kChainHead, true, "the head is recent"};
    return {Check::kChainHead, false,
            "no block since slot " + to_string(*now.head) + ": the beacon nodes are stuck, or the chain has a long gap"};
}

HealthCheck check_inclusion(const OutcomeChecks::Now& now, const OutcomeWindow& window) {
    if (!now.on_duty) return {Check::kInclusion, true, "off duty"};
    const std::string& loss = window.loss().empty() ? window.sync().loss() : window.loss();
    if (loss.empty()) return {Check::kInclusion, true, "no loss beyond the network's is unaccounted for"};
    return {Check::kInclusion, false, loss};
}

}  // namespace

bool OutcomeChecks::head_is_old(const Now& now) { return now.head && now.slot.value > now.head->value + kHeadAgeMax; }

void OutcomeChecks::on_report(const duties::SlotReport& report) {
    using duties::MissedReason;
    if (report.only_decided || report.adopted || report.caught_up) return;
    for (const auto& [reason, missed] : report.missed) {
        const Miss miss{report.slot, std::to_string(missed.count) + " of " + std::to_string(report.due) +
                                         " attestations in slot " + to_string(report.slot) + ": " + missed.detail};
        if (reason == MissedReason::kRefused) refused_ = miss;
        if (reason == MissedReason::kLockedOut) locked_out_ = miss;
        if (reason != MissedReason::kSigningFailed && reason != MissedReason::kPublishFailed) continue;
        const std::uint64_t before = lost_ ? lost_->slot.value / slots_per_epoch_ : 0;
        if (!lost_ || before != report.epoch.value) lost_repeatedly_ = lost_ && before + 1 == report.epoch.value;
        lost_ = miss;
    }
}

void OutcomeChecks::on_sync_messages(const duties::DutyReport& report) {
    auto failure = report.missed.find(duties::MissedReason::kPublishFailed);
    if (failure == report.missed.end()) failure = report.missed.find(duties::MissedReason::kSigningFailed);
    if (failure == report.missed.end()) {
        if (report.done > 0) failed_sync_slots_ = 0;
        return;
    }
    if (report.slot > last_failed_sync_slot_.slot + 1) failed_sync_slots_ = 0;
    if (report.slot != last_failed_sync_slot_.slot) ++failed_sync_slots_;
    last_failed_sync_slot_ = {report.slot, std::to_string(failure->second.count) + " of " + std::to_string(report.due) +
                                               " in slot " + to_string(report.slot) + ": " + failure->second.detail};
}

HealthCheck OutcomeChecks::check_sync_committee(const Now& now) const {
    const Miss& last = last_failed_sync_slot_;
    if (failed_sync_slots_ < kFailedSyncSlotsMin || now.slot > last.slot + kFailedSyncSlotAge) {
        return {Check::kSyncCommittee, true, "no sync committee messages were missed in consecutive slots"};
    }
    return {Check::kSyncCommittee, false,
            "sync committee messages were missed in the last " + std::to_string(failed_sync_slots_) + " slots; " + last.text};
}

bool OutcomeChecks::on_duty_report(const duties::DutyReport& report) {
    if (report.kind == duties::DutyKind::kSyncMessage) on_sync_messages(report);
    if (report.kind != duties::DutyKind::kProposal && report.kind != duties::DutyKind::kEnvelope) return false;
    using enum duties::MissedReason;
    const bool is_block = report.kind == duties::DutyKind::kProposal;
    Failures& failures = is_block ? failed_blocks_ : failed_payloads_;
    if (report.done > 0) failures.count = 0;
    for (const duties::MissedReason reason : {kNoBlock, kPublishFailed, kNoPayload, kSigningFailed}) {
        const auto failure = report.missed.find(reason);
        if (failure == report.missed.end()) continue;
        failures = {failures.count + 1, {report.slot, failure->second.detail}, reason == kSigningFailed};
        return is_block && reason != kSigningFailed;
    }
    return false;
}

HealthCheck OutcomeChecks::check_proposals(const Now& now) const {
    for (const auto& [what, failures] : {std::pair{"proposals", &failed_blocks_}, std::pair{"payloads", &failed_payloads_}}) {
        const Miss& last = failures->last;
        if (failures->count < kFailedProposalsMin || now.slot > last.slot + kFailedProposalEpochs * slots_per_epoch_) continue;
        if (!failures->by_signer && last.slot <= now.last_node_fault) continue;
        const std::string text = "the last " + std::to_string(failures->count) + " " + what + " failed";
        return {Check::kProposals, false, text + "; slot " + to_string(last.slot) + ": " + last.text};
    }
    return {Check::kProposals, true, "no consecutive proposals have failed recently"};
}

// A miss concerns some validators only, so it counts until each has had another duty, which is by the end of the next epoch.
HealthCheck OutcomeChecks::check_miss(Check id, const std::optional<Miss>& miss, const Now& now) const {
    const bool current = miss && now.on_duty && now.slot.value / slots_per_epoch_ <= miss->slot.value / slots_per_epoch_ + 1;
    return {id, !current, current ? miss->text : "none recently"};
}

// The other instance has only just begun and may fare no better, so the one that it replaced keeps reporting the loss.
HealthCheck OutcomeChecks::check_missed(const Now& now, const OutcomeWindow& window) const {
    // What the other instance gets included soon ends the loss in the window.
    if (now.on_duty && !window.sync().loss().empty()) lost_on_duty_ = Miss{now.slot, window.sync().loss()};
    if (!window.loss().empty()) lost_on_duty_ = Miss{window.last_loss(), window.loss()};
    if (!now.on_duty && lost_on_duty_ &&
        now.slot.value / slots_per_epoch_ <= lost_on_duty_->slot.value / slots_per_epoch_ + 1) {
        return {.id = Check::kMissedAttestations,
                .detail = "while this instance was on duty, " + lost_on_duty_->text,
                .problem = health::ProblemCode::kFailedOnDuty};
    }
    return check_miss(Check::kMissedAttestations, lost_repeatedly_ ? lost_ : std::nullopt, now);
}

std::vector<HealthCheck> OutcomeChecks::all(const Now& now, const OutcomeWindow& window) const {
    const ExpectedRefusals& expected = now.expected;
    HealthCheck refusals = check_miss(Check::kRefusals, refused_, now);
    if (now.on_duty && !expected.other.empty()) refusals = {Check::kRefusals, false, expected.other};
    if (refusals.ok && !expected.lasting()) refusals.planned_until = expected.wait_until;
    // A later preview knows better than the last refusal.
    const bool superseded = expected.complete && locked_out_ && expected.slot >= locked_out_->slot;
    HealthCheck lockout = check_miss(Check::kLockedOut, superseded ? std::nullopt : locked_out_, now);
    if (now.on_duty && !expected.lockout.empty()) lockout = {Check::kLockedOut, false, expected.lockout};
    return {check_chain_head(now),
            check_inclusion(now, window),
            check_missed(now, window),
            check_proposals(now),
            refusals,
            lockout,
            check_sync_committee(now)};
}

}  // namespace holdfast::validator

#include "shared/validator/reports/outcome_checks.hpp"

#include <algorithm>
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
    const std::string& loss = window.loss().empty() ? window.sync_loss() : window.loss();
    if (loss.empty()) return {Check::kInclusion, true, "no loss beyond the network's is unaccounted for"};
    return {.id = Check::kInclusion, .detail = loss, .last_loss = window.last_loss()};
}

}  // namespace

bool OutcomeChecks::head_is_old(const Now& now) { return now.head && now.slot.value > now.head->value + kHeadAgeMax; }

// A failure concerns some validators only, so it counts until each has had another duty, which is by the end of the next epoch.
std::optional<OutcomeChecks::Miss> OutcomeChecks::latest_failure(std::initializer_list<duties::MissedReason> reasons,
                                                                 Epoch last) const {
    for (auto entry = record_.slots().rbegin(); entry != record_.slots().rend() && epoch_of(entry->first) + 1 >= last;
         ++entry) {
        if (epoch_of(entry->first) > last) continue;
        for (const DutyFailure& failure : entry->second.failures()) {
            if (failure.kind != duties::DutyKind::kAttestation || !failure.in_slot) continue;
            if (std::ranges::count(reasons, failure.reason) == 0) continue;
            return Miss{entry->first, std::to_string(failure.count) + " of " + std::to_string(failure.due) +
                                          " attestations in slot " + to_string(entry->first) + ": " + failure.detail};
        }
    }
    return std::nullopt;
}

HealthCheck OutcomeChecks::check_sync_committee(const Now& now) const {
    std::size_t slots = 0;
    std::string last;
    for (auto entry = record_.slots().rbegin(); entry != record_.slots().rend(); ++entry) {
        const std::vector<DutyFailure>& failures = entry->second.failures();
        const auto failure = std::ranges::find_if(failures, [](const DutyFailure& one) {
            return one.kind == duties::DutyKind::kSyncMessage &&
                   (one.reason == duties::MissedReason::kPublishFailed || one.reason == duties::MissedReason::kSigningFailed);
        });
        if (slots == 0 && now.slot > entry->first + kFailedSyncSlotAge) break;
        if (failure == failures.end()) {
            if (slots > 0 || entry->second.has_published(duties::DutyKind::kSyncMessage)) break;
        } else if (slots++ == 0) {
            last = std::to_string(failure->count) + " of " + std::to_string(failure->due) + " in slot " +
                   to_string(entry->first) + ": " + failure->detail;
        }
    }
    if (slots < kFailedSyncSlotsMin)
        return {Check::kSyncCommittee, true, "no sync committee messages were missed in consecutive slots"};
    return {Check::kSyncCommittee, false,
            "sync committee messages were missed in the last " + std::to_string(slots) + " slots; " + last};
}

HealthCheck OutcomeChecks::check_proposals(const Now& now) const {
    using enum duties::MissedReason;
    for (const auto& [what, kind] :
         {std::pair{"proposals", duties::DutyKind::kProposal}, std::pair{"payloads", duties::DutyKind::kEnvelope}}) {
        std::vector<ProposalAttempt> failed = record_.proposal_attempts(kind);
        failed.erase(std::ranges::find_if(failed, [](const ProposalAttempt& one) { return !one.failure; }), failed.end());
        // Other checks account for the other reasons.
        std::erase_if(failed, [](const ProposalAttempt& one) {
            return one.failure != kNoBlock && one.failure != kPublishFailed && one.failure != kNoPayload &&
                   one.failure != kSigningFailed && one.failure != kNotIncluded;
        });
        if (failed.size() < kFailedProposalsMin) continue;
        const ProposalAttempt& last = failed.front();
        if (now.slot > last.slot + kFailedProposalEpochs * record_.slots_per_epoch()) continue;
        if (last.failure != kSigningFailed && last.slot <= now.last_node_fault) continue;
        const std::string text = "the last " + std::to_string(failed.size()) + " " + what + " failed";
        return {.id = Check::kProposals,
                .detail = text + "; slot " + to_string(last.slot) + ": " + last.detail,
                .last_loss = last.slot};
    }
    return {Check::kProposals, true, "no consecutive proposals have failed recently"};
}

HealthCheck OutcomeChecks::check_miss(Check id, const std::optional<Miss>& miss, const Now& now) {
    if (!miss || !now.on_duty) return {id, true, "none recently"};
    return {.id = id, .detail = miss->text, .last_loss = miss->slot};
}

// The other instance has only just begun and may fare no better, so the one that it replaced keeps reporting the loss.
HealthCheck OutcomeChecks::check_missed(const Now& now, const OutcomeWindow& window) const {
    // What the other instance gets included soon ends the loss in the window.
    if (now.on_duty && !window.sync_loss().empty()) lost_on_duty_ = Miss{now.slot, window.sync_loss()};
    if (!window.loss().empty()) lost_on_duty_ = Miss{window.last_loss(), window.loss()};
    if (!now.on_duty && lost_on_duty_ && epoch_of(now.slot) <= epoch_of(lost_on_duty_->slot) + 1) {
        return {.id = Check::kMissedAttestations,
                .detail = "while this instance was on duty, " + lost_on_duty_->text,
                .problem = health::ProblemCode::kFailedOnDuty,
                .last_loss = lost_on_duty_->slot};
    }
    const auto lost_until = [this](Epoch last) {
        return latest_failure({duties::MissedReason::kSigningFailed, duties::MissedReason::kPublishFailed}, last);
    };
    const std::optional<Miss> lost = lost_until(epoch_of(now.slot));
    const Epoch epoch = lost ? epoch_of(lost->slot) : Epoch{};
    const std::optional<Miss> before = epoch.value > 0 ? lost_until(epoch - 1) : std::nullopt;
    const bool repeated = before && epoch_of(before->slot) + 1 == epoch;
    return check_miss(Check::kMissedAttestations, repeated ? lost : std::nullopt, now);
}

std::vector<HealthCheck> OutcomeChecks::all(const Now& now, const OutcomeWindow& window) const {
    const ExpectedRefusals& expected = now.expected;
    HealthCheck refusals =
        check_miss(Check::kRefusals, latest_failure({duties::MissedReason::kRefused}, epoch_of(now.slot)), now);
    if (now.on_duty && !expected.other.empty()) refusals = {Check::kRefusals, false, expected.other};
    if (refusals.ok && !expected.lasting()) refusals.planned_until = expected.wait_until;
    // A later preview knows better than the last refusal.
    const std::optional<Miss> locked_out = latest_failure({duties::MissedReason::kLockedOut}, epoch_of(now.slot));
    const bool superseded = expected.complete && locked_out && expected.slot >= locked_out->slot;
    HealthCheck lockout = check_miss(Check::kLockedOut, superseded ? std::nullopt : locked_out, now);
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

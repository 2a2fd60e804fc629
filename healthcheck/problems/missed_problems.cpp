#include "healthcheck/problems/missed_problems.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "healthcheck/other_instance.hpp"
#include "healthcheck/page/missed.hpp"
#include "shared/health/problems.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::healthcheck {

namespace {

// While the protectors' records leave our attestations to a previous instance or client, there is nothing to aggregate.
void remove_aggregations_without_attestations(std::vector<MissedSum>& sums) {
    using enum duties::MissedReason;
    const auto left_out = std::ranges::find(sums, kNotAdoptable, &MissedSum::reason);
    if (left_out == sums.end()) return;
    std::erase_if(sums, [first = left_out->first, last = left_out->last](const MissedSum& sum) {
        const bool is_empty = sum.reason == kNoVote || sum.reason == kNoAggregate;
        return sum.duty == duties::DutyKind::kAggregation && is_empty && first <= sum.first && sum.last <= last;
    });
}

class MissedDutyFinder {
public:
    MissedDutyFinder(const StatusDocument& status, std::vector<Problem>& problems) : status_{status}, problems_{problems} {}

    void find() {
        add_missed_duties();
        add_suspensions();
    }

private:
    const StatusDocument& status_;
    std::vector<Problem>& problems_;

    Problem& add(health::ProblemCode code, std::string value, std::string detail) {
        return problems_.emplace_back(Problem{code, std::move(detail), {}, std::move(value), own_machine_of(status_)});
    }

    [[nodiscard]] Epoch previous_epoch() const {
        return Epoch{status_.epoch && status_.epoch->value > 0 ? status_.epoch->value - 1 : 0};
    }
    [[nodiscard]] std::string ago(Slot slot) const {
        const std::uint64_t slots = status_.slot && *status_.slot > slot ? *status_.slot - slot : 0;
        return page::age_text(static_cast<std::int64_t>(slots) * status_.slot_duration) + " ago";
    }

    // Whether the check that shows the cause of these misses has recovered since.
    [[nodiscard]] bool cause_has_ended(const MissedSum& sum) const {
        using enum duties::MissedReason;
        if (sum.reason == kFenced) return true;
        if (!status_.slot || *status_.slot < sum.last) return false;
        const WallTime missed_at =
            status_.now - status_.into_slot - static_cast<std::int64_t>(*status_.slot - sum.last) * status_.slot_duration;
        const bool of_nodes =
            sum.reason == kTooFewNodes || sum.reason == kNoHead || sum.reason == kNoData || sum.reason == kNoBlock;
        return std::ranges::any_of(status_.health.checks, [&](const CheckState& check) {
            const bool shows_cause =
                of_nodes ? check.is(Check::kBeaconNodes) : sum.reason == kNoQuorum && check.is(Check::kProtectors);
            return shows_cause && check.ok && check.since >= missed_at;
        });
    }

    // One missed attestation is ordinary, and aggregates earn nothing.
    [[nodiscard]] bool need_advice(const std::vector<MissedSum>& sums) const {
        std::size_t attestations = 0;
        for (const MissedSum& sum : sums) {
            const bool is_aggregate = sum.duty == duties::DutyKind::kAggregation || sum.reason == duties::MissedReason::kNoVote;
            if (is_aggregate || cause_has_ended(sum)) continue;
            if (sum.duty != duties::DutyKind::kAttestation) return true;
            attestations += sum.count;
        }
        return attestations > 1;
    }

    // Reports all misses of this epoch and the previous one as a single problem. The table of missed duties lists every reason.
    void add_missed_duties() {
        std::vector<MissedSum> sums = sum_missed_duties(status_, previous_epoch());
        remove_aggregations_without_attestations(sums);
        // The table of missed duties has these. Halts and waits are problems of their own, the instance on duty reports its
        // misses, and the check `inclusion` tells a fault from the few messages that a healthy network leaves out.
        std::erase_if(sums, [](const MissedSum& sum) {
            using enum duties::MissedReason;
            if (sum.reason == kNotIncluded)
                return sum.duty != duties::DutyKind::kProposal && sum.duty != duties::DutyKind::kEnvelope;
            // A node that lags does not see the block to attest to. `duty_keeps_failing` reports that if it lasts.
            if (sum.duty == duties::DutyKind::kPayloadAttestation && (sum.reason == kNotSigned || sum.reason == kTooFewNodes))
                return true;
            return sum.reason == kNotAdoptable || sum.reason == kSuspended || sum.reason == kOffDuty;
        });
        if (sums.empty()) return;
        // The most valuable duty comes first.
        std::ranges::stable_sort(sums, {}, [](const MissedSum& sum) {
            return std::pair{sum.duty != duties::DutyKind::kProposal && sum.duty != duties::DutyKind::kEnvelope, sum.duty};
        });
        const MissedSum worst = sums.front();
        std::vector<std::pair<duties::DutyKind, std::size_t>> counts;
        std::vector<duties::MissedReason> reasons;
        Slot first = worst.first;
        Slot last = worst.last;
        for (const MissedSum& sum : sums) {
            if (counts.empty() || counts.back().first != sum.duty) counts.emplace_back(sum.duty, 0);
            counts.back().second += sum.count;
            if (std::ranges::find(reasons, sum.reason) == reasons.end()) reasons.push_back(sum.reason);
            first = std::min(first, sum.first);
            last = std::max(last, sum.last);
        }
        std::string what = duties_text(counts.front().second, counts.front().first);
        if (counts.size() > 1 && counts[1].first == duties::DutyKind::kAttestation) {
            what += ", " + duties_text(counts[1].second, counts[1].first);
            counts.erase(counts.begin());
        }
        std::size_t others = 0;
        for (std::size_t i = 1; i < counts.size(); ++i) others += counts[i].second;
        if (others > 0) what += " and " + std::to_string(others) + (others == 1 ? " other duty" : " other duties");
        what += " missed in slot" + std::string{first == last ? " " : "s "} + slots_text(first, last) + ", " +
                (first == last ? "" : "the last ") + ago(last);
        std::string why = why_text(worst.reason, reasons.size() == 1 ? worst.detail : "");
        if (reasons.size() > 1) why += "; the status page's table of missed duties lists the other reasons";
        // `inclusion` fails if a wait lasts too long, and `locked_out` while a lockout does. Aggregates need our attestations.
        const auto needs_no_action = [](const MissedSum& sum) {
            return sum.reason == duties::MissedReason::kBelowFloor || sum.reason == duties::MissedReason::kLockedOut;
        };
        const bool planned = needs_no_action(worst) && std::ranges::all_of(sums, [&](const MissedSum& sum) {
                                 return needs_no_action(sum) || sum.duty == duties::DutyKind::kAggregation;
                             });
        Problem& problem = add(health::ProblemCode::kMissedDuties, std::move(what), std::move(why));
        problem.planned = planned;
        if (need_advice(sums)) problem.action = text_of(worst.reason).advice;
    }

    void add_suspensions() {
        if (status_.slots_per_epoch == 0) return;
        const Slot from{previous_epoch().value * status_.slots_per_epoch};
        for (std::size_t i = 1; i < status_.awake.size(); ++i) {
            const Slot first = status_.awake[i - 1].last + 1;
            const Slot last{status_.awake[i].first.value - 1};
            if (last < from) continue;
            add(health::ProblemCode::kProcessSuspended,
                "slot" + std::string{first == last ? " " : "s "} + slots_text(first, last) + ", " + ago(last),
                "Duties in these slots were missed, unless another instance was on duty.")
                .subject = to_string(first);
        }
    }
};

// Nothing for a problem that is not about failing duties.
std::optional<duties::MissedReason> main_reason_of(health::ProblemCode code, const validator::RecordFindings& findings) {
    using enum health::ProblemCode;
    switch (code) {
        case kNotIncluded:
        case kRecurringLosses:
        case kFailedOnDuty: return findings.message_loss.value_or(duties::MissedReason::kNotIncluded);
        case kDutiesFailing:
        case kAttestationsFailing: return findings.attestation_failure;
        case kSyncMessagesFailing: return findings.sync_failure;
        case kProposalsFailing: return findings.proposal_loss;
        default: return std::nullopt;
    }
}

}  // namespace

void add_record_findings(const validator::RecordFindings& findings, std::vector<Problem>& problems) {
    using enum health::ProblemCode;
    for (Problem& problem : problems) {
        if (const std::optional<duties::MissedReason> reason = main_reason_of(problem.code, findings))
            problem.action = text_of(*reason).advice;
    }
    for (const validator::FailingDuty& failing : findings.failing) {
        std::string name{to_string(failing.duty)};
        std::ranges::replace(name, '-', ' ');
        problems.push_back({.code = kDutyKeepsFailing,
                            .detail = "in each of its last " + std::to_string(failing.slots) + " slots, " +
                                      why_text(failing.reason, failing.detail),
                            .subject = std::string{to_string(failing.duty)},
                            .value = std::move(name),
                            .action = std::string{text_of(failing.reason).advice}});
    }
    if (!findings.wrong_heads.empty()) problems.push_back({kWrongHeads, findings.wrong_heads});
    if (!findings.low_participation.empty()) problems.push_back({kLowParticipation, findings.low_participation});
}

void add_missed_duty_problems(const StatusDocument& status, std::vector<Problem>& problems) {
    MissedDutyFinder{status, problems}.find();
}

}  // namespace holdfast::healthcheck

#include "healthcheck/pair/rules.hpp"

#include <algorithm>
#include <array>

#include "healthcheck/failover_rule.hpp"

namespace holdfast::healthcheck {

namespace {

constexpr std::array kRuleRows{
    RuleRow{Reason::kFenced, "fenced", Step::kStandDown},
    RuleRow{Reason::kForced, "forced", Step::kTake},
    RuleRow{Reason::kHandoverFailed, "handover_failed", Step::kResume},
    RuleRow{Reason::kMoving, "moving", Step::kStay},
    RuleRow{Reason::kShutdown, "shutdown", Step::kHandOver},
    RuleRow{Reason::kStopping, "stopping", Step::kStay},
    RuleRow{Reason::kSharedMode, "shared_mode", Step::kTake},
    RuleRow{Reason::kStart, "start", Step::kTake},
    RuleRow{Reason::kStandbyNotReady, "standby_not_ready", Step::kStay},
    RuleRow{Reason::kRequested, "requested", Step::kHandOver},
    RuleRow{Reason::kHandedOver, "handed_over", Step::kTake},
    RuleRow{Reason::kOwnGeneration, "own_generation", Step::kTake},
    RuleRow{Reason::kPaused, "paused", Step::kStay},
    RuleRow{Reason::kSharedOutage, "shared_outage", Step::kStay},
    RuleRow{Reason::kStartGrace, "start_grace", Step::kStay},
    RuleRow{Reason::kUnhealthy, "unhealthy", Step::kTake},
    RuleRow{Reason::kFailed, "failed", Step::kTake},
    RuleRow{Reason::kDispute, "dispute", Step::kStay},
    RuleRow{Reason::kChosenBranch, "chosen_branch", Step::kStay},
    RuleRow{Reason::kAcceptedBranch, "accepted_branch", Step::kMove},
    RuleRow{Reason::kBehind, "behind", Step::kMove},
    RuleRow{Reason::kBranchBackoff, "branch_backoff", Step::kStay},
    RuleRow{Reason::kFewerBlocks, "fewer_blocks", Step::kMove},
    RuleRow{Reason::kStandbyFails, "standby_fails", Step::kStay},
    RuleRow{Reason::kBlockRefused, "block_refused", Step::kMove},
    RuleRow{Reason::kLosesDuties, "loses_duties", Step::kMove},
    RuleRow{Reason::kFewerKeys, "fewer_keys", Step::kMove},
    RuleRow{Reason::kExecutionFault, "execution_fault", Step::kMove},
    RuleRow{Reason::kStandbyWorse, "standby_worse", Step::kStay},
    RuleRow{Reason::kLate, "late", Step::kMove},
    RuleRow{Reason::kImpaired, "impaired", Step::kMove},
    RuleRow{Reason::kFailback, "failback", Step::kHandOver},
    RuleRow{Reason::kNone, "none", Step::kStay},
};
static_assert(kRuleRows.size() == static_cast<std::size_t>(Reason::kNone) + 1);
static_assert(std::ranges::is_sorted(kRuleRows, {}, &RuleRow::reason));

bool standby_is_ready(const PairView& view) {
    if (!view.own.on_duty) return view.own.ready && !view.own.starting;
    return view.peer.ready || !in_force(FailoverRule::kHandoverOnlyIfOtherReady);
}

bool handover_failed(const PairView& view) {
    if (view.own.drained)
        return (view.own.handover_expired || view.peer.ended) && in_force(FailoverRule::kUnansweredHandoverGoesOn);
    // The standby may learn from the protectors that the drain is over before these rules do.
    return view.own.handover_expired || (!standby_is_ready(view) && !view.peer.on_duty);
}

// An instance that failed its try cannot show on standby that it has recovered. Keys that only it can sign for are worth
// another try, unless it had those in the last one too.
bool more_keys_count(const Precedents& past) { return !past.standby_failed || (past.may_try && !past.keys_differed_in_try); }

// It may get a block, would pay the right address, and has all keys.
bool would_propose(const Standing& standby) {
    return !standby.execution_fault && !standby.block_refused && !standby.outdated && !standby.deficit.misses_duties();
}

bool refusal_moves_duty(const PairView& view) {
    return view.active().block_refused && !view.past.both_refused && would_propose(view.standby()) &&
           in_force(FailoverRule::kRefusedBlockMovesDuty);
}

// No block is lost yet, and the instance on duty may still attest. So the standby must be beyond doubt.
bool execution_fault_moves_duty(const PairView& view) {
    const Standing& standby = view.standby();
    return view.active().execution_fault && would_propose(standby) && !standby.execution_suspected && !view.past.standby_failed;
}

}  // namespace

Reason decide(const PairView& view) {
    using enum Reason;
    using Rule = FailoverRule;
    const OwnState& own = view.own;
    const PeerState& peer = view.peer;
    const Precedents& past = view.past;
    const bool off_duty = !own.on_duty;

    // Instructions, and moves that have begun.
    if (own.on_duty && own.fenced && (own.handing_over || in_force(Rule::kFencedStandsDown))) return kFenced;
    if (own.told_to_take && !own.acquiring && (off_duty || own.drained)) return kForced;
    if (own.handing_over && handover_failed(view)) return kHandoverFailed;
    if (own.handing_over || own.acquiring) return kMoving;
    if (own.stopping && own.on_duty && !own.may_stop && standby_is_ready(view)) return kShutdown;
    if (own.stopping) return kStopping;
    if (off_duty && own.shared_mode) return kSharedMode;
    if (own.starting && (peer.nobody_on_duty || !in_force(Rule::kLooksBeforeDuty))) return kStart;
    if (!standby_is_ready(view) || (own.on_duty && own.handover_backoff && !own.told_to_hand_over)) return kStandbyNotReady;
    if (own.on_duty && (own.told_to_hand_over || peer.asks_for_duty)) return kRequested;
    if (off_duty && peer.handed_over) return kHandedOver;
    // A pause keeps duty where it is, so a restart must not end it (invariant S5).
    if (off_duty && peer.generation_is_ours) return kOwnGeneration;
    if (view.paused && in_force(Rule::kPausedDoesNothing)) return kPaused;

    // No able instance is on duty.
    const Standing& standby = view.standby();
    if (off_duty && peer.responds_on_duty && standby.unable && in_force(Rule::kOnlyArmedTakesOver)) return kSharedOutage;
    if (off_duty && peer.in_start_grace) return kStartGrace;
    if (off_duty && peer.unhealthy) return kUnhealthy;
    if (off_duty && peer.failed) return kFailed;

    // Both are able.
    const Standing& active = view.active();
    const bool acts = view.acts_on_comparison && (own.on_duty || peer.comparable);
    const bool across = view.comparison.across_branches;
    // A few more blocks are of no use to an instance that has failed on duty, and visibly would again.
    const bool would_fail_again = past.standby_failed && !standby.loses.empty();
    const Deficit::Kind deficit = acts && !would_fail_again ? active.deficit.kind : Deficit::Kind::kNone;
    const bool may_try = acts && !across && past.may_try;
    if (view.comparison.disputed) return kDispute;
    if (view.branch_chosen || active.accepted) return kChosenBranch;
    if (acts && standby.accepted) return kAcceptedBranch;
    if (deficit == Deficit::Kind::kBlocks && !across) return kBehind;
    // No earlier move outweighs a stuck node. The instance on duty acts too, because the standby may not.
    const bool stuck = active.far_behind && active.deficit.kind == Deficit::Kind::kBlocks;
    if (stuck && (acts || (own.on_duty && view.informed)) && in_force(Rule::kFarBehindAlwaysMovesDuty)) return kBehind;
    if (across && !(standby.has_newer_head && (past.may_try || past.last_try_on_one_branch))) return kBranchBackoff;
    if (deficit == Deficit::Kind::kBlocks) return kFewerBlocks;
    if (standby.behind || !standby.loses.empty()) return kStandbyFails;
    if (acts && !across && refusal_moves_duty(view)) return kBlockRefused;
    if (may_try && !active.loses.empty() && in_force(Rule::kPoorOutcomeStartsTrial)) return kLosesDuties;
    if (deficit == Deficit::Kind::kKeys && more_keys_count(past)) return kFewerKeys;
    if (acts && !across && execution_fault_moves_duty(view)) return kExecutionFault;
    if (is_worse(standby)) return kStandbyWorse;
    if (may_try && active.late_since_move && !(past.standby_failed && past.both_tried)) return kLate;
    if (deficit == Deficit::Kind::kImpaired && !past.standby_failed && !past.impairment_accepted) return kImpaired;
    if (own.on_duty && past.failback_due) return kFailback;
    return kNone;
}

Reason decide_if_stuck(const PairView& view) {
    const bool on_duty = view.own.on_duty && !view.own.drained;
    Comparison comparison = view.comparison;
    Standing& active = on_duty ? comparison.ours : comparison.peer;
    active.deficit.kind = Deficit::Kind::kBlocks;
    active.far_behind = true;
    (on_duty ? comparison.peer : comparison.ours).has_newer_head = true;
    // A move that is under way or due is left out. Whichever instance acts on the comparison, this one decides for it.
    return decide({.own = {.on_duty = on_duty,
                           .starting = view.own.starting,
                           .handover_backoff = view.own.handover_backoff && view.acts_on_comparison,
                           .stopping = view.own.stopping && !on_duty,
                           .ready = view.own.ready},
                   .peer = {.responds_on_duty = view.peer.responds_on_duty,
                            .comparable = true,
                            .ready = view.peer.ready,
                            .in_start_grace = view.peer.in_start_grace},
                   .comparison = comparison,
                   .past = view.past,
                   .paused = view.paused,
                   .branch_chosen = view.branch_chosen,
                   .acts_on_comparison = true});
}

bool is_worse(const Standing& standby) {
    return standby.deficit.exists() || standby.late || standby.outdated || standby.execution_fault || !standby.loses.empty();
}

std::span<const RuleRow> rule_rows() { return kRuleRows; }

Step step_of(Reason reason) { return kRuleRows.at(static_cast<std::size_t>(reason)).step; }

std::string_view to_string(Reason reason) { return kRuleRows.at(static_cast<std::size_t>(reason)).name; }

Reason parse_reason(std::string_view name) {
    const auto* row = std::ranges::find(kRuleRows, name, &RuleRow::name);
    return row == kRuleRows.end() ? Reason::kNone : row->reason;
}

}  // namespace holdfast::healthcheck

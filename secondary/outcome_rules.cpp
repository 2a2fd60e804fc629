#include "secondary/outcome_rules.hpp"

#include <algorithm>
#include <utility>

#include "healthcheck/failover_rule.hpp"

namespace holdfast::secondary {

using healthcheck::Advantage;
using healthcheck::Comparison;
using healthcheck::FailoverRule;

namespace {

// Each instance gets one trial without delay.
constexpr std::uint32_t kFreeTrials = 2;
// Applies even if --failback-after is shorter.
constexpr Duration kTrialPauseMin = std::chrono::minutes{1};

}  // namespace

void OutcomeRules::observe(const Comparison& comparison, bool we_are_on_duty, bool primary_is_on_duty) {
    const bool ours_work = we_are_on_duty && comparison.ours_included && comparison.we_lose.empty();
    const bool theirs_work = primary_is_on_duty && comparison.peer_included && comparison.peer_loses.empty();
    const bool impaired = comparison.ours_is_better.kind == Advantage::Kind::kNotImpaired;
    impairment_accepted_ = impaired && (impairment_accepted_ || we_are_on_duty);
    keys_differ_ =
        comparison.ours_is_better.kind == Advantage::Kind::kKeys || comparison.peer_is_better.kind == Advantage::Kind::kKeys;
    we_failed_ = we_failed_ && !ours_work;
    primary_failed_ = primary_failed_ && !theirs_work;
    // Trials during an outage of both say nothing about either.
    const bool outage_ended = std::exchange(both_stuck_, comparison.both_stuck) && !comparison.both_stuck;
    if (!ours_work && !theirs_work && !outage_ended) return;
    trials_ = 0;
    next_trial_ = {};
}

std::optional<OutcomeRules::Move> OutcomeRules::take_over(const Comparison& comparison, SteadyTime now) const {
    if (comparison.diverged || comparison.we_are_unable) return std::nullopt;
    const Advantage& better = comparison.ours_is_better;
    if (better.kind == Advantage::Kind::kHead) return Move{Move::Cause::kOther, better.why};
    if (!comparison.we_lose.empty()) return std::nullopt;
    if (!comparison.peer_loses.empty() && !comparison.we_are_behind && now >= next_trial_ &&
        in_force(FailoverRule::kPoorOutcomeStartsTrial)) {
        return Move{Move::Cause::kTrial, "the primary is missing duties: " + comparison.peer_loses};
    }
    if (better.exists() && (!we_failed_ || earns_new_trial(better, now)) && !impairment_accepted_)
        return Move{Move::Cause::kOther, better.why};
    return std::nullopt;
}

std::optional<OutcomeRules::Move> OutcomeRules::hand_back(const Comparison& comparison, SteadyTime now) const {
    if (comparison.diverged) return std::nullopt;
    const Advantage& better = comparison.peer_is_better;
    if (better.kind == Advantage::Kind::kHead) return Move{Move::Cause::kOther, better.why};
    if (!comparison.peer_loses.empty()) return std::nullopt;
    if (!comparison.we_lose.empty() && !comparison.peer_is_behind && now >= next_trial_ &&
        in_force(FailoverRule::kPoorOutcomeStartsTrial)) {
        return Move{Move::Cause::kTrial, "the secondary is missing duties: " + comparison.we_lose};
    }
    // An impaired secondary waits for the ordinary failback.
    if (better.misses_duties() && (!primary_failed_ || earns_new_trial(better, now)))
        return Move{Move::Cause::kOther, better.why};
    return std::nullopt;
}

void OutcomeRules::on_taken_over(const std::optional<Move>& move, SteadyTime now) {
    if (!move || move->cause != Move::Cause::kTrial) return;
    primary_failed_ = true;
    count_trial(now);
}

void OutcomeRules::on_handed_back(const std::optional<Move>& move, SteadyTime now) {
    if (!move || move->cause != Move::Cause::kTrial) return;
    we_failed_ = true;
    count_trial(now);
}

// An instance that failed its trial cannot show on standby that it has recovered. Keys that only it can sign for are worth
// another trial, unless it had those in the last one too.
bool OutcomeRules::earns_new_trial(const Advantage& advantage, SteadyTime now) const {
    return advantage.kind == Advantage::Kind::kKeys && !keys_differed_in_trial_ && now >= next_trial_;
}

void OutcomeRules::count_trial(SteadyTime now) {
    keys_differed_in_trial_ = keys_differ_;
    if (++trials_ < kFreeTrials || !in_force(FailoverRule::kTrialsBackOff)) return;
    const Duration longest = std::max(times_.failback_after_max, kTrialPauseMin);
    Duration pause = std::max(times_.failback_after, kTrialPauseMin);
    for (std::uint32_t trial = kFreeTrials; trial <= trials_ && pause < longest; ++trial) pause *= 2;
    next_trial_ = now + std::min(pause, longest);
}

}  // namespace holdfast::secondary

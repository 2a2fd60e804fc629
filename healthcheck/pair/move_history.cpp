#include "healthcheck/pair/move_history.hpp"

#include <algorithm>
#include <utility>

#include "healthcheck/failover_rule.hpp"

namespace holdfast::healthcheck {

namespace {

// Each instance gets one try without delay.
constexpr std::uint32_t kFreeTries = 2;
// Applies even if --failback-after is shorter.
constexpr Duration kTryPauseMin = std::chrono::minutes{1};

}  // namespace

bool MoveHistory::Record::observe(const Standing& standing, bool on_duty, bool other_on_duty) {
    const bool works = on_duty && standing.included && standing.loses.empty();
    failed = failed && !works;
    // If it gets duty although it is impaired, the operator or a failure of the other instance has already decided.
    impairment_accepted = standing.deficit.kind == Deficit::Kind::kImpaired && (impairment_accepted || other_on_duty);
    return works;
}

void MoveHistory::observe(const Comparison& comparison, bool we_are_on_duty, bool peer_is_on_duty, SteadyTime now) {
    const Standing& standby = we_are_on_duty ? comparison.peer : comparison.ours;
    // An outage of the standby's clients explains its refusal, or is their restart.
    const bool may_be_repaired = standby.unable || standby.execution_fault;
    if (may_be_repaired || (we_are_on_duty ? comparison.ours : comparison.peer).has_proposed) both_refused_until_ = {};
    if (comparison.ours.block_refused && comparison.peer.block_refused && in_force(FailoverRule::kSharedRefusalBacksOff))
        both_refused_until_ = now + 2 * std::max(times_.failback_after, kTryPauseMin);
    const bool ours_work = ours_.observe(comparison.ours, we_are_on_duty, peer_is_on_duty);
    const bool theirs_work = peer_.observe(comparison.peer, peer_is_on_duty, we_are_on_duty);
    // The instances normally share their signers, so a refusal after a try would follow duty back.
    const bool try_was_refused = we_are_on_duty && comparison.ours.signer_refuses && peer_.failed && tries_ > 0;
    signer_refuses_since_ = try_was_refused ? std::optional{signer_refuses_since_.value_or(now)} : std::nullopt;
    keys_differ_ = comparison.ours.deficit.kind == Deficit::Kind::kKeys || comparison.peer.deficit.kind == Deficit::Kind::kKeys;
    across_branches_ = comparison.across_branches;
    // Tries during an outage of both say nothing about either.
    const bool outage_ended = std::exchange(both_stuck_, comparison.both_stuck) && !comparison.both_stuck;
    // In a split, each branch includes its own attestations.
    if (across_branches_ || (!ours_work && !theirs_work && !outage_ended)) return;
    tries_ = 0;
    next_try_ = {};
}

void MoveHistory::on_move(Reason reason, bool to_us, SteadyTime now) {
    const bool lost_duties = reason == Reason::kLosesDuties || reason == Reason::kUnhealthy;
    if (lost_duties) {
        (to_us ? peer_ : ours_).failed = true;
        keys_differed_in_try_ = keys_differ_;
    }
    const bool is_try = lost_duties || reason == Reason::kLate || reason == Reason::kFewerBlocks ||
                        (reason == Reason::kFailback && across_branches_);
    if (!is_try) return;
    last_try_on_one_branch_ = reason != Reason::kFewerBlocks && !across_branches_;
    if (++tries_ < kFreeTries || !in_force(FailoverRule::kTrialsBackOff)) return;
    const Duration longest = std::max(times_.failback_after_max, kTryPauseMin);
    Duration pause = std::max(times_.failback_after, kTryPauseMin);
    for (std::uint32_t count = kFreeTries; count <= tries_ && pause < longest; ++count) pause *= 2;
    next_try_ = now + std::min(pause, longest);
}

Precedents MoveHistory::precedents(bool we_are_on_duty, SteadyTime now) const {
    const bool awaits_signer = signer_refuses_since_ && now < *signer_refuses_since_ + times_.failback_after_max;
    return {.may_try = now >= next_try_ && !awaits_signer,
            .standby_failed = (we_are_on_duty ? peer_ : ours_).failed,
            .both_tried = tries_ >= kFreeTries,
            .keys_differed_in_try = keys_differed_in_try_,
            .impairment_accepted = (we_are_on_duty ? ours_ : peer_).impairment_accepted,
            .last_try_on_one_branch = last_try_on_one_branch_,
            .both_refused = now < both_refused_until_};
}

}  // namespace holdfast::healthcheck

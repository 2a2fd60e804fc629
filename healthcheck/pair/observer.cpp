#include "healthcheck/pair/observer.hpp"

#include <algorithm>
#include <utility>

#include "shared/health/problems.hpp"

namespace holdfast::healthcheck {

namespace {

constexpr std::size_t kPeerHeadsMax = 16;

bool has_failing_check(const std::vector<CheckState>& checks, Check id) { return find_failing(checks, id) != nullptr; }

// Which of two fee recipients is right is known only if exactly one instance cannot read its source. The primary's Keymanager
// settings are outdated while the instance on duty refuses to synchronize with it.
bool has_outdated_settings(const std::vector<CheckState>& primary, const std::vector<CheckState>& ours) {
    return (has_failing_check(primary, Check::kProposerSettings) && !has_failing_check(ours, Check::kProposerSettings)) ||
           has_failing_check(ours, Check::kKeymanager);
}

std::size_t excess(std::size_t count, std::size_t over) { return count - std::min(count, over); }

// Until both instances know which of their keys have duties, all keys are compared.
validator::KeyCounts all_keys_of(const Configuration& configuration, const validator::Progress& progress) {
    return {configuration.key_count, progress.signable_keys, progress.waiting_keys};
}

}  // namespace

Performance PairObserver::own_performance() const {
    const auto describe = [](const CheckState* check) {
        return check == nullptr ? std::string{} : check->name + ": " + check->detail;
    };
    validator::Progress progress = duty_.progress();
    // The protectors that this instance reaches refuse all attestations. The other instance may reach more of them.
    const CheckState* protectors = find_failing(checks_.all(), Check::kProtectors);
    if (protectors != nullptr && protectors->impact == Impact::kSafetyStop) {
        progress.signable_keys = 0;
        if (progress.duty_keys) progress.duty_keys->signable = 0;
    }
    const CheckState* impairment = checks_.first_bad(Impact::kImpaired);
    // A duty that is unknown never counts as missed, so the outcome would not reveal this loss.
    if (impairment == nullptr) impairment = find_failing(checks_.all(), Check::kAllDuties);
    const std::optional<validator::Outcome>& outcome = progress.outcome;
    const bool some_included = outcome && (outcome->included > 0 || outcome->sync.included > 0);
    const auto loss = std::ranges::find_if(checks_.all(), [](const CheckState& check) {
        return !check.ok && check.impact == Impact::kLosesDuties && !check.is(Check::kExecutionClients);
    });
    const CheckState* signers = find_failing(checks_.all(), Check::kRemoteSigners);
    return {.able = checks_.able(),
            .losing_duties = describe(loss == checks_.all().end() ? nullptr : &*loss),
            .impaired = describe(impairment),
            .disputed = has_failing_check(checks_.all(), Check::kCheckpoints),
            .progress = std::move(progress),
            .some_included = some_included,
            .execution_fault = has_failing_check(checks_.all(), Check::kExecutionClients),
            .signer_refuses = signers != nullptr && signers->problem == health::ProblemCode::kSignerRefuses};
}

// The two instances detect a shared outage at different times, so a failing instance on duty is compared with a fresh sample.
Performance PairObserver::own_performance_beside(const std::optional<Performance>& peer, bool peer_on_duty) const {
    Performance ours = own_performance();
    if (!peer_on_duty || (peer && peer->able && peer->losing_duties.empty())) return ours;
    for (const validator::HealthCheck& check : duty_.checks()) {
        if (check.ok) continue;
        ours.able = ours.able && check.impact() != Impact::kUnable;
        if (check.impact() == Impact::kLosesDuties && check.id != Check::kExecutionClients)
            ours.losing_duties = std::string{health::row_of(check.id).name} + ": " + check.detail;
    }
    return ours;
}

std::size_t PairObserver::keys_missing(const Configuration& polled) const {
    const std::optional<validator::KeyCounts> ours = duty_.progress().duty_keys;
    if (!ours || !peer_duty_keys_) return keys_missing_here(configuration_, polled, accepted_drift_);
    Configuration here = configuration_;
    Configuration there = polled;
    here.key_count = ours->loaded;
    there.key_count = peer_duty_keys_->loaded;
    return keys_missing_here(here, there, accepted_drift_);
}

// Keys that only one instance has make it the better one only if they should sign and can.
PairObserver::SignableKeys PairObserver::count_keys(const validator::Progress& ours, const HealthDocument& polled) const {
    const Configuration& theirs = polled.configuration;
    const bool by_duties = ours.duty_keys && peer_duty_keys_;
    const validator::KeyCounts here = by_duties ? *ours.duty_keys : all_keys_of(configuration_, ours);
    const validator::KeyCounts there = by_duties ? *peer_duty_keys_ : all_keys_of(theirs, polled.performance->progress);
    const std::size_t more_here = excess(here.loaded, there.loaded);
    const std::size_t more_there = excess(there.loaded, here.loaded);
    // Until we know which keys are disabled there, any of our additional ones may be.
    const bool informed = !theirs.excluded.empty() && theirs.excluded == configuration_.peer_excluded;
    return {excess(here.signable, informed ? std::min(more_here, here.waiting) : more_here),
            excess(there.signable, more_there == 0 ? 0 : excess(more_there, keys_missing(theirs)))};
}

void PairObserver::on_response(const HealthDocument& health, const std::optional<PairReport>& report, SteadyTime now) {
    std::optional<Performance> peer = health.performance;
    Performance ours = own_performance_beside(peer, health.on_duty);
    keys_ = {};
    if (peer) {
        peer_duty_keys_ = report ? report->duty_keys : std::nullopt;
        keys_ = count_keys(ours.progress, health);
        ours.progress.signable_keys = keys_.here;
        peer->progress.signable_keys = keys_.there;
    }
    compare(ours, peer, now);
    comparison_.peer.outdated = health.configuration.fee_recipients != configuration_.fee_recipients &&
                                has_outdated_settings(health.checks, checks_.all());
}

PollerState PairObserver::poller_state() const {
    PollerState state;
    state.performance = own_performance();
    state.performance.progress.signable_keys = keys_.here;
    state.peer_signable_keys = keys_.there;
    state.peer_outdated = comparison_.peer.outdated;
    return state;
}

void PairObserver::on_request(const PollerState& poller, SteadyTime now) {
    const std::optional<Performance> peer = poller.performance;
    Performance ours = own_performance_beside(peer, poller.on_duty);
    ours.progress.signable_keys = poller.peer_signable_keys;
    compare(ours, peer, now);
    comparison_.ours.outdated = poller.peer_outdated;
}

// Heartbeats carry the head only, so the two instances count as equal in all else.
std::optional<Performance> PairObserver::peer_by_heartbeats(const Performance& ours) {
    const std::optional<Sight> seen = duty_.glance();
    if (!seen || !seen->other_head) return std::nullopt;
    const std::vector<validator::RecentHead>& here = ours.progress.heads;
    const validator::RecentHead head{seen->other_head->slot, seen->other_head->root, seen->other_head->own};
    // A node that catches up imports blocks between two heartbeats. Our head among them must not look like another branch.
    // If it skipped only the slot of our head, that is far more likely an orphaned block.
    const Slot previous = peer_heads_.empty() ? head.slot : peer_heads_.front().slot;
    if (!here.empty() && previous < here.front().slot && here.front().slot < head.slot && head.slot - previous > 2)
        peer_heads_.clear();
    std::erase_if(peer_heads_, [&head](const validator::RecentHead& known) { return known.root == head.root; });
    peer_heads_.insert(peer_heads_.begin(), head);
    if (peer_heads_.size() > kPeerHeadsMax) peer_heads_.pop_back();
    return Performance{
        seen->other_performs || seen->other_ready, {}, ours.impaired, false, {peer_heads_, ours.progress.signable_keys}};
}

void PairObserver::on_silence(SteadyTime now) {
    const Performance ours = own_performance();
    const std::optional<Performance> peer = peer_by_heartbeats(ours);
    keys_ = {};
    comparer_.restart_lateness();
    compare(ours, peer, now);
    comparison_.by_heartbeats = peer && peer->able;
}

void PairObserver::compare(const Performance& ours, const std::optional<Performance>& peer, SteadyTime now) {
    compared_ = peer.has_value();
    if (peer) peer_heads_ = peer->progress.heads;
    comparison_ = comparer_.compare(ours, peer, duty_.slot_duration(), duty_.slots_per_epoch(), now);
    if (const AcceptedBranch accepted = duty_.accepted_branch(); comparison_.is_split() && accepted.ours != accepted.peer)
        (accepted.ours ? comparison_.ours : comparison_.peer).accepted = true;
    comparison_.both_stuck = has_failing_check(checks_.all(), Check::kChainHead) && !comparison_.ours.behind;
}

}  // namespace holdfast::healthcheck

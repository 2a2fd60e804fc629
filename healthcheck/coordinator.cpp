#include "healthcheck/coordinator.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/tick.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::healthcheck {

using What = Order::What;

namespace {

constexpr Duration kTick = std::chrono::milliseconds{100};
// Tick intervals in the steady state. Changes then arrive with polls, heartbeats and samples, and the ticks coincide with
// those.
constexpr Duration kTickOnDuty = std::chrono::milliseconds{250};
constexpr Duration kTickOffDuty = std::chrono::milliseconds{500};
constexpr int kStandbySampleFactor = 4;
constexpr Duration kSteadyAfter = std::chrono::seconds{10};
constexpr Duration kDriftGrace = std::chrono::seconds{3};
// Beacon nodes are upgraded one by one, and each instance reads their fork schedules only now and then.
constexpr Duration kForkDriftGrace = std::chrono::minutes{15};
constexpr Duration kStandbyGrace = std::chrono::seconds{10};
constexpr Duration kDrainStep = std::chrono::milliseconds{50};
constexpr std::size_t kPeerHeadsMax = 16;
constexpr Duration kPauseResend = std::chrono::seconds{2};
constexpr Duration kAlarmRepeat = std::chrono::seconds{30};

// "2026-11-21 10:30:00 UTC"
std::string format_utc(WallTime when) {
    std::string text = time_text(when);
    text.resize(text.find('.'));
    text[text.find('T')] = ' ';
    return text + " UTC";
}

bool has_failing_check(const std::vector<CheckState>& checks, Check id) { return find_failing(checks, id) != nullptr; }

// Which of two fee recipients is right is known only if exactly one instance cannot read its source. The primary's Keymanager
// settings are outdated while the instance on duty refuses to synchronize with it.
bool has_outdated_settings(const std::vector<CheckState>& primary, const std::vector<CheckState>& ours) {
    return (has_failing_check(primary, Check::kProposerSettings) && !has_failing_check(ours, Check::kProposerSettings)) ||
           has_failing_check(ours, Check::kKeymanager);
}

}  // namespace

void describe(const Role& role, HealthDocument& document) {
    document.state = role.word();
    document.rules_state = role.rules_state();
    document.reason = role.reason();
    document.on_duty = role.on_duty();
    document.ready = document.on_duty || role.ready();
    document.drained = role.drained();
    document.wants_duty = role.wants_duty();
    document.asks_for_duty = role.asks_for_duty();
    document.paused = role.paused();
}

Coordinator::Coordinator(Role& role, const DutyView& duty, CoordinatorOptions options, Moment now)
    : role_{role},
      duty_{duty},
      options_{std::move(options)},
      checks_{options_.times.rise, options_.times.fall},
      since_{now.wall},
      moved_at_{now.steady},
      started_at_{now.steady} {
    if (!options_.orders) return;
    overrides_known_ = true;
    overrides_ = *options_.orders;
    // A pause that an earlier release stored.
    if (overrides_.paused_since && overrides_.pause_version == PauseVersion{}) own_pause_number() = 1;
    role_.restore(overrides_.paused_since.has_value(), overrides_.held);
}

void Coordinator::start(Moment now) {
    role_.on_started(now.steady);
    process_role_output(now);
    sample(now);
    tick_at_ = next_tick(now.steady);
}

void Coordinator::on_poll(const PolledAnswer& answer, Moment now) {
    // A starting primary does not know its keys yet, so its previous configuration still applies.
    if (answer.health && (!answer.health->configuration.keys.empty() || answer.health->state != state::kStarting)) {
        primary_configuration_ = answer.health->configuration;
        compare(now.steady);
    }
    if (answer.health) other_ = answer.health->instance;
    primary_on_duty_ = answer.poll.holds_duty();
    sync_pause(answer, now);
    // Not before the first sample.
    if (sample_at_ != SteadyTime::max()) {
        compare_performance(answer, now.steady);
        update_readiness(now);
    }
    role_.on_poll(answer.poll, now.steady);
    process_role_output(now);
}

Performance Coordinator::performance() const {
    const auto first_bad = [this](Impact impact) {
        const CheckState* check = checks_.first_bad(impact);
        return check == nullptr ? std::string{} : check->name + ": " + check->detail;
    };
    const auto disputes = [](const CheckState& check) { return !check.ok && check.is(Check::kCheckpoints); };
    validator::Progress progress = duty_.progress();
    // The protectors that this instance reaches refuse all attestations. The other instance may reach more of them.
    const auto refused = [](const CheckState& check) {
        return !check.ok && check.is(Check::kProtectors) && check.impact == Impact::kSafetyStop;
    };
    if (std::ranges::any_of(checks_.all(), refused)) progress.signable_keys = 0;
    return {checks_.able(), first_bad(Impact::kLosesDuties), first_bad(Impact::kImpaired),
            std::ranges::any_of(checks_.all(), disputes), std::move(progress)};
}

// Heartbeats carry the head only, so the two instances count as equal in all else.
std::optional<Performance> Coordinator::peer_by_heartbeats(const Performance& ours) {
    const std::optional<Sight> seen = duty_.glance();
    if (!seen || !seen->other_head) return std::nullopt;
    const validator::RecentHead head{seen->other_head->slot, seen->other_head->root, seen->other_head->own};
    // A node that catches up imports blocks between two heartbeats. Our head among them must not look like another branch.
    if (!peer_heads_.empty() && !ours.progress.heads.empty()) {
        const Slot own = ours.progress.heads.front().slot;
        if (peer_heads_.front().slot < own && own < head.slot) peer_heads_.clear();
    }
    std::erase_if(peer_heads_, [&head](const validator::RecentHead& known) { return known.root == head.root; });
    peer_heads_.insert(peer_heads_.begin(), head);
    if (peer_heads_.size() > kPeerHeadsMax) peer_heads_.pop_back();
    return Performance{
        seen->other_performs || seen->other_ready, {}, ours.impaired, false, {peer_heads_, ours.progress.signable_keys}};
}

// Keys that only one instance has make it the better one only if they should sign and can.
void Coordinator::discount_keys(const Configuration& primary, validator::Progress& ours, validator::Progress& theirs) const {
    const Configuration& here = options_.configuration;
    const std::size_t more_here = here.key_count - std::min(here.key_count, primary.key_count);
    const std::size_t more_there = primary.key_count - std::min(here.key_count, primary.key_count);
    // Until we know which keys are disabled at the primary, any of our additional ones may be.
    const bool informed = !primary.excluded.empty() && primary.excluded == here.peer_excluded;
    ours.signable_keys -= std::min(ours.signable_keys, informed ? std::min(more_here, ours.waiting_keys) : more_here);
    const std::size_t removed = more_there - keys_missing_here(here, primary, options_.accepted_drift);
    theirs.signable_keys -= std::min(theirs.signable_keys, removed);
}

void Coordinator::compare_performance(const PolledAnswer& answer, SteadyTime now) {
    Performance ours = performance();
    // The two instances detect a shared outage at different times, so an unhealthy primary is compared with a fresh sample.
    if (answer.health && answer.poll.on_duty && !answer.poll.healthy) {
        for (const validator::HealthCheck& check : duty_.checks()) {
            if (check.ok) continue;
            const Impact impact = check.impact();
            ours.able = ours.able && impact != Impact::kUnable;
            if (impact == Impact::kLosesDuties)
                ours.losing_duties = std::string{health::row_of(check.id).name} + ": " + check.detail;
        }
    }
    std::optional<Performance> peer = answer.health ? answer.health->performance : peer_by_heartbeats(ours);
    if (peer && answer.health) discount_keys(answer.health->configuration, ours.progress, peer->progress);
    peer_compared_ = peer.has_value();
    if (peer) peer_heads_ = peer->progress.heads;
    const bool was_better = comparison_ && comparison_->ours_is_better.exists();
    const bool was_late = comparison_ && comparison_->peer_is_late;
    comparison_ = comparer_.compare(ours, peer, duty_.slot_duration(), duty_.slots_per_epoch(), now);
    if (comparison_->peer_is_late && !was_late) {
        emit_log(false, "The beacon nodes of the primary import blocks late; there is no automatic failback while they do");
    }
    if (role_.on_duty() && answer.health && !comparison_->ours_is_better.exists() &&
        answer.health->configuration.fee_recipients != options_.configuration.fee_recipients &&
        has_outdated_settings(answer.health->checks, checks_.all())) {
        comparison_->ours_is_better = {Advantage::Kind::kNotImpaired,
                                       "the primary has different fee recipients and cannot update its proposer settings"};
        if (!was_better) emit_log(true, "Automatic failback is suspended: " + comparison_->ours_is_better.why);
    }
    comparison_->both_stuck = has_failing_check(checks_.all(), Check::kChainHead) && !comparison_->we_are_behind;
    comparison_->by_heartbeats = peer && !answer.health && peer->able;
    role_.on_comparison(*comparison_);
}

void Coordinator::on_peer_disconnected(Moment now) {
    role_.on_peer_disconnected(now.steady);
    process_role_output(now);
}

void Coordinator::on_sight(const Sight& sight, Moment now) {
    sight_ = sight;
    const bool temporary = sight.other == kTemporaryStandby;
    if (!sight.other.empty() && !temporary) other_ = sight.other;
    if (!role_.compares()) {
        const bool seen = options_.expect_secondary != ExpectSecondary::kNo &&
                          (overrides_.secondary_seen || (sight.other_lives && !temporary));
        if (std::exchange(overrides_.secondary_seen, seen) != seen) order(What::kPersist);
    }
    // A copy would fence the original, and then sign nothing during its doppelganger wait. Heartbeats reveal the original soon.
    const bool twin_unknown = options_.maybe_cloned && now.steady < started_at_ + 2 * options_.times.witness_age;
    if (twin_unknown && sight_.under_our_name) sight_.enough = false;
    if (sight_.enough && sight_.under_our_name && !role_.on_duty() && duty_.has_twin()) {
        // The other process is the one on duty. Otherwise the two would take duty from each other indefinitely.
        sight_.vacant = false;
        sight_.other_on_duty = sight_.other_performs = true;
        sight_.sentence = "another process uses this instance's name";
    }
    // The primary does not poll, so it detects a chain split from the heads in the heartbeats.
    if (!role_.compares()) {
        const Performance ours = performance();
        role_.on_comparison(
            comparer_.compare(ours, peer_by_heartbeats(ours), duty_.slot_duration(), duty_.slots_per_epoch(), now.steady));
    }
    role_.on_sight(sight_, now.steady);
    process_role_output(now);
}

void Coordinator::on_duty_begun(Moment now) {
    logged_failure_.clear();
    role_.on_duty_begun(now.steady);
    process_role_output(now);
}

void Coordinator::on_duty_failed(const std::string& why, Moment now) {
    // Attempts repeat several times a second, so each reason is logged only once.
    if (why != logged_failure_) emit_log(true, "Failed to go on duty: " + why);
    logged_failure_ = why;
    role_.on_duty_failed(why, now.steady);
    process_role_output(now);
}

Result<void> Coordinator::command(Command command, Moment now, std::optional<Duration> limit) {
    overrides_known_ = true;
    Result<void> taken = role_.on_command(command, now.steady);
    process_role_output(now);
    if ((command != Command::kPause && command != Command::kResume) || !taken) return taken;
    resume_pending_ = command == Command::kResume;
    overrides_.paused_until = limit ? std::optional{now.wall + *limit} : std::nullopt;
    // The time keeps the number new after a lost or restored data directory. It is odd for `pause`, even for `resume`.
    const auto time = static_cast<std::uint64_t>(now.wall.time_since_epoch() / std::chrono::milliseconds{1});
    own_pause_number() = 2 * std::max(own_pause_number() / 2 + 1, time) + (command == Command::kPause ? 1 : 0);
    send_pause_at_ = now.steady + kPauseResend;  // the command itself is forwarded first
    order(What::kPersist);
    return taken;
}

std::uint64_t& Coordinator::own_pause_number() {
    return role_.compares() ? overrides_.pause_version.secondary : overrides_.pause_version.primary;
}

void Coordinator::on_peer_pause(const Pause& theirs, Moment now) {
    const Pause ours{role_.paused(), overrides_.paused_until, overrides_.pause_version};
    const Pause merged = merge(ours, theirs);
    if (merged == ours) return;
    if (merged.active != ours.active)
        emit_log(false, merged.active ? "Paused at the other instance" : "The pause has ended at the other instance");
    // Unlike an expiry, `resume` also ends a manual failover.
    const auto is_new_resume = [](std::uint64_t number, std::uint64_t known) { return number > known && number % 2 == 0; };
    const bool resumed = is_new_resume(theirs.version.primary, ours.version.primary) ||
                         is_new_resume(theirs.version.secondary, ours.version.secondary);
    role_.restore(merged.active, role_.held() && !resumed);
    process_role_output(now);
    overrides_.paused_until = merged.until;
    overrides_.pause_version = merged.version;
    order(What::kPersist);
}

void Coordinator::request_stop(Moment now) {
    role_.on_stop(now.steady);
    process_role_output(now);
}

SteadyTime Coordinator::wake_at() const { return std::min({sample_at_, tick_at_, drain_at_}); }

void Coordinator::wake(Moment now) {
    if (now.steady >= sample_at_) sample(now);
    if (now.steady >= tick_at_) {
        tick_at_ = next_tick(now.steady);
        watch_fence(now);
        expire_pause(now);
        update_alarm(now);
        role_.tick(now.steady);
        process_role_output(now);
    }
    if (now.steady >= drain_at_) step_drain(now);
}

std::optional<Order> Coordinator::next() {
    if (orders_.empty()) return std::nullopt;
    Order first = std::move(orders_.front());
    orders_.pop_front();
    return first;
}

bool Coordinator::healthy() const {
    // A secondary of a release without heads in its heartbeats replaces any unhealthy primary, and a halt binds it too.
    const bool older_secondary = !role_.compares() && sight_.other_lives && !sight_.other_head;
    if (!checks_.healthy(older_secondary ? std::optional{Check::kHalts} : std::nullopt)) return false;
    if (role_.on_duty() || role_.drained()) return true;
    return role_.word() != state::kStarting && readiness_.ready;
}

bool Coordinator::well() const {
    // A standby that would miss duties, or is on another branch, still replaces a dead instance. But it gets no planned
    // handover.
    const bool unsuited = comparison_ && (comparison_->peer_is_better.misses_duties() || !comparison_->conflict.empty());
    if (!role_.on_duty()) return role_.ready() && !unsuited;
    // A secondary that can compare the instances hands duty over itself. Otherwise the heartbeats ask for a takeover.
    return checks_.able() && (peer_compared_ || checks_.first_bad(Impact::kLosesDuties) == nullptr);
}

void Coordinator::describe(HealthDocument& document) const {
    healthcheck::describe(role_, document);
    document.since = since_;
    document.paused_until = overrides_.paused_until;
    document.pause_version = overrides_.pause_version;
    document.healthy = healthy();
    document.checks = checks_.all();
    if (!document.checks.empty()) document.performance = performance();
    if (document.ready) return;
    if (!readiness_.ready) {
        document.why_not_ready = readiness_.why_not;
    } else {
        document.why_not_ready = document.paused ? "paused by the operator" : document.reason;
    }
}

// True if the instance has been healthy for a while, on duty or on standby, and is not querying the protectors.
bool Coordinator::is_steady(SteadyTime now) const {
    const bool looks = !role_.on_duty() && role_.wake_at() != SteadyTime::max();
    const bool moves = role_.draining() || looks || now - moved_at_ < kSteadyAfter;
    return well() && checks_.last_samples_good() && !moves && !unserved_since_ && alarm_.empty();
}

SteadyTime Coordinator::next_tick(SteadyTime now) const {
    if (!is_steady(now)) return next_aligned_tick(now, kTick);
    return next_aligned_tick(now, role_.on_duty() ? kTickOnDuty : kTickOffDuty);
}

// Lost redundancy, as the instance on duty sees it. The grace period allows the other instance to restart.
validator::HealthCheck Coordinator::check_standby(SteadyTime now) {
    const bool recorded = options_.expect_secondary == ExpectSecondary::kYes || overrides_.secondary_seen;
    const bool expected = options_.expect_secondary != ExpectSecondary::kNo && (recorded || !other_.empty());
    // A secondary always has a primary. A primary knows of the secondary through a quorum only.
    const bool known = role_.compares() || (expected && sight_.enough);
    const bool missing = known && role_.on_duty() && !role_.draining() && !role_.other_ready();
    if (!missing) no_standby_since_.reset();
    if (missing && !no_standby_since_) no_standby_since_ = now;
    if (!missing || now - *no_standby_since_ < kStandbyGrace) {
        return {Check::kStandby, true, other_.empty() ? "no other instance is known" : "the other instance is " + other_};
    }
    if (other_.empty() && !role_.compares()) {
        return {Check::kStandby, false,
                "the secondary has not reported to the protectors, so a failure of this instance is not covered; if it was "
                "removed on purpose, set expect-secondary to no"};
    }
    if (comparison_ && comparison_->by_heartbeats && !comparison_->peer_is_worse()) {
        return {Check::kStandby, false,
                other_ + " does not respond: it would take over after a failure, but commands cannot reach it"};
    }
    return {
        Check::kStandby, false,
        (other_.empty() ? "the primary" : other_) +
            " is down, not ready, behind, short of keys or on another branch, so a failure of this instance is not covered"};
}

validator::HealthCheck Coordinator::check_configuration() const {
    std::string detail;
    for (const Difference& difference : differences_) {
        if (!difference.is_tolerated()) detail += (detail.empty() ? "" : "; ") + difference.sentence;
    }
    if (detail.empty())
        return {Check::kConfiguration, true, "no difference from the primary needs attention", validator::Extent::kPartial};
    return {Check::kConfiguration, false, detail, validator::total_if(std::ranges::any_of(differences_, &Difference::blocks))};
}

validator::HealthCheck Coordinator::check_missing_keys() const {
    const bool differs = role_.on_duty() && !std::ranges::all_of(differences_, &Difference::is_tolerated);
    const std::size_t missing =
        differs ? keys_missing_here(options_.configuration, *primary_configuration_, options_.accepted_drift) : 0;
    if (missing == 0) return {Check::kMissingKeys, true, "no key of the primary is known to be left without duties"};
    return {Check::kMissingKeys, false,
            "this instance is on duty without " + std::to_string(missing) + " of the primary's " +
                std::to_string(primary_configuration_->key_count) + " keys"};
}

void Coordinator::sample(Moment now) {
    std::vector<validator::HealthCheck> raw = duty_.checks();
    raw.push_back(check_standby(now.steady));
    raw.push_back({Check::kAlarm, alarm_.empty(), alarm_.empty() ? "no alarm is raised" : alarm_});
    if (role_.compares()) {
        const std::string conflict = comparison_ ? comparison_->conflict : "";
        raw.push_back(
            {Check::kPairChain, conflict.empty(), conflict.empty() ? "no conflict with the primary's chain" : conflict});
        compare(now.steady);
        raw.push_back(check_configuration());
        raw.push_back(check_missing_keys());
    }
    checks_.sample(raw, now.wall);
    // On standby, detecting a failure may take a little longer.
    const bool relaxed = is_steady(now.steady) && !role_.on_duty();
    sample_at_ = next_aligned_tick(now.steady, (relaxed ? kStandbySampleFactor : 1) * options_.times.sample_interval);
    for (CheckLogger::Line& line : check_logger_.update(checks_.all(), now.wall, now.steady))
        emit_log(line.bad, std::move(line.text));
    update_readiness(now);
    process_role_output(now);
}

void Coordinator::sync_pause(const PolledAnswer& answer, Moment now) {
    if (!answer.health || !answer.health->pause_version) return sync_unversioned_pause(answer, now);
    const Pause theirs{answer.health->paused, answer.health->paused_until, *answer.health->pause_version};
    on_peer_pause(theirs, now);
    if ((theirs.version == overrides_.pause_version && theirs.active == role_.paused()) || now.steady < send_pause_at_) return;
    send_pause_at_ = now.steady + kPauseResend;
    order(role_.paused() ? What::kPause : What::kResume);
}

// With a primary of 0.2.0 or earlier, only an instance that has restarted learns the pause from the other.
void Coordinator::sync_unversioned_pause(const PolledAnswer& answer, Moment now) {
    const bool primary_started = answer.health && answer.health->state != state::kStarting;
    if (primary_started && answer.health->paused && !overrides_known_ && !role_.paused()) {
        emit_log(true, "Paused because the primary is paused; holdfast resume ends the pause on both instances");
        static_cast<void>(role_.on_command(Command::kPause, now.steady));
        overrides_.paused_since = now.wall;
        overrides_.paused_until = answer.health->paused_until;
    }
    if (primary_started && !answer.health->paused && role_.paused() && primary_may_have_restarted_) order(What::kPause);
    if (primary_started && answer.health->paused && resume_pending_ && primary_may_have_restarted_) order(What::kResume);
    if (primary_started && !answer.health->paused) resume_pending_ = false;
    // Stored even if there are none. A restart would otherwise look like a lost file, and adopt a pause of the primary alone.
    if (primary_started && !std::exchange(overrides_known_, true)) order(What::kPersist);
    primary_may_have_restarted_ = !primary_started;
}

// Each instance ends a timed pause itself. A manual failover stays in effect.
void Coordinator::expire_pause(Moment now) {
    if (!overrides_.paused_until || now.wall < *overrides_.paused_until) return;
    emit_log(false, "The pause has expired");
    role_.restore(false, role_.held());
    process_role_output(now);
}

// Raises an alarm for conditions that may cost every duty until the operator acts.
void Coordinator::update_alarm(Moment now) {
    const bool heard = !sight_.enough || (sight_.other_performs && !sight_.other_hung_up);
    const bool moving = role_.draining() || role_.word() == state::kStarting;
    const bool served = role_.on_duty() || moving || primary_on_duty_ || heard;
    if (served || !role_.paused()) {
        unserved_since_.reset();
    } else if (!unserved_since_) {
        unserved_since_ = now;
    }
    if (duty_.has_twin()) {
        raise_alarm("another process has the name of this instance: stop one of them, or give it its own name and certificate",
                    now);
    } else if (unserved_since_ && now.steady - unserved_since_->steady >= options_.times.patience) {
        const auto& until = overrides_.paused_until;
        raise_alarm("NO INSTANCE IS ON DUTY since " + format_utc(unserved_since_->wall) + ": paused by the operator since " +
                        format_utc(overrides_.paused_since.value_or(now.wall)) + (until ? " until " + format_utc(*until) : "") +
                        "; holdfast resume ends the pause",
                    now);
    } else if (role_.paused() && !role_.on_duty() && comparison_ && comparison_->ours_is_better.misses_duties()) {
        raise_alarm("the primary is behind or lacks signers, and the pause keeps duty there; holdfast resume ends the pause",
                    now);
    } else if (!alarm_.empty()) {
        emit_log(false, "Alarm cleared: " + std::exchange(alarm_, ""));
        alarmed_at_.reset();
    }
}

// The alarm repeats while its condition lasts.
void Coordinator::raise_alarm(std::string text, Moment now) {
    const bool is_new = text != alarm_;
    alarm_ = std::move(text);
    if (!is_new && alarmed_at_ && now.steady - *alarmed_at_ < kAlarmRepeat) return;
    alarmed_at_ = now.steady;
    orders_.push_back({What::kAlarm, {}, true, alarm_});
}

// Runs whenever either side may have changed, also while the primary is down.
void Coordinator::compare(SteadyTime now) {
    if (!primary_configuration_) return;
    Configuration primary = *primary_configuration_;
    if (!forks_same_at_ || primary.last_fork == options_.configuration.last_fork) forks_same_at_ = now;
    if (now - *forks_same_at_ < kForkDriftGrace) primary.last_fork.clear();
    std::vector<Difference> found = healthcheck::differences(options_.configuration, primary, options_.accepted_drift);
    if (std::ranges::all_of(found, &Difference::is_tolerated)) same_at_ = now;
    // A change of keys or settings on one instance reaches the other a moment later.
    if (same_at_ && now - *same_at_ < kDriftGrace)
        std::erase_if(found, [](const Difference& one) { return !one.is_tolerated() && !one.grave; });
    if (found == differences_) return;
    differences_ = std::move(found);
    for (const Difference& difference : differences_) {
        emit_log(!difference.accepted,
                 (difference.accepted ? "Accepted difference from the primary: " : "Configuration differs from the primary: ") +
                     difference.sentence);
    }
}

void Coordinator::update_readiness(Moment now) {
    readiness_ = {checks_.able(), checks_.why_not()};
    if (readiness_.ready) {
        readiness_.why_not = obstacle(differences_);
        readiness_.ready = readiness_.why_not.empty();
    }
    role_.on_readiness(readiness_, now.steady);
}

void Coordinator::watch_fence(Moment now) {
    if (!role_.on_duty() && !role_.draining()) return;
    const std::optional<std::string> by = duty_.fenced_by();
    if (by) role_.on_fenced(*by, now.steady);
}

void Coordinator::process_role_output(Moment now) {
    while (auto change = role_.next_change()) record_change(std::move(*change), now);
    while (const auto action = role_.next()) execute(*action, now);
    // Overdue work runs at the next tick.
    if (role_.wake_at() > now.steady) tick_at_ = std::min(tick_at_, role_.wake_at());
    if (role_.paused() != overrides_.paused_since.has_value() || role_.held() != overrides_.held) {
        if (role_.paused() != overrides_.paused_since.has_value()) {
            overrides_.paused_since = role_.paused() ? std::optional{now.wall} : std::nullopt;
            overrides_.paused_until.reset();
        }
        overrides_.held = role_.held();
        order(What::kPersist);
    }
    if (well() == reported_well_) return;
    reported_well_ = well();
    order(What::kSendHeartbeat);
}

void Coordinator::record_change(Change change, Moment now) {
    emit_log(false, "State change: " + change.from + " -> " + change.to + ": " + change.why);
    since_ = now.wall;
    moved_at_ = now.steady;
    changes_.push_front({since_, std::move(change)});
    if (changes_.size() > kChangesMax) changes_.pop_back();
    orders_.push_back({What::kChanged, {}, false, {}, changes_.front()});
}

void Coordinator::execute(Action action, Moment now) {
    switch (action) {
        case Action::kLook: return order(What::kLook);
        case Action::kGoOnDuty: return order(What::kGoOnDuty);
        case Action::kGoOnAgain: return order(What::kReopen);
        case Action::kStandDown: return order(What::kStandDown);
        case Action::kDrain:
            drain_.emplace();
            drain_begun_ = false;
            logged_drain_step_.clear();
            return step_drain(now);
    }
}

void Coordinator::step_drain(Moment now) {
    drain_at_ = SteadyTime::max();
    if (!drain_ || !role_.draining() || role_.drained()) return drain_.reset();
    DrainView view = duty_.drain_view();
    // At the very start of a slot, its duties may not have begun yet.
    view.duties_under_way = view.duties_under_way || !std::exchange(drain_begun_, true);
    const Drain::Step step = drain_->step(view);
    if (step.sentence != logged_drain_step_) emit_log(false, "Handover: " + step.sentence);
    logged_drain_step_ = step.sentence;
    if (step.last_slot) orders_.push_back({What::kCloseAfter, *step.last_slot});
    if (!step.done) {
        drain_at_ = now.steady + kDrainStep;
        return;
    }
    drain_.reset();
    // No duty is in progress. From here on, heartbeats report this instance as off duty.
    order(What::kStandDown);
    role_.on_drained(now.steady);
    order(What::kSendHeartbeat);
    process_role_output(now);
}

}  // namespace holdfast::healthcheck

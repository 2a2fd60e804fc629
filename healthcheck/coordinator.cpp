#include "healthcheck/coordinator.hpp"

#include <algorithm>
#include <utility>

#include "healthcheck/pair/rules.hpp"
#include "shared/base/release.hpp"
#include "shared/base/tick.hpp"
#include "shared/base/time_text.hpp"
#include "shared/health/problems.hpp"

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
constexpr Duration kStandbyGrace = std::chrono::seconds{10};
constexpr Duration kDrainStep = std::chrono::milliseconds{50};
constexpr int kReportValidPolls = 3;
constexpr std::uint64_t kReportValidMsMax = 180'000;
constexpr Duration kPauseResend = std::chrono::seconds{2};
constexpr Duration kAlarmRepeat = std::chrono::seconds{30};

// "2026-11-21 10:30:00 UTC"
std::string format_utc(WallTime when) {
    std::string text = time_text(when);
    text.resize(text.find('.'));
    text[text.find('T')] = ' ';
    return text + " UTC";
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
      observer_{duty, checks_, options_.configuration, options_.accepted_drift, role.names()},
      since_{now.wall},
      moved_at_{now.steady},
      started_at_{now.steady} {
    if (!options_.orders) return;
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
    if (answer.health && !answer.health->configuration.last_fork.empty())
        peer_last_fork_ = answer.health->configuration.last_fork;
    sync_pause(answer, now);
    // Not before the first sample.
    if (!checks_.all().empty()) {
        update_readiness(now);
        compare_performance(answer, now.steady);
    }
    Poll poll = answer.poll;
    if (answer.report) {
        hosts_needed_by_peer_ = answer.report->needed_hosts;
        poll.last_move = answer.report->reason;
        poll.branch_chosen = answer.report->branch_chosen;
        poll.backs_off = answer.report->backs_off;
    }
    role_.on_poll(poll, now.steady);
    process_role_output(now);
}

void Coordinator::compare_performance(const PolledAnswer& answer, SteadyTime now) {
    const Standing& primary = observer_.comparison().peer;
    const bool was_late = primary.late;
    const bool was_outdated = primary.outdated;
    if (answer.health) {
        observer_.on_response(*answer.health, answer.report, now);
    } else {
        observer_.on_silence(now);
    }
    if (primary.late && !was_late)
        emit_log(false, "The beacon nodes of the primary import blocks late; there is no automatic failback while they do");
    if (primary.outdated && !was_outdated && role_.on_duty()) {
        emit_log(true,
                 "Automatic failback is suspended: the primary has different fee recipients and cannot update its proposer "
                 "settings");
    }
    role_.on_comparison(observer_.comparison());
}

void Coordinator::on_polled(const PairReport& report, Moment now) {
    if (checks_.all().empty()) return;
    const PollerState& peer = *report.poller;
    polled_until_ = now.steady + std::chrono::milliseconds{std::min(peer.valid_ms, kReportValidMsMax)};
    peer_has_had_head_ = true;
    hosts_needed_by_peer_ = report.needed_hosts;
    peer_last_fork_ = peer.last_fork;
    observer_.on_request(peer, now.steady);
    role_.on_comparison(observer_.comparison());
    role_.on_poll({.outcome = Poll::Outcome::kAnswered,
                   .on_duty = peer.on_duty,
                   .draining = peer.draining,
                   .ready = peer.ready,
                   .sentence = peer.summary,
                   .able = peer.performance.able,
                   .mutual = true,
                   .last_move = report.reason,
                   .branch_chosen = report.branch_chosen,
                   .backs_off = report.backs_off},
                  now.steady);
    process_role_output(now);
}

PairReport Coordinator::report() const {
    // A poll is quicker than the heartbeats, which also tell of an acceptance.
    PairReport report{role_.last_move(), role_.branch_chosen() || (role_.on_duty() && duty_.accepted_branch().ours)};
    report.backs_off = role_.backs_off();
    if (checks_.all().empty()) return report;
    report.needed_hosts = duty_.needed_hosts();
    if (!role_.polls()) {
        report.duty_keys = observer_.own_performance().progress.duty_keys;
        return report;
    }
    PollerState& state = report.poller.emplace(observer_.poller_state());
    state.on_duty = role_.on_duty();
    state.ready = role_.ready();
    state.draining = role_.draining();
    state.last_fork = options_.configuration.last_fork;
    state.summary = checks_.able() ? role_.reason() : checks_.why_not();
    state.valid_ms =
        static_cast<std::uint64_t>(kReportValidPolls * options_.times.poll_interval / std::chrono::milliseconds{1});
    return report;
}

void Coordinator::on_peer_disconnected(Moment now) {
    role_.on_peer_disconnected(now.steady);
    process_role_output(now);
}

void Coordinator::on_sight(const Sight& sight, Moment now) {
    sight_ = sight;
    const bool temporary = sight.other == kTemporaryStandby;
    if (!sight.other.empty() && !temporary) other_ = sight.other;
    if (!role_.polls()) {
        const bool seen = options_.expect_secondary != ExpectSecondary::kNo &&
                          (overrides_.secondary_seen || (sight.other_lives && !temporary));
        if (std::exchange(overrides_.secondary_seen, seen) != seen) order(What::kPersist);
    }
    // A copy would fence the original, and then sign nothing during its doppelganger wait. Heartbeats reveal the original soon.
    const bool twin_unknown = options_.maybe_cloned && now.steady < started_at_ + 2 * options_.times.witness_age;
    if (twin_unknown && sight_.under_our_name) sight_.enough = sight_.vacant = sight_.other_on_duty = false;
    if (sight_.enough && sight_.under_our_name && !role_.on_duty() && duty_.has_twin()) {
        // The other process is the one on duty. Otherwise the two would take duty from each other indefinitely.
        sight_.vacant = false;
        sight_.other_on_duty = sight_.other_performs = true;
        sight_.sentence = "another process uses this instance's name";
    }
    peer_has_had_head_ = peer_has_had_head_ || sight.other_head;
    if (!role_.polls() && now.steady >= polled_until_) {
        observer_.on_silence(now.steady);
        role_.on_comparison(observer_.comparison());
        role_.on_poll({}, now.steady);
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
    Result<void> taken = role_.on_command(command, now.steady);
    process_role_output(now);
    if ((command != Command::kPause && command != Command::kResume) || !taken) return taken;
    overrides_.paused_until = limit ? std::optional{now.wall + *limit} : std::nullopt;
    // The time keeps the number new after a lost or restored data directory. It is odd for `pause`, even for `resume`.
    const auto time = static_cast<std::uint64_t>(now.wall.time_since_epoch() / std::chrono::milliseconds{1});
    own_pause_number() = 2 * std::max(own_pause_number() / 2 + 1, time) + (command == Command::kPause ? 1 : 0);
    send_pause_at_ = now.steady + kPauseResend;  // the command itself is forwarded first
    order(What::kPersist);
    return taken;
}

std::uint64_t& Coordinator::own_pause_number() {
    return role_.polls() ? overrides_.pause_version.secondary : overrides_.pause_version.primary;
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
    role_.restore(merged.active, role_.held());
    if (resumed) role_.on_resumed();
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
    if (!checks_.healthy()) return false;
    if (role_.on_duty() || role_.drained()) return true;
    return role_.word() != state::kStarting && readiness_.ready;
}

bool Coordinator::well() const {
    // A standby that would miss duties, or is on another branch, still replaces a dead instance. But it gets no planned
    // handover.
    if (!role_.on_duty()) return role_.suited();
    // Where the instances are compared, that decides about a loss of duties. Otherwise the heartbeats ask for a takeover.
    const bool compared = observer_.compared() && role_.informed();
    return checks_.able() && (compared || checks_.first_bad(Impact::kLosesDuties) == nullptr);
}

void Coordinator::describe(HealthDocument& document) const {
    healthcheck::describe(role_, document);
    document.since = since_;
    document.paused_until = overrides_.paused_until;
    document.pause_version = overrides_.pause_version;
    document.healthy = healthy();
    document.checks = checks_.all();
    if (!document.checks.empty()) document.performance = observer_.own_performance();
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
    const bool known = role_.polls() || (expected && sight_.enough);
    const bool missing = known && role_.on_duty() && !role_.draining() && !role_.other_ready();
    if (!missing) no_standby_since_.reset();
    if (missing && !no_standby_since_) no_standby_since_ = now;
    if (!missing || now - *no_standby_since_ < kStandbyGrace) {
        return {Check::kStandby, true, other_.empty() ? "no other instance is known" : "the other instance is " + other_};
    }
    if (other_.empty() && !role_.polls()) {
        return {Check::kStandby, false,
                "the secondary has not reported to the protectors, so a failure of this instance is not covered; if it was "
                "removed on purpose, set expect-secondary to no"};
    }
    const Comparison& comparison = observer_.comparison();
    if (role_.polls() && comparison.by_heartbeats && !is_worse(comparison.peer) && comparison.conflict.empty()) {
        return {Check::kStandby, false,
                other_ + " does not respond: it would take over after a failure, but commands cannot reach it"};
    }
    return {
        Check::kStandby, false,
        (other_.empty() ? "the primary" : other_) +
            " is down, not ready, behind, short of keys or on another branch, so a failure of this instance is not covered"};
}

validator::HealthCheck Coordinator::check_pair_chain() const {
    const Comparison& comparison = observer_.comparison();
    const PairNames names = role_.names();
    if (comparison.conflict.empty() || !role_.informed())
        return {Check::kPairChain, true, "no conflict with " + std::string{names.peer} + "'s chain"};
    std::string detail = comparison.conflict;
    if (comparison.ours.behind || comparison.peer.behind)
        detail += "; the branch of " + std::string{comparison.ours.behind ? names.ours : names.peer} + " has fewer blocks";
    if (role_.branch_chosen() || (role_.last_poll().branch_chosen && !duty_.accepted_branch().peer))
        detail += "; duty stays where --force moved it, until you force it back";
    return {Check::kPairChain, false, detail};
}

validator::HealthCheck Coordinator::check_configuration() const {
    std::string detail;
    for (const Difference& difference : differences_) {
        if (!difference.is_tolerated()) detail += (detail.empty() ? "" : "; ") + difference.sentence;
    }
    if (detail.empty())
        return {Check::kConfiguration, true, "no difference from the primary needs attention", validator::Extent::kPartial};
    const bool blocks = std::ranges::any_of(differences_, &Difference::blocks);
    validator::HealthCheck check{Check::kConfiguration, false, detail, validator::total_if(blocks)};
    if (blocks) check.problem = health::ProblemCode::kOtherCluster;
    if (primary_configuration_ && is_unsupported_release(primary_configuration_->version))
        check.problem = health::ProblemCode::kUnsupportedRelease;
    return check;
}

validator::HealthCheck Coordinator::check_missing_keys() const {
    const bool differs = role_.on_duty() && !std::ranges::all_of(differences_, &Difference::is_tolerated);
    const std::size_t missing = differs ? observer_.keys_missing(*primary_configuration_) : 0;
    if (missing == 0) return {Check::kMissingKeys, true, "no key of the primary is known to be left without duties"};
    return {Check::kMissingKeys, false,
            "this instance is on duty without " + std::to_string(missing) + " of the primary's " +
                std::to_string(primary_configuration_->key_count) + " keys"};
}

void Coordinator::sample(Moment now) {
    std::vector<validator::HealthCheck> raw = duty_.checks();
    shared_outage_.excuse_losses(raw, observer_.comparison().peer.unable);
    raw.push_back(check_standby(now.steady));
    raw.push_back({Check::kAlarm, alarm_.empty(), alarm_.empty() ? "no alarm is raised" : alarm_});
    if (duty_.has_twin()) raw.back().problem = health::ProblemCode::kDuplicateInstance;
    // The primary's /healthz lists this check only once it has failed.
    const validator::HealthCheck pair_chain = check_pair_chain();
    const auto is_pair_chain = [](const CheckState& check) { return check.is(Check::kPairChain); };
    if (role_.polls() || !pair_chain.ok || std::ranges::any_of(checks_.all(), is_pair_chain)) raw.push_back(pair_chain);
    if (role_.polls()) {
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
    if (!answer.health || !answer.health->pause_version) return;
    const Pause theirs{answer.health->paused, answer.health->paused_until, *answer.health->pause_version};
    on_peer_pause(theirs, now);
    if ((theirs.version == overrides_.pause_version && theirs.active == role_.paused()) || now.steady < send_pause_at_) return;
    send_pause_at_ = now.steady + kPauseResend;
    order(role_.paused() ? What::kPause : What::kResume);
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
    const bool served = role_.on_duty() || moving || role_.last_poll().holds_duty() || heard;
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
    } else if (role_.paused() && !role_.on_duty() && role_.informed() && observer_.comparison().peer.deficit.misses_duties()) {
        raise_alarm(std::string{role_.names().peer} +
                        " is behind or lacks signers, and the pause keeps duty there; holdfast resume ends the pause",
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
    std::vector<Difference> found =
        healthcheck::differences(options_.configuration, *primary_configuration_, options_.accepted_drift);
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
    if (change.from == state::kOnDuty || change.to == state::kOnDuty) observer_.on_duty_moved();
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

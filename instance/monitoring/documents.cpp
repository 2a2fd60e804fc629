#include "instance/monitoring/documents.hpp"

#include <algorithm>

#include "healthcheck/page/verdict.hpp"
#include "healthcheck/pair/rules.hpp"
#include "healthcheck/problems/own_problems.hpp"
#include "instance/notify/ping.hpp"
#include "instance/registry/live_configuration.hpp"
#include "instance/validators/remaining_duties.hpp"
#include "shared/base/program.hpp"
#include "shared/net/url.hpp"
#include "shared/validator/split/split_watch.hpp"

namespace holdfast::instance {

using healthcheck::HealthDocument;
using healthcheck::Redundancy;
using healthcheck::StatusDocument;

namespace {

Redundancy peer_redundancy(const Parts& parts) {
    const Duration age_max = std::max<Duration>(std::chrono::seconds{10}, 4 * parts.settings.failover_times().poll_interval);
    const PeerReport& report = parts.peer_report;
    const bool is_old = report.redundancy != Redundancy::kUnknown && parts.clock.steady() - report.received > age_max;
    return is_old ? Redundancy::kUnconfirmed : report.redundancy;
}

// A slashed validator never signs again, so nothing waits for it.
std::size_t count_held_back(const validator::Engine& engine) {
    const std::size_t all = engine.validators().held_back();
    if (all == 0 || engine.safety() == nullptr) return all;
    return all - std::min(all, engine.safety()->halts().count_slashed(engine.validators().active_on_chain()));
}

void fill_chain(const Parts& parts, StatusDocument& document) {
    const ethereum::SlotClock* slots = parts.engine->slots();
    if (slots == nullptr) return;
    const WallTime now = parts.clock.now();
    const Slot slot = slots->slot_at(now);
    document.slot = slot;
    document.epoch = parts.nodes->spec().epoch_of(slot);
    document.active_validators = parts.engine->validators().active().size();
    document.held_back = count_held_back(*parts.engine);
    const Duration into_slot = now - slots->start_of(slot);
    document.into_slot = into_slot;
    document.slots_per_epoch = parts.nodes->spec().slots_per_epoch();
    document.slot_duration = parts.nodes->spec().slot_duration();
    if (parts.engine->duties() != nullptr) {
        document.first_vote = parts.engine->reports().record().first_included();
        document.slots = parts.engine->reports().record().summaries();
        document.awake = parts.engine->reports().record().running_slots();
        document.findings = parts.engine->reports().findings();
    }
    if (const validator::SplitWatch* split = parts.engine->split()) {
        document.other_hold = split->other_hold();
        document.young_hold = split->has_young_hold();
        document.branch_accepted = split->has_acceptance();
    }
}

void fill_duties(const Parts& parts, StatusDocument& document) {
    if (!document.slot) return;
    document.validators = parts.engine->validators().keys().size() - parts.engine->validators().unknown().size();
    if (parts.engine->duties() == nullptr) return;
    document.other_duties.assign(parts.engine->reports().recent_duties().begin(),
                                 parts.engine->reports().recent_duties().end());
    document.recent.assign(parts.engine->reports().recent().begin(), parts.engine->reports().recent().end());
    UpcomingSlots coming = parts.coming.update(*parts.engine->duties(), parts.nodes->spec(), *document.slot);
    document.coming = std::move(coming.slots);
}

// A secondary polls the primary; a primary hears of the secondary from the protectors alone.
std::optional<healthcheck::OtherInstance> find_other(const healthcheck::Sight& sight, const Peer* peer) {
    if (peer != nullptr && peer->document().health) {
        const HealthDocument& health = *peer->document().health;
        const bool answers = peer->document().last_poll.outcome == healthcheck::Poll::Outcome::kAnswered;
        return healthcheck::OtherInstance{health.instance, answers, answers && health.on_duty, answers && health.ready};
    }
    if (sight.other.empty()) return std::nullopt;
    const bool ready = sight.other_performs || sight.other_ready;
    const bool answers = ready || sight.other_on_duty || sight.other_lives;
    return healthcheck::OtherInstance{sight.other, answers, sight.other_on_duty, ready};
}

// The waiver of a restart's bound needs a block after it, and the next preview shows that.
bool restart_bound_applies(const StatusDocument& status) {
    constexpr std::uint64_t kWaiverSlots = 4;
    return status.slot && status.epoch &&
           std::ranges::any_of(status.protectors, [&status](const protection::MemberStatus& member) {
               const protection::Bound& bound = member.restart_bound;
               return bound.is_set() && bound.target <= *status.epoch + 1 &&
                      status.slot->value < (bound.target.value + 1) * status.slots_per_epoch + kWaiverSlots;
           });
}

healthcheck::MachineFacts machine_facts(const Parts& parts, const StatusDocument& status) {
    healthcheck::MachineFacts facts{.shutdowns = parts.shutdowns,
                                    .restart_bound_applies = restart_bound_applies(status),
                                    .has_key_shares = parts.settings.in_shares(),
                                    .proposers = parts.proposers,
                                    .unsafe_fee_recipient = parts.unsafe_fee_recipient};
    if (status.health.state == healthcheck::state::kStarting) facts.start = {parts.start_waits_for};
    if (parts.driver == nullptr || parts.engine->duties() == nullptr) return facts;
    if (const std::vector<beacon::ForkWarning>& forks = parts.nodes->fork_warnings(); !forks.empty())
        facts.upgrade_deadline = parts.engine->slots()->start_of(parts.nodes->spec().first_slot(forks.front().epoch));
    const validator::EngineReports& reports = parts.engine->reports();
    for (const validator::RefusingNode& node : reports.refusing_nodes())
        facts.refusing_nodes.push_back({node.url, node.detail});
    facts.absent_dv_peers = parts.absent_dv_peers;
    return facts;
}

bool duties_reach_chain(const HealthDocument& health, const validator::Engine& engine) {
    if (!engine.validators().active().empty()) return performs_duties(health);
    return engine.validators().held_back() == 0 && engine.upcoming().sync_committee_until && performs_sync_duties(health);
}

Milestones recent_milestones(const validator::Engine& engine, Epoch now) {
    constexpr std::uint64_t kRecentEpochs = 225;  // a day on mainnet, so that an imported key's past is not reported
    const auto is_recent = [now](Epoch epoch) { return epoch <= now && now <= epoch + kRecentEpochs; };
    const auto start_of = [&engine](Epoch epoch) {
        return engine.slots()->start_of(Slot{epoch.value * engine.slots_per_epoch()});
    };
    Milestones recent;
    for (const beacon::Validator& one : engine.validators().on_chain()) {
        if (one.activates && is_recent(*one.activates)) recent.activations.push_back({one.index, *one.activates});
        if (!one.exits || !is_recent(*one.exits)) continue;
        if (const auto last = last_duty_of(engine, one, now))
            recent.exits.push_back({one.index, *one.exits, start_of(last->end), start_of(last->latest_end)});
    }
    return recent;
}

}  // namespace

std::optional<healthcheck::StakeSummary> make_stake(const Parts& parts) {
    if (parts.engine == nullptr || parts.engine->slots() == nullptr || !parts.engine->validators().known()) return std::nullopt;
    const validator::ValidatorSet& validators = parts.engine->validators();
    healthcheck::StakeSummary stake{validators.by_status(), validators.total_balance(), parts.engine->validators_updated()};
    const std::size_t disabled = parts.registry.disabled_keys().size();
    if (disabled > 0) stake.by_status["disabled"] = disabled;
    // The lookup runs once an epoch. With many validators it takes a while.
    const ethereum::ChainSpec spec = parts.nodes->spec();
    const auto slots_max = static_cast<std::int64_t>(spec.slots_per_epoch() * 3 / 2);
    const WallTime due_from = std::max(stake.updated.value_or(WallTime{}), parts.engine->slots()->genesis());
    stake.stale =
        !stake.updated || parts.nodes->fit_count() == 0 || parts.clock.now() - due_from > slots_max * spec.slot_duration();
    stake.income = parts.income;
    stake.currency = page::Currency::of_chain(spec.values());
    if (parts.engine->duties() != nullptr) add_first_and_last_duty(stake, *parts.engine, spec, parts.clock.now());
    return stake;
}

Redundancy own_redundancy(const healthcheck::Coordinator& coordinator, const validator::Engine& engine) {
    const std::vector<protection::MemberStatus> members = engine.protectors();
    if (members.size() > engine.quorum() && !protection::find_spare(members, engine.quorum()).one_may_stop)
        return Redundancy::kNoSpareProtector;
    if (engine.reports().expected_refusals().lasting()) return Redundancy::kRefused;
    if (coordinator.role().paused()) return Redundancy::kPaused;
    if (coordinator.role().on_duty()) return Redundancy::kReady;
    const bool takes_over = step_of(coordinator.role().decision_if_stuck()) == healthcheck::Step::kMove;
    const bool suited = takes_over && coordinator.well() && coordinator.comparison().ours.shortfall.empty();
    return suited ? Redundancy::kReady : Redundancy::kUnsuited;
}

healthcheck::MachineNames machine_names(const Settings& settings) {
    if (!settings.cluster) return {};
    const std::string primary = settings.part == Part::kPrimary ? "https://" + settings.control_listen : settings.primary_url;
    return healthcheck::MachineNames{*settings.cluster, net::host_of(primary)};
}

std::string status_line(const Parts& parts) {
    if (parts.driver == nullptr) return parts.step;
    if (parts.role.on_duty() && !parts.role.draining() && parts.engine->reports().last_report()) {
        return "on duty: " + duties::describe(*parts.engine->reports().last_report());
    }
    return std::string{parts.role.rules_state()} + ": " + parts.role.reason();
}

bool has_started(const Parts& parts) {
    if (parts.driver == nullptr || parts.role.word() == healthcheck::state::kStarting) return false;
    return std::ranges::any_of(parts.engine->checks(),
                               [](const auto& check) { return check.id == health::Check::kDuties && check.ok; });
}

HealthDocument make_health(const Parts& parts) {
    HealthDocument document;
    document.role = to_string(parts.settings.part);
    document.instance = parts.settings.instance;
    document.configuration = parts.configuration;
    document.keys_removed = parts.keys_removed;
    if (parts.engine != nullptr) update_last_fork(document.configuration, parts.nodes->spec());
    if (parts.quorum != nullptr) document.generation = parts.quorum->generation();
    if (parts.driver != nullptr) {
        parts.driver->coordinator().describe(document);
        document.redundancy = own_redundancy(parts.driver->coordinator(), *parts.engine);
        document.has_evidence = parts.engine->evidence()->has_claims();
        const validator::ValidatorSet& validators = parts.engine->validators();
        if (!std::ranges::all_of(document.checks, &healthcheck::CheckState::ok)) {
            const Duration epoch =
                static_cast<std::int64_t>(parts.engine->slots_per_epoch()) * parts.nodes->spec().slot_duration();
            healthcheck::classify_checks(document, parts.nodes->states(), parts.clock.now(), epoch);
        }
        const validator::SplitWatch* split = parts.engine->split();
        healthcheck::describe_signing(document, validators.active().size(), count_held_back(*parts.engine),
                                      split != nullptr && split->postpones());
        if (document.on_duty && validators.active().empty() && validators.held_back() == 0) {
            if (const auto stake = make_stake(parts)) healthcheck::describe_inactive(document, *stake, parts.clock.now());
        }
        return document;
    }
    healthcheck::describe(parts.role, document);
    document.reason = parts.step;
    document.since = parts.started;
    document.why_not_ready = "starting: " + parts.step;
    return document;
}

StatusDocument make_situation(const Parts& parts) {
    StatusDocument document;
    document.health = make_health(parts);
    document.now = parts.clock.now();
    document.steady_now = parts.clock.steady();
    document.threshold = parts.settings.threshold();
    document.takeovers = parts.metrics.takeovers();
    document.has_earnings = parts.settings.history > 0;
    if (parts.settings.cluster) document.quorum = parts.settings.cluster->quorum;
    if (parts.peer != nullptr) document.peer = parts.peer->document();
    if (parts.nodes != nullptr) document.beacon_nodes = parts.nodes->states();
    std::erase_if(document.beacon_nodes, [](const beacon::NodeState& node) { return node.removed; });
    document.remote_signers = parts.remote_signers;
    if (parts.driver == nullptr) document.other = parts.startup_other;
    if (parts.driver == nullptr) document.other_health = parts.startup_health;
    document.machines = machine_names(parts.settings);
    document.certificate = parts.certificate;
    if (parts.quorum != nullptr) document.protectors = parts.quorum->members();
    if (parts.driver != nullptr) {
        const healthcheck::Coordinator& coordinator = parts.driver->coordinator();
        document.seen = coordinator.sight().sentence;
        document.comparison = coordinator.comparison();
        document.knows_peer = coordinator.knows_peer();
        document.decision_if_stuck = parts.role.decision_if_stuck();
        document.other_performs = document.comparison.by_heartbeats && coordinator.sight().other_performs;
        if (parts.role.last_poll().outcome == healthcheck::Poll::Outcome::kAnswered)
            document.other_health = parts.peer_report.health;
        document.other_last_fork = coordinator.peer_last_fork();
        document.alarm = coordinator.alarm();
        document.paused_since = coordinator.operator_overrides().paused_since;
        if (document.peer) document.peer->differences = coordinator.differences();
        document.other = find_other(coordinator.sight(), parts.peer);
        // Without a quorum, a primary knows the secondary only from its polls.
        if (const healthcheck::Poll& poll = parts.role.last_poll(); !document.other && document.other_health)
            document.other = healthcheck::OtherInstance{"secondary", true, poll.on_duty, poll.on_duty ? poll.able : poll.ready};
        // The protectors remember a removed secondary.
        if (parts.settings.expect_secondary == healthcheck::ExpectSecondary::kNo && !coordinator.sight().other_lives)
            document.other.reset();
        if (document.other) document.other->redundancy = peer_redundancy(parts);
    }
    if (parts.engine != nullptr) fill_chain(parts, document);
    // The verdict needs it only while no validator is active.
    if (!document.health.on_duty && document.active_validators + document.held_back == 0) document.stake = make_stake(parts);
    document.facts = machine_facts(parts, document);
    return document;
}

StatusDocument make_status(const Parts& parts) {
    StatusDocument document = make_situation(parts);
    document.stake = make_stake(parts);
    if (parts.driver != nullptr) {
        const std::deque<healthcheck::ChangeAt>& changes = parts.driver->coordinator().changes();
        document.changes.assign(changes.begin(), changes.end());
    }
    if (parts.engine != nullptr) fill_duties(parts, document);
    if (const auto at = parts.role.failback_at()) document.failback_at = document.now + (*at - document.steady_now);
    return document;
}

ValidatorFacts make_validator_facts(const Parts& parts, const HealthDocument& health) {
    ValidatorFacts facts;
    if (parts.driver == nullptr) return facts;
    const validator::Engine& engine = *parts.engine;
    const Slot slot = engine.slots()->slot_at(parts.clock.now());
    const Epoch epoch{slot.value / engine.slots_per_epoch()};
    if (engine.safety() != nullptr) facts.slashed = engine.safety()->slashing().slashed().size();
    if (duties_reach_chain(health, engine)) facts.working_epoch = epoch;
    if (engine.validators().known() && engine.duties() != nullptr &&
        healthcheck::find_failing(health.checks, health::Check::kClock) == nullptr) {
        facts.epoch = epoch;
        facts.milestones = [&engine, epoch] { return recent_milestones(engine, epoch); };
    }
    return facts;
}

}  // namespace holdfast::instance

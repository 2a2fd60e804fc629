#include "shared/validator/engine.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "shared/base/assert.hpp"
#include "shared/base/bounded_sleep.hpp"
#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"
#include "shared/distributed/node.hpp"
#include "shared/validator/checkpoint_check.hpp"

namespace holdfast::validator {

namespace {

constexpr Duration kTurn = std::chrono::milliseconds{500};
constexpr Duration kStatusEvery = std::chrono::seconds{10};
// For the heartbeat that says that we are off duty.
constexpr Duration kLastBeat = std::chrono::milliseconds{100};
constexpr std::size_t kRecentMax = 64;
// A joining node announces this early that it can lead, so that its peers know before the next slot. Longer than a turn.
constexpr Duration kJoinNotice = std::chrono::milliseconds{700};

distributed::Readiness readiness_of(const std::vector<HealthCheck>& checks) {
    distributed::Readiness readiness;
    for (const HealthCheck& check : checks) {
        if (check.ok || check.extent == Extent::kPartial) continue;
        if (const auto obstacle = health::row_of(check.id).obstacle) readiness.add(*obstacle);
        if (check.impact() == health::Impact::kLosesDuties || check.id == Check::kProposals) readiness.duties_failing = true;
    }
    return readiness;
}

}  // namespace

Engine::Engine(Executor executor, Clock& clock, beacon::BeaconNodes& nodes, signing::SigningDoor& door,
               protection::QuorumClient& quorum, EngineOptions options, EngineHooks hooks)
    : executor_{std::move(executor)},
      clock_{clock},
      nodes_{nodes},
      quorum_{quorum},
      options_{options},
      hooks_{std::move(hooks)},
      validators_{door.keys()},
      lookup_{clock, nodes, options_.call_timeout},
      cache_{options_.data_dir, options_.disk_threads},
      door_{door, {gate_, quorum, hooks_.is_enabled, safety_}},
      background_{executor_},
      opening_{executor_} {}

Task<void> Engine::run() {
    HOLDFAST_ASSERT(duties_ != nullptr);
    state_ = State::kRunning;
    running_since_ = clock_.steady();
    checks_->on_turn();
    if (options_.covalidator != nullptr) background_.spawn("DV consensus", options_.covalidator->run());
    background_.spawn("events", follow_events());
    duties_->follow(background_);
    safety_->follow(background_, duties_->attester_duties().book());
    background_.spawn("recent heads", heads_->run());
    background_.spawn("approval preview", preview_->run());
    background_.spawn("validators", watch_validators());
    background_.spawn("protectors", watch_quorum());
    if (cache_.on()) background_.spawn("duty cache", keep_duties());
    quorum_.heartbeats().start_heartbeats([this] {
        protection::Beat beat{on_duty(), !hooks_.well || hooks_.well()};
        const std::vector<RecentHead> heads = heads_->all();
        if (!heads.empty()) beat.head = {heads.front().slot, heads.front().root, heads.front().own};
        return beat;
    });
    co_await loop_slots();
    state_ = State::kDraining;
    co_await finish();
    quorum_.heartbeats().stop_heartbeats();
    background_.cancel();
    co_await background_.join();
    co_await nodes_.stop();
}

// What is under way is finished; a vote that would only be decided isn't waited for.
Task<void> Engine::finish() {
    duties_->begin_no_more();
    const bool wait = !duties_->idle() || gate_open();
    for (auto& [slot, tasks] : slot_tasks_) {
        if (!wait) tasks.cancel();
        co_await tasks.join();
    }
    co_await duties_->join();
    const bool was_on_duty = last_on_duty_;
    stand_down();
    if (options_.covalidator != nullptr) {
        distributed::Readiness leaving;
        leaving.add(distributed::Obstacle::kOffDuty);
        options_.covalidator->set_readiness(leaving);
    }
    opening_.cancel();
    co_await opening_.join();
    co_await duties_->stop();
    // So that nobody has to wait until we have been silent for long.
    if (was_on_duty) co_await sleep_for(clock_, kLastBeat);
}

void Engine::request_stop() {
    stop_requested_ = true;
    stop_.notify_all();
}

Task<void> Engine::loop_slots() {
    for (;;) {
        const std::optional<Slot> slot = co_await wait_for_slot();
        if (!slot) co_return;
        begin_slot(*slot);
        turn();
    }
}

void Engine::turn() {
    checks_->on_turn();
    if (options_.covalidator != nullptr) {
        distributed::Readiness readiness = readiness_of(checks());
        const ExpectedRefusals expected = preview_->expected();
        if (expected.lasting() || expected.wait_until) readiness.add(distributed::Obstacle::kRecords);
        if (!gate_open()) readiness.add(distributed::Obstacle::kOffDuty);
        const bool lacks_signers = hooks_.unsignable_keys && hooks_.unsignable_keys() > 0;
        if (lacks_signers && !readiness.has(distributed::Obstacle::kSigner))
            readiness.add(distributed::Obstacle::kMissingShares);
        const WallTime now = clock_.now();
        readiness.joining =
            gate_open() && !options_.covalidator->participates() && slots_->slot_at(now + kJoinNotice) == slots_->slot_at(now);
        options_.covalidator->set_readiness(readiness);
    }
    if (hooks_.on_turn) hooks_.on_turn();
    const std::optional<protection::Tenure> higher = quorum_.fenced_by();
    if (higher && !said_fenced_ && gate_open_now()) {
        log_error("Off duty: fenced by {}; this instance has stopped signing", describe(*higher));
    } else if (higher && !said_fenced_) {
        log_info("Another instance is on duty: {}", describe(*higher));
    }
    said_fenced_ = higher.has_value();
    tell_protectors();
}

void Engine::begin_slot(Slot slot) {
    turns_.begun(slot);
    safety_->begin_slot(slot);
    // What this node has said before this process ran, or went on duty, it doesn't know.
    if (options_.covalidator != nullptr)
        options_.covalidator->begin_slot(
            slot, gate_open_now() && !fenced() && clock_.steady_at(slots_->start_of(slot)) >= running_since_);
    if (validators_.begin_epoch(nodes_.spec().epoch_of(slot))) {
        duties_->on_validators_changed();
        tell_of_exits();
    }
    count_votes(slot);
    if (gate_open()) safety_->inclusion().window().on_suspended(slot, validators_.held_back());
    for (EngineDuties::SlotTask& duty : duties_->tasks_of(slot)) {
        slot_tasks_.try_emplace(slot, executor_).first->second.spawn(std::move(duty.name), perform(std::move(duty.task)));
    }
}

// From the middle of an epoch on: by then its duties are known, and stay.
void Engine::count_votes(Slot slot) {
    const std::uint64_t slots_per_epoch = nodes_.spec().slots_per_epoch();
    const Epoch epoch = nodes_.spec().epoch_of(slot);
    if (!hooks_.on_votes || slot.value % slots_per_epoch < slots_per_epoch / 2 || safety_->inclusion().tallied(epoch)) return;
    const duties::DutyBook& book = duties_->attester_duties().book();
    if (book.knows(epoch)) safety_->inclusion().tally(epoch, book.all(epoch).duties);
}

Task<void> Engine::perform(Task<void> duty) {
    co_await std::move(duty);
    tell_protectors();
}

// The one that has begun; nothing when asked to stop.
Task<std::optional<Slot>> Engine::wait_for_slot() {
    while (!stop_requested_) {
        const Slot slot = next_slot();
        const WallTime start = slots_->start_of(slot);
        if (clock_.now() >= start) co_return slot;
        turn();
        // In short pieces: the wall clock may be set meanwhile.
        const SteadyTime piece = next_aligned_tick(clock_.steady(), kTurn);
        co_await stop_.wait_until(clock_, std::min(piece, clock_.steady_at(start)));
    }
    co_return std::nullopt;
}

// What was begun too early, by a clock that has been set right since, would wait for its time and then be done twice.
Slot Engine::next_slot() {
    const Slot now = slots_->slot_at(clock_.now());
    for (auto& [slot, tasks] : slot_tasks_) {
        if (SlotSequencer::too_early(slot, now)) tasks.cancel();
    }
    std::erase_if(slot_tasks_, [](const auto& of_slot) { return of_slot.second.size() == 0; });
    if (turns_.has_begun(now + 2)) on_clock_set_back(now);
    return turns_.next(now);
}

void Engine::on_clock_set_back(Slot now) {
    const auto in_future = [now](const auto& report) { return report.slot > now; };
    std::erase_if(recent_, in_future);
    std::erase_if(recent_duties_, in_future);
    *outcomes_ = OutcomeChecks{nodes_.spec().slots_per_epoch()};
    // A DV node has dropped its consensus state of the current slot, as in a restart.
    running_since_ = clock_.steady();
    // Activations and exits may have been applied too early.
    look_at_keys();
}

Task<void> Engine::follow_events() {
    for (;;) {
        const beacon::NodeEventAt at = co_await nodes_.events().pop();
        duties_->on_event(at);
        safety_->on_event(at);
        const auto* head = std::get_if<beacon::HeadEvent>(&at.event);
        if (head != nullptr) checks_->on_head(at.node, *head, at.received);
        if (head != nullptr) heads_->on_head(at.node, *head);
        if (!hooks_.on_event) continue;
        std::optional<Duration> into_slot;
        if (head != nullptr) into_slot = clock_.now() - (clock_.steady() - at.received) - slots_->start_of(head->slot);
        hooks_.on_event(at, into_slot);
    }
}

Task<void> Engine::watch_quorum() {
    const Duration slot = nodes_.spec().slot_duration();
    SteadyTime asked = SteadyTime::min();
    for (;;) {
        const WallTime next = slots_->start_of(slots_->slot_at(clock_.now()) + 1);
        co_await sleep_until(clock_, next - slot / 2);
        // Heartbeats tell most of it. Members of which all is well are asked for the rest now and then, however short slots
        // are.
        const bool all_vote = std::ranges::all_of(quorum_.members(), &protection::MemberStatus::votes);
        if (!all_vote || clock_.steady() >= asked + kStatusEvery) {
            asked = clock_.steady();
            co_await quorum_.refresh(clock_.steady() + slot / 3);
        }
        // What the slot brings is urgent: by then every connection is open.
        co_await sleep_until_at_most(clock_, next - slot / 12, slot / 2);
        co_await quorum_.warm(clock_.steady() + slot / 12);
        co_await sleep_until_at_most(clock_, next, slot / 12);
    }
}

void Engine::on_report(const duties::SlotReport& report) {
    if (!report.adopted && !report.only_decided) last_report_ = report;
    checks_->on_report(report);
    outcomes_->on_report(report);
    // Without beacon nodes or protectors, duties in progress fail in many ways.
    const auto explains = [this](Check id) {
        return std::ranges::any_of(checks(), [id](const HealthCheck& check) {
            return !check.ok && (check.id == id || check.id == Check::kBeaconNodes || check.id == Check::kProtectors);
        });
    };
    safety_->inclusion().window().on_report(report, explains);
    remember(report);
    if (hooks_.on_report) hooks_.on_report(report);
}

void Engine::on_duty_report(const duties::DutyReport& report) {
    if (report.block) safety_->inclusion().expect_block(report.slot, *report.block, report.validators);
    if (report.block) heads_->on_own_block(*report.block);
    if (outcomes_->on_duty_report(report)) safety_->inclusion().on_failed_proposal(report.slot);
    recent_duties_.push_front(report);
    if (recent_duties_.size() > kRecentMax) recent_duties_.pop_back();
    if (hooks_.on_duty) hooks_.on_duty(report);
}

void Engine::remember(const duties::SlotReport& report) {
    // What was only decided is over once it is caught up with.
    std::erase_if(recent_, [&report](const duties::SlotReport& old) {
        return report.caught_up && old.only_decided && old.slot == report.slot;
    });
    const auto place = std::ranges::find_if(recent_, [&report](const auto& old) { return old.slot <= report.slot; });
    recent_.insert(place, report);
    if (recent_.size() > kRecentMax) recent_.pop_back();
}

HealthCheck Engine::check_preparation() const {
    std::vector<std::string> complaints = duties_->proposal().problems();
    std::ranges::move(duties_->notices().problems(), std::back_inserter(complaints));
    if (complaints.empty()) return {Check::kPreparation, true, "fee recipients registered"};
    const std::string others = complaints.size() > 1 ? " (and " + std::to_string(complaints.size() - 1) + " more)" : "";
    return {Check::kPreparation, false, complaints.front() + others};
}

// The other instance of this node would see the same nodes.
HealthCheck Engine::check_cluster(std::optional<WallTime> own_wait) const {
    const distributed::DistributedNode::Availability now = options_.covalidator->availability();
    if (now.stopped) {
        return {Check::kClusterNodes, false,
                "this node's key shares are permanently stopped or all halted; start it with the directory of the new"
                " DV cluster"};
    }
    std::string text = std::to_string(now.signers()) + " of " + std::to_string(now.nodes) + " nodes can sign, " +
                       std::to_string(now.needed) + " are needed";
    for (const auto& [node, why] : now.unavailable)
        text.append("; node ").append(std::to_string(node)).append(": ").append(why);
    HealthCheck check{Check::kClusterNodes, now.signers() >= now.needed, text};
    // Nodes that start together wait together.
    if (!check.ok && now.signers() + now.waiting >= now.needed) check.planned_until = own_wait;
    return check;
}

std::vector<HealthCheck> Engine::checks() const {
    if (!checks_) return {{Check::kDuties, false, "the engine has not started"}};
    std::vector<HealthCheck> all = checks_->all();
    std::ranges::move(safety_->checks(), std::back_inserter(all));
    const OutcomeChecks::Now now{slots_->slot_at(clock_.now()), gate_open(), heads_->head_slot(), preview_->expected()};
    std::ranges::move(outcomes_->all(now, safety_->inclusion().window()), std::back_inserter(all));
    // The doppelganger wait is no fault, but an operator must learn that an instance on duty does not attest.
    const auto waits = [&](const auto& watched) {
        const bool late = watched.second < current_epoch() || safety_->doppelganger().cannot_check();
        return late && validators_.active_on_chain().contains(watched.first);
    };
    if (now.on_duty && std::ranges::any_of(safety_->doppelganger().rule().watched(), waits)) {
        HealthCheck& missed = *std::ranges::find(all, Check::kMissedAttestations, &HealthCheck::id);
        HealthCheck wait = safety_->doppelganger().check();
        if (std::exchange(missed.ok, false)) missed.planned_until = wait.planned_until;
        missed.detail = std::move(wait.detail);
        missed.cause = Check::kDoppelganger;
    }
    // The end of a wait starts no validator that is still pending.
    if (validators_.held_back() == 0) std::ranges::find(all, Check::kDoppelganger, &HealthCheck::id)->planned_until.reset();
    all.push_back(check_preparation());
    all.push_back(lookup_.check(validators_));
    all.push_back(check_checkpoints(duties_->disputes()));
    all.push_back(safety_->halts().check(validators_.active_on_chain()));
    if (options_.covalidator != nullptr)
        all.push_back(check_cluster(std::ranges::max(all, {}, &HealthCheck::planned_until).planned_until));
    std::optional<HealthCheck> signers = hooks_.signers ? hooks_.signers() : std::nullopt;
    if (signers) all.push_back(std::move(*signers));
    return all;
}

Progress Engine::progress() const {
    Progress progress;
    progress.heads = heads_->all();
    progress.verified = heads_->verified();
    const std::size_t keys = validators_.keys().size();
    progress.signable_keys = keys - std::min(keys, hooks_.unsignable_keys ? hooks_.unsignable_keys() : 0);
    // Waiting keys cannot sign. But evidence of another signer must not move duty away: a takeover would defeat the wait.
    const Doppelganger& waits = safety_->doppelganger().rule();
    progress.waiting_keys = gate_open() ? waits.doubted() : 0;
    progress.signable_keys -= std::min(progress.signable_keys, waits.watched().size() - progress.waiting_keys);
    if (!gate_open()) return progress;
    const OutcomeWindow& window = safety_->inclusion().window();
    progress.included = window.confirmed();
    const Slot slot = slots_->slot_at(clock_.now());
    const bool sees_chain = nodes_.fit_count() > 0 && !OutcomeChecks::head_is_old({slot, true, heads_->head_slot()});
    if (sees_chain && (validators_.active().empty() || duties_->attester_duties().book().knows(current_epoch()))) {
        progress.outcome = window.figure();
    }
    return progress;
}

Upcoming Engine::upcoming() const { return duties_ ? duties_->upcoming() : Upcoming{}; }

}  // namespace holdfast::validator

#include "shared/validator/engine.hpp"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "shared/base/assert.hpp"
#include "shared/base/bounded_sleep.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/base/tick.hpp"
#include "shared/validator/split/split_watch.hpp"

namespace holdfast::validator {

namespace {

constexpr Duration kTurn = std::chrono::milliseconds{500};
constexpr Duration kStatusEvery = std::chrono::seconds{10};
// For the heartbeat that says that we are off duty.
constexpr Duration kLastBeat = std::chrono::milliseconds{100};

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
      cache_{options_.data_dir},
      door_{door, {gate_, quorum, hooks_.is_enabled, safety_}},
      background_{executor_},
      opening_{executor_} {}

Engine::~Engine() = default;

protection::Beat Engine::heartbeat() const {
    protection::Beat beat{on_duty(), !hooks_.well || hooks_.well()};
    if (split_) {
        beat.head = split_->reported_head();
        beat.split = split_->note();
    } else if (const std::vector<RecentHead> heads = heads_->all(); !heads.empty()) {
        beat.head = {heads.front().slot, heads.front().root};
    }
    if (beat.head) beat.head->own = heads_->is_own(beat.head->root);
    return beat;
}

Task<void> Engine::run() {
    HOLDFAST_ASSERT(duties_ != nullptr);
    state_ = State::kRunning;
    running_since_ = clock_.steady();
    reports_->dependencies().on_turn();
    if (options_.peers != nullptr) background_.spawn("agreement", options_.peers->run());
    background_.spawn("events", follow_events());
    duties_->follow(background_);
    safety_->follow(background_, duties_->attester_duties().book(), duties_->outlook(), duties_->sync_members());
    background_.spawn("recent heads", heads_->run());
    recorder_->follow(background_);
    background_.spawn("approval preview", reports_->run());
    // How a middleware responds to an empty list is not known.
    if (!options_.proposers.behind_middleware) background_.spawn("publication probe", reports_->probe_publications());
    background_.spawn("validators", watch_->run(lookup_due_));
    background_.spawn("protectors", watch_quorum());
    if (cache_.on()) background_.spawn("duty cache", keep_duties());
    if (split_) split_->follow(background_);
    quorum_.heartbeats().start_heartbeats([this] { return heartbeat(); });
    co_await loop_slots();
    state_ = State::kDraining;
    co_await finish();
    recorder_->close();
    quorum_.heartbeats().stop_heartbeats();
    if (split_) co_await split_->finish();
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
    if (options_.peers != nullptr) options_.peers->on_stop();
    opening_.cancel();
    co_await opening_.join();
    co_await duties_->stop();
    // So that nobody has to wait until we have been silent for long.
    if (was_on_duty) co_await sleep_for(clock_, kLastBeat);
}

void Engine::look_at_keys() {
    if (watch_) return watch_->look_at_keys();
    lookup_due_ = true;
}

ValidatorSet::KeyChange Engine::update_key_set() {
    std::vector<PublicKey> keys = door_.keys();
    std::ranges::sort(keys);
    duties::AbsentKeys absent = hooks_.absent_keys ? hooks_.absent_keys(keys) : duties::AbsentKeys{};
    return validators_.use_keys(std::move(keys), std::move(absent));
}

void Engine::take_keys() {
    const ValidatorSet::KeyChange change = update_key_set();
    if (change.empty()) return;
    if (!change.added.empty() || !change.removed.empty()) {
        log_info("Keys changed: {} added, {} removed, {} in total", change.added.size(), change.removed.size(),
                 validators_.keys().size());
    }
    quorum_.note_keys(validators_.keys(), clock_.steady());
    safety_->on_keys(change);
    on_validators_changed();
    if (hooks_.on_keys) hooks_.on_keys();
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
    reports_->dependencies().on_turn();
    if (options_.peers != nullptr) options_.peers->on_turn(*this);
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
    if (options_.peers != nullptr)
        options_.peers->begin_slot(slot,
                                   gate_open_now() && !fenced() && clock_.steady_at(slots_->start_of(slot)) >= running_since_);
    watch_->begin_epoch(nodes_.spec().epoch_of(slot));
    count_votes(slot);
    recorder_->begin_slot(slot);
    for (EngineDuties::SlotTask& duty : duties_->tasks_of(slot)) {
        slot_tasks_.try_emplace(slot, executor_).first->second.spawn(std::move(duty.name), perform(std::move(duty.task)));
    }
}

// From the middle of an epoch on: by then its duties are known, and stay.
void Engine::count_votes(Slot slot) {
    const std::uint64_t slots_per_epoch = nodes_.spec().slots_per_epoch();
    const Epoch epoch = nodes_.spec().epoch_of(slot);
    if (!hooks_.on_votes || slot.value % slots_per_epoch < slots_per_epoch / 2 || safety_->inclusion().tallied(epoch)) return;
    // A node that is stuck further back has another shuffling than the chain.
    if (nodes_.spec().epoch_of(heads_->head_slot().value_or(slot)) + 1 < epoch) return;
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
    reports_->on_clock_set_back(now);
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
        if (head != nullptr) reports_->dependencies().on_head(at.node, *head, at.received);
        if (head != nullptr) heads_->on_head(at.node, *head);
        if (head != nullptr && split_) split_->on_head(at.node, *head);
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
        co_await sleep_until(clock_, at_slot_tick(clock_, next - slot / 2, slot));
        // Heartbeats tell most of it. Members of which all is well are asked for the rest now and then, however short slots
        // are.
        const bool all_vote = std::ranges::all_of(quorum_.members(), &protection::MemberStatus::votes);
        if (!all_vote || clock_.steady() >= asked + kStatusEvery) {
            asked = clock_.steady();
            co_await quorum_.refresh(clock_.steady() + slot / 3);
        }
        // What the slot brings is urgent: by then every connection is open.
        co_await sleep_until_at_most(clock_, at_slot_tick(clock_, next - slot / 8, slot), slot / 2);
        co_await quorum_.warm(clock_.steady() + slot / 12);
        co_await sleep_until_at_most(clock_, next, slot / 8);
    }
}

std::vector<HealthCheck> Engine::checks() const {
    if (!reports_) return {{Check::kDuties, false, "the engine has not started"}};
    std::vector<HealthCheck> all = reports_->checks();
    if (std::optional<HealthCheck> hold = split_ ? split_->check() : std::nullopt) all.push_back(std::move(*hold));
    return all;
}

std::vector<duties::DutyOutcome> Engine::outcomes_of(ValidatorIndex validator) const {
    return recorder_ ? recorder_->record().outcomes_of(validator) : std::vector<duties::DutyOutcome>{};
}

Upcoming Engine::upcoming() const { return duties_ ? duties_->upcoming() : Upcoming{}; }

Task<Result<void>> Engine::start(SteadyTime deadline) {
    slots_.emplace(nodes_.spec(), nodes_.genesis().time);
    HOLDFAST_CO_TRY(check_fork());
    nodes_.start();
    co_await quorum_.refresh(clock_.steady() + options_.call_timeout);
    for (const protection::MemberStatus& member : quorum_.members()) {
        if (!member.votes()) log_warn("Protector {} ({}): {}", member.name, member.url, member.detail);
    }
    update_key_set();
    make_safety();
    std::optional<KeptDuties> kept = co_await load_kept();
    if (!kept) {
        const Result<void> found = co_await watch_->find(deadline, options_.retry);
        HOLDFAST_CO_TRY(found);
    }
    co_await safety_->begin(std::min(deadline, clock_.steady() + options_.read_records));
    if (options_.split) {
        ChainReader::OwnSeats own_seats = [this](Epoch epoch) {
            std::set<std::uint64_t> seats;
            for (const beacon::SyncDuty& duty : duties_->sync_members().at(epoch)) seats.insert_range(duty.positions);
            return seats;
        };
        split_ = std::make_unique<SplitWatch>(clock_, nodes_, *slots_, quorum_, *options_.split, options_.data_dir,
                                              std::move(own_seats));
        options_.attestation.source_guard = split_.get();
        co_await split_->load();
    }
    make_duties();
    if (kept) duties_->restore(std::move(*kept));
    co_await duties_->load();
    co_return success();
}

// What an earlier run knew, if it is of any use now.
Task<std::optional<KeptDuties>> Engine::load_kept() {
    std::vector<PublicKey> keys = validators_.keys();
    std::optional<KeptDuties> kept = co_await cache_.load(nodes_.genesis().validators_root, std::move(keys));
    if (!kept || !kept->has(current_epoch())) co_return std::nullopt;
    validators_.apply(kept->validators);
    lookup_due_ = true;
    log_info("Loaded the validators and duties of epoch {} from the duty cache: {}", current_epoch().value,
             describe(validators_));
    co_return kept;
}

Result<void> Engine::check_fork() const {
    const Epoch epoch = nodes_.spec().epoch_of(slots_->slot_at(clock_.now()));
    const ethereum::ForkName fork = nodes_.spec().fork_at(epoch).name;
    if (fork >= ethereum::ForkName::kElectra) return success();
    return failure(ErrorCode::kInvalidArgument, "the chain is at fork " + std::string{ethereum::to_string(fork)} +
                                                    ", but Holdfast requires electra or later");
}

duties::DutyParts Engine::parts() {
    return {executor_, clock_, nodes_,    *slots_,
            gate_,     door_,  approver_, [this](const PublicKey& key) { return door_.may_sign(key); }};
}

void Engine::make_safety() {
    InclusionHooks inclusion;
    inclusion.on_votes = hooks_.on_votes;
    EngineSafetyOptions options = options_.safety;
    quorum_.note_keys(validators_.keys(), clock_.steady());
    options.slashing.records = options.doppelganger.records;
    options.halts.data_dir = options_.data_dir;
    safety_ = std::make_unique<EngineSafety>(
        parts(), quorum_, validators_, [this] { on_validators_changed(); }, options, std::move(inclusion));
    validators_.hold_back([this](const PublicKey& key) { return safety_->allows(key); });
    const auto take = [this] { take_keys(); };
    watch_ = std::make_unique<ValidatorWatch>(parts(), validators_, *safety_, options_.call_timeout, take, [this] {
        if (duties_) duties_->on_validators_changed();
    });
}

// Others of them may sign than before.
void Engine::on_validators_changed() {
    if (validators_.look_again() && duties_) duties_->on_validators_changed();
}

void Engine::make_duties() {
    const auto observer = [this](const duties::SlotReport& report) {
        reports_->on_report(report);
        if (hooks_.on_report) hooks_.on_report(report);
    };
    const EngineDutiesObservers observers{observer, [this](const duties::DutyReport& report) {
                                              reports_->on_duty_report(report);
                                              if (hooks_.on_duty) hooks_.on_duty(report);
                                          }};
    duties_ = std::make_unique<EngineDuties>(
        parts(), quorum_, validators_, options_.proposers,
        EngineDutiesOptions{options_.attestation, options_.proposal, options_.call_timeout, hooks_.ask_who_aggregates,
                            options_.peers, options_.fee_recipients_dir},
        observers);
    duties_->attestation().catch_up().set_condition(
        [this](const beacon::AttesterDuty& duty) { return safety_->doppelganger().may_catch_up(duty); });
    duties_->attestation().publisher().tell_of_published(
        [this](const ethereum::AttestationData& data, const std::vector<beacon::AttesterDuty>& duties) {
            safety_->on_published(data, duties);
            recorder_->on_published(data, duties);
        });
    takeover_ = std::make_unique<Takeover>(
        clock_, nodes_, *slots_, duties_->attestation(), quorum_,
        [this]() -> const Takeover::Validators& { return validators_.active(); }, observer, options_.old_votes_max);
    heads_ = std::make_unique<RecentHeads>(clock_, nodes_, *slots_, [this](std::size_t node, const beacon::HeadEvent& head) {
        safety_->inclusion().on_head(node, head);
    });
    recorder_ = std::make_unique<DutyRecorder>(
        parts(),
        DutyRecorder::Sources{validators_, *duties_, safety_->inclusion(), *heads_,
                              options_.peers != nullptr || options_.proposers.behind_middleware, [this] { return gate_open(); },
                              [this] { return split_ && split_->has_young_hold(); }},
        RecordHooks{hooks_.on_outcome, hooks_.on_inclusion, hooks_.is_unreported, hooks_.on_reorg, hooks_.on_repeated_outcome},
        options_.call_timeout);
    reports_ = std::make_unique<EngineReports>(
        parts(), quorum_,
        EngineChecks::Parts{clock_, nodes_, *slots_, quorum_, door_, validators_, *duties_, hooks_.clock_trouble},
        EngineReports::Sources{*safety_, *heads_, *recorder_, *watch_, options_.peers, [this] { return gate_open(); },
                               hooks_.signers, hooks_.unsignable_keys});
}

// At the end of each slot in which something has changed.
Task<void> Engine::keep_duties() {
    std::string written;
    for (;;) {
        const WallTime next = slots_->start_of(slots_->slot_at(clock_.now()) + 1);
        const Duration slot = nodes_.spec().slot_duration();
        co_await sleep_until(clock_, at_slot_tick(clock_, next - slot / 8, slot));
        std::string state = duties_->fingerprint() + describe(validators_);
        if (validators_.known() && state != written) {
            KeptDuties duties = duties_->kept();
            duties.chain = nodes_.genesis().validators_root;
            duties.validators = validators_.on_chain();
            std::vector<PublicKey> keys = validators_.keys();
            cache_.store(std::move(duties), std::move(keys));
            written = std::move(state);
        }
        co_await sleep_until_at_most(clock_, next, slot);
    }
}

namespace {

// How long duties of this epoch wait at most for votes of the last one that they would shut out.
constexpr Duration kLastEpochFirst = std::chrono::seconds{2};

}  // namespace

Task<Result<void>> Engine::take_over(SteadyTime deadline) {
    HOLDFAST_ASSERT(takeover_ != nullptr);
    safety_->begin_slot(slots_->slot_at(clock_.now()));
    gate_.begin_opening();
    duties_->on_gate_opening();
    generation_before_ = generation();
    tell_protectors();
    background_.spawn("block preparation", duties_->prepare_blocks());
    const Result<void> begun = co_await takeover_->begin(deadline);
    if (!begun && gate_.opening()) gate_.close();
    tell_protectors();
    HOLDFAST_CO_TRY(begun);
    recorder_->judge_from(slots_->slot_at(clock_.now()));
    co_await open_gate();
    if (gate_.closed()) co_return failure(ErrorCode::kCancelled, "ordered to stand down while going on duty");
    opening_.spawn("adoption", takeover_->publish());
    co_return success();
}

// Unless it was closed again meanwhile.
Task<void> Engine::open_gate() {
    duties::CatchUp& catch_up = duties_->attestation().catch_up();
    const bool wait = gate_.opening() && catch_up.last_epoch_comes_first();
    if (wait) co_await catch_up.catch_up_last_epoch(clock_.steady() + kLastEpochFirst);
    if (!gate_.opening()) co_return;
    gate_.open();
    tell_protectors();
    catch_up.start();
}

void Engine::stand_down() {
    gate_.close();
    tell_protectors();
}

void Engine::close_after(Slot last) {
    gate_.close_after(last);
    tell_protectors();
}

void Engine::reopen() {
    HOLDFAST_ASSERT(duties_ != nullptr);
    gate_.begin_opening();
    duties_->on_gate_opening();
    generation_before_ = 0;
    opening_.spawn("gate", open_gate());
}

bool Engine::idle() const {
    if (!duties_) return true;
    // The loop is about to begin this slot.
    const bool not_begun = state_ == State::kRunning && !stop_requested_ && !fenced() &&
                           gate_.open_for(slots_->slot_at(clock_.now())) && !turns_.has_begun(slots_->slot_at(clock_.now()));
    return !not_begun && !gate_.opening() && opening_.size() == 0 && duties_->idle();
}

bool Engine::gate_open() const { return slots_ && !fenced() && gate_open_now(); }

// Whoever has fenced us or not.
bool Engine::gate_open_now() const {
    const Slot now = slots_->slot_at(clock_.now());
    // The duties of the last slot may be done before it is over.
    const bool drained = gate_.last() == now && idle();
    return gate_.open_for(now) && !drained;
}

// Whether the others have to take us for the one on duty. As soon as a generation is ours: nobody else must take it for vacant
// while the records of the one before are being read.
bool Engine::on_duty() const {
    const bool ours_already = gate_.opening() && generation() > generation_before_ && !fenced();
    return ours_already || gate_open();
}

void Engine::tell_protectors() {
    if (on_duty() == last_on_duty_) return;
    last_on_duty_ = !last_on_duty_;
    if (state_ != State::kStarting) quorum_.heartbeats().beat_now();
}

}  // namespace holdfast::validator

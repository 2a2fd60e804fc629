// The engine put together: beacon nodes, keys, quorum and duties, slot by slot.
//
//   Engine engine{executor, clock, nodes, door, quorum, options, hooks};
//   HOLDFAST_CO_TRY(co_await engine.start(deadline));      // knows its validators
//   group.spawn("engine", engine.run());                   // warm: decides every vote, signs none
//   HOLDFAST_CO_TRY(co_await engine.take_over(deadline));  // on duty: a generation is ours, the gate is open
//   engine.close_after(slot);  ...  engine.idle()          // a planned end of duty
//
// The gate: while it is closed everything is done but asking the quorum, signing and publishing; the votes decided meanwhile
// are kept, and caught up with when it opens, as far as they can still be included and nobody else has signed for these
// validators.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "shared/base/notifier.hpp"
#include "shared/base/task_group.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/duties/duty_result.hpp"
#include "shared/duties/gate.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/validator/clock/slot_sequencer.hpp"
#include "shared/validator/duty_cache.hpp"
#include "shared/validator/engine_duties.hpp"
#include "shared/validator/engine_safety.hpp"
#include "shared/validator/health.hpp"
#include "shared/validator/reports/engine_reports.hpp"
#include "shared/validator/safety/checked_approver.hpp"
#include "shared/validator/safety/signing_guard.hpp"
#include "shared/validator/split/split_options.hpp"
#include "shared/validator/takeover.hpp"
#include "shared/validator/validator_set.hpp"
#include "shared/validator/validator_watch.hpp"

namespace holdfast::validator {

class SplitWatch;

struct EngineOptions {
    duties::AttestationOptions attestation;
    duties::ProposalOptions proposal{};
    duties::ProposerSettings proposers{};
    EngineSafetyOptions safety{};
    StateDirectory data_dir{};                       // where duties are kept over a restart; empty: nowhere
    Duration read_records{std::chrono::seconds{5}};  // so long the start waits for what protectors know of our keys
    Duration call_timeout{std::chrono::seconds{10}};
    Duration retry{std::chrono::milliseconds{500}};
    AgreementPeers* peers{nullptr};  // null if this instance decides alone
    // What the instance before has recorded in its last two slots is published once more, and of older slots as long as it is
    // no more than so many signatures: those were published long ago.
    std::size_t old_votes_max{2048};
    std::optional<SplitOptions> split{};  // nothing in shared mode and for distributed validators
    StateDirectory fee_recipients_dir{};  // see duties::FeeRecipientStore
};

struct EngineHooks {
    // Required: whether the key is neither disabled nor deleted.
    std::function<bool(const PublicKey&)> is_enabled;
    // Gets the report of each slot that had duties, also of those that were only decided (gate closed).
    duties::AttestationDuty::Observer on_report;
    // The same of all duties but attestations.
    duties::DutyObserver on_duty;
    // The final result of every duty that was due, also on standby.
    duties::OutcomeObserver on_outcome;
    // Every event of every node; of a head event how far into its slot it came.
    std::function<void(const beacon::NodeEventAt&, const std::optional<Duration>& into_slot)> on_event;
    // What became of the attestations and blocks that this instance has published, as their results become final.
    std::function<void(const InclusionReport&)> on_inclusion;
    // See RecordHooks.
    std::function<bool(Slot)> is_unreported;
    std::function<void(Slot)> on_reorg;
    duties::OutcomeObserver on_repeated_outcome;
    // How well all attesters of an epoch did; counted only if somebody wants to know.
    std::function<void(const EpochParticipation&)> on_votes;
    // The duty loop has turned: at least once a second. What feeds the watchdog.
    std::function<void()> on_turn;
    // What is wrong with the machine's clock while the engine's is right: see CheckedClock. Else empty.
    std::function<std::string()> clock_trouble;
    // Given the door's keys in ascending order, returns the expected keys that must not be asked to sign. May be empty.
    std::function<duties::AbsentKeys(const std::vector<PublicKey>&)> absent_keys;
    // The door has other keys than before: they are looked up now.
    std::function<void()> on_keys;
    // How the keys' signers are, if there is more to it than that keys are loaded; else nothing.
    std::function<std::optional<HealthCheck>()> signers;
    // The validators for which no signer is available. May be empty.
    std::function<std::vector<PublicKey>()> unsignable_keys;
    // Asks the other instance, while it is on duty, who of ours aggregates in an epoch. May be empty.
    duties::SelectionProofs::AskOther ask_who_aggregates;
    // What heartbeats say of this instance: well on duty, or ready for it.
    std::function<bool()> well;
};

class Engine {
public:
    // Everything passed must outlive the engine. Other hooks may be empty.
    Engine(Executor executor, Clock& clock, beacon::BeaconNodes& nodes, signing::SigningDoor& door,
           protection::QuorumClient& quorum, EngineOptions options, EngineHooks hooks);
    Engine(const Engine&) = delete;
    Engine& operator=(const Engine&) = delete;
    ~Engine();

    // Watches the nodes, which must be connected, and finds our validators on the chain, until `deadline`. A protector that is
    // down only warns.
    Task<Result<void>> start(SteadyTime deadline);
    // Follows the chain and decides the vote of every slot; performs duties while the gate is open. Heartbeats tell the
    // protectors which it is. After request_stop() no new slot is begun, the one under way is finished. Call once, after
    // start().
    Task<void> run();
    void request_stop();

    // The door has other keys than before: they are looked up soon, not only in the next epoch.
    void look_at_keys();
    // After start(): applies the door's keys and the absent ones at once, without a lookup.
    void take_keys();
    // Block settings from now on. Beacon nodes and builders learn of a change within a slot.
    void use_proposers(duties::ProposerSettings proposers) {
        proposers.version = options_.proposers.version + 1;
        options_.proposers = std::move(proposers);
        if (duties_) duties_->on_settings_changed();
    }
    void set_register_on_duty_only(bool value) { options_.proposers.register_on_duty_only = value; }

    // Goes on duty: acquires a generation, keeps out of our duties what the instance before may have signed, opens the gate,
    // publishes that once more, and catches up with the votes that were decided while the gate was closed (this epoch's, and
    // the last slot's before it). At any time after start(), also while run() is at work.
    Task<Result<void>> take_over(SteadyTime deadline);
    // Closes the gate at once: no duty begins, and what is under way asks for no approval and signs nothing more.
    void stand_down();
    // A planned end of duty: duties of slots up to `last` are performed, those of later slots only decided.
    void close_after(Slot last);
    // No duty is under way that would still ask, sign or publish; late deliveries don't count.
    [[nodiscard]] bool idle() const;
    // Votes are on their way: whatever can wait should.
    [[nodiscard]] bool in_haste() const { return duties_ && duties_->in_haste(); }
    // Opens the gate again in the generation that is still ours, and catches up. After close_after() or stand_down().
    void reopen();
    // Whether duties of the slot that is now are performed.
    [[nodiscard]] bool gate_open() const;

    // Raw, as they are now: for healthcheck::Checks.
    [[nodiscard]] std::vector<HealthCheck> checks() const;
    [[nodiscard]] Upcoming upcoming() const;
    // From the record of duties, newest first, including pending ones.
    [[nodiscard]] std::vector<duties::DutyOutcome> outcomes_of(ValidatorIndex validator) const;
    [[nodiscard]] const ValidatorSet& validators() const { return validators_; }
    // Whether the validator is active or in the sync committee.
    [[nodiscard]] bool has_duties(const PublicKey& key) const {
        return reports_ ? reports_->has_duties(key) : validators_.active_on_chain().contains(key);
    }
    // When a beacon node last reported validators(). Nothing while they are known only from the previous run.
    [[nodiscard]] std::optional<WallTime> validators_updated() const { return watch_ ? watch_->updated() : std::nullopt; }
    [[nodiscard]] std::vector<beacon::NodeState> node_states() const { return nodes_.states(); }
    [[nodiscard]] std::vector<protection::MemberStatus> protectors() const { return quorum_.members(); }
    [[nodiscard]] std::size_t quorum() const { return quorum_.quorum(); }
    [[nodiscard]] std::uint64_t generation() const { return quorum_.generation(); }
    [[nodiscard]] bool fenced() const { return quorum_.fenced_by().has_value(); }
    // Nothing before start().
    [[nodiscard]] const ethereum::SlotClock* slots() const { return slots_ ? &*slots_ : nullptr; }
    [[nodiscard]] std::uint64_t slots_per_epoch() const { return nodes_.spec().slots_per_epoch(); }
    // Once duties() is not null.
    [[nodiscard]] const EngineReports& reports() const { return *reports_; }
    [[nodiscard]] const EngineDuties* duties() const { return duties_.get(); }
    [[nodiscard]] EvidenceWatch* evidence() const { return safety_ ? &safety_->evidence() : nullptr; }
    [[nodiscard]] const EngineSafety* safety() const { return safety_.get(); }
    // Null before start(), and without EngineOptions::split.
    [[nodiscard]] SplitWatch* split() const { return split_.get(); }

private:
    enum class State { kStarting, kRunning, kDraining };

    Executor executor_;
    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    protection::QuorumClient& quorum_;
    EngineOptions options_;
    EngineHooks hooks_;
    State state_{State::kStarting};
    bool stop_requested_{false};
    SteadyTime running_since_{};
    bool said_fenced_{false};
    Notifier stop_;
    duties::Gate gate_;
    bool last_on_duty_{false};            // as heartbeats last said
    std::uint64_t generation_before_{0};  // when the gate began to open
    ValidatorSet validators_;
    DutyCache cache_;
    bool lookup_due_{false};  // the validators are from the cache, or the keys changed during the start
    std::optional<ethereum::SlotClock> slots_;
    std::unique_ptr<EngineSafety> safety_;
    SigningGuard door_;
    CheckedApprover approver_{quorum_, safety_};
    std::unique_ptr<ValidatorWatch> watch_;
    std::unique_ptr<SplitWatch> split_;
    std::unique_ptr<EngineDuties> duties_;
    std::unique_ptr<Takeover> takeover_;
    std::unique_ptr<RecentHeads> heads_;
    std::unique_ptr<DutyRecorder> recorder_;
    std::unique_ptr<EngineReports> reports_;
    SlotSequencer turns_;
    TaskGroup background_;
    std::map<Slot, TaskGroup> slot_tasks_;  // those that are not done
    TaskGroup opening_;                     // adoption, and what else belongs to the opening of the gate

    Result<void> check_fork() const;
    [[nodiscard]] Epoch current_epoch() const { return nodes_.spec().epoch_of(slots_->slot_at(clock_.now())); }
    Task<std::optional<KeptDuties>> load_kept();
    Task<void> keep_duties();
    [[nodiscard]] duties::DutyParts parts();
    ValidatorSet::KeyChange update_key_set();
    void make_safety();
    void on_validators_changed();
    void make_duties();
    Task<void> loop_slots();
    void turn();
    void begin_slot(Slot slot);
    void count_votes(Slot slot);
    Task<void> perform(Task<void> duty);
    Task<std::optional<Slot>> wait_for_slot();
    Slot next_slot();
    void on_clock_set_back(Slot now);
    Task<void> open_gate();
    Task<void> finish();
    [[nodiscard]] protection::Beat heartbeat() const;
    void tell_protectors();
    [[nodiscard]] bool gate_open_now() const;
    [[nodiscard]] bool on_duty() const;
    Task<void> follow_events();
    Task<void> watch_quorum();
};

}  // namespace holdfast::validator

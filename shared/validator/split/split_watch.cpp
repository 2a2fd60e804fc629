#include "shared/validator/split/split_watch.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

constexpr Duration kHoldFlushMax = std::chrono::seconds{2};
// While an attestation waits for the protectors or our head.
constexpr Duration kTestInputPoll = std::chrono::milliseconds{20};

}  // namespace

SplitWatch::SplitWatch(Clock& clock, beacon::BeaconNodes& nodes, const ethereum::SlotClock& slots,
                       protection::QuorumClient& quorum, SplitOptions options, const StateDirectory& data_dir,
                       ChainReader::OwnSeats own_seats)
    : clock_{clock},
      nodes_{nodes},
      slots_{slots},
      quorum_{quorum},
      options_{std::move(options)},
      reader_{clock, nodes, std::move(own_seats)},
      store_{clock, slots, quorum, options_.may_hold ? data_dir : StateDirectory{}, nodes.genesis().validators_root} {}

Task<void> SplitWatch::load() {
    co_await store_.load();
    rule_ = HoldRule{nodes_.spec().slots_per_epoch(), store_.content().state};
    other_.set_side(store_.content().other);
}

void SplitWatch::follow(TaskGroup& background) {
    const Duration period = std::max<Duration>(nodes_.spec().slot_duration() / 8, std::chrono::milliseconds{250});
    background.spawn("verified head", head_.run(period));
    std::function<bool()> needs_slow_head = [this] {
        return head_.is_lacking() && other_.beat() && in_force(SafetyRule::kSlowNodeHasHead);
    };
    background.spawn("head of slow nodes", slow_head_.run(period, std::move(needs_slow_head)));
    background.spawn("chain split watch", watch(period));
    if (!options_.may_hold) return;
    background.spawn("chain split test", run_tests());
    store_.follow(background, [this](const RecoveredHold& recovered, bool is_late) { on_recovered(recovered, is_late); });
}

Task<void> SplitWatch::finish() {
    store();
    if (rule_.state().hold) co_await store_.flush(clock_.steady() + kHoldFlushMax);
}

void SplitWatch::on_recovered(const RecoveredHold& recovered, bool is_late) {
    if (is_late) {
        rule_.on_late_copy(recovered.stored.state, recovered.is_lone_copy, chain_slot());
    } else {
        rule_ = HoldRule{nodes_.spec().slots_per_epoch(), recovered.stored.state, recovered.is_lone_copy};
    }
    if (other_.side().nodes.empty() && !recovered.stored.other.instance.empty()) other_.set_side(recovered.stored.other);
    ++decisions_;
    tested_ = {};
    test_wanted_.raise();
}

void SplitWatch::read_heartbeats() {
    other_.update(quorum_.heartbeats().heard_with_beats(), clock_.steady(), chain_slot(),
                  rule_.state().common_slot.has_value());
    if (!store_.is_recovered()) return;
    if (const auto theirs = other_.head(); theirs && other_.relay() == Relay::kConfirmed) rule_.on_other_head(*theirs);
    if (rule_.yield_to(other_.state(), chain_slot())) {
        ++decisions_;
        log_warn("Chain split: holding again, because the branch of {} was accepted instead", other_.side().instance);
    }
    note_agreement();
}

// The other instance has verified our head. That needs no request, so a slow node cannot delay it.
void SplitWatch::note_agreement() {
    if (head()) last_head_ = head();
    const std::optional<Hold>& hold = rule_.state().hold;
    // A hold that has shown a loss, or has become critical, ends only by a whole test.
    if (hold && (hold->lost_percent != 0 || hold->is_critical(chain_slot()))) return;
    if (!last_head_ || !rule_.other_has_verified(last_head_->root)) return;
    if (last_head_->slot <= rule_.state().common_slot && (!rule_.in_doubt() || other_.head() != last_head_)) return;
    rule_.on_common_head(last_head_->slot, last_head_->root);
    rule_.on_test({StakeResult::Kind::kNoBlocks}, {true, true}, chain_slot());
    ++decisions_;
}

void SplitWatch::note_doubt() {
    if (first_use_ && (!must_wait(*first_use_) || other_.on_duty())) first_use_.reset();
    if (first_use_) first_use_tested_ = false;
    const HoldState& state = rule_.state();
    const Heads current = heads();
    bool is_due = current.ours && (current != tested_ || !result_.has_passed());
    if (!state.acceptance)
        is_due = is_due && current.other_reports() && state.common_slot && current.ours->slot > *state.common_slot;
    if (state.acceptance && current.ours == covered_head_) is_due = false;
    if (is_due || first_use_ || rule_.in_doubt()) rule_.on_doubt(chain_slot());
}

Slot SplitWatch::chain_slot() const { return std::max(now(), head().value_or(protection::ChainHead{}).slot); }

// Apart from the tests, which a slow beacon node can delay.
Task<void> SplitWatch::watch(Duration period) {
    for (;;) {
        read_heartbeats();
        if (store_.is_recovered()) note_doubt();
        store();
        const bool retry = (result_.kind == StakeResult::Kind::kUnreadable || rule_.in_doubt()) && tested_in_ != now();
        if (heads() != tested_ || retry || first_use_) test_wanted_.raise();
        co_await sleep_until(clock_, next_aligned_tick(clock_.steady(), period));
    }
}

void SplitWatch::store() {
    if (!store_.is_recovered()) return;
    log_hold();
    if (!rule_.may_be_stored()) return;
    const SplitSide other = rule_.state().hold ? other_.side() : SplitSide{};
    if (rule_.needs_storing(store_.content().state) || other != store_.content().other)
        store_.save(rule_.state(), other, chain_slot());
}

// Whether this is a source's first use, and neither the other instance nor a test has shown that it is safe.
bool SplitWatch::is_unverified(const ethereum::AttestationData& data) {
    if (rule_.refuses(data.source.epoch, chain_slot()) || rule_.is_permitted(data.source.epoch)) return false;
    if (!rule_.other_has_verified(data.beacon_block_root)) return true;
    rule_.permit(data.source.epoch);
    return false;
}

bool SplitWatch::needs_protectors(const ethereum::AttestationData& data) {
    if (!store_.is_recovered()) return !rule_.is_permitted(data.source.epoch);
    return !other_.is_known() && is_unverified(data) && in_force(SafetyRule::kSilenceNeedsQuorum);
}

// Without the other instance's head, there is nothing to test. Its silence does not replace a test that has yet to pass.
bool SplitWatch::must_wait(const ethereum::AttestationData& data) {
    if (!store_.is_recovered() || !is_unverified(data)) return false;
    if (other_.head() || rule_.state().acceptance) return true;
    return (rule_.in_doubt() || first_use_) && in_force(SafetyRule::kDoubtOutlastsSilence);
}

// The test goes on afterwards, and its result applies when the attestation is retried.
Task<void> SplitWatch::wait_for_test(ethereum::AttestationData data, SteadyTime deadline) {
    if (!first_use_ || first_use_->slot <= data.slot || !must_wait(*first_use_)) {
        first_use_ = data;
        first_use_tested_ = false;
    }
    deadline = std::min(deadline - nodes_.fair_wait(), clock_.steady() + 4 * nodes_.fair_wait());
    do {
        if (!head()) head_.update_now();
        test_wanted_.raise();
        co_await test_done_.wait_until(clock_, clock_.steady() + kTestInputPoll);
        read_heartbeats();
    } while (first_use_ && must_wait(data) && clock_.steady() < deadline);
}

// Whether the data may have a source that a hold refused, from a branch that our nodes have left. Unknown counts as yes.
Task<bool> SplitWatch::is_abandoned(ethereum::AttestationData data, SteadyTime deadline) {
    if (!rule_.may_be_abandoned(data.slot, data.source.epoch)) co_return false;
    const std::optional<protection::ChainHead> ours = head();
    if (!ours) co_return true;
    const Slot checkpoint = nodes_.spec().first_slot(data.target.epoch);
    if (ours->root == data.beacon_block_root || ours->root == data.target.root) co_return false;
    const beacon::ChainQuery query{checkpoint, data.target.root, ours->slot};
    const Result<bool> found = co_await nodes_.node(head_.sources().front()).is_on_chain(query, deadline);
    co_return !found || !found.value();
}

Task<std::optional<duties::HeldSource>> SplitWatch::review(ethereum::AttestationData data, SteadyTime deadline) {
    std::optional<duties::HeldSource> held = co_await decide(data, deadline);
    withheld_in_ = held && !held->lacks_quorum ? std::optional{now()} : std::nullopt;
    co_return held;
}

Task<std::optional<duties::HeldSource>> SplitWatch::decide(ethereum::AttestationData data, SteadyTime deadline) {
    if (!options_.may_hold) co_return std::nullopt;
    // A delayed attestation still earns most of its reward.
    const bool is_recent = now() < data.slot + Hold::kCriticalSlots;
    read_heartbeats();
    const SteadyTime heard_by = std::min(deadline, clock_.steady() + OtherInstance::kReturnTime);
    while (needs_protectors(data) && clock_.steady() < heard_by) {
        co_await sleep_for(clock_, kTestInputPoll);
        read_heartbeats();
    }
    if (must_wait(data) && in_force(SafetyRule::kFirstUseNeedsTest)) {
        co_await wait_for_test(data, deadline);
        if (must_wait(data) && !first_use_)
            co_return duties::HeldSource{"the attestation's target is not on the beacon nodes' chain", is_recent};
        if (must_wait(data)) {
            rule_.on_postponed(chain_slot());
            store();
            co_return duties::HeldSource{describe_wait(), is_recent};
        }
    }
    if (needs_protectors(data))
        co_return duties::HeldSource{.why = "too few protectors have responded to heartbeats", .lacks_quorum = true};
    if (const std::optional<Hold> hold = rule_.state().hold; hold && rule_.refuses(data.source.epoch, chain_slot()))
        co_return duties::HeldSource{describe_own_hold(), is_recent && !hold->is_critical(chain_slot())};
    const bool abandoned = co_await is_abandoned(data, deadline);
    if (!abandoned) co_return std::nullopt;
    co_return duties::HeldSource{"the attestation dates from a hold, and its target is not on the beacon nodes' chain",
                                 is_recent};
}

}  // namespace holdfast::validator

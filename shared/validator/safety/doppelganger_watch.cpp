#include "shared/validator/safety/doppelganger_watch.hpp"

#include <algorithm>
#include <cmath>
#include <string>
#include <utility>

#include "shared/base/assert.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/beacon/liveness_epoch.hpp"
#include "shared/health/problems.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

std::string list_keys(const std::vector<PublicKey>& keys) {
    constexpr std::size_t kShown = 3;
    std::string text;
    for (std::size_t i = 0; i < std::min(keys.size(), kShown); ++i) text += (i > 0 ? ", " : "") + to_hex(keys[i]);
    if (keys.size() > kShown) text += " and " + std::to_string(keys.size() - kShown) + " more";
    return text;
}

Duration wall_offset_of(const Clock& clock) { return clock.now().time_since_epoch() - clock.steady().time_since_epoch(); }

}  // namespace

DoppelgangerWatch::DoppelgangerWatch(Clock& clock, beacon::BeaconNodes& nodes, protection::QuorumClient& quorum,
                                     const ethereum::SlotClock& slots, InclusionCheck& blocks, HaltWatch& halts,
                                     EvidenceWatch& evidence, std::function<const Validators&()> active,
                                     std::function<void()> on_change, DoppelgangerOptions options)
    : clock_{clock},
      nodes_{nodes},
      quorum_{quorum},
      slots_{slots},
      blocks_{blocks},
      halts_{halts},
      evidence_{evidence},
      active_{std::move(active)},
      on_change_{std::move(on_change)},
      options_{options},
      rule_{options.check_gaps, quick_check_epochs()},
      node_liveness_{clock, nodes, options.call_timeout},
      chain_liveness_{clock, nodes, blocks, options.call_timeout},
      clock_offset_{wall_offset_of(clock)} {
    HOLDFAST_ASSERT(!options.enabled || options.records != nullptr);
    if (options.enabled) foreign_.emplace(clock, nodes, quorum, *options.records, slots, options.call_timeout);
    if (options.enabled) evidence_.subscribe([this](const std::vector<Evidence>& proven) { on_evidence(proven); });
}

// On Gnosis, the usual number of epochs is shorter than a power cut of an hour.
std::uint64_t DoppelgangerWatch::quick_check_epochs() const {
    constexpr std::uint64_t kGnosisSlotsPerEpoch = 16;
    return Doppelganger::kQuickCheckEpochs * (nodes_.spec().slots_per_epoch() == kGnosisSlotsPerEpoch ? 2 : 1);
}

void DoppelgangerWatch::add(const std::vector<PublicKey>& keys) {
    if (!options_.enabled) return;
    follow_clock();
    const Epoch now = current_epoch();
    rule_.add(keys, now);
    never_attested_.insert(keys.begin(), keys.end());
    if (now.value < Doppelganger::kSilentEpochs) added_without_wait_in_ = current_slot();
    if (std::exchange(options_.maybe_cloned, false) && !rule_.watched().empty()) {
        log_warn("Doppelganger detection: this installation last ran on other hardware and may be a copy; all keys must wait");
        rule_.doubt_all(now);
    }
    review_soon();
}

void DoppelgangerWatch::forget(const std::vector<PublicKey>& keys) {
    rule_.forget(keys);
    for (const PublicKey& key : keys) {
        never_attested_.erase(key);
        inactive_.erase(key);
        unsure_.erase(key);
        left_.erase(key);
    }
}

void DoppelgangerWatch::on_left(const std::vector<PublicKey>& keys) {
    std::map<PublicKey, std::optional<Epoch>> left;
    for (const PublicKey& key : keys) left.emplace(key, rule_.imported_in(key));
    forget(keys);
    left_.merge(left);
}

void DoppelgangerWatch::on_halts(const HaltWatch::Change& change) {
    if (!options_.enabled) return;
    rule_.suspend(change.halted);
    for (const PublicKey& key : change.halted) {
        never_attested_.erase(key);
        unsure_.erase(key);
    }
    std::vector<PublicKey> lifted = change.lifted;
    std::erase_if(lifted, [this](const PublicKey& key) { return left_.contains(key); });
    if (lifted.empty()) return;
    follow_clock();
    rule_.on_lifted(lifted, current_epoch());
    add(lifted);
}

void DoppelgangerWatch::on_inactive(const std::vector<PublicKey>& keys) {
    inactive_ = {keys.begin(), keys.end()};
    inactive_in_ = nodes_.spec().epoch_of(oldest_head());
    if (std::exchange(awaits_lookup_, false)) review_soon();
}

// A state announces an activation more than two epochs ahead, so a lookup is current for that long.
bool DoppelgangerWatch::is_inactive(const PublicKey& key, Epoch epoch) const {
    return inactive_.contains(key) && epoch <= inactive_in_ + 2 && !active_().contains(key);
}

// Of the usable nodes; 0 if there is none.
Slot DoppelgangerWatch::oldest_head() const {
    std::optional<Slot> oldest;
    for (const beacon::NodeState& node : nodes_.states()) {
        if (node.fitness == beacon::Fitness::kFit) oldest = std::min(oldest.value_or(node.head_slot), node.head_slot);
    }
    return oldest.value_or(Slot{});
}

bool DoppelgangerWatch::clock_is_behind() const {
    return options_.enabled && oldest_head() > current_slot() + nodes_.spec().slots_per_epoch() / 2;
}

bool DoppelgangerWatch::conflicts_with_chain(const PublicKey& key, Slot slot, const std::vector<std::uint8_t>& data) const {
    const auto active = active_().find(key);
    return active != active_().end() && progress_.conflicts(active->second, slot, data);
}

bool DoppelgangerWatch::may_catch_up(const beacon::AttesterDuty& duty) const {
    if (!options_.enabled || current_epoch().value < Doppelganger::kSilentEpochs) return true;
    return progress_.may_catch_up(duty.validator_index, duty.slot, current_slot());
}

// After the clock was set, nothing that was dated by it may keep its date.
void DoppelgangerWatch::follow_clock() {
    const ethereum::ChainSpec spec = nodes_.spec();
    const Duration offset = wall_offset_of(clock_);
    const double slots = std::round(to_ms(offset - std::exchange(clock_offset_, offset)) / to_ms(spec.slot_duration()));
    const double epochs = slots / static_cast<double>(spec.slots_per_epoch());
    if (std::abs(epochs) < 0.5 || !in_force(SafetyRule::kWaitsFollowClock)) return;
    log_warn("Doppelganger detection: the clock was set by {} slots; all keys are checked again", std::llround(slots));
    const Epoch now = current_epoch();
    rule_.on_clock_step(std::llround(std::ceil(epochs)), now);
    // Only the wrong clock may have been in the chain's first two epochs.
    if (std::exchange(added_without_wait_in_, std::nullopt)) {
        const std::vector<PublicKey> keys{never_attested_.begin(), never_attested_.end()};
        rule_.on_lifted(keys, now);
    }
    if (halts_.doubt() && (*halts_.doubt() > now || !doubt_.empty())) halts_.set_doubt(now);
    blocks_.reset_examination(current_slot());
    chain_liveness_.forget_all();
    included_late_.clear();
    absent_.clear();
    absences_noted_in_.reset();
    failing_since_.reset();
    watched_in_.reset();
    progress_ = {};
    expired_in_ = renewed_in_ = judged_ = checked_ = std::nullopt;
    by_blocks_.reset();
    records_read_ = false;
    ++doubts_;
    review_soon();
    if (on_change_) on_change_();
}

void DoppelgangerWatch::review_soon() {
    settled_ = false;
    settle_again_ = {};
    added_.notify_all();
}

// No client can attest with a validator that is not active, so its clearance lasts. A stuck node may not know of an activation.
void DoppelgangerWatch::renew_inactive(Epoch epoch) {
    if (epoch.value < Doppelganger::kSilentEpochs || !node_liveness_.followed(epoch - 2)) return;
    for (const PublicKey& key : rule_.expiring_before(epoch + 1)) {
        if (is_inactive(key, epoch - 1)) rule_.clear(key, epoch - 1);
    }
}

// A node that is stuck shows no other signer, and may have stopped that signer too.
bool DoppelgangerWatch::follows_chain(Slot now) const {
    return std::ranges::any_of(nodes_.states(), [&](const beacon::NodeState& node) {
        return node.fitness == beacon::Fitness::kFit && node.head_slot + nodes_.spec().slots_per_epoch() / 2 >= now;
    });
}

void DoppelgangerWatch::note_outage(Slot now) {
    if (watched_in_ && now > *watched_in_ + SearchProgress::kSlotsUnseenMax + 1) rule_.on_outage(nodes_.spec().epoch_of(now));
}

// Until the records have been read, the rule lacks the clearances that were stored before the restart.
void DoppelgangerWatch::store_clearances() {
    if (records_read_ || rule_.watched().empty()) halts_.set_cleared(rule_.unrecorded());
}

void DoppelgangerWatch::begin_slot(Slot slot) {
    const Epoch epoch = nodes_.spec().epoch_of(slot);
    if (!options_.enabled) return;
    follow_clock();
    const auto deciding = std::ranges::count_if(quorum_.members(), &protection::MemberStatus::decides);
    const bool has_quorum = std::cmp_greater_equal(deciding, quorum_.quorum());
    const bool missed = progress_.begin_slot(slot, nodes_.fit_count() > 0, has_quorum);
    note_outage(slot);
    if (!watched_in_ || (has_quorum && follows_chain(slot))) watched_in_ = slot;
    if (std::exchange(expired_in_, epoch) == epoch && !missed) return;
    renew_inactive(epoch);
    store_clearances();
    const std::size_t expired = missed ? rule_.expire_all(epoch) : rule_.expire(epoch);
    if (expired == 0) return;
    log_warn("Doppelganger detection: {} keys must be checked before they sign again: {}", expired,
             missed ? "the chain was not followed for several slots" : "they have not signed for two epochs");
    review_soon();
    if (on_change_) on_change_();
}

void DoppelgangerWatch::on_published(Epoch target, const std::vector<beacon::AttesterDuty>& duties) {
    for (const beacon::AttesterDuty& duty : duties) {
        rule_.renew(duty.key, target);
        unsure_.erase(duty.key);
        never_attested_.erase(duty.key);
    }
}

std::size_t DoppelgangerWatch::never_attested() const {
    // No key waits in the chain's first two epochs.
    if (never_attested_.empty() || current_epoch().value < Doppelganger::kSilentEpochs) return 0;
    const Validators& active = active_();
    const auto is_active = [&active](const PublicKey& key) { return active.contains(key); };
    return static_cast<std::size_t>(std::ranges::count_if(never_attested_, is_active));
}

Task<void> DoppelgangerWatch::begin(SteadyTime deadline) {
    if (rule_.watched().empty()) co_return;
    const Slot begun = current_slot();
    settled_ = co_await review(std::min(deadline, clock_.steady() + options_.call_timeout));
    note_review(settled_, begun);
    if (!records_read_)
        log_warn("Cannot read the protectors' records yet; keys are blocked until it is known who last signed with them");
    if (rule_.watched().empty()) co_return;
    log_warn(
        "Doppelganger detection: {} will not sign until the end of epoch {}, or a quarter of an epoch "
        "later if liveness must be read from blocks",
        count_text(rule_.watched().size(), "key", "keys"), to_string(expected_end()));
}

Task<void> DoppelgangerWatch::run() {
    if (!options_.enabled) co_return;
    for (;;) {
        follow_clock();
        if (clock_is_behind()) {
            co_await added_.wait_until(clock_, clock_.steady() + options_.retry);
            continue;
        }
        const bool check_due =
            !rule_.watched().empty() && clock_.now() >= late_in(current_epoch()) && checked_ != current_epoch();
        if (!check_due && clock_.steady() >= settle_again_) co_await settle();
        const Epoch epoch = current_epoch();
        if (rule_.watched().empty()) {
            chain_liveness_.forget_before(epoch + 1);
            co_await added_.wait_until(clock_, clock_.steady() + nodes_.spec().slot_duration() / 2);
            continue;
        }
        co_await follow_blocks(epoch);
        co_await judge_blocks(epoch);
        const WallTime late = late_in(epoch);
        if (clock_.now() >= late && checked_ != epoch) {
            const bool complete = co_await check_liveness(epoch);
            if (complete) checked_ = epoch;
        }
        // Wait in short steps: the wall clock may be changed, and failures must be retried.
        const SteadyTime step_end = clock_.steady() + options_.retry;
        co_await added_.wait_until(clock_, clock_.now() < late ? std::min(step_end, clock_.steady_at(late)) : step_end);
    }
}

Epoch DoppelgangerWatch::current_epoch() const { return nodes_.spec().epoch_of(slots_.slot_at(clock_.now())); }

// The time by which the attestations of the epoch's last slot have arrived.
WallTime DoppelgangerWatch::late_in(Epoch epoch) const {
    return slots_.start_of(nodes_.spec().first_slot(epoch + 1)) - nodes_.spec().slot_duration() / 2;
}

// The keys watched since before `epoch`. Any attestation of theirs for `epoch` comes from another signer.
DoppelgangerWatch::Validators DoppelgangerWatch::watched_before(Epoch epoch) const {
    Validators result;
    for (const auto& [key, index] : active_()) {
        const auto watched = rule_.watched().find(key);
        if (watched != rule_.watched().end() && watched->second < epoch) result.emplace(key, index);
    }
    return result;
}

// Renews clearances before they expire, but not in the epoch's busy first slot.
Task<void> DoppelgangerWatch::settle() {
    const Epoch epoch = current_epoch();
    const Duration slot = nodes_.spec().slot_duration();
    const bool renewal_due = renewed_in_ != epoch && current_slot() > nodes_.spec().first_slot(epoch);
    if (settled_ && !renewal_due) co_return;
    settled_ = true;
    SteadyTime deadline = clock_.steady() + 2 * slot + options_.call_timeout;
    // A node that hangs on blocks must not delay the liveness requests, or the full wait would never end either.
    const WallTime next_check = late_in(clock_.now() < late_in(epoch) ? epoch : epoch + 1);
    if (!rule_.watched().empty()) deadline = std::min(deadline, clock_.steady_at(next_check));
    const Slot begun = current_slot();
    const bool done = co_await review(deadline);
    note_review(done, begun);
    if (done && renewal_due) renewed_in_ = epoch;
    settled_ = settled_ && done;
    settle_pause_ = done ? Duration{} : std::min(settle_pause_ + slot / 12, slot / 3);
    settle_again_ = clock_.steady() + settle_pause_;
}

void DoppelgangerWatch::note_review(bool done, Slot begun) {
    if (done || rule_.watched().empty()) {
        failing_since_.reset();
    } else if (!failing_since_) {
        failing_since_ = begun;
    }
}

// Queries the nodes for liveness in this epoch and the previous one.
Task<Doppelganger::Round> DoppelgangerWatch::ask_round(Epoch epoch, Validators validators, SteadyTime deadline) {
    Doppelganger::Round round{epoch, true, {}, {}};
    bool served = true;
    for (const Epoch of : {epoch - 1, epoch}) {
        const NodeLiveness::Coverage coverage = co_await node_liveness_.ask(of, validators, round.live[of], deadline);
        round.enough_answers = round.enough_answers && coverage.counts;
        served = served && coverage.served;
    }
    by_blocks_ = !served;
    co_return round;
}

// True if this epoch needs no further query. The records are read last, so that they cover everything seen before.
Task<bool> DoppelgangerWatch::check_liveness(Epoch epoch) {
    const SteadyTime deadline = clock_.steady() + 2 * options_.call_timeout;
    Validators validators = watched_before(epoch + 1);
    std::set<PublicKey> asked;
    for (const auto& [key, index] : validators) asked.insert(key);
    const Doppelganger::Round round = co_await ask_round(epoch, std::move(validators), deadline);
    // The other instance may have signed.
    co_await review(clock_.steady() + options_.call_timeout);
    const Result<SignatureRecords> records = co_await read_records();
    if (!records) {
        log_warn("Doppelganger detection: cannot evaluate epoch {} without the protectors' records", to_string(epoch));
        co_return false;
    }
    Doppelganger::Round unexplained = round;
    for (auto& entry : unexplained.live) {
        std::erase_if(entry.second, [&](const PublicKey& key) {
            return rule_.unless_superseded(key, records.value().latest_own(key)) >= entry.first;
        });
    }
    co_await explain_late_inclusions(unexplained);
    co_await apply_round(std::move(unexplained), std::move(asked), "no other client has signed for two epochs");
    // Liveness in the epoch in which the watch began is no evidence.
    if (round.enough_answers || watched_before(epoch).empty()) co_return true;
    if (!by_blocks_.value_or(false)) {
        log_warn("Doppelganger detection: epoch {} does not count yet: too few beacon nodes have a block of its last quarter",
                 to_string(epoch));
        co_return false;
    }
    const bool followed = chain_liveness_.watches(epoch);
    log_warn("Doppelganger detection: fewer than {} beacon nodes report liveness for epoch {}{}", nodes_.threshold(),
             to_string(epoch), followed ? "; using its blocks instead, once they include the last attestations" : "");
    co_return followed;
}

// Falls back to blocks if too few nodes report liveness. The first query, soon after startup, determines that.
Task<void> DoppelgangerWatch::follow_blocks(Epoch epoch) {
    if (!by_blocks_) {
        std::set<PublicKey> live;
        const Epoch asked = beacon::newest_liveness_epoch(nodes_, epoch);
        const NodeLiveness::Coverage coverage =
            co_await node_liveness_.ask(asked, watched_before(epoch + 1), live, clock_.steady() + options_.call_timeout);
        by_blocks_ = !coverage.served;
    }
    Validators to_watch = watched_before(epoch);
    if (!*by_blocks_ || to_watch.empty() || chain_liveness_.watches(epoch)) co_return;
    const bool followed = co_await chain_liveness_.watch(epoch, std::move(to_watch));
    if (!followed) log_debug("Doppelganger detection: too few beacon nodes agree on the duties of epoch {}", to_string(epoch));
}

// Evaluates the previous epoch, once its last attestations should have been included.
Task<void> DoppelgangerWatch::judge_blocks(Epoch epoch) {
    const Epoch last = epoch - 1;
    if (judged_ == last) co_return;
    std::optional<ChainLiveness::Seen> seen = chain_liveness_.seen(last);
    if (!seen) co_return;
    const std::optional<ChainLiveness::Seen> before = chain_liveness_.seen(last - 1);
    Doppelganger::Round round{last, before.has_value(), {}, {}};
    round.live[last] = std::move(seen->live);
    if (before) {
        round.live[last - 1] = before->live;
        std::erase_if(seen->searched, [&before](const PublicKey& key) { return !before->searched.contains(key); });
    }
    // Exclude the keys that this installation has used in these epochs.
    const SteadyTime until = clock_.steady() + options_.call_timeout;
    const Result<std::vector<PublicKey>> ours = co_await quorum_.used_since(last - 1, until);
    if (!ours) co_return;
    for (auto& [of, live] : round.live) {
        for (const PublicKey& key : ours.value()) live.erase(key);
    }
    judged_ = last;
    chain_liveness_.forget_before(last);
    co_await apply_round(std::move(round), std::move(seen->searched),
                         "the blocks of two epochs contain no attestation from another client");
}

// Liveness alone halts no key: it also counts aggregates, which are not recorded, and one node may be wrong.
Task<void> DoppelgangerWatch::apply_round(Doppelganger::Round round, std::set<PublicKey> searched, std::string why) {
    follow_clock();
    if (round.epoch > current_epoch()) co_return;
    note_outage(current_slot());
    for (const auto& [key, since] : rule_.watched()) {
        if (!searched.contains(key) && !is_inactive(key, round.epoch)) round.unsure.insert(key);
        if (awaits_look_back(key, round.epoch)) round.unsure.insert(key);
    }
    const Doppelganger::Change change = rule_.on_round(round);
    on_cleared(change.cleared, why);
    if (change.found.empty()) co_return;
    std::vector<PublicKey> keys;
    keys.reserve(change.found.size());
    for (const auto& [key, epoch] : change.found) keys.push_back(key);
    log_error(
        "Doppelganger detection: validators were live in epoch {} although this installation did not sign: "
        "another client uses {}. These keys will not sign here; stop the other client",
        to_string(change.found.begin()->second), list_keys(keys));
    if (on_change_) on_change_();
    co_await investigate(std::move(keys), nodes_.spec().first_slot(round.epoch - 1));
}

void DoppelgangerWatch::on_cleared(const std::vector<PublicKey>& keys, std::string_view why) {
    store_clearances();
    if (keys.empty()) return;
    for (const PublicKey& key : keys) unsure_.erase(key);
    if (rule_.doubted() == 0) doubt_.clear();
    if (rule_.watched().empty()) failing_since_.reset();
    if (rule_.watched().empty()) after_absence_ = false;
    log_info("Doppelganger detection: {} can sign now, {} still waiting: {}", count_text(keys.size(), "key", "keys"),
             rule_.watched().size(), why);
    if (on_change_) on_change_();
}

// The epoch at whose end all watched keys are cleared, unless another client signs.
Epoch DoppelgangerWatch::expected_end() const {
    const auto last = std::ranges::max_element(rule_.watched(), {}, [](const auto& entry) { return entry.second; });
    return rule_.end_of_wait(last->second);
}

bool DoppelgangerWatch::overdue() const { return slots_.slot_at(clock_.now()) > expected_first_slot(); }

Slot DoppelgangerWatch::expected_first_slot() const {
    const ethereum::ChainSpec& spec = nodes_.spec();
    // Blocks give the result a quarter of an epoch later. Allow a slot or two for the responses.
    const std::uint64_t slots = by_blocks_.value_or(false) ? std::max<std::uint64_t>(2, spec.slots_per_epoch() / 4) + 2 : 1;
    return spec.first_slot(expected_end() + 1) + slots;
}

std::string DoppelgangerWatch::waiting() const {
    const std::string keys = "doppelganger check: " + count_text(rule_.watched().size(), "validator") + " waiting, ";
    if (!overdue()) {
        return keys + "until the end of epoch " + to_string(expected_end()) + " if no other client signs" +
               (by_blocks_.value_or(false) ? ", or slightly longer because liveness is read from blocks" : "");
    }
    const std::string refusals = node_liveness_.refusals();
    const std::string late = keys + "past the expected end of epoch " + to_string(expected_end()) + ": ";
    if (!node_liveness_.followed(current_epoch() - 1))
        return late + "too few beacon nodes have a block from the end of the last epoch; they may be stuck";
    const auto unknown = [this](const auto& one) {
        return !active_().contains(one.first) && !is_inactive(one.first, current_epoch());
    };
    if (std::ranges::any_of(rule_.watched(), unknown)) return late + "the beacon nodes do not respond to the validator lookup";
    const auto unchecked = [this](const auto& one) { return awaits_look_back(one.first, current_epoch() - 1); };
    if (!absent_.empty() && std::ranges::any_of(rule_.watched(), unchecked))
        return late + "the balances or the protectors' records that the look-back needs cannot be read";
    return late + (refusals.empty() ? "the beacon nodes or protectors could not be queried" : refusals);
}

HealthCheck DoppelgangerWatch::check() const {
    std::vector<PublicKey> keys;
    for (const auto& [key, epoch] : rule_.found()) keys.push_back(key);
    HealthCheck check{Check::kDoppelganger, keys.empty(), "no key is suspended"};
    if (!options_.enabled) check.detail = "detection is off";
    if (!rule_.watched().empty()) {
        check.ok = check.ok && !overdue();
        check.detail = waiting();
        if (cannot_check()) check.detail += "; the recent blocks or the protectors' records cannot be read";
    }
    if (!doubt_.empty() && rule_.doubted() > 0) {
        check.ok = false;
        check.detail = doubt_ + "; " + check.detail;
    }
    if (!keys.empty()) {
        check.detail = "another client signs with " + list_keys(keys) +
                       ", or did until recently: make sure that it is stopped; " + check.detail;
    }
    if (!accused_.empty()) {
        check.detail = check.ok && rule_.watched().empty() ? accusation_ : accusation_ + "; " + check.detail;
        check.ok = false;
    }
    // Without evidence of another signer, a wait that lacks blocks only repeats that the beacon nodes have none.
    const bool has_evidence = !keys.empty() || !accused_.empty() || (!doubt_.empty() && rule_.doubted() > 0);
    if (!check.ok && !has_evidence) check.cause = Check::kChainHead;
    // Only the operator knows whether the keys have moved, and has little time to say so.
    if (check.ok && after_absence_ && !rule_.watched().empty()) {
        check.ok = false;
        check.problem = health::ProblemCode::kLongAbsence;
        check.detail =
            "keys have not signed here for more than " + std::to_string(quick_check_epochs()) + " epochs; " + check.detail;
    }
    if (const std::string halt = halts_.explain(HaltWatch::Reason::kSecondSigner); !halt.empty()) {
        check.ok = false;
        check.cause = Check::kHalts;
        check.problem.reset();
        check.detail = rule_.watched().empty() ? halt : halt + "; " + check.detail;
    }
    if (check.ok && !rule_.watched().empty() && !cannot_check()) check.planned_until = slots_.start_of(expected_first_slot());
    return check;
}

}  // namespace holdfast::validator

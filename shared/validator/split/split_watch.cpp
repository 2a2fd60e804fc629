#include "shared/validator/split/split_watch.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

// Several heartbeats, and far less than the two blocks that a hold needs.
constexpr Duration kCurrentHeartbeatAge = std::chrono::seconds{3};
// After the protectors have returned, the other instance's next heartbeat may first have to open a connection.
constexpr Duration kHeartbeatReturnTime = std::chrono::seconds{2};
constexpr Duration kHoldFlushMax = std::chrono::seconds{2};
// While an attestation waits for heartbeats or our head.
constexpr Duration kTestInputPoll = std::chrono::milliseconds{20};
constexpr std::uint64_t kPrivateBranchLossPercent = 90;

// A standby on a private branch has an ordinary fault, which `pair_chain` reports. Its hold costs no attestation.
bool concerns_operator(const std::optional<Hold>& hold, const std::optional<protection::Heartbeat>& other) {
    return hold && (hold->lost_percent < kPrivateBranchLossPercent || !other || !other->on_duty);
}

}  // namespace

SplitWatch::SplitWatch(Clock& clock, beacon::BeaconNodes& nodes, const ethereum::SlotClock& slots,
                       protection::QuorumClient& quorum, SplitOptions options, const StateDirectory& data_dir)
    : clock_{clock},
      nodes_{nodes},
      slots_{slots},
      quorum_{quorum},
      options_{std::move(options)},
      file_{options_.may_hold ? data_dir : StateDirectory{}, nodes.genesis().validators_root} {}

Task<void> SplitWatch::load() {
    co_await file_.load(now());
    rule_ = HoldRule{nodes_.spec().slots_per_epoch(), file_.content().state};
    other_side_ = file_.content().other;
    if (rule_.state().hold && rule_.state().common_slot) log_warn("Chain split: holding as before the restart");
}

void SplitWatch::follow(TaskGroup& background) {
    const Duration period = std::max<Duration>(nodes_.spec().slot_duration() / 8, std::chrono::milliseconds{250});
    background.spawn("verified head", head_.run(period));
    background.spawn("chain split watch", watch(period));
    if (options_.may_hold) background.spawn("chain split test", run_tests());
}

Task<void> SplitWatch::finish() {
    if (rule_.state().hold) co_await file_.flush(clock_.steady() + kHoldFlushMax);
}

void SplitWatch::read_heartbeats() {
    if (clock_.steady() > other_expires_) other_.reset();
    std::vector<protection::Heard> current;
    protection::HeartbeatChannel::Lists lists = quorum_.heartbeats().heard_with_beats();
    if (!lists.empty()) on_quorum_heard();
    for (std::vector<protection::Heard>& at_protector : lists) {
        for (protection::Heard& heard : at_protector) {
            const bool is_other = heard.beat.instance != quorum_.instance() && heard.beat.instance != options_.ignored_instance;
            if (is_other && heard.age <= kCurrentHeartbeatAge) current.push_back(std::move(heard));
        }
    }
    if (current.empty()) return;
    std::ranges::stable_sort(current, {}, &protection::Heard::age);
    protection::Heartbeat beat = current.front().beat;
    for (const protection::Heard& heard : current) {
        if (heard.beat.instance != beat.instance) continue;
        if (!beat.head) beat.head = heard.beat.head;
        if (beat.split.nodes.empty()) beat.split = heard.beat.split;
    }
    if (beat.head) {
        beat.head->own = false;
        rule_.on_other_head(beat.head->root);
    }
    if (beat.instance != other_side_.instance || !beat.split.nodes.empty()) other_side_ = {beat.instance, beat.split.nodes};
    other_expires_ = clock_.steady() + kCurrentHeartbeatAge - current.front().age;
    silence_is_known_ = false;
    other_ = std::move(beat);
    if (const HoldState state = other_state(); state.hold && state.hold->is_critical(chain_slot())) {
        last_other_hold_ = state;
    } else if (other_->head) {
        // An instance without a head may not have loaded its hold yet.
        last_other_hold_ = {};
    }
    if (rule_.yield_to(other_state(), chain_slot()))
        log_warn("Chain split: holding again, because the branch of {} was accepted instead", other_side_.instance);
}

// Without a quorum, the other instance only seems silent.
void SplitWatch::on_quorum_heard() {
    const SteadyTime time = clock_.steady();
    if (!quorum_heard_at_ || time - *quorum_heard_at_ > kCurrentHeartbeatAge) quorum_heard_since_ = time;
    quorum_heard_at_ = time;
    if (!other_ && (time - quorum_heard_since_ >= kHeartbeatReturnTime || !rule_.state().common_slot)) silence_is_known_ = true;
}

Slot SplitWatch::chain_slot() const { return std::max(now(), head().value_or(protection::ChainHead{}).slot); }

HoldState SplitWatch::other_state() const { return other_ ? parse_hold_note(other_->split.hold) : HoldState{}; }

SplitWatch::Heads SplitWatch::heads() const { return {head_.head(), other_ ? other_->head : std::nullopt}; }

// Apart from the tests, which a slow beacon node can delay.
Task<void> SplitWatch::watch(Duration period) {
    for (;;) {
        read_heartbeats();
        follow_first_use();
        store();
        const bool retry = result_.kind == StakeResult::Kind::kUnreadable && tested_in_ != now();
        if (heads() != tested_ || retry || first_use_) test_wanted_.raise();
        co_await sleep_until(clock_, next_aligned_tick(clock_.steady(), period));
    }
}

void SplitWatch::store() {
    const SplitSide other = rule_.state().hold ? other_side_ : SplitSide{};
    if (rule_.needs_storing(file_.content().state) || other != file_.content().other) file_.save(rule_.state(), other);
}

Task<void> SplitWatch::run_tests() {
    for (;;) {
        co_await test_wanted_.wait_until(clock_, clock_.steady() + std::chrono::hours{1});
        const Heads current = heads();
        const std::optional<ethereum::AttestationData> first_use = first_use_;
        if (current == tested_ && tested_in_ == now() && (!first_use || first_use_tested_)) continue;
        first_use_tested_ = true;
        const bool compares = current.ours && (current.theirs || first_use);
        if (compares) in_doubt_ = true;
        std::vector<protection::ChainHead> spare_heads = head_.spare_heads();
        const StakeResult result = co_await test(current, first_use.has_value());
        const bool is_partial = co_await leaves_branch_untested(result, std::move(spare_heads));
        const bool was_held = rule_.state().hold.has_value();
        if (!is_partial) rule_.on_test(result, current.other_reports(), chain_slot());
        if (!was_held && rule_.state().hold) log_warn("Chain split: holding, because {}", describe_own_hold());
        if (was_held && !rule_.state().hold) log_info("Chain split: the hold has ended");
        if (result.kind == StakeResult::Kind::kUnreadable && result_.kind != result.kind && current.ours)
            log_warn("Cannot test for a chain split: {}", reader_.problem());
        store();
        tested_ = current;
        tested_in_ = now();
        result_ = result;
        if (first_use && current.ours) co_await decide_first_use(*first_use, *current.ours, result);
        if (compares && result.has_passed()) in_doubt_ = false;
        test_done_.notify_all();
    }
}

// An error if a request fails. If our nodes lack that part of the chain, a head before the common slot counts as on it: the
// other node is syncing again.
Task<Result<bool>> SplitWatch::is_on_our_chain(protection::ChainHead theirs) {
    const Result<bool> found = co_await reader_.contains(theirs.slot, theirs.root);
    if (!found && found.error().code == ErrorCode::kNotFound) co_return theirs.slot < rule_.state().common_slot;
    co_return found;
}

// After a reorg, the common slot may lie beyond the split, where the test would see no loss. A block that our nodes lack counts
// as lost. An error if a request fails.
Task<Result<void>> SplitWatch::check_common_block(Slot our_head) {
    for (;;) {
        const std::optional<Slot> shared = rule_.state().shared_slot();
        if (!shared || our_head < *shared || accepted() || !in_force(SafetyRule::kCommonBlockIsChecked)) co_return success();
        // Of a common slot that was adopted from the other instance, only the number is known.
        Result<std::optional<Root>> root = rule_.state().common_root;
        if (!root.value()) root = co_await reader_.root_at(*shared);
        if (!root) co_return root.error();
        Result<bool> found = false;
        if (const std::optional<Root> block = root.value()) found = co_await reader_.contains(*shared, *block);
        if (!found && found.error().code != ErrorCode::kNotFound) co_return found.error();
        if (found ? found.value() : !in_force(SafetyRule::kLackingCommonBlockIsMissing)) co_return success();
        rule_.on_common_block_lost();
    }
}

Task<StakeResult> SplitWatch::test(Heads heads, bool for_first_use) {
    const StakeResult passed{StakeResult::Kind::kNoBlocks};
    if (!heads.ours) co_return StakeResult{};
    rule_.on_other_state(other_state());
    reader_.follow(*heads.ours, head_.sources());
    // A reorg can bring a source from before the common slot that the other instance has never seen.
    const bool is_fresh_test = for_first_use || !tested_.ours;
    bool on_chain = false;
    if (heads.theirs && heads.other_reports()) {
        const protection::ChainHead theirs = *heads.theirs;
        // The usual case: our nodes were the first to import a block.
        if (!is_fresh_test && theirs.slot == rule_.state().shared_slot() && heads.ours->slot == theirs.slot + 1)
            co_return passed;
        const Result<bool> found = co_await is_on_our_chain(theirs);
        if (!found) co_return StakeResult{};
        on_chain = found.value();
        if (on_chain) rule_.on_common_head(theirs.slot, theirs.root);
        if (theirs == *heads.ours) co_return passed;
    }
    const bool is_common_block = on_chain && heads.theirs && heads.theirs->slot == rule_.state().common_slot;
    // A reorg must not make the test pass that ends a hold.
    if (!is_common_block && (rule_.state().hold || heads.other_reports() || for_first_use || (heads.theirs && is_fresh_test))) {
        const Result<void> checked = co_await check_common_block(heads.ours->slot);
        if (!checked) co_return StakeResult{};
    }
    if (!rule_.needs_test(heads.other_reports() || for_first_use)) co_return passed;
    const bool was_unreadable = result_.kind == StakeResult::Kind::kUnreadable && tested_.ours == heads.ours;
    if (was_unreadable && tested_in_ == now() && !for_first_use) co_return StakeResult{};
    // The first blocks must not end a hold: the other node may have restarted from a head long before the split.
    const StakeTest stake{rule_.state().shared_slot(), on_chain && !rule_.state().hold,
                          nodes_.types()->preset().sync_committee_size};
    co_return co_await reader_.run(stake, rule_.state().common_slot.value_or(Slot{}));
}

// With a low threshold, our head alternates between the branches of our own nodes. A test that passes on one of them must not
// end a critical hold.
Task<bool> SplitWatch::leaves_branch_untested(StakeResult result, std::vector<protection::ChainHead> spare_heads) {
    const std::optional<Hold> hold = rule_.state().hold;
    if (!result.has_passed() || !hold || hold->lost_percent == 0 || !hold->is_critical(chain_slot())) co_return false;
    std::size_t elsewhere = 0;
    for (const protection::ChainHead& one : spare_heads) {
        const Result<bool> found = co_await reader_.contains(one.slot, one.root);
        if (found ? !found.value() : found.error().code != ErrorCode::kNotFound) ++elsewhere;
    }
    co_return elsewhere >= nodes_.threshold();
}

// A result counts only for a source of the tested chain. A chain that has an attestation's target has its source too.
Task<void> SplitWatch::decide_first_use(ethereum::AttestationData data, protection::ChainHead tested, StakeResult result) {
    const bool verified = rule_.other_has_verified(tested.root);
    if (!verified && !rule_.test_permits(result, data.source.epoch)) co_return;
    if (data.beacon_block_root != tested.root || head() != tested) {
        const Slot checkpoint = nodes_.spec().first_slot(data.target.epoch);
        Result<bool> has_target = true;
        if (data.beacon_block_root != tested.root) has_target = co_await reader_.contains(checkpoint, data.target.root);
        if (!has_target) co_return;
        // Our nodes may have changed branches while they were read.
        const Result<bool> unchanged = co_await reader_.confirm_head();
        if (!unchanged || !unchanged.value()) co_return;
        if (!has_target.value()) {
            // They have left the attestation's branch, unless the tested head was merely too old.
            if (tested.slot >= checkpoint && first_use_ == data) drop_first_use();
            co_return;
        }
    }
    rule_.permit(data.source.epoch);
}

void SplitWatch::follow_first_use() {
    // A standby signs nothing, and tests again when it takes over.
    if (!first_use_ || !must_wait(*first_use_) || (other_ && other_->on_duty)) return drop_first_use();
    first_use_tested_ = false;
    const bool was_held = rule_.state().hold.has_value();
    rule_.on_postponed(chain_slot());
    if (!was_held && rule_.state().hold) log_warn("Chain split: holding, because {}", describe_own_hold());
}

void SplitWatch::drop_first_use() {
    first_use_.reset();
    rule_.end_postponement();
}

// Whether this is a source's first use, and neither the other instance nor a test has shown that it is safe.
bool SplitWatch::is_unverified(const ethereum::AttestationData& data) {
    if (rule_.refuses(data.source.epoch) || rule_.is_permitted(data.source.epoch)) return false;
    if (!rule_.other_has_verified(data.beacon_block_root)) return true;
    rule_.permit(data.source.epoch);
    return false;
}

bool SplitWatch::needs_heartbeats(const ethereum::AttestationData& data) {
    return !other_ && !silence_is_known_ && is_unverified(data) && in_force(SafetyRule::kSilenceNeedsQuorum);
}

// Without the other instance's head, there is nothing to test. Its silence does not replace a test that has yet to pass.
bool SplitWatch::must_wait(const ethereum::AttestationData& data) {
    if (!is_unverified(data)) return false;
    return heads().theirs || ((in_doubt_ || first_use_) && in_force(SafetyRule::kDoubtOutlastsSilence));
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
    const SteadyTime heard_by = std::min(deadline, clock_.steady() + kHeartbeatReturnTime);
    while (needs_heartbeats(data) && clock_.steady() < heard_by) {
        co_await sleep_for(clock_, kTestInputPoll);
        read_heartbeats();
    }
    if (must_wait(data) && in_force(SafetyRule::kFirstUseNeedsTest)) {
        co_await wait_for_test(data, deadline);
        if (must_wait(data) && !first_use_)
            co_return duties::HeldSource{"the attestation's target is not on the beacon nodes' chain", is_recent};
        if (must_wait(data)) co_return duties::HeldSource{describe_wait(), is_recent};
    }
    if (needs_heartbeats(data))
        co_return duties::HeldSource{.why = "too few protectors have responded to heartbeats", .lacks_quorum = true};
    if (const std::optional<Hold> hold = rule_.state().hold; hold && rule_.refuses(data.source.epoch))
        co_return duties::HeldSource{describe_own_hold(), is_recent && !hold->is_critical(chain_slot())};
    const bool abandoned = co_await is_abandoned(data, deadline);
    if (!abandoned) co_return std::nullopt;
    co_return duties::HeldSource{"the attestation dates from a hold, and its target is not on the beacon nodes' chain",
                                 is_recent};
}

Task<Result<std::string>> SplitWatch::accept_branch(std::string by) {
    read_heartbeats();
    if (!accepted() && other_accepted() && heads().theirs) {
        co_return failure(ErrorCode::kRefused, "the branch of " + other_side_.instance +
                                                   " was already accepted. If that was a mistake, stop its beacon nodes until "
                                                   "they are repaired, and run this again");
    }
    // The operator has probably just stopped this instance's node as the wrong one.
    if ((rule_.state().hold || first_use_ || other_accepted()) && !head()) {
        co_return failure(ErrorCode::kRefused,
                          quorum_.instance() +
                              " follows no branch, because too few of its beacon nodes report a verified head. Run this on the "
                              "machine whose beacon node is running and on the valid branch");
    }
    if (!options_.may_hold || (!rule_.suspend(other_state(), chain_slot()) && !accepted())) {
        const bool other_holds = other_state().hold.has_value();
        co_return failure(
            ErrorCode::kRefused,
            quorum_.instance() + " has no hold" +
                (other_holds ? "; " + other_side_.instance +
                                   " has one. If this machine's beacon node is the correct one, accept nothing, and stop the "
                                   "other machine's node. Only if that node is correct, run this there"
                             : ""));
    }
    log_warn("Chain split: {} has accepted this instance's branch", by);
    last_other_hold_ = {};
    quorum_.heartbeats().beat_now();
    store();
    const std::string problem = co_await file_.flush(clock_.steady() + kHoldFlushMax);
    co_return quorum_.instance() + " may attest on the branch of " + own_side().nodes +
        "; it begins no hold until both instances share a newer block. If this branch may be invalid, stop its beacon node at "
        "once" +
        (problem.empty() ? "" : ". The acceptance was not saved, so a restart may undo it: " + problem);
}

SplitSide SplitWatch::own_side() const { return {quorum_.instance(), describe_split_nodes(nodes_.states())}; }

std::string SplitWatch::describe_own_hold() const {
    const HoldState& state = rule_.state();
    const std::string text = describe_hold(state, own_side(), other_side_, nodes_.spec().slots_per_epoch());
    const bool awaits_test = state.common_slot && state.hold && state.hold->lost_percent == 0;
    return awaits_test ? text + ": " + describe_wait() : text;
}

std::string SplitWatch::describe_wait() const {
    if (!head()) return "too few beacon nodes report a verified head for the test for a chain split";
    if (result_.kind == StakeResult::Kind::kUnreadable) return "the test for a chain split cannot be run: " + reader_.problem();
    if (result_.kind == StakeResult::Kind::kLost)
        return "the chain has lost stake, and the other instance is on another branch";
    return "the test for a chain split has not finished";
}

protection::SplitNote SplitWatch::note() const {
    const HoldState& state = rule_.state();
    if (accepted() || concerns_operator(state.hold, other_)) return {render_hold_note(state), own_side().nodes};
    return {"", other_state().hold ? own_side().nodes : ""};
}

std::optional<HealthCheck> SplitWatch::check() const {
    const HoldState& state = rule_.state();
    if (state.hold) {
        const bool critical = state.hold->is_critical(chain_slot()) && concerns_operator(state.hold, other_);
        return HealthCheck{Check::kChainSplit, !critical, describe_own_hold()};
    }
    if (!state.suspended) return std::nullopt;
    return HealthCheck{Check::kChainSplit, true, "the operator has accepted this instance's branch"};
}

bool SplitWatch::has_young_hold() const {
    const auto is_young = [this](const HoldState& state) { return state.hold && !state.hold->is_critical(chain_slot()); };
    return is_young(rule_.state()) || is_young(other_state());
}

std::string SplitWatch::other_hold() const {
    const bool is_current = other_state().hold.has_value();
    const HoldState state = is_current ? other_state() : last_other_hold_;
    if (!state.hold || !state.hold->is_critical(chain_slot())) return {};
    return describe_hold(state, other_side_, own_side(), nodes_.spec().slots_per_epoch()) +
           (is_current ? "" : "; this is the last report of " + other_side_.instance);
}

}  // namespace holdfast::validator

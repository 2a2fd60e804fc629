#include "shared/validator/split/split_watch.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"

namespace holdfast::validator {

namespace {

// Several heartbeats, and far less than the two blocks that a hold needs.
constexpr Duration kCurrentHeartbeatAge = std::chrono::seconds{3};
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
                       protection::QuorumClient& quorum, SplitOptions options, const std::string& data_dir)
    : clock_{clock},
      nodes_{nodes},
      slots_{slots},
      quorum_{quorum},
      options_{std::move(options)},
      file_{clock, options_.may_hold ? data_dir : "", nodes.genesis().validators_root} {}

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
    background.spawn("chain split file", file_.run());
    if (options_.may_hold) background.spawn("chain split test", run_tests());
}

Task<void> SplitWatch::finish() {
    if (rule_.state().hold) co_await file_.flush(clock_.steady() + kHoldFlushMax);
}

void SplitWatch::read_heartbeats() {
    if (clock_.steady() > other_expires_) other_.reset();
    std::vector<protection::Heard> current;
    for (std::vector<protection::Heard>& at_protector : quorum_.heartbeats().heard_with_beats()) {
        heard_protectors_ = true;
        for (protection::Heard& heard : at_protector) {
            const bool is_other = heard.beat.instance != quorum_.instance() && heard.beat.instance != options_.ignored_instance;
            if (is_other && heard.age <= kCurrentHeartbeatAge) current.push_back(std::move(heard));
        }
    }
    if (current.empty()) return;
    std::ranges::stable_sort(current, {}, &protection::Heard::age);
    protection::Heartbeat beat = current.front().beat;
    // Protectors of earlier releases relay no note, and the first release no head.
    for (const protection::Heard& heard : current) {
        if (heard.beat.instance != beat.instance) continue;
        if (!beat.head) beat.head = heard.beat.head;
        if (beat.split.nodes.empty()) beat.split = heard.beat.split;
    }
    if (beat.head) beat.head->own = false;
    if (beat.instance != other_side_.instance || !beat.split.nodes.empty()) other_side_ = {beat.instance, beat.split.nodes};
    other_expires_ = clock_.steady() + kCurrentHeartbeatAge - current.front().age;
    other_ = std::move(beat);
    if (rule_.yield_to(other_state(), chain_slot()))
        log_warn("Chain split: holding again, because the branch of {} was accepted instead", other_side_.instance);
}

Slot SplitWatch::chain_slot() const { return std::max(now(), head().value_or(protection::ChainHead{}).slot); }

HoldState SplitWatch::other_state() const { return other_ ? parse_hold_note(other_->split.hold) : HoldState{}; }

SplitWatch::Heads SplitWatch::heads() const { return {head_.head(), other_ ? other_->head : std::nullopt}; }

// Apart from the tests, which a slow beacon node can delay.
Task<void> SplitWatch::watch(Duration period) {
    for (;;) {
        read_heartbeats();
        store();
        const bool retry = result_.kind == StakeResult::Kind::kUnreadable && tested_in_ != now();
        if (heads() != tested_ || retry) test_wanted_.raise();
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
        if (std::exchange(fresh_test_wanted_, false)) tested_ = {};
        const Heads current = heads();
        if (current == tested_ && tested_in_ == now()) continue;
        testing_ = true;
        const StakeResult result = co_await test(current);
        testing_ = false;
        const bool was_held = rule_.state().hold.has_value();
        rule_.on_test(result, current.other_reports(), chain_slot());
        if (!was_held && rule_.state().hold) log_warn("Chain split: holding, because {}", describe_own_hold());
        if (was_held && !rule_.state().hold) log_info("Chain split: the hold has ended");
        store();
        tested_ = current;
        tested_in_ = now();
        result_ = result;
        first_test_done_ = first_test_done_ || current.other_reports();
        test_done_.notify_all();
    }
}

Task<Result<bool>> SplitWatch::is_on_our_chain(protection::ChainHead theirs, Slot our_head) {
    const std::optional<Slot> common = rule_.state().common_slot;
    const Result<std::optional<Root>> root = co_await reader_.root_at(theirs.slot);
    if (!root) co_return root.error();
    // A node that syncs again may report a block that is older than any that ours has.
    if (!root.value()) co_return theirs.slot < common;
    if (root.value() != theirs.root) co_return false;
    // A branch that left ours within the last epoch cannot conflict with a finalized checkpoint yet.
    const bool may_be_orphan = theirs.slot > common && our_head > common.value_or(Slot{}) + nodes_.spec().slots_per_epoch();
    if (!may_be_orphan && !rule_.state().common_missing) co_return true;
    co_return co_await reader_.is_built_on(theirs);
}

// After a reorg, the common slot may lie beyond the split, where the test would see no loss.
Task<Result<void>> SplitWatch::check_common_block(Slot their_head, Slot our_head) {
    // A head that is older than our nodes' blocks may be on our chain.
    const Result<bool> comparable = co_await reader_.reaches_back_to(std::min(their_head, our_head));
    if (!comparable) co_return comparable.error();
    if (!comparable.value()) co_return success();
    for (;;) {
        const std::optional<Slot> shared = rule_.state().shared_slot();
        if (!shared || our_head < *shared || accepted()) co_return success();
        const Result<std::optional<Root>> root = co_await reader_.root_at(*shared);
        if (!root) co_return root.error();
        if (!rule_.on_block_in_common_slot(root.value())) co_return success();
    }
}

Task<StakeResult> SplitWatch::test(Heads heads) {
    const StakeResult passed{StakeResult::Kind::kNoBlocks};
    if (!heads.ours) co_return StakeResult{};
    rule_.on_other_state(other_state());
    reader_.follow(*heads.ours, head_.sources());
    const bool is_fresh_test = !tested_.ours;
    bool on_chain = false;
    if (heads.theirs && heads.other_reports()) {
        const protection::ChainHead theirs = *heads.theirs;
        // The usual case: our nodes were the first to import a block.
        if (!is_fresh_test && theirs.slot == rule_.state().shared_slot() && heads.ours->slot == theirs.slot + 1)
            co_return passed;
        const Result<bool> found = co_await is_on_our_chain(theirs, heads.ours->slot);
        if (!found) co_return StakeResult{};
        on_chain = found.value();
        if (on_chain) rule_.on_common_head(theirs.slot, theirs.root);
        if (theirs == *heads.ours) co_return passed;
    }
    if (heads.theirs && !on_chain && (heads.other_reports() || is_fresh_test)) {
        const Result<void> checked = co_await check_common_block(heads.theirs->slot, heads.ours->slot);
        if (!checked) co_return StakeResult{};
    }
    if (!rule_.needs_test(heads.other_reports())) co_return passed;
    const bool was_unreadable = result_.kind == StakeResult::Kind::kUnreadable && tested_.ours;
    if (was_unreadable && tested_.ours == heads.ours && tested_in_ == now()) co_return StakeResult{};
    // A node that syncs again has yet to show which branch it follows.
    if (rule_.state().common_missing && heads.ours->slot < rule_.state().common_slot) co_return StakeResult{};
    // The first blocks must not end a hold: the other node may have restarted from a head long before the split.
    const StakeTest stake{rule_.state().shared_slot(), on_chain && !rule_.state().hold,
                          nodes_.types()->preset().sync_committee_size};
    const StakeResult result = co_await reader_.run(stake);
    if (result.kind == StakeResult::Kind::kUnreadable && !was_unreadable)
        log_warn("Cannot test for a chain split: {}", reader_.problem());
    co_return result;
}

// Whether a test that has yet to run could change the answer of review().
bool SplitWatch::test_is_due() const {
    if (!heard_protectors_) return !first_test_done_;
    const Heads current = heads();
    if (!current.theirs && !rule_.state().hold) return false;
    if (fresh_test_wanted_) return true;
    // A spare that is stuck or syncing must not delay every attestation, and neither must blocks that our nodes lack.
    const bool lasting = result_.kind == StakeResult::Kind::kKept || result_.kind == StakeResult::Kind::kUnreadable;
    if (lasting && tested_.other_reports()) return false;
    return !current.ours || current != tested_;
}

// No hold can begin while the other instance's head is newer, although our nodes may have just moved to an invalid branch.
bool SplitWatch::awaits_comparison() const {
    const Heads current = heads();
    if (!current.ours || !current.theirs || current.other_reports() || current.theirs->slot > now()) return false;
    return !accepted() && rule_.lost_common_block(current.ours->slot);
}

// False while the process's first test is outstanding. Later tests get a short wait, after which the last result applies.
Task<bool> SplitWatch::wait_for_test(Epoch source, SteadyTime deadline) {
    const SteadyTime start = clock_.steady();
    const SteadyTime first_review = first_review_.value_or(start);
    first_review_ = first_review;
    deadline = std::min(deadline, start + (first_test_done_ ? 1 : 4) * nodes_.fair_wait());
    read_heartbeats();
    while ((rule_.is_new(source) || source > highest_permitted_) && test_is_due()) {
        if (clock_.steady() >= deadline) {
            // Heads that stay unknown are like unreadable blocks.
            if (!testing_ && clock_.steady() > first_review + nodes_.spec().slot_duration()) first_test_done_ = true;
            co_return first_test_done_;
        }
        if (!head_.head()) head_.update_now();
        test_wanted_.raise();
        co_await test_done_.wait_until(clock_, std::min(deadline, clock_.steady() + kTestInputPoll));
        read_heartbeats();
    }
    // A test that is still running may have raised the common slot past this source, but not past the next one.
    if (rule_.is_new(source)) first_test_done_ = true;
    co_return true;
}

Task<std::optional<duties::HeldSource>> SplitWatch::review(ethereum::AttestationData data, SteadyTime deadline) {
    if (!options_.may_hold) co_return std::nullopt;
    // A delayed attestation still earns most of its reward.
    const bool is_recent = now() < data.slot + Hold::kCriticalSlots;
    // A reorg can bring a source from before the common slot that the other instance has never seen.
    const bool is_first_use = data.source.epoch > highest_permitted_;
    if (is_first_use) fresh_test_wanted_ = true;
    bool tested = true;
    if (is_first_use || rule_.is_new(data.source.epoch)) tested = co_await wait_for_test(data.source.epoch, deadline);
    if (const std::optional<Hold> hold = rule_.state().hold; hold && rule_.refuses(data.source.epoch))
        co_return duties::HeldSource{describe_own_hold(), is_recent && !hold->is_critical(chain_slot())};
    if (!tested) co_return duties::HeldSource{"the first test for a chain split has not finished", is_recent};
    if (is_first_use && awaits_comparison())
        co_return duties::HeldSource{"the beacon nodes have left the chain that both instances followed", is_recent};
    if (is_first_use) highest_permitted_ = std::max(data.source.epoch, highest_permitted_.value_or(Epoch{}));

    const std::optional<protection::ChainHead> ours = head_.head();
    const bool is_current = ours && ours->root == data.beacon_block_root;
    if (is_current || !rule_.may_be_abandoned(data.slot, data.source.epoch)) co_return std::nullopt;
    bool canonical = false;
    if (ours) canonical = co_await is_canonical(nodes_.node(head_.sources().front()), data.beacon_block_root, deadline);
    if (canonical) co_return std::nullopt;
    co_return duties::HeldSource{"the attestation dates from a hold, and its block is not on the beacon nodes' chain",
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
    if ((rule_.state().hold || other_accepted()) && !head()) {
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
                (other_holds ? "; " + other_side_.instance + " has one, so run this there if its branch is valid" : ""));
    }
    log_warn("Chain split: {} has accepted this instance's branch", by);
    quorum_.heartbeats().beat_now();
    store();
    const std::string problem = co_await file_.flush(clock_.steady() + kHoldFlushMax);
    co_return quorum_.instance() + " may attest on the branch of " + own_side().nodes +
        "; it begins no hold until both instances share a newer block" +
        (problem.empty() ? "" : "; not saved, so a restart may undo it: " + problem);
}

SplitSide SplitWatch::own_side() const { return {quorum_.instance(), describe_split_nodes(nodes_.states())}; }

std::string SplitWatch::describe_own_hold() const {
    return describe_hold(rule_.state(), own_side(), other_side_, nodes_.spec().slots_per_epoch());
}

protection::SplitNote SplitWatch::note() const {
    if (accepted() || concerns_operator(rule_.state().hold, other_)) return {render_hold_note(rule_.state()), own_side().nodes};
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

std::string SplitWatch::other_hold() const {
    const HoldState state = other_state();
    if (!state.hold || !state.hold->is_critical(chain_slot())) return {};
    return describe_hold(state, other_side_, own_side(), nodes_.spec().slots_per_epoch());
}

}  // namespace holdfast::validator

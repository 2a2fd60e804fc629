#include "healthcheck/pair/comparison.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "healthcheck/failover_rule.hpp"

namespace holdfast::healthcheck {

namespace {

using HeadList = std::vector<validator::RecentHead>;

// Fewer may be an epoch transition or a short reorg.
constexpr std::ptrdiff_t kBehindBlocks = 3;
// So many show a stuck node without any other evidence, such as how the two heads are related.
constexpr std::ptrdiff_t kFarBehindBlocks = 8;
constexpr std::uint64_t kBranchSlots = 16;
// Both instances update their heads several times per slot, but not at the same moments.
constexpr Duration kHeadSkew = std::chrono::seconds{1};
constexpr Duration kDeficitTimeMin = std::chrono::seconds{2};
constexpr int kConflictSlots = 2;
// A branch that gains no block for this long is a stuck beacon node, not a rival.
constexpr std::uint64_t kRivalBranchEpochs = 2;
// An instance that has just started needs several blocks to find out that it is impaired too.
constexpr int kImpairedSlots = 10;
// Equal nodes reach a smaller lead by chance. A larger one could keep duty at an always late node for over two minutes.
constexpr std::ptrdiff_t kLateBlocksLead = 6;

bool has_block(const HeadList& heads, const Root& root) {
    return std::ranges::find(heads, root, &validator::RecentHead::root) != heads.end();
}

// The last block that came from the network. An isolated node still imports the blocks that we propose through it.
const validator::RecentHead& network_head(const HeadList& heads) {
    const auto found = std::ranges::find(heads, false, &validator::RecentHead::own);
    return found == heads.end() ? heads.back() : *found;
}

// A node that once had a block as its head found it valid, even if the block was orphaned later.
bool has_followed(const HeadList& leader, const HeadList& follower) { return has_block(leader, network_head(follower).root); }

// Each has recorded the slot of the other's head, or has not reached it yet, and neither has had the other's head.
bool on_different_branches(const HeadList& one, const HeadList& other) {
    if (has_followed(one, other) || has_followed(other, one)) return false;
    return one.back().slot <= network_head(other).slot && other.back().slot <= network_head(one).slot;
}

std::ptrdiff_t blocks_missing(const HeadList& leader, const HeadList& follower) {
    Slot since = network_head(follower).slot;
    // A block of ours that the leader also has was propagated through the network.
    for (const validator::RecentHead& head : follower) {
        if (head.own && has_block(leader, head.root)) since = std::max(since, head.slot);
    }
    return std::ranges::count_if(leader,
                                 [&](const auto& head) { return head.slot > since && !has_block(follower, head.root); });
}

bool is_far_behind(const HeadList& one, const HeadList& other) { return blocks_missing(other, one) >= kFarBehindBlocks; }

// Counts others' proposals in the last kBranchSlots slots, as far as both lists reach back.
std::ptrdiff_t blocks_only_at(const HeadList& one, const HeadList& other) {
    const std::uint64_t newest = std::max(one.front().slot, other.front().slot).value;
    const Slot first = std::max({Slot{newest - std::min(newest, kBranchSlots - 1)}, one.back().slot, other.back().slot});
    return std::ranges::count_if(
        one, [&](const auto& head) { return head.slot >= first && !head.own && !has_block(other, head.root); });
}

// A list begins anew after 16 slots without a block, so the lists of two branches may then overlap by a single slot.
bool is_on_nearly_empty_branch(const HeadList& one, const HeadList& other) {
    if (has_followed(one, other) || has_followed(other, one)) return false;
    const auto is_recent = [&](const auto& head) { return head.slot + kBranchSlots > one.front().slot; };
    return std::ranges::count_if(other, is_recent) >= std::ssize(one) + kFarBehindBlocks;
}

// Whether, from some block on, the late blocks of `one` clearly outnumber its timely ones. Its own proposals say nothing about
// that, and neither does a block that `other` also had late, or never had.
bool imports_later(const HeadList& one, const HeadList& other, Slot after) {
    std::ptrdiff_t lead = 0;
    for (const validator::RecentHead& head : one) {
        const auto there = std::ranges::find(other, head.root, &validator::RecentHead::root);
        if (head.slot <= after || head.own || there == other.end() || (head.late && there->late)) continue;
        lead += head.late ? 1 : -1;
        if (lead >= kLateBlocksLead) return in_force(FailoverRule::kLateNodesAreWorse);
    }
    return false;
}

std::string describe_lag(const HeadList& follower, const HeadList& leader, std::string_view name) {
    if (follower.front().slot + kBranchSlots > leader.front().slot && is_on_nearly_empty_branch(follower, leader))
        return fmt::format("the beacon nodes of {} follow a branch with few recent blocks ({})", name, follower.size());
    if (on_different_branches(follower, leader)) {
        return fmt::format("the beacon nodes of {} follow a branch with fewer recent blocks ({} against {})", name,
                           blocks_only_at(follower, leader), blocks_only_at(leader, follower));
    }
    return fmt::format("the beacon nodes of {} are at slot {}, and the chain is at slot {}", name,
                       network_head(follower).slot.value, leader.front().slot.value);
}

// The deficit of `one`, which is called `name`. The first difference decides, so that at most one of the two is worse.
Deficit find_deficit(const Performance& one, const Performance& other, bool is_behind, std::string_view name) {
    if (is_behind && in_force(FailoverRule::kLaggingHeadMovesDuty))
        return {Deficit::Kind::kBlocks, describe_lag(one.progress.heads, other.progress.heads, name)};
    const std::size_t keys = one.progress.signable_keys;
    const std::size_t other_keys = other.progress.signable_keys;
    if (keys > other_keys) return {};
    if (keys < other_keys && in_force(FailoverRule::kFewerKeysMoveDuty))
        return {Deficit::Kind::kKeys, fmt::format("{} can sign for only {} of {} keys", name, keys, other_keys)};
    if (one.impaired.empty() || !other.impaired.empty() || !in_force(FailoverRule::kImpairmentMovesDuty)) return {};
    return {Deficit::Kind::kImpaired, fmt::format("{} is degraded: {}", name, one.impaired)};
}

Standing own_standing(const Performance& performance) {
    const validator::Progress& progress = performance.progress;
    Standing standing{{}, performance.losing_duties, !performance.able, progress.included, performance.some_included};
    standing.execution_fault = performance.execution_fault;
    standing.signer_refuses = performance.signer_refuses;
    standing.execution_suspected = progress.execution_suspected;
    standing.block_refused = progress.block_refused;
    standing.has_proposed = !progress.heads.empty() && progress.heads.front().own;
    return standing;
}

std::string name_head(const HeadList& heads) {
    return fmt::format("block {} of slot {}", to_short_hex(heads.front().root), heads.front().slot.value);
}

}  // namespace

bool Comparer::Timers::is_behind(const validator::Progress& follower, const validator::Progress& leader, Duration slot,
                                 SteadyTime now) {
    const std::optional<Root> before = std::exchange(lagging_head, std::nullopt);
    // After a reorg the leader's list still has the blocks of its old branch.
    if (has_block(follower.heads, leader.heads.front().root)) return false;
    if (is_on_nearly_empty_branch(follower.heads, leader.heads)) return in_force(FailoverRule::kBranchWithMoreBlocksIsBetter);
    if (on_different_branches(follower.heads, leader.heads)) {
        return blocks_only_at(leader.heads, follower.heads) >= blocks_only_at(follower.heads, leader.heads) + kBehindBlocks &&
               in_force(FailoverRule::kBranchWithMoreBlocksIsBetter);
    }
    const std::ptrdiff_t missing = blocks_missing(leader.heads, follower.heads);
    if (!has_followed(leader.heads, follower.heads)) return missing >= kFarBehindBlocks;
    if (missing == 0) return false;
    lagging_head = network_head(follower.heads).root;
    if (lagging_head != before) lagging_since = now;
    // Empty slots and lost proposals delay the third missing block, so the time that three blocks normally take also counts.
    return missing >= kBehindBlocks || now - lagging_since >= (kBehindBlocks - 1) * slot + slot / 4;
}

Deficit Comparer::Timers::if_lasting(Deficit found, bool across_branches, Duration slot, SteadyTime now) {
    if (std::exchange(kind, found.kind) != found.kind) kind_since = now;
    // A node on another branch is not about to import the missing blocks.
    if (kind == Deficit::Kind::kBlocks && across_branches) return found;
    // Three missing blocks are already two slots of evidence.
    Duration needed = kind == Deficit::Kind::kBlocks ? std::max(slot / 4, kHeadSkew) : std::max(slot, kDeficitTimeMin);
    if (kind == Deficit::Kind::kImpaired) needed = kImpairedSlots * slot;
    const bool too_short = found.exists() && now - kind_since < needed && in_force(FailoverRule::kAdvantageMustLast);
    return too_short ? Deficit{} : std::move(found);
}

// A conflict does not end when the other instance goes down.
void Comparer::track_conflict(const validator::Progress& ours, const std::optional<Performance>& peer, Duration slot,
                              std::uint64_t slots_per_epoch, SteadyTime now) {
    if (ours.heads.empty()) return;
    if (peer && !peer->progress.heads.empty()) {
        const HeadList& there = peer->progress.heads;
        peer_head_ = network_head(there).slot;
        if (has_followed(ours.heads, there) || has_followed(there, ours.heads)) conflict_since_.reset();
        if (!conflict_since_ && on_different_branches(ours.heads, there)) conflict_since_ = now;
        if (conflict_since_ && conflict_.empty() && now - *conflict_since_ >= kConflictSlots * slot) {
            conflict_ = fmt::format("the beacon nodes of the two instances follow different branches: {} had {} and {} {}",
                                    names_.peer, name_head(there), names_.ours, name_head(ours.heads));
        }
    }
    const auto [older, newer] = std::minmax(peer_head_, network_head(ours.heads).slot);
    if (newer - older > kRivalBranchEpochs * slots_per_epoch) conflict_since_.reset();
    if (!conflict_since_) conflict_.clear();
}

void Comparer::Timers::judge_lateness(const Performance& one, const Performance& other, bool interrupted, Standing& standing) {
    const HeadList& heads = one.progress.heads;
    // An instance without head events finds no block late.
    if (!late_after || interrupted || !other.impaired.empty())
        late_after = std::max(heads.front().slot, other.progress.heads.front().slot);
    standing.late = imports_later(heads, other.progress.heads, Slot{});
    standing.late_since_move = imports_later(heads, other.progress.heads, *late_after);
}

Comparison Comparer::compare(const Performance& ours, const std::optional<Performance>& peer, Duration slot,
                             std::uint64_t slots_per_epoch, SteadyTime now) {
    track_conflict(ours.progress, peer, slot, slots_per_epoch, now);
    Comparison result;
    result.ours = own_standing(ours);
    result.conflict = conflict_;
    result.disputed = ours.disputed || (peer && peer->disputed);
    const bool has_heads = peer && !ours.progress.heads.empty() && !peer->progress.heads.empty();
    if (!has_heads) restart_lateness();
    if (!peer) return result;
    result.peer = own_standing(*peer);
    if (has_heads) {
        result.across_branches = on_different_branches(ours.progress.heads, peer->progress.heads);
        result.ours.has_newer_head = network_head(ours.progress.heads).slot > peer_head_;
        result.peer.has_newer_head = network_head(ours.progress.heads).slot < peer_head_;
        result.ours.behind = ours_.is_behind(ours.progress, peer->progress, slot, now);
        result.peer.behind = peer_.is_behind(peer->progress, ours.progress, slot, now);
        result.ours.far_behind = result.ours.behind && is_far_behind(ours.progress.heads, peer->progress.heads);
        result.peer.far_behind = result.peer.behind && is_far_behind(peer->progress.heads, ours.progress.heads);
    }
    const bool comparable = !result.disputed && ours.able && peer->able;
    if (comparable && !result.peer.behind) result.ours.deficit = find_deficit(ours, *peer, result.ours.behind, names_.ours);
    if (comparable && !result.ours.behind) result.peer.deficit = find_deficit(*peer, ours, result.peer.behind, names_.peer);
    if (result.ours.deficit.misses_duties()) result.ours.shortfall = result.ours.deficit.why;
    if (result.peer.deficit.misses_duties()) result.peer.shortfall = result.peer.deficit.why;
    result.ours.deficit = ours_.if_lasting(result.ours.deficit, result.across_branches, slot, now);
    result.peer.deficit = peer_.if_lasting(result.peer.deficit, result.across_branches, slot, now);
    if (!has_heads) return result;
    // A node that was away imports old blocks, with late events or with none. That says nothing about its speed.
    const bool interrupted =
        !comparable || result.ours.deficit.kind == Deficit::Kind::kBlocks || result.peer.deficit.kind == Deficit::Kind::kBlocks;
    ours_.judge_lateness(ours, *peer, interrupted, result.ours);
    peer_.judge_lateness(*peer, ours, interrupted, result.peer);
    return result;
}

}  // namespace holdfast::healthcheck

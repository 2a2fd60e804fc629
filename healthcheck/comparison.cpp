#include "healthcheck/comparison.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "healthcheck/failover_rule.hpp"

namespace holdfast::healthcheck {

namespace {

using HeadList = std::vector<validator::RecentHead>;

// Fewer may be an epoch transition, or the start of a chain split whose valid branch has no block yet.
constexpr std::ptrdiff_t kBehindBlocks = 3;
// Applies when one head is older than every head that the other instance lists, so that their relation is unknown.
constexpr std::ptrdiff_t kBehindBlocksUnrelated = 8;
// Both instances update their heads several times per slot, but not at the same moments.
constexpr Duration kHeadSkew = std::chrono::seconds{1};
constexpr Duration kAdvantageHoldMin = std::chrono::seconds{2};
constexpr int kConflictSlots = 2;
// A branch that gains no block for this long is a stuck beacon node, not a rival.
constexpr std::uint64_t kRivalBranchEpochs = 2;
// An instance that has just started needs several blocks to find out that it is impaired too.
constexpr int kImpairedSlots = 10;
// Of the 16 listed heads. Fewer may have been published close to the deadline.
constexpr std::ptrdiff_t kLateBlocks = 3;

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

std::ptrdiff_t blocks_missing(const HeadList& leader, const HeadList& follower) {
    Slot since = network_head(follower).slot;
    // A block of ours that the leader also has was propagated through the network.
    for (const validator::RecentHead& head : follower) {
        if (head.own && has_block(leader, head.root)) since = std::max(since, head.slot);
    }
    return std::ranges::count_if(leader,
                                 [&](const auto& head) { return head.slot > since && !has_block(follower, head.root); });
}

std::ptrdiff_t blocks_late_only_at(const HeadList& one, const HeadList& other) {
    return std::ranges::count_if(one, [&other](const validator::RecentHead& head) {
        const auto there = std::ranges::find(other, head.root, &validator::RecentHead::root);
        return head.late && there != other.end() && !there->late;
    });
}

bool imports_later(const HeadList& peer, const HeadList& ours) {
    return blocks_late_only_at(peer, ours) >= blocks_late_only_at(ours, peer) + kLateBlocks &&
           in_force(FailoverRule::kNoFailbackToLateNodes);
}

// Each has recorded the slot of the other's head, or has not reached it yet, and neither has had the other's head.
bool on_different_branches(const HeadList& one, const HeadList& other) {
    if (has_followed(one, other) || has_followed(other, one)) return false;
    return one.back().slot <= network_head(other).slot && other.back().slot <= network_head(one).slot;
}

// `other`: "the primary" or "the secondary". The first difference decides, so that at most one of the two is better.
Advantage find_advantage(const Performance& one, const Performance& two, bool two_is_behind, const std::string& other) {
    const HeadList& heads = one.progress.heads;
    if (two_is_behind && in_force(FailoverRule::kLaggingHeadMovesDuty)) {
        return {Advantage::Kind::kHead, "the beacon nodes of " + other + " are at slot " +
                                            to_string(network_head(two.progress.heads).slot) + ", and the chain is at slot " +
                                            to_string(heads.front().slot)};
    }
    if (one.progress.signable_keys < two.progress.signable_keys) return {};
    if (one.progress.signable_keys > two.progress.signable_keys && in_force(FailoverRule::kFewerKeysMoveDuty)) {
        return {Advantage::Kind::kKeys, other + " can sign for only " + std::to_string(two.progress.signable_keys) + " of " +
                                            std::to_string(one.progress.signable_keys) + " keys"};
    }
    if (!one.impaired.empty() || two.impaired.empty() || !in_force(FailoverRule::kImpairmentMovesDuty)) return {};
    return {Advantage::Kind::kNotImpaired, other + " is degraded: " + two.impaired};
}

std::string name_head(const HeadList& heads) {
    if (heads.empty()) return "no block";
    return "block " + to_short_hex(heads.front().root) + " of slot " + to_string(heads.front().slot);
}

}  // namespace

// Empty slots and lost proposals delay the third missing block, so the time that three blocks normally take also counts.
bool Comparer::is_behind(const validator::Progress& leader, const validator::Progress& follower, Lag& lag, Duration slot,
                         SteadyTime now) {
    const std::optional<Root> before = std::exchange(lag.head, std::nullopt);
    if (leader.heads.empty() || follower.heads.empty()) return false;
    // After a reorg the leader's list still has the blocks of its old branch.
    if (has_block(follower.heads, leader.heads.front().root)) return false;
    const std::ptrdiff_t missing = blocks_missing(leader.heads, follower.heads);
    if (!has_followed(leader.heads, follower.heads)) return missing >= kBehindBlocksUnrelated;
    if (missing > 0) {
        lag.head = network_head(follower.heads).root;
        if (lag.head != before) lag.since = now;
    }
    return missing >= kBehindBlocks || (lag.head && now - lag.since >= (kBehindBlocks - 1) * slot + slot / 4);
}

void Comparer::track_conflict(const validator::Progress& ours, const std::optional<Performance>& peer,
                              std::uint64_t slots_per_epoch, SteadyTime now) {
    if (peer && !ours.heads.empty() && !peer->progress.heads.empty()) {
        const HeadList& there = peer->progress.heads;
        peer_head_ = network_head(there);
        if (has_followed(ours.heads, there) || has_followed(there, ours.heads)) conflict_since_.reset();
        if (!conflict_since_ && on_different_branches(ours.heads, there)) conflict_since_ = now;
    }
    if (peer_head_ && ours.verified == peer_head_->root) conflict_since_.reset();
    if (!peer_head_ || ours.heads.empty()) return;
    const auto [older, newer] = std::minmax(peer_head_->slot, network_head(ours.heads).slot);
    if (older + kRivalBranchEpochs * slots_per_epoch < newer && conflict_since_ &&
        in_force(FailoverRule::kRivalBranchExpires)) {
        conflict_since_.reset();
    }
}

Advantage Comparer::hold(Advantage found, Held& held, Duration slot, SteadyTime now) {
    if (found.kind != held.kind) held = {found.kind, now};
    // Three missing blocks are already two slots of evidence.
    Duration needed = found.kind == Advantage::Kind::kHead ? std::max(slot / 4, kHeadSkew) : std::max(slot, kAdvantageHoldMin);
    if (found.kind == Advantage::Kind::kNotImpaired) needed = kImpairedSlots * slot;
    const bool too_short = found.exists() && now - held.since < needed && in_force(FailoverRule::kAdvantageMustLast);
    return too_short ? Advantage{} : std::move(found);
}

Comparison Comparer::compare(const Performance& ours, const std::optional<Performance>& peer, Duration slot,
                             std::uint64_t slots_per_epoch, SteadyTime now) {
    Comparison result;
    result.we_lose = ours.losing_duties;
    result.we_are_unable = !ours.able;
    result.ours_included = ours.progress.included;
    const HeadList& here = ours.progress.heads;
    track_conflict(ours.progress, peer, slots_per_epoch, now);
    if (conflict_since_) result.unknown_head = peer_head_;
    result.diverged =
        (conflict_since_ || ours.disputed || (peer && peer->disputed)) && in_force(FailoverRule::kDivergenceMovesNoDuty);
    // A conflict that was confirmed does not end when the primary goes down.
    if (!conflict_since_) conflict_.clear();
    if (peer && conflict_since_ && conflict_.empty() && now - *conflict_since_ >= kConflictSlots * slot) {
        conflict_ = "the beacon nodes of the two instances follow different branches: the primary had " +
                    name_head(peer->progress.heads) + " and the secondary " + name_head(here) +
                    ". Determine which branch is valid, and move duty with holdfast failback or holdfast failover --force";
    }
    result.conflict = conflict_;
    if (!peer) return result;
    result.peer_loses = peer->losing_duties;
    result.peer_is_late = imports_later(peer->progress.heads, here);
    result.peer_included = peer->progress.included;
    result.we_are_behind = is_behind(peer->progress, ours.progress, our_lag_, slot, now) && !result.diverged;
    // Without a usable beacon node, a missing block is not merely late.
    if (!peer->able && peer_lag_.head) peer_lag_.since = now - kBehindBlocks * slot;
    result.peer_is_behind = is_behind(ours.progress, peer->progress, peer_lag_, slot, now) && !result.diverged;
    const bool comparable = !result.diverged && ours.able && peer->able;
    Advantage our_lead;
    Advantage peer_lead;
    if (comparable && !result.we_are_behind) our_lead = find_advantage(ours, *peer, result.peer_is_behind, "the primary");
    if (comparable && !result.peer_is_behind) peer_lead = find_advantage(*peer, ours, result.we_are_behind, "the secondary");
    result.ours_is_better = hold(std::move(our_lead), ours_, slot, now);
    result.peer_is_better = hold(std::move(peer_lead), peer_, slot, now);
    return result;
}

}  // namespace holdfast::healthcheck

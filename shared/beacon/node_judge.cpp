#include "shared/beacon/node_judge.hpp"

#include <algorithm>
#include <functional>
#include <numeric>
#include <utility>

namespace holdfast::beacon {
namespace {

constexpr int kScoreMax = 100;
constexpr int kScoreGood = 1;
constexpr int kScoreBad = -5;
// A node that was out is used again when it has caught up, but for this: blocks on an old head are lost. Not 0, or a node with
// a head of the next slot would keep the others out.
constexpr std::uint64_t kLagOfReturnMax = 1;
// A head may be of the next slot when clocks differ a little.
constexpr std::uint64_t kAheadMax = 1;

bool no_answer(const Error& error) { return error.code == ErrorCode::kTimeout || is_unavailable(error.code); }

}  // namespace

std::string_view to_string(Fitness fitness) {
    switch (fitness) {
        case Fitness::kUnknown: return "unknown";
        case Fitness::kFit: return "fit";
        case Fitness::kUnreachable: return "unreachable";
        case Fitness::kForeign: return "foreign";
        case Fitness::kBehind: return "behind";
        case Fitness::kOptimistic: return "optimistic";
        case Fitness::kFailing: return "failing";
    }
    return "unknown";
}

void NodeJudge::remove(std::size_t node) {
    Node& it = nodes_[node];
    it.removed = true;
    it.chain = Chain::kForeign;
    it.detail = "it was removed";
    judge(it);
}

std::size_t NodeJudge::count() const { return static_cast<std::size_t>(std::ranges::count(nodes_, false, &Node::removed)); }

void NodeJudge::on_chain(std::size_t node, std::string difference) {
    Node& it = nodes_[node];
    if (it.removed) return;
    it.poll_failure.reset();
    it.polled = false;
    it.failed_uses = 0;
    it.lagging_polls = 0;
    it.execution = {};
    it.chain = difference.empty() ? Chain::kOurs : Chain::kForeign;
    if (it.chain == Chain::kForeign) it.detail = "it is on another chain: " + std::move(difference);
    judge(it);
}

void NodeJudge::on_execution_report(std::size_t node, const SyncStatus& status, SteadyTime at) {
    Node& it = nodes_[node];
    if (it.chain == Chain::kOurs) it.execution.on_poll(status.is_optimistic || status.el_offline, at, slot_duration_);
}

void NodeJudge::on_sync(std::size_t node, const SyncStatus& status, Slot now, bool late) {
    Node& it = nodes_[node];
    if (it.chain != Chain::kOurs) return;
    it.poll_failure.reset();
    it.failed_uses = 0;
    if (!it.polled || it.polled_head != status.head_slot) it.head_since = now;
    it.polled_head = status.head_slot;
    it.sync = status;
    it.slow = late;
    now_ = now;
    score(it, true);
    if (!it.ever_polled) it.score = kScoreMax;
    it.polled = true;
    it.ever_polled = true;
    it.lag = lag_of(node, now);
    it.lagging_polls = it.lag.empty() ? 0 : it.lagging_polls + 1;
    judge(it);
}

void NodeJudge::on_poll_failure(std::size_t node, const Error& error) {
    if (error.code == ErrorCode::kCancelled) return;
    Node& it = nodes_[node];
    score(it, false);
    // A foreign node stays one until an answer says something else.
    if (it.chain == Chain::kForeign) return;
    if (error.code == ErrorCode::kTimeout && it.fitness == Fitness::kFit && !it.slow) {
        it.slow = true;
        judge(it);
        return;
    }
    if (no_answer(error)) it.chain = Chain::kUnknown;
    it.poll_failure = error;
    judge(it);
}

void NodeJudge::on_head(std::size_t node, Slot slot, bool optimistic) {
    Node& it = nodes_[node];
    if (it.chain != Chain::kOurs) return;
    // A verified block says nothing about a later head.
    if (optimistic != it.sync.is_optimistic && slot >= it.sync.head_slot) {
        it.sync.is_optimistic = optimistic;
        judge(it);
    }
    if (optimistic || slot <= it.sync.head_slot) return;
    it.sync.distance -= std::min(it.sync.distance, slot - it.sync.head_slot);
    it.sync.head_slot = slot;
    const auto best = best_head(node, std::nullopt);
    if (it.lagging_polls == 0 || (best && slot + lag_max(it) < *best && !withstands_minority(node))) return;
    it.lagging_polls = 0;
    judge(it);
}

void NodeJudge::on_branch(std::size_t node, Slot head, bool conflicts) {
    Node& it = nodes_[node];
    it.conflicting_head = conflicts ? std::optional{head} : std::nullopt;
    if (!lag_of(node, now_).empty()) return;
    it.lagging_polls = 0;
    judge(it);
}

void NodeJudge::on_use(std::size_t node, const Result<void>& outcome) {
    if (!outcome && outcome.error().code == ErrorCode::kCancelled) return;
    Node& it = nodes_[node];
    score(it, outcome.has_value());
    if (outcome) {
        // What made it failing is undone by a poll only, so that a node does not go in and out within a slot.
        if (it.failed_uses < limits_.failures_max) it.failed_uses = 0;
        return;
    }
    const bool needed = it.fitness == Fitness::kFit && fit_count() <= threshold_;
    if (needed && outcome.error().code == ErrorCode::kTimeout) return;
    // With a wrong system clock, every node rejects the requests of the instance on duty. The check `clock` reports that.
    const std::uint64_t its_slot = it.sync.head_slot.value + it.sync.distance;
    const bool other_time = its_slot + kAheadMax < now_.value || its_slot > now_.value + kAheadMax;
    if (needed && other_time && outcome.error().http_status == 400) return;
    ++it.failed_uses;
    it.last_failure = outcome.error().message;
    judge(it);
}

std::optional<std::uint64_t> NodeJudge::distance(std::size_t node) const {
    const Node& it = nodes_[node];
    if (!believed(it) || it.sync.is_syncing) return std::nullopt;
    return it.sync.distance;
}

bool NodeJudge::syncing(std::size_t node) const {
    const SyncStatus& sync = nodes_[node].sync;
    return sync.is_syncing && now_ > sync.head_slot + limits_.syncing_slots_max && !somebody_vouches(sync.head_slot);
}

std::size_t NodeJudge::fit_count() const {
    return static_cast<std::size_t>(std::ranges::count(nodes_, Fitness::kFit, &Node::fitness));
}

std::vector<std::size_t> NodeJudge::fit_nodes() const {
    std::vector<std::size_t> order(nodes_.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::erase_if(order, [this](std::size_t i) { return !usable(i); });
    std::ranges::stable_sort(order, {}, [this](std::size_t i) { return std::pair{nodes_[i].slow, -nodes_[i].score}; });
    return order;
}

// Whether its head counts as a measure for others.
bool NodeJudge::believed(const Node& node) const {
    return node.chain == Chain::kOurs && node.polled && !node.poll_failure && !node.sync.is_optimistic;
}

std::optional<Slot> NodeJudge::best_head(std::size_t except, std::optional<Slot> at_most) const {
    std::optional<Slot> best;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        const Node& other = nodes_[i];
        if (i == except || !believed(other)) continue;
        if (at_most && other.sync.head_slot > *at_most) continue;
        if (!best || other.sync.head_slot > *best) best = other.sync.head_slot;
    }
    return best;
}

// Whether a node that calls itself synced has about the head `head`.
bool NodeJudge::somebody_vouches(Slot head) const {
    return std::ranges::any_of(nodes_, [&](const Node& node) {
        const Slot other = node.sync.head_slot;
        const bool near = other <= head + limits_.behind_slots_max && head <= other + limits_.behind_slots_max;
        return believed(node) && !node.sync.is_syncing && near;
    });
}

std::uint64_t NodeJudge::lag_max(const Node& node) const {
    const bool was_out = node.fitness != Fitness::kFit && node.fitness != Fitness::kUnknown;
    return was_out ? std::min(kLagOfReturnMax, limits_.behind_slots_max) : limits_.behind_slots_max;
}

std::vector<std::size_t> NodeJudge::ahead_of(std::size_t node) const {
    const Slot tolerated = nodes_[node].sync.head_slot + lag_max(nodes_[node]);
    std::vector<std::size_t> ahead;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        const Slot head = nodes_[i].sync.head_slot;
        if (believed(nodes_[i]) && head > tolerated && head <= now_ + kAheadMax) ahead.push_back(i);
    }
    std::ranges::stable_sort(ahead, std::greater{}, [this](std::size_t i) { return nodes_[i].sync.head_slot; });
    return ahead;
}

bool NodeJudge::threshold_shares_head(std::size_t node) const {
    const Slot head = nodes_[node].sync.head_slot;
    const std::uint64_t apart = lag_max(nodes_[node]);
    const auto shares = [&](const Node& other) {
        const bool near = other.sync.head_slot <= head + apart && head <= other.sync.head_slot + apart;
        return believed(other) && !other.sync.el_offline && near;
    };
    return static_cast<std::size_t>(std::ranges::count_if(nodes_, shares)) >= threshold_;
}

// A node whose execution client is offline has a known reason to lag.
bool NodeJudge::withstands_minority(std::size_t node) const {
    const Node& it = nodes_[node];
    if (it.sync.el_offline || ahead_of(node).size() >= threshold_) return false;
    return threshold_shares_head(node) || it.conflicting_head == it.sync.head_slot;
}

std::optional<std::size_t> NodeJudge::leader_to_compare(std::size_t node) const {
    const Node& it = nodes_[node];
    if (!believed(it) || it.sync.el_offline || threshold_shares_head(node)) return std::nullopt;
    const std::vector<std::size_t> ahead = ahead_of(node);
    if (ahead.empty() || ahead.size() >= threshold_) return std::nullopt;
    return ahead.front();
}

// How the node lags, in words; empty if it does not.
std::string NodeJudge::lag_of(std::size_t node, Slot now) const {
    const SyncStatus& sync = nodes_[node].sync;
    const Slot latest = now + kAheadMax;
    const auto credible = best_head(node, latest);
    if (sync.head_slot > latest && credible) {
        return "its head is at slot " + to_string(sync.head_slot) + ", but the local clock is at slot " + to_string(now);
    }
    const auto best = credible ? credible : best_head(node, std::nullopt);
    const std::uint64_t allowed = sync.el_offline ? 0 : lag_max(nodes_[node]);
    // With a clock that is behind every head, none is credible and the best decides.
    if (best && *best > sync.head_slot + allowed && !(credible && withstands_minority(node))) {
        return "its head is at slot " + to_string(sync.head_slot) + ", but another node is at slot " + to_string(*best);
    }
    const bool stands_still = now > nodes_[node].head_since + 1 && !sync.el_offline;
    const bool late = now > sync.head_slot + (stands_still ? limits_.sparse_slots_max : limits_.syncing_slots_max);
    if (sync.is_syncing && late && !somebody_vouches(sync.head_slot)) {
        return "it is syncing: its head is at slot " + to_string(sync.head_slot) + ", and the current slot is " +
               to_string(now);
    }
    return {};
}

void NodeJudge::score(Node& node, bool good) {
    node.score = std::clamp(node.score + (good ? kScoreGood : kScoreBad), 0, kScoreMax);
}

void NodeJudge::judge(Node& node) {
    const auto set = [&node](Fitness fitness, std::string detail) {
        node.fitness = fitness;
        node.detail = std::move(detail);
    };
    if (node.chain == Chain::kForeign) {
        node.fitness = Fitness::kForeign;
        return;
    }
    if (node.poll_failure) {
        return set(no_answer(*node.poll_failure) ? Fitness::kUnreachable : Fitness::kFailing, node.poll_failure->message);
    }
    // Its chain is known again, but not its head: out as before, but foreign no more.
    if (!node.polled) {
        if (node.fitness == Fitness::kForeign) set(Fitness::kUnknown, "now on the expected chain; its head is not known yet");
        return;
    }
    if (node.failed_uses >= limits_.failures_max) {
        return set(Fitness::kFailing,
                   std::to_string(node.failed_uses) + " consecutive requests failed; last error: " + node.last_failure);
    }
    if (node.sync.is_optimistic && (node.execution.fault() == ExecutionFault::kConfirmed || node.fitness != Fitness::kFit)) {
        return set(Fitness::kOptimistic, "its execution client has not verified its head");
    }
    const std::size_t enough = node.fitness == Fitness::kFit ? 2 : 1;
    if (node.lagging_polls >= enough) {
        const bool by_execution = node.sync.el_offline;
        return set(by_execution ? Fitness::kOptimistic : Fitness::kBehind,
                   by_execution ? "its execution client is offline and " + node.lag : node.lag);
    }
    set(Fitness::kFit, "head at slot " + to_string(node.sync.head_slot) + (node.slow ? ", slow to respond" : "") +
                           (node.sync.is_optimistic ? ", being verified" : ""));
}

}  // namespace holdfast::beacon

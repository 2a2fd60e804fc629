// Which nodes are fit for duty, from what was seen of them. Pure: observations in, a verdict per node out.
//
// A node is judged by its head slot beside the others', not by what it says of its sync: one that stands still says it is
// synced, one at the top may say it is syncing. In turn:
//   foreign      another genesis or spec; final until an answer of it matches again
//   unreachable  it refused the last poll, or a poll timed out although the node was already known to be slow. Its chain is
//                compared again before it is used: another node may have taken its address
//   failing      its last poll got an error, or `failures_max` uses in a row failed: until its next good poll
//   optimistic   says so, and ExecutionReports confirms the fault. Some clients are optimistic during every block import. Such
//                a node stays fit, but is not usable until a poll or a head event shows a verified head. Also a node whose
//                execution client is offline, if its head is not the best: it must not outvote a healthy one
//   behind       head more than `behind_slots_max` below the best head of the others, at two polls in a row (a block that came
//                after empty slots is not everywhere at once); one that was out is fit again only one slot below it. Where
//                every node says that it is syncing, none can vouch for the others: then more than `syncing_slots_max` behind
//                the clock while its head still moves (it is catching up), or more than `sparse_slots_max` while its head
//                stands still (the chain may have no newer block; the node can still refuse duties).
//                All equally behind (empty slots) are fit. A longer branch is not a better node: fewer nodes than
//                the threshold exclude neither a threshold of nodes with about the same head, nor a node on a conflicting
//                branch.
// A node whose last poll was late is slow: it stays fit, but comes last in the order. Timeouts of uses exclude a node only if
// the threshold can be met without it.
// Heads ahead of the clock are not believed, unless all are.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "shared/beacon/beacon_nodes.hpp"
#include "shared/beacon/messages/chain_types.hpp"

namespace holdfast::beacon {

class NodeJudge {
public:
    struct Limits {
        std::uint64_t behind_slots_max{2};
        std::uint64_t syncing_slots_max{8};
        std::size_t failures_max{3};
        std::uint64_t sparse_slots_max{256};
    };

    NodeJudge(std::size_t nodes, Limits limits) : limits_{limits}, nodes_(nodes) {}

    // How many nodes must agree on an attestation; 1 until set.
    void set_threshold(std::size_t threshold) { threshold_ = threshold; }

    void add_node() { nodes_.emplace_back(); }
    // It is foreign from now on, whatever is observed.
    void remove(std::size_t node);
    [[nodiscard]] bool removed(std::size_t node) const { return nodes_[node].removed; }
    // The nodes that were not removed.
    [[nodiscard]] std::size_t count() const;

    // Zero until set.
    void set_slot_duration(Duration duration) { slot_duration_ = duration; }

    // Genesis and spec were compared: `difference` says in what they differ from ours, empty if in nothing.
    void on_chain(std::size_t node, std::string difference);
    // What a response to a poll says of the execution client. Comes before on_sync(), or before a failure that it leads to.
    void on_execution_report(std::size_t node, const SyncStatus& status, SteadyTime at);
    // The answer to a poll in slot `now`. `late`: it took longer than a healthy node needs.
    void on_sync(std::size_t node, const SyncStatus& status, Slot now, bool late = false);
    // A poll, or the asking for genesis and spec, failed.
    void on_poll_failure(std::size_t node, const Error& error);
    // A head event.
    void on_head(std::size_t node, Slot slot, bool optimistic = false);
    // Its head at slot `head` was compared with the branch of the node that leader_to_compare() named.
    void on_branch(std::size_t node, Slot head, bool conflicts);
    // A use went well or failed. What the caller took back (kCancelled) says nothing.
    void on_use(std::size_t node, const Result<void>& outcome);

    [[nodiscard]] std::size_t size() const { return nodes_.size(); }
    [[nodiscard]] std::size_t threshold() const { return threshold_; }
    [[nodiscard]] Fitness fitness(std::size_t node) const { return nodes_[node].fitness; }
    // Fit, and its head is verified. Only such a node is asked for anything that is signed.
    [[nodiscard]] bool usable(std::size_t node) const {
        return nodes_[node].fitness == Fitness::kFit && !nodes_[node].sync.is_optimistic;
    }
    [[nodiscard]] std::size_t fit_count() const;
    [[nodiscard]] const std::string& detail(std::size_t node) const { return nodes_[node].detail; }
    [[nodiscard]] int score(std::size_t node) const { return nodes_[node].score; }
    [[nodiscard]] bool slow(std::size_t node) const { return nodes_[node].slow; }
    [[nodiscard]] ExecutionFault execution_fault(std::size_t node) const { return nodes_[node].execution.fault(); }
    // As NodeState has it.
    [[nodiscard]] bool syncing(std::size_t node) const;
    [[nodiscard]] Slot head_slot(std::size_t node) const { return nodes_[node].sync.head_slot; }
    // As NodeState has it.
    [[nodiscard]] std::optional<std::uint64_t> distance(std::size_t node) const;
    // The node with the best head, if `node` counts as behind unless the two are on conflicting branches.
    [[nodiscard]] std::optional<std::size_t> leader_to_compare(std::size_t node) const;
    // Whether its genesis and spec are to be asked for before its next poll.
    [[nodiscard]] bool chain_unknown(std::size_t node) const { return nodes_[node].chain == Chain::kUnknown; }

    // The usable ones: slow ones last, otherwise best score first, then in the order of the configuration.
    [[nodiscard]] std::vector<std::size_t> fit_nodes() const;

private:
    enum class Chain { kUnknown, kOurs, kForeign };
    struct Node {
        Chain chain{Chain::kUnknown};
        bool removed{false};
        std::optional<Error> poll_failure;
        bool polled{false};  // since its chain was last compared
        bool ever_polled{false};
        bool slow{false};
        SyncStatus sync;
        ExecutionReports execution;
        Slot polled_head;
        Slot head_since;  // the clock's slot when a poll first showed `polled_head`
        std::size_t lagging_polls{0};
        std::string lag;                       // in words
        std::optional<Slot> conflicting_head;  // a head of its own that the leader's does not descend from
        std::size_t failed_uses{0};
        std::string last_failure;
        int score{0};
        Fitness fitness{Fitness::kUnknown};
        std::string detail{"not polled yet"};
    };
    Limits limits_;
    std::size_t threshold_{1};
    Duration slot_duration_{};
    std::vector<Node> nodes_;
    Slot now_;  // at the last poll

    [[nodiscard]] bool believed(const Node& node) const;
    [[nodiscard]] std::optional<Slot> best_head(std::size_t except, std::optional<Slot> at_most) const;
    [[nodiscard]] bool somebody_vouches(Slot head) const;
    // Slots that its head may be below the best.
    [[nodiscard]] std::uint64_t lag_max(const Node& node) const;
    // Believed nodes whose heads are further ahead of this node's than it may lag, the best first.
    [[nodiscard]] std::vector<std::size_t> ahead_of(std::size_t node) const;
    [[nodiscard]] bool threshold_shares_head(std::size_t node) const;
    // Whether the nodes ahead of it are too few to exclude it.
    [[nodiscard]] bool withstands_minority(std::size_t node) const;
    [[nodiscard]] std::string lag_of(std::size_t node, Slot now) const;
    void score(Node& node, bool good);
    void judge(Node& node);
};

}  // namespace holdfast::beacon

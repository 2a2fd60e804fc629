// What the tasks of BeaconNodes share: the nodes, what is thought of them, and their events. Owned together by the tasks that
// run, so that none outlives it. One thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "shared/base/channel.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/task_group.hpp"
#include "shared/beacon/announced_heads.hpp"
#include "shared/beacon/beacon_node.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/beacon/chain_vote.hpp"
#include "shared/beacon/clients/fork_warnings.hpp"
#include "shared/beacon/node_judge.hpp"
#include "shared/beacon/peer_loss.hpp"

namespace holdfast::beacon {

struct NodeSet {
    NodeSet(Executor on, Clock& with, BeaconNodesOptions how, std::vector<std::unique_ptr<BeaconNode>> which);

    struct Seen {
        std::string version;
        std::optional<SteadyTime> version_asked;
        std::optional<SteadyTime> chain_asked;
        std::optional<SteadyTime> peers_asked;
        PeerLoss peers;
        std::optional<std::pair<Slot, Slot>> branch_compared;  // the clock's slot and the node's head then
        std::size_t sending{0};                                // sends that have no answer yet
        std::size_t events{0};
        // Of the stream of events that is open now.
        SteadyTime stream_opened;
        Slot last_event_slot;
        std::size_t deaf_polls{0};      // polls in a row that saw a head of which no event came
        bool away{false};               // could not be reached since it was fit last
        bool resubscribed{false};       // since its genesis was last read
        bool usable{false};             // as last reported through `usable_changed`
        std::optional<Slot> announced;  // the head of its last event
        std::optional<Slot> verified;   // its last head that was not optimistic
        bool responds{false};           // to the last request for its sync status
        bool refuses_duties{false};     // at its last poll
        // Something has happened: it is polled as soon as those of whom nothing is heard.
        std::unique_ptr<Notifier> look{std::make_unique<Notifier>()};
    };

    Executor executor;
    Clock& clock;
    BeaconNodesOptions options;
    std::vector<std::unique_ptr<BeaconNode>> nodes;
    ChainVote vote;                          // what each node said last of its chain
    std::optional<ChainIdentity> chain;      // ours, after connect(): its forks change when enough nodes know others
    ethereum::TypeTablePtr types;            // of its blocks, after connect()
    std::vector<ForkWarning> fork_warnings;  // by the last review
    NodeJudge judge;
    AnnouncedHeads heads;
    std::deque<Seen> seen;  // tasks keep references while nodes are added
    Channel<NodeEventAt> events;
    std::size_t events_dropped{0};
    Notifier usable_changed;
    TaskGroup watching;
    std::vector<std::unique_ptr<TaskGroup>> following;  // one a node: a stream that went deaf is begun anew
    TaskGroup sending;

    std::size_t add(std::unique_ptr<BeaconNode> node);
    void remove(std::size_t node);
    void cancel();
    Task<void> join();

    [[nodiscard]] Slot current_slot() const;
    [[nodiscard]] Epoch current_epoch() const { return chain->epoch_at(clock.now()); }
    // The time by which a call that starts now has to end, if nothing else ends it before.
    [[nodiscard]] SteadyTime call_deadline() const { return clock.steady() + options.call_timeout; }

    // For one request of a poll: short while the node is healthy, so that a stall is noticed early.
    [[nodiscard]] Duration poll_timeout(std::size_t node) const;
    // For one request to a node that is in trouble: a slot, within the short timeout and `call_timeout`.
    [[nodiscard]] Duration long_timeout() const;

    // What an answer may take: a twelfth of a slot, at least 250 ms.
    [[nodiscard]] Duration fair_wait() const;

    // It is usable and reports no fault, and its events tell its heads.
    [[nodiscard]] bool is_heard(std::size_t node) const;

    // As BeaconNodes has them.
    [[nodiscard]] bool isolated(std::size_t node) const;
    [[nodiscard]] bool outvoted(std::size_t node) const;

    // Observations for the judge; a change of a node's fitness is logged.
    void on_chain(std::size_t node, ChainIdentity identity);
    void on_sync(std::size_t node, const SyncStatus& status, Duration took = {});
    void on_branch(std::size_t node, Slot head, bool conflicts);
    void on_poll_failure(std::size_t node, const Error& error);
    // `given`: how long it had for its answer. Silence is no failure of a node that was asked in the last moment.
    void on_use(std::size_t node, const Result<void>& outcome, Duration given);
    // Its stream of events could not be opened again after it had ended.
    void on_stream_refused(std::size_t node) { seen[node].away = true; }
    // Passes an event on, with the time.
    void on_event(std::size_t node, const NodeEvent& event);

    // Follows the forks that enough nodes know by now, and judges each node by those in force: when node `answered` has said
    // what its chain is, and at the start of each epoch.
    void review_forks(std::optional<std::size_t> answered = std::nullopt);

private:
    std::map<std::string, std::uint64_t> warned_;  // by text: how many epochs were left

    void push(std::size_t node, const NodeEvent& event);
    void report_change(std::size_t node, Fitness before);
    void follow(const ethereum::ChainSpec& spec);
    void warn_of_forks();
};

// The result without its value.
template <class T>
[[nodiscard]] Result<void> outcome_of(const Result<T>& result) {
    if (result) return success();
    return result.error();
}

}  // namespace holdfast::beacon

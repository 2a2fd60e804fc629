// Many beacon nodes as one: ask all, decide on enough, never wait for the slow. Each node is watched (genesis, spec, head slot,
// optimistic, data it gave); one that is not fit is left out of decisions and comes back by itself when it is fit again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/channel.hpp"
#include "shared/base/task_group.hpp"
#include "shared/beacon/asking.hpp"
#include "shared/beacon/beacon_node.hpp"
#include "shared/beacon/broadcast.hpp"
#include "shared/beacon/clients/fork_warnings.hpp"
#include "shared/beacon/execution_reports.hpp"

namespace holdfast::beacon {

// Why a node is in or out.
enum class Fitness {
    kUnknown = 0,  // not asked yet
    kFit,
    kUnreachable,  // no answer
    kForeign,      // another genesis or spec: never used
    kBehind,       // head slot behind the other nodes' or the clock's
    kOptimistic,   // its execution node has not verified its head
    kFailing,      // answers with errors
};
[[nodiscard]] std::string_view to_string(Fitness fitness);

struct NodeState {
    std::size_t index{0};
    std::string url;
    Fitness fitness{Fitness::kUnknown};
    std::string detail;  // one sentence
    Slot head_slot;
    int score{0};  // 0..100
    std::string version;
    // SyncStatus::distance of a node that calls itself synced, and answered when it was last asked.
    std::optional<std::uint64_t> distance{};
    bool slow{false};      // its last poll was late; it is still used
    bool isolated{false};  // BeaconNodes::isolated()
    bool syncing{false};   // says so and has an old head: if fit, only because no node is better
    bool removed{false};   // BeaconNodes::remove(); it is kForeign from then on
    // Its last head that was not optimistic, whatever its fitness. Nothing while it does not respond to polls.
    std::optional<Slot> verified_slot{};
    // Why it is kFailing, if not because of errors.
    bool no_peers{false};
    bool refuses_duties{false};  // while it is syncing
    // By its own reports, whatever its fitness. kNone while it does not respond to polls.
    ExecutionFault execution{ExecutionFault::kNone};
};

// An event with the node it came from and when it was received.
struct NodeEventAt {
    std::size_t node{0};
    SteadyTime received;
    NodeEvent event;
};

struct BeaconNodesOptions {
    Duration call_timeout{std::chrono::seconds{10}};
    Duration poll_interval{std::chrono::seconds{1}};  // how often each node's head slot is asked for
    std::uint64_t behind_slots_max{2};                // further behind the best head (or the clock, with blocks seen) is unfit
    Duration reconnect_min{std::chrono::milliseconds{100}};
    Duration reconnect_max{std::chrono::seconds{5}};
    Duration hedge_after{std::chrono::milliseconds{500}};  // so long one node may think before the next is asked, too
    std::size_t validators_per_part{1000};                 // of a look-up
};

// Sending again what a node has not taken: it may not have what the message belongs to yet.
struct Resending {
    Duration pause;          // while no node has taken it
    Duration pause_to_rest;  // once one has
    std::size_t to_rest{0};  // so often to each other node from then on: one that says 200 may be wrong
    SteadyTime until;        // not begun again from then on
};
struct Delivery {
    std::size_t nodes{0};  // it was sent to
    std::size_t taken{0};  // by so many of them
    std::optional<SteadyTime> first;
    std::string why;  // the others have not: a sentence for each
};

// Of a block, when a node has taken it or sent it on, or all have failed.
struct Publication {
    bool taken{false};
    bool sent_on{false};     // by a node that did not take it in: the chain will show it
    bool may_be_out{false};  // also where a node refused it, or did not say
    std::string why{};       // a sentence per node if it is neither
};

class BeaconNodes {
public:
    // `nodes` in the order of the configuration. Everything passed must outlive the object.
    BeaconNodes(Executor executor, Clock& clock, BeaconNodesOptions options, std::vector<std::unique_ptr<BeaconNode>> nodes);
    BeaconNodes(const BeaconNodes&) = delete;
    BeaconNodes& operator=(const BeaconNodes&) = delete;
    ~BeaconNodes();

    // Asks all for genesis and spec until `threshold` agree on the most common pair, or the deadline. A node that answers with
    // another genesis or spec is kForeign, now or whenever it is first reached. kUnavailable with a sentence per node if too
    // few.
    Task<Result<void>> connect(std::size_t threshold, SteadyTime deadline);
    // The chain and the types of its blocks as they are known now. Both are values that don't change: ask anew for each duty,
    // as nodes that were upgraded may know of another fork. Genesis, slots and epochs never change.
    [[nodiscard]] ethereum::ChainSpec spec() const;
    [[nodiscard]] ethereum::TypeTablePtr types() const;
    [[nodiscard]] const ethereum::Genesis& genesis() const;
    // What is to be done before forks come; nothing before connect().
    [[nodiscard]] const std::vector<ForkWarning>& fork_warnings() const;

    // Starts watching and following events (after connect()); ended by stop().
    void start();
    Task<void> stop();

    // Changes between start() and stop(). Indices never change and are not reused, because requests may be in flight. A new
    // node is used once it is fit, which a ReturnEvent announces. add() returns its index.
    std::size_t add(std::unique_ptr<BeaconNode> node);
    void remove(std::size_t index);
    void set_threshold(std::size_t threshold);

    // By index, so both include removed nodes.
    [[nodiscard]] std::vector<NodeState> states() const;
    [[nodiscard]] std::size_t size() const;
    // Without removed nodes.
    [[nodiscard]] std::size_t count() const;
    // How many nodes must agree.
    [[nodiscard]] std::size_t threshold() const;
    // Includes nodes that are optimistic for the moment of a block import, which is no outage.
    [[nodiscard]] std::size_t fit_count() const;
    [[nodiscard]] BeaconNode& node(std::size_t index);
    // Whether the node may be used now: it is fit, and its head is verified. first() and each() ask only such nodes.
    [[nodiscard]] bool fit(std::size_t index) const;
    // Until fit() changes for some node.
    Task<void> wait_for_change();
    // Fewer nodes than the threshold have its head, and the others did not have its previous head a slot later either.
    [[nodiscard]] bool isolated(std::size_t index) const;
    // Isolated, while a threshold of fit nodes is not: duties follow those.
    [[nodiscard]] bool outvoted(std::size_t index) const;
    // Whether neither node's head descends from the other's; nothing if the nodes do not say.
    Task<std::optional<bool>> branches_conflict(std::size_t one, std::size_t other);
    // A use of the node went well or failed: moves its score; enough failures in a row make it kFailing until a poll succeeds.
    // Silence is no failure if the node was `given` less than fair_wait().
    void report(std::size_t index, const Result<void>& outcome, Duration given = Duration::max());
    // What an answer may take: a twelfth of a slot, at least 250 ms.
    [[nodiscard]] Duration fair_wait() const;

    // Every event of every node that is not foreign, as received (not deduplicated). One consumer.
    [[nodiscard]] Channel<NodeEventAt>& events();

    // Any call of BeaconNode, to many of them: the method, the deadline, its other arguments. What a method takes shared (a
    // body from one of the encoders) is given as it is, and is one for all nodes.
    //
    //   co_await nodes.first(&BeaconNode::attester_duties, deadline, epoch, std::move(indices));
    //
    // The first success among fit nodes, best score first, the next one asked when one fails or has not answered after
    // `hedge_after`; all failures in one message otherwise.
    template <class T, class... Parameters, class... Arguments>
    Task<Result<T>> first(Task<Result<T>> (BeaconNode::*method)(Parameters...), SteadyTime deadline, Arguments&&... arguments) {
        return typed_later<T>(ask_first(node_query(method, std::forward<Arguments>(arguments)..., deadline), deadline));
    }
    // Every fit node is asked at once; a failure or an answer moves the node's score as always.
    template <class T, class... Parameters, class... Arguments>
    [[nodiscard]] AskingPtr<T> each(Task<Result<T>> (BeaconNode::*method)(Parameters...), SteadyTime deadline,
                                    Arguments&&... arguments) {
        return std::make_unique<Asking<T>>(ask_all(node_query(method, std::forward<Arguments>(arguments)..., deadline)));
    }
    // Sent to all nodes that are not foreign; returns as soon as one accepted, or all failed. The rest go on in the background
    // until the deadline.
    template <class... Parameters, class... Arguments>
    Task<Result<void>> tell(Task<Result<void>> (BeaconNode::*method)(Parameters...), SteadyTime deadline,
                            Arguments&&... arguments) {
        return tell_all(node_call(method, std::forward<Arguments>(arguments)..., deadline), deadline);
    }

    // A list of signed messages: a node may take a part of it, and is posted it again until it has taken all (broadcast.hpp).
    [[nodiscard]] std::shared_ptr<Broadcast> offer(const Posting& post, const BroadcastOptions& how);

    // These have rules of their own, and are not asked for with the calls above.
    //
    // first(), in parts of `validators_per_part`, one after another; each has `timeout` for itself and may be another node's. A
    // part that nobody gives fails all.
    Task<Result<std::vector<Validator>>> validators(std::vector<PublicKey> keys, Duration timeout);
    // first(), but one with a dependent root, if any node gives that within `hedge_after` of an answer without.
    Task<Result<ProposerDuties>> proposer_duties(Epoch epoch, SteadyTime deadline);
    // As tell(), but a refusal says nothing against the node: it may have the block from another one already.
    Task<Publication> publish_block(SignedBlock block, SteadyTime deadline);
    // Again to each node that refuses it, as `again` says; `timeout` is one sending's. Says how many have taken it, when all
    // have or no more is sent.
    Task<Delivery> publish_envelope(SignedEnvelope envelope, Resending again, Duration timeout);

private:
    class Impl;
    std::shared_ptr<Impl> impl_;

    Task<Result<AnyResponse>> ask_first(NodeQuery question, SteadyTime deadline);
    [[nodiscard]] std::unique_ptr<AnyAsking> ask_all(const NodeQuery& question);
    Task<Result<void>> tell_all(Sending call, SteadyTime deadline);
};

}  // namespace holdfast::beacon

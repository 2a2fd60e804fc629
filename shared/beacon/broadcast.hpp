// Broadcasts a list of signed messages: submits it to all nodes at once, and retries each node that has not accepted it.
//
//   const auto sent = nodes.offer(posting(&BeaconNode::publish_aggregates, std::move(body), fork), plan);
//   const Result<Refusals> rejected = co_await sent->accepted(end_of_slot);  // submissions continue without a waiter
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/beacon/node_call.hpp"

namespace holdfast::beacon {

using Posting = std::function<Task<Result<Refusals>>(BeaconNode&, SteadyTime deadline)>;

struct BroadcastOptions {
    std::size_t count{0};  // elements in the list
    SteadyTime until;      // no submission starts after this time
    Duration timeout;      // per submission
    Duration pause;        // delay before the first retry; doubles with each retry
    Duration pause_max;    // upper limit of that delay
};

// The state of one broadcast. Single-threaded.
class Broadcast {
public:
    Broadcast(Clock& clock, std::size_t count) : clock_{clock}, count_{count} {}
    Broadcast(const Broadcast&) = delete;
    Broadcast& operator=(const Broadcast&) = delete;

    // Waits until every element has been accepted by some node, all retries have ended, or `until`. Returns the elements that
    // no node accepted. If nothing was accepted, returns an error with each node's reason. The caller must keep the object
    // alive while waiting.
    Task<Result<Refusals>> accepted(SteadyTime until);
    // Waits until every element has been accepted, every node has responded at least once, or `until`.
    Task<void> responded(SteadyTime until);
    // When a node first accepted any element.
    [[nodiscard]] const std::optional<SteadyTime>& first() const { return first_; }
    [[nodiscard]] bool complete() const { return rejected_ && rejected_->empty(); }
    // Whether the outcome is final: everything was accepted, or all retries have ended.
    [[nodiscard]] bool over() const { return complete() || open_ == 0; }

    // Called by each node's submission task when it starts, for each response (the latest one counts), and when it ends.
    void begin() {
        ++open_;
        ++recipients_;
    }
    void record_response(std::size_t node, const Result<Refusals>& response);
    void end();

private:
    Clock& clock_;
    std::size_t count_;
    std::size_t open_{0};
    std::size_t recipients_{0};         // nodes that were sent the list
    std::set<std::size_t> responded_;   // nodes that have responded
    std::optional<Refusals> rejected_;  // elements that no node has accepted; unset until one is accepted
    std::map<std::size_t, std::string> why_;
    std::optional<SteadyTime> first_;
    Notifier changed_;
};

// Binds all of the method's arguments except the deadline, which is set for each submission.
template <class... Parameters, std::size_t... Is, class... Arguments>
[[nodiscard]] Posting posting_of(Task<Result<Refusals>> (BeaconNode::*method)(Parameters...),
                                 std::index_sequence<Is...> /*without the deadline*/, Arguments&&... arguments) {
    using All = std::tuple<Parameters...>;
    return [method, ... given = as_parameter<std::tuple_element_t<Is, All>>(std::forward<Arguments>(arguments))](
               BeaconNode& node, SteadyTime deadline) { return (node.*method)(given..., deadline); };
}
template <class... Parameters, class... Arguments>
[[nodiscard]] Posting posting(Task<Result<Refusals>> (BeaconNode::*method)(Parameters...), Arguments&&... arguments) {
    static_assert(sizeof...(Parameters) == sizeof...(Arguments) + 1, "the method's arguments, without the deadline");
    return posting_of(method, std::index_sequence_for<Arguments...>{}, std::forward<Arguments>(arguments)...);
}

// Submits a list as consecutive requests. Each part but the last has `part_size` of the list's `count` elements.
[[nodiscard]] Posting in_parts(std::vector<Posting> parts, std::size_t part_size, std::size_t count);

struct NodeSet;
// Starts background submissions to every node that is not on another chain.
[[nodiscard]] std::shared_ptr<Broadcast> broadcast_to_all(const std::shared_ptr<NodeSet>& set, const Posting& post,
                                                          const BroadcastOptions& plan);

}  // namespace holdfast::beacon

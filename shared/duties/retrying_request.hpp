// Sends one request to all usable beacon nodes and retries it on each node independently until a response suffices, so a node
// that hangs delays no other node's retry. Destroying the object cancels the outstanding requests.
//
//   RetryingRequest<Root> request{parts, ask_again(parts), std::move(send)};
//   while (parts.clock.steady() < end) {
//       const std::optional<beacon::NodeAnswer<Root>> response = co_await request.next(end);
//       if (response && response->result) request.settle();  // stops retrying; outstanding responses still arrive
//   }
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "shared/base/channel.hpp"
#include "shared/base/task_group.hpp"
#include "shared/beacon/node_answer.hpp"
#include "shared/duties/duty_parts.hpp"

namespace holdfast::duties {

template <class T>
class RetryingRequest {
public:
    // Sends the request to the node with this index.
    using Send = std::function<Task<Result<T>>(std::size_t node)>;

    // `pause`: between a node's response and the next request to it. `only`: the indices of the nodes to query. If it is empty
    // or none of them is usable, all usable nodes are queried.
    RetryingRequest(const DutyParts& parts, Duration pause, Send send, std::vector<std::size_t> only = {})
        : parts_{parts},
          pause_{pause},
          send_{std::move(send)},
          only_{std::move(only)},
          progress_(parts.nodes.size()),
          tasks_{parts.executor} {}

    // The next response or error. Empty if none arrives by `until`, or once over() is true.
    Task<std::optional<beacon::NodeAnswer<T>>> next(SteadyTime until) {
        for (;;) {
            send_due_requests();
            if (over()) co_return std::nullopt;
            const SteadyTime wake = settled_ ? until : std::min(until, next_retry());
            std::optional<beacon::NodeAnswer<T>> response = co_await responses_->pop_until(parts_.clock, wake);
            if (response) {
                NodeProgress& progress = progress_[response->node];
                progress.open = false;
                progress.responded = true;
                progress.next = parts_.clock.steady() + pause_;
                keep_explanation(progress, response->result);
                co_return response;
            }
            if (parts_.clock.steady() >= until) co_return std::nullopt;
        }
    }
    // Drops the restriction to `only`.
    void ask_all() { only_.clear(); }
    // Stops the automatic retries.
    void settle() { settled_ = true; }
    // Queries this node again immediately, even after settle(). Does nothing while a request to it is outstanding.
    void ask(std::size_t node) {
        NodeProgress& progress = progress_[node];
        if (progress.open) return;
        progress.open = true;
        tasks_.spawn("beacon node request", perform(parts_, send_, node, responses_, !progress.asked));
        progress.asked = true;
    }

    // Settled, with no request outstanding.
    [[nodiscard]] bool over() const { return settled_ && open() == 0; }
    // Node counts by the state of the request.
    [[nodiscard]] std::size_t asked() const { return count(&NodeProgress::asked); }
    [[nodiscard]] std::size_t open() const { return count(&NodeProgress::open); }
    [[nodiscard]] std::size_t unresponsive() const {
        return count(&NodeProgress::asked) - count(&NodeProgress::responded);
    }  // have never responded
    [[nodiscard]] bool is_unresponsive(std::size_t node) const {
        return node < progress_.size() && progress_[node].asked && !progress_[node].responded;
    }

private:
    struct NodeProgress {
        bool asked{false};
        bool open{false};
        bool responded{false};
        SteadyTime next{};
        std::string explanation{};  // of the last request, if the node rejected it
    };

    DutyParts parts_;
    Duration pause_;
    Send send_;
    std::vector<std::size_t> only_;
    std::vector<NodeProgress> progress_;
    std::shared_ptr<Channel<beacon::NodeAnswer<T>>> responses_{std::make_shared<Channel<beacon::NodeAnswer<T>>>()};
    TaskGroup tasks_;
    bool settled_{false};

    // The last request is often cut off by the duty's deadline. Its timeout must not hide why the node rejected the others.
    static void keep_explanation(NodeProgress& progress, Result<T>& result) {
        if (result) {
            progress.explanation.clear();
        } else if (result.error().code != ErrorCode::kTimeout) {
            progress.explanation = result.error().message;
        } else if (!progress.explanation.empty()) {
            result.error().message = progress.explanation + " (the next request timed out)";
        }
    }
    [[nodiscard]] std::size_t count(bool NodeProgress::*what) const {
        return static_cast<std::size_t>(std::ranges::count(progress_, true, what));
    }
    // Also wakes once per `pause_`, to notice nodes that have become usable.
    [[nodiscard]] SteadyTime next_retry() const {
        const SteadyTime now = parts_.clock.steady();
        SteadyTime next = now + pause_;
        for (const NodeProgress& progress : progress_) {
            if (!progress.open && progress.next > now) next = std::min(next, progress.next);
        }
        return next;
    }
    void send_due_requests() {
        if (settled_) return;
        const auto listed = [this](std::size_t node) { return std::ranges::find(only_, node) != only_.end(); };
        const auto fit_and_listed = [&](std::size_t node) { return parts_.nodes.fit(node) && listed(node); };
        const bool restricted = std::ranges::any_of(only_, fit_and_listed);
        for (std::size_t node = 0; node < progress_.size(); ++node) {
            const bool eligible = parts_.nodes.fit(node) && (!restricted || listed(node));
            if (eligible && parts_.clock.steady() >= progress_[node].next) ask(node);
        }
    }
    // Only the first failure counts against the node: a retry adds no information. kNotFound is not a failure.
    static Task<void> perform(DutyParts parts, Send send, std::size_t node,
                              std::shared_ptr<Channel<beacon::NodeAnswer<T>>> responses, bool first) {
        const SteadyTime asked = parts.clock.steady();
        Result<T> result = co_await send(node);
        const bool not_found = !result && result.error().code == ErrorCode::kNotFound;
        const Result<void> outcome = result ? Result<void>{success()} : Result<void>{result.error()};
        if (result || (first && !not_found)) parts.nodes.report(node, outcome, parts.clock.steady() - asked);
        responses->push({node, std::move(result)});
    }
};

}  // namespace holdfast::duties

#include "shared/beacon/broadcast.hpp"

#include <algorithm>
#include <iterator>

#include "shared/base/counted.hpp"
#include "shared/beacon/ask_nodes.hpp"

namespace holdfast::beacon {
namespace {

// Retries left for a failing node once the other nodes have accepted everything.
constexpr std::size_t kRetriesAfterComplete = 4;

// The elements that both nodes rejected.
Refusals refused_by_both(const Refusals& one, const Refusals& other) {
    Refusals both;
    std::ranges::copy_if(one, std::back_inserter(both), [&other](const Refusal& refusal) {
        return std::ranges::find(other, refusal.index, &Refusal::index) != other.end();
    });
    return both;
}

Task<Result<Refusals>> post_once(std::shared_ptr<NodeSet> set, std::size_t node, Posting post, Duration timeout) {
    if (set->seen[node].sending >= kSendingMax) {
        co_return failure(ErrorCode::kUnavailable, set->nodes[node]->url() + " has not responded to earlier submissions");
    }
    const Counted sending{set->seen[node].sending};
    co_return co_await post(*set->nodes[node], set->clock.steady() + timeout);
}

Task<void> submit_to_node(std::shared_ptr<NodeSet> set, std::size_t node, Posting post, BroadcastOptions plan,
                          std::shared_ptr<Broadcast> offer) {
    const SteadyTime last = plan.until - plan.pause;
    bool counted = false;
    std::size_t left = kRetriesAfterComplete;
    for (;;) {
        const SteadyTime asked = set->clock.steady();
        const Result<Refusals> response = co_await post_once(set, node, post, plan.timeout);
        // Only the first attempt's failure counts against the node.
        if (response || !counted) count_use(*set, node, outcome_of(response), Judged::kAll, asked);
        counted = true;
        offer->record_response(node, response);
        const SteadyTime now = set->clock.steady();
        const SteadyTime next = std::min(now + plan.pause, last);
        const bool accepted_all = response && response.value().empty();
        const bool needless = offer->complete() && (response || left-- == 0);
        if (accepted_all || needless || next <= now || set->judge.fitness(node) == Fitness::kForeign) break;
        plan.pause = std::min<Duration>(2 * plan.pause, plan.pause_max);
        co_await sleep_until(set->clock, next);
    }
    offer->end();
}

// A part that fails counts as rejected element by element, unless nothing was accepted.
Task<Result<Refusals>> post_parts(std::vector<Posting> parts, std::size_t part_size, std::size_t count, BeaconNode& node,
                                  SteadyTime deadline) {
    Refusals rejected;
    std::size_t failed = 0;
    for (std::size_t i = 0; i < parts.size(); ++i) {
        Result<Refusals> response = co_await parts[i](node, deadline);
        const std::size_t first = i * part_size;
        if (response) {
            for (Refusal& one : response.value()) rejected.push_back({first + one.index, std::move(one.why)});
            continue;
        }
        if (++failed == parts.size()) co_return response;
        for (std::size_t at = first; at < std::min(first + part_size, count); ++at)
            rejected.push_back({at, response.error().message});
    }
    co_return rejected;
}

}  // namespace

Posting in_parts(std::vector<Posting> parts, std::size_t part_size, std::size_t count) {
    return [parts = std::move(parts), part_size, count](BeaconNode& node, SteadyTime deadline) {
        return post_parts(parts, part_size, count, node, deadline);
    };
}

Task<Result<Refusals>> Broadcast::accepted(SteadyTime until) {
    while (!over() && clock_.steady() < until) co_await changed_.wait_until(clock_, until);
    if (rejected_) co_return *rejected_;
    std::string why;
    for (const auto& [node, response] : why_) why += (why.empty() ? "" : "; ") + response;
    if (open_ == 0 && why.empty()) why = "no beacon node is on the expected chain";
    co_return nobody_answered(!why.empty(), why);
}

Task<void> Broadcast::responded(SteadyTime until) {
    while (!over() && responded_.size() < recipients_ && clock_.steady() < until) co_await changed_.wait_until(clock_, until);
}

void Broadcast::record_response(std::size_t node, const Result<Refusals>& response) {
    responded_.insert(node);
    if (response && response.value().size() >= count_ && count_ > 0) {
        why_[node] = "all messages were rejected, first error: " + response.value().front().why;
    } else if (response) {
        rejected_ = rejected_ ? refused_by_both(*rejected_, response.value()) : response.value();
        if (!first_) first_ = clock_.steady();
    } else {
        why_[node] = response.error().message;
    }
    changed_.notify_all();
}

void Broadcast::end() {
    --open_;
    changed_.notify_all();
}

std::shared_ptr<Broadcast> broadcast_to_all(const std::shared_ptr<NodeSet>& set, const Posting& post,
                                            const BroadcastOptions& plan) {
    auto offer = std::make_shared<Broadcast>(set->clock, plan.count);
    for (std::size_t node = 0; node < set->nodes.size(); ++node) {
        if (set->judge.fitness(node) == Fitness::kForeign) continue;
        offer->begin();
        set->sending.spawn("beacon node broadcast", submit_to_node(set, node, post, plan, offer));
    }
    return offer;
}

}  // namespace holdfast::beacon

#include "shared/beacon/ask_nodes.hpp"

#include <algorithm>

#include "shared/base/counted.hpp"

namespace holdfast::beacon {
namespace {

using Taken = Channel<NodeAnswer<void>>;

Task<void> ask_one(std::shared_ptr<NodeSet> set, std::size_t node, NodeQuery question,
                   std::shared_ptr<Channel<AnyAsking::Answer>> answers, Judged judged) {
    const SteadyTime asked = set->clock.steady();
    Result<AnyResponse> result = co_await question(*set->nodes[node]);
    count_use(*set, node, outcome_of(result), judged, asked);
    answers->push({node, std::move(result)});
}

Task<void> send_one(std::shared_ptr<NodeSet> set, std::size_t node, Sending call, std::shared_ptr<Taken> answers,
                    Judged judged) {
    const Counted sending{set->seen[node].sending};
    const SteadyTime asked = set->clock.steady();
    Result<void> result = co_await call(*set->nodes[node]);
    count_use(*set, node, result, judged, asked);
    answers->push({node, std::move(result)});
}

// Of one message, by all its sendings.
struct Delivering {
    Taken answers;  // a node's last
    bool taken{false};
};

Task<void> insist(std::shared_ptr<NodeSet> set, std::size_t node, Sending call, Resending again, Judged judged,
                  std::shared_ptr<Delivering> all) {
    const Counted sending{set->seen[node].sending};
    std::size_t left = again.to_rest;
    for (;;) {
        const SteadyTime asked = set->clock.steady();
        Result<void> sent = co_await call(*set->nodes[node]);
        if (sent) all->taken = true;
        const SteadyTime next = set->clock.steady() + (all->taken ? again.pause_to_rest : again.pause);
        const bool given_up = next >= again.until || (all->taken && left == 0);
        if (sent || given_up) {
            count_use(*set, node, sent, judged, asked);
            all->answers.push({node, std::move(sent)});
            co_return;
        }
        if (all->taken) --left;
        co_await sleep_until(set->clock, next);
    }
}

// Whom something is sent to: who is not foreign, and has not left too much unanswered.
std::vector<std::size_t> nodes_to_tell(const NodeSet& set, std::string& why) {
    std::vector<std::size_t> nodes;
    for (std::size_t i = 0; i < set.nodes.size(); ++i) {
        if (set.judge.fitness(i) == Fitness::kForeign) continue;
        if (set.seen[i].sending >= kSendingMax) {
            why += (why.empty() ? "" : "; ") + set.nodes[i]->url() + " has not responded to earlier submissions";
        } else {
            nodes.push_back(i);
        }
    }
    return nodes;
}

// With "url: why" of each node.
std::string why_none_is_fit(const NodeSet& set) {
    std::string text = "no beacon node is synced";
    const char* separator = ": ";
    for (std::size_t i = 0; i < set.nodes.size(); ++i) {
        if (set.judge.removed(i)) continue;
        text += std::exchange(separator, "; ") + set.nodes[i]->url() + " is " + std::string{to_string(set.judge.fitness(i))} +
                " (" + set.judge.detail(i) + ")";
    }
    return text;
}

}  // namespace

void count_use(NodeSet& set, std::size_t node, const Result<void>& result, Judged judged, SteadyTime asked) {
    const bool nothing = !result && result.error().code == ErrorCode::kNotFound;
    const bool refused = !result && result.error().code == ErrorCode::kRefused;
    const bool forgiven = refused && judged == Judged::kNotRefusals;
    if (!nothing && !forgiven) set.on_use(node, result, set.clock.steady() - asked);
}

Error nobody_answered(bool in_time, const std::string& why) {
    if (in_time) return failure(ErrorCode::kUnavailable, "all beacon nodes failed: " + why);
    return failure(ErrorCode::kTimeout, "no beacon node responded in time" + (why.empty() ? "" : ": " + why));
}

Task<Result<AnyResponse>> first_success(std::shared_ptr<NodeSet> set, NodeQuery question, SteadyTime deadline,
                                        std::function<bool(const AnyResponse&)> whole) {
    std::vector<std::size_t> order = set->judge.fit_nodes();
    std::stable_partition(order.begin(), order.end(), [&set](std::size_t node) { return !set->outvoted(node); });
    if (order.empty()) co_return failure(ErrorCode::kUnavailable, why_none_is_fit(*set));
    const auto answers = std::make_shared<Channel<AnyAsking::Answer>>();
    TaskGroup asking{set->executor};
    SteadyTime next = set->clock.steady();
    std::size_t asked = 0;
    std::size_t done = 0;
    std::size_t without = 0;
    std::string why;
    AnyResponse poor;
    while (done < order.size() && set->clock.steady() < deadline) {
        if (asked < order.size() && set->clock.steady() >= next) {
            asking.spawn("beacon node request", ask_one(set, order[asked], question, answers, Judged::kAll));
            next = set->clock.steady() + (poor ? Duration::zero() : set->options.hedge_after);
            ++asked;
        }
        const SteadyTime until = asked < order.size() ? std::min(next, deadline) : deadline;
        std::optional<AnyAsking::Answer> answer = co_await answers->pop_until(set->clock, until);
        if (!answer) continue;
        if (answer->result && (!whole || whole(answer->result.value()))) co_return std::move(answer->result).value();
        if (!answer->result) {
            why += (why.empty() ? "" : "; ") + answer->result.error().message;
            if (answer->result.error().code == ErrorCode::kNotFound) ++without;
        } else if (!poor) {
            poor = std::move(answer->result).value();
            deadline = std::min(deadline, set->clock.steady() + set->options.hedge_after);
        }
        ++done;
        next = set->clock.steady();
    }
    if (poor) co_return poor;
    Error error = nobody_answered(done == order.size(), why);
    if (without == order.size()) error.code = ErrorCode::kNotFound;
    co_return error;
}

std::unique_ptr<AnyAsking> ask_each(const std::shared_ptr<NodeSet>& set, const std::vector<std::size_t>& nodes,
                                    const NodeQuery& question, Judged judged) {
    auto asking = std::make_unique<AnyAsking>(set->executor, set->clock);
    for (const std::size_t node : nodes) asking->add(ask_one(set, node, question, asking->channel(), judged));
    return asking;
}

Task<Result<void>> send_to_all(std::shared_ptr<NodeSet> set, Sending call, SteadyTime deadline, Judged judged) {
    const auto answers = std::make_shared<Taken>();
    std::string why;
    const std::vector<std::size_t> nodes = nodes_to_tell(*set, why);
    for (const std::size_t node : nodes) {
        set->sending.spawn("beacon node submission", send_one(set, node, call, answers, judged));
    }
    std::size_t waiting = nodes.size();
    while (waiting > 0) {
        std::optional<NodeAnswer<void>> answer = co_await answers->pop_until(set->clock, deadline);
        if (!answer) break;
        if (answer->result) co_return success();
        why += (why.empty() ? "" : "; ") + answer->result.error().message;
        --waiting;
    }
    co_return nobody_answered(waiting == 0, why.empty() ? "no beacon node is on the expected chain" : why);
}

Task<Delivery> send_until_taken(std::shared_ptr<NodeSet> set, Sending call, Resending again, Judged judged) {
    const auto all = std::make_shared<Delivering>();
    Delivery delivery;
    const std::vector<std::size_t> nodes = nodes_to_tell(*set, delivery.why);
    for (const std::size_t node : nodes) {
        set->sending.spawn("beacon node submission", insist(set, node, call, again, judged, all));
    }
    delivery.nodes = nodes.size();
    SteadyTime until = again.until;
    std::vector<std::size_t> silent = nodes;
    while (!silent.empty()) {
        std::optional<NodeAnswer<void>> answer = co_await all->answers.pop_until(set->clock, until);
        if (!answer) break;
        std::erase(silent, answer->node);
        if (!answer->result) {
            delivery.why += (delivery.why.empty() ? "" : "; ") + answer->result.error().message;
            continue;
        }
        ++delivery.taken;
        if (delivery.first) continue;
        delivery.first = set->clock.steady();
        until = std::min(until, *delivery.first + again.pause_to_rest * (static_cast<std::int64_t>(again.to_rest) + 1));
    }
    for (const std::size_t node : silent) {
        delivery.why += (delivery.why.empty() ? "" : "; ") + set->nodes[node]->url() + " has not accepted it yet";
    }
    if (nodes.empty() && delivery.why.empty()) delivery.why = "no beacon node is on the expected chain";
    co_return delivery;
}

}  // namespace holdfast::beacon

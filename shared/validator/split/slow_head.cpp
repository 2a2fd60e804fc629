#include "shared/validator/split/slow_head.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/task_group.hpp"
#include "shared/base/tick.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

// A node that takes longer counts as down.
constexpr int kSlowResponseSlots = 3;

}  // namespace

Task<void> SlowHead::run(Duration period, std::function<bool()> is_needed) {
    const auto executor = co_await boost::asio::this_coro::executor;
    for (;;) {
        co_await sleep_until(clock_, next_aligned_tick(clock_.steady(), period));
        responses_.clear();
        if (is_needed()) {
            const SteadyTime next = clock_.steady() + nodes_.spec().slot_duration() / 2;
            TaskGroup requests{executor};
            for (const beacon::NodeState& node : nodes_.states()) {
                if (node.verified_slot && !in_force(SafetyRule::kSyncingNodeHasHead)) continue;
                if (node.fitness != beacon::Fitness::kForeign) requests.spawn("head of a slow node", ask(node.index));
            }
            co_await requests.join();
            if (!head_ || !std::ranges::contains(responses_, *head_)) head_.reset();
            co_await sleep_until(clock_, next);
        } else {
            head_.reset();
        }
    }
}

Task<void> SlowHead::ask(std::size_t node) {
    std::string id = "head";
    const SteadyTime deadline = clock_.steady() + kSlowResponseSlots * nodes_.spec().slot_duration();
    const Result<beacon::BlockHeader> header = co_await nodes_.node(node).block_header(std::move(id), deadline);
    if (!header) co_return;
    const protection::ChainHead head{header.value().slot, header.value().root};
    responses_.push_back(head);
    if (std::cmp_greater_equal(std::ranges::count(responses_, head), nodes_.threshold())) head_ = head;
}

}  // namespace holdfast::validator

#include "stakewise/common/node_pool.hpp"

#include "shared/base/log.hpp"

namespace holdfast::stakewise {

namespace {

constexpr Duration kProbeTimeout = std::chrono::seconds{10};
// Once a usable node is known, looking for a higher head must not delay the caller much.
constexpr Duration kComparisonTimeout = std::chrono::seconds{2};
constexpr Duration kComparisonPause = std::chrono::seconds{30};

std::string whole_seconds(Duration duration) {
    return std::to_string(std::chrono::duration_cast<std::chrono::seconds>(duration).count()) + " s";
}

}  // namespace

Task<Result<NodeHead>> NodePool::recent_head(std::size_t node, Duration timeout) {
    const Result<NodeHead> head = co_await deps_.probe(node, timeout);
    if (!head) co_return head;
    const Duration age = deps_.clock.now() - head.value().time;
    if (age > kHeadAgeMax) {
        co_return failure(ErrorCode::kUnavailable,
                          deps_.names[node] + ": is stalled or syncing: its head is " + whole_seconds(age) + " old");
    }
    if (age < -kHeadAgeMax) {
        co_return failure(ErrorCode::kUnavailable, deps_.names[node] + ": its head is " + whole_seconds(-age) +
                                                       " in the future; check this machine's clock");
    }
    co_return head;
}

Task<std::optional<NodePool::Choice>> NodePool::choose(Failures& failures) {
    std::optional<Choice> best;
    const std::size_t first = preferred_;
    for (std::size_t i = 0; i < states_.size(); ++i) {
        const std::size_t node = (first + i) % states_.size();
        if (best && deps_.clock.now() - best->head.time < deps_.slot_duration) break;
        const std::optional<SteadyTime> failed_at = states_[node].failed_at;
        if (failures.contains(node) || (best && failed_at && deps_.clock.steady() - *failed_at < kComparisonPause)) continue;
        const Duration timeout = best ? kComparisonTimeout : kProbeTimeout;
        const Result<NodeHead> head = co_await recent_head(node, timeout);
        if (!head) {
            note_failure(node, head.error().message);
            if (!best) failures[node] = head.error().message;
        } else if (!best || head.value().number > best->head.number) {
            best = Choice{node, head.value()};
        }
    }
    co_return best;
}

Task<Result<void>> NodePool::run(Work work) {
    Failures failures;
    for (;;) {
        const std::optional<Choice> choice = co_await choose(failures);
        if (!choice) break;
        const std::size_t node = choice->node;
        const Result<void> done = co_await work(node, choice->head.number);
        if (done) {
            preferred_ = node;
            states_[node].failed_at.reset();
            if (states_[node].complaint.on_success()) log_info("Using the {} node {} again", deps_.kind, deps_.names[node]);
            co_return success();
        }
        note_failure(node, done.error().message);
        failures[node] = done.error().message;
    }
    std::string reasons;
    for (const auto& one : failures) reasons += (reasons.empty() ? "" : "; ") + one.second;
    co_return failure(ErrorCode::kUnavailable, "no usable " + deps_.kind + " node (" + reasons + ")");
}

void NodePool::note_failure(std::size_t node, const std::string& why) {
    if (deps_.on_failure) deps_.on_failure();
    states_[node].failed_at = deps_.clock.steady();
    // With a single node, the caller reports the failure.
    if (states_.size() > 1 && states_[node].complaint.on_failure(why, deps_.clock.steady()))
        log_warn("Skipping the {} node {}", deps_.kind, why);
}

Task<std::vector<NodeCheck>> NodePool::check_all() {
    std::vector<NodeCheck> checks;
    for (std::size_t node = 0; node < states_.size(); ++node) {
        Result<NodeHead> head = co_await recent_head(node, kProbeTimeout);
        checks.push_back({deps_.names[node], std::move(head)});
    }
    co_return checks;
}

void describe_nodes(const std::vector<NodeCheck>& checks, std::string& text, std::vector<std::string>& problems) {
    for (const NodeCheck& check : checks) {
        text += "  " + (check.head ? check.name + ": synced" : check.head.error().message) + "\n";
        if (!check.head && check.head.error().code == ErrorCode::kInvalidArgument)
            problems.push_back(check.head.error().message);
    }
}

}  // namespace holdfast::stakewise

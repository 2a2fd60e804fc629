#include "shared/beacon/node_set.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/beacon/messages/response_decode.hpp"

namespace holdfast::beacon {
namespace {

constexpr std::size_t kEventsMax = 10'000;
constexpr Duration kShortTimeout = std::chrono::seconds{2};

NodeJudge::Limits limits_of(const BeaconNodesOptions& options) {
    NodeJudge::Limits limits;
    limits.behind_slots_max = options.behind_slots_max;
    return limits;
}

}  // namespace

NodeSet::NodeSet(Executor on, Clock& with, BeaconNodesOptions how, std::vector<std::unique_ptr<BeaconNode>> which)
    : executor{std::move(on)},
      clock{with},
      options{how},
      nodes{std::move(which)},
      vote{nodes.size(), 1},
      judge{nodes.size(), limits_of(options)},
      heads{nodes.size()},
      seen(nodes.size()),
      watching{executor},
      sending{executor} {
    for (std::size_t i = 0; i < nodes.size(); ++i) following.push_back(std::make_unique<TaskGroup>(executor));
}

std::size_t NodeSet::add(std::unique_ptr<BeaconNode> node) {
    node->use_types(types);
    nodes.push_back(std::move(node));
    vote.add_node();
    judge.add_node();
    heads.add_node();
    seen.push_back(Seen{});
    seen.back().away = true;  // it lacks the fee recipients and subscriptions, like a node that has restarted
    following.push_back(std::make_unique<TaskGroup>(executor));
    return nodes.size() - 1;
}

void NodeSet::remove(std::size_t node) {
    judge.remove(node);
    vote.forget(node);
    following[node]->cancel();
    if (std::exchange(seen[node].usable, false)) usable_changed.notify_all();
    review_forks();
}

void NodeSet::cancel() {
    watching.cancel();
    for (const auto& group : following) group->cancel();
    sending.cancel();
}

Task<void> NodeSet::join() {
    co_await watching.join();
    for (const auto& group : following) co_await group->join();
    co_await sending.join();
}

Slot NodeSet::current_slot() const { return ethereum::SlotClock{chain->spec, chain->genesis.time}.slot_at(clock.now()); }

void NodeSet::on_chain(std::size_t node, ChainIdentity identity) {
    if (judge.removed(node)) return;
    vote.add(node, std::move(identity));
    review_forks(node);
}

void NodeSet::review_forks(std::optional<std::size_t> answered) {
    follow(vote.told_by_nodes_of(*chain).spec);
    const Epoch now = current_epoch();
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        if (!vote.answer(i)) continue;
        std::string differs = difference(*vote.answer(i), *chain, now);
        const Fitness before = judge.fitness(i);
        const bool foreign = before == Fitness::kForeign;
        const bool changed = differs.empty() == foreign;
        // What a node said before it went away says nothing of what it is now.
        const bool unknown = judge.chain_unknown(i);
        if (i == answered ? !(unknown || foreign || changed) : unknown || !changed) continue;
        judge.on_chain(i, std::move(differs));
        report_change(i, before);
    }
    warn_of_forks();
}

// Everybody who asked for the chain before has it as it was then.
void NodeSet::follow(const ethereum::ChainSpec& spec) {
    if (spec == chain->spec) return;
    const std::vector<ethereum::Fork> before = chain->spec.forks();
    chain->spec = spec;
    types = std::make_shared<const ethereum::TypeTable>(spec);
    for (const auto& node : nodes) node->use_types(types);
    for (const ethereum::Fork& fork : spec.forks()) {
        if (std::ranges::find(before, fork) == before.end())
            log_info("Added {} to the fork schedule, as reported by enough beacon nodes", describe(fork));
    }
}

// When it is new, and again whenever half of the time that was left is over: seldom at first, then more and more often.
void NodeSet::warn_of_forks() {
    std::vector<std::string> names;
    names.reserve(nodes.size());
    for (std::size_t i = 0; i < nodes.size(); ++i) names.push_back(judge.removed(i) ? "" : nodes[i]->url());
    const Epoch now = current_epoch();
    fork_warnings = beacon::fork_warnings(vote, *chain, now, names);
    std::map<std::string, std::uint64_t> still;
    for (const ForkWarning& warning : fork_warnings) {
        const std::uint64_t left = warning.epoch > now ? warning.epoch.value - now.value : 0;
        const auto said = warned_.find(warning.text);
        const bool again = said == warned_.end() || (left < said->second && left <= said->second / 2);
        if (again) log_warn("{}", warning.text);
        still.emplace(warning.text, again ? left : said->second);
    }
    warned_ = std::move(still);
}

void NodeSet::on_sync(std::size_t node, const SyncStatus& status, Duration took) {
    const Fitness before = judge.fitness(node);
    judge.on_sync(node, status, current_slot(), took >= kShortTimeout);
    report_change(node, before);
    if (judge.fitness(node) == Fitness::kFit && std::exchange(seen[node].away, false)) push(node, ReturnEvent{});
}

void NodeSet::on_branch(std::size_t node, Slot head, bool conflicts) {
    const Fitness before = judge.fitness(node);
    judge.on_branch(node, head, conflicts);
    report_change(node, before);
}

void NodeSet::on_poll_failure(std::size_t node, const Error& error) {
    const Fitness before = judge.fitness(node);
    judge.on_poll_failure(node, error);
    report_change(node, before);
    const bool only_slow = judge.fitness(node) == Fitness::kFit && error.code == ErrorCode::kTimeout;
    if (only_slow) log_info("Beacon node {} is slow but remains in use: {}", nodes[node]->url(), error.message);
    if (judge.fitness(node) == Fitness::kUnreachable) seen[node].away = true;
}

Duration NodeSet::poll_timeout(std::size_t node) const {
    const bool healthy = judge.fitness(node) == Fitness::kFit && !judge.slow(node);
    return healthy ? std::min(kShortTimeout, options.call_timeout) : long_timeout();
}

Duration NodeSet::long_timeout() const {
    return std::min(std::max<Duration>(kShortTimeout, chain->spec.slot_duration()), options.call_timeout);
}

Duration NodeSet::fair_wait() const {
    constexpr Duration kLeast = std::chrono::milliseconds{250};
    return chain ? std::max<Duration>(kLeast, chain->spec.slot_duration() / 12) : kLeast;
}

bool NodeSet::is_heard(std::size_t node) const {
    const std::optional<Slot>& head = seen[node].announced;
    const bool healthy = judge.usable(node) && !judge.slow(node) && judge.execution_fault(node) == ExecutionFault::kNone;
    return healthy && head && *head + 1 >= current_slot();
}

bool NodeSet::isolated(std::size_t node) const {
    if (!chain) return false;
    std::vector<AnnouncedHeads::Polled> polled(nodes.size());
    for (std::size_t i = 0; i < polled.size(); ++i) polled[i] = {judge.fitness(i) == Fitness::kFit, judge.head_slot(i)};
    return heads.isolated(node, current_slot(), polled, judge.threshold());
}

bool NodeSet::outvoted(std::size_t node) const {
    if (!isolated(node)) return false;
    const auto others = std::ranges::count_if(judge.fit_nodes(), [this](std::size_t i) { return !isolated(i); });
    return static_cast<std::size_t>(others) >= judge.threshold();
}

void NodeSet::on_use(std::size_t node, const Result<void>& outcome, Duration given) {
    if (!outcome && outcome.error().code == ErrorCode::kTimeout && given < fair_wait()) return;
    // Grandine is optimistic during every block import. Only polls show whether that lasts.
    if (!outcome && is_optimistic(outcome.error())) return;
    const Fitness before = judge.fitness(node);
    judge.on_use(node, outcome);
    report_change(node, before);
    if (judge.fitness(node) != before) seen[node].look->notify_all();
}

void NodeSet::on_event(std::size_t node, const NodeEvent& event) {
    if (judge.fitness(node) == Fitness::kForeign) return;
    ++seen[node].events;
    if (const auto* head = std::get_if<HeadEvent>(&event)) {
        seen[node].last_event_slot = head->slot;
        seen[node].announced = head->slot;
        const Fitness before = judge.fitness(node);
        judge.on_head(node, head->slot, head->execution_optimistic);
        if (head->execution_optimistic) {
            // Most clients send no second event when the head has been verified.
            seen[node].look->notify_all();
        } else {
            heads.add(node, head->slot, head->block);
            // Events can be late, so only a poll lowers it.
            seen[node].verified = std::max(seen[node].verified.value_or(Slot{}), head->slot);
        }
        report_change(node, before);
    }
    push(node, event);
}

void NodeSet::push(std::size_t node, const NodeEvent& event) {
    // The consumer is stuck or there is none: what is new matters more than what is old.
    if (events.size() >= kEventsMax && events.try_pop()) ++events_dropped;
    events.push({node, clock.steady(), event});
}

void NodeSet::report_change(std::size_t node, Fitness before) {
    if (std::exchange(seen[node].usable, judge.usable(node)) != judge.usable(node)) usable_changed.notify_all();
    const Fitness after = judge.fitness(node);
    if (after == before) return;
    if (after == Fitness::kFit) {
        log_info("Beacon node {} is synced: {}", nodes[node]->url(), judge.detail(node));
    } else {
        log_warn("Beacon node {} is left out ({}): {}", nodes[node]->url(), to_string(after), judge.detail(node));
    }
}

}  // namespace holdfast::beacon

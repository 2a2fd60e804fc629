#include "shared/beacon/node_connect.hpp"

#include <algorithm>
#include <numeric>

#include "shared/base/log.hpp"
#include "shared/beacon/node_watch.hpp"

namespace holdfast::beacon {
namespace {

constexpr Duration kRetry = std::chrono::milliseconds{500};
// Once enough nodes agree, so long those that have said nothing yet are waited for: they may show that more are on another
// chain, and a start with all nodes is better than one with just enough.
constexpr Duration kGrace = std::chrono::milliseconds{500};

struct FirstAnswer {
    ChainIdentity chain;
    SyncStatus sync;
    std::string version;
};
// A start that waits says so at once, and then so often. One that soon gives up has no need to.
constexpr Duration kSayEvery = std::chrono::minutes{1};
constexpr Duration kWorthSaying = std::chrono::seconds{10};

using Answers = Channel<NodeAnswer<FirstAnswer>>;

Task<Result<FirstAnswer>> ask_all(std::shared_ptr<NodeSet> set, std::size_t node, SteadyTime deadline) {
    const Duration timeout = std::min(set->options.call_timeout, deadline - set->clock.steady());
    Result<ChainIdentity> chain = co_await ask_chain(set, node, timeout);
    if (!chain) co_return std::move(chain).error();
    const Result<SyncStatus> sync = co_await set->nodes[node]->syncing(std::min(deadline, set->call_deadline()));
    if (!sync) co_return sync.error();
    FirstAnswer answer{std::move(chain).value(), sync.value(), {}};
    Result<std::string> version = co_await set->nodes[node]->version(std::min(deadline, set->call_deadline()));
    if (version) answer.version = std::move(version).value();
    co_return answer;
}

Task<void> ask_until_answered(std::shared_ptr<NodeSet> set, std::size_t node, std::shared_ptr<Answers> answers,
                              SteadyTime deadline) {
    while (true) {
        Result<FirstAnswer> answer = co_await ask_all(set, node, deadline);
        const bool answered = answer.has_value();
        answers->push({node, std::move(answer)});
        if (answered || set->clock.steady() >= deadline) co_return;
        co_await sleep_for(set->clock, kRetry);
    }
}

// What is known so far.
struct Connecting {
    Connecting(std::size_t nodes, std::size_t threshold) : vote{nodes, threshold}, answers(nodes), errors(nodes) {}

    ChainVote vote;
    std::vector<std::optional<FirstAnswer>> answers;
    std::vector<std::optional<Error>> errors;  // the last

    void take(NodeAnswer<FirstAnswer> told) {
        if (!told.result) {
            errors[told.node] = std::move(told.result).error();
            return;
        }
        answers[told.node] = std::move(told.result).value();
        vote.add(told.node, answers[told.node]->chain);
    }
    // How many nodes are on the chain that most are on.
    [[nodiscard]] std::size_t agree(WallTime now) const {
        const std::optional<ChainIdentity> winner = vote.winner();
        return winner ? vote.votes(*winner, winner->epoch_at(now)) : 0;
    }
    [[nodiscard]] bool enough(WallTime now) const { return agree(now) >= vote.threshold(); }
    [[nodiscard]] bool all_answered() const { return vote.answers() == answers.size(); }
    [[nodiscard]] bool heard_from_all() const {
        for (std::size_t i = 0; i < answers.size(); ++i) {
            if (!answers[i] && !errors[i]) return false;
        }
        return true;
    }
};

// In what the chains of nodes that don't agree differ: from the one that most are on, or else from the first.
std::string what_differs(const Connecting& state, std::size_t node, WallTime now) {
    std::optional<ChainIdentity> measure = state.vote.winner();
    for (std::size_t i = 0; !measure; ++i) measure = state.vote.answer(i);
    const ChainIdentity& chain = state.answers[node]->chain;
    const std::string differs = difference(chain, *measure, measure->epoch_at(now));
    if (!differs.empty()) return "is on another chain: " + differs;
    return "responds with genesis validators root " + to_short_hex(chain.genesis.validators_root);
}

Error too_few(const NodeSet& set, const Connecting& state) {
    const WallTime now = set.clock.now();
    std::string text = "too few beacon nodes agree on the chain: " + std::to_string(state.agree(now)) + " of " +
                       std::to_string(set.nodes.size()) + ", " + std::to_string(state.vote.threshold()) + " needed";
    for (std::size_t i = 0; i < set.nodes.size(); ++i) {
        // The error names the node itself.
        if (state.answers[i]) {
            text += "; " + set.nodes[i]->url() + ": " + what_differs(state, i, now);
        } else {
            const std::string why = state.errors[i] ? state.errors[i]->message : "no response";
            text += "; " + (why.starts_with(set.nodes[i]->url()) ? why : set.nodes[i]->url() + ": " + why);
        }
    }
    return failure(ErrorCode::kUnavailable, std::move(text));
}

void adopt(NodeSet& set, const Connecting& state) {
    set.vote = state.vote;
    set.judge.set_threshold(state.vote.threshold());
    set.chain = state.vote.winner();
    set.judge.set_slot_duration(set.chain->spec.slot_duration());
    set.types = std::make_shared<const ethereum::TypeTable>(set.chain->spec);
    for (const auto& node : set.nodes) node->use_types(set.types);
    for (std::size_t i = 0; i < set.nodes.size(); ++i) {
        if (!state.answers[i]) {
            if (state.errors[i]) set.on_poll_failure(i, *state.errors[i]);
            continue;
        }
        set.seen[i].version = state.answers[i]->version;
        if (!set.seen[i].version.empty()) set.seen[i].version_asked = set.clock.steady();
        set.on_chain(i, state.answers[i]->chain);
        if (set.judge.fitness(i) != Fitness::kForeign) set.seen[i].chain_asked = set.clock.steady();
    }
    // The best head first: it is the measure of the others.
    std::vector<std::size_t> order(set.nodes.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::erase_if(order, [&](std::size_t i) { return !state.answers[i]; });
    std::ranges::stable_sort(order, [&](std::size_t a, std::size_t b) {
        return state.answers[a]->sync.head_slot > state.answers[b]->sync.head_slot;
    });
    for (const std::size_t i : order) {
        set.judge.on_execution_report(i, state.answers[i]->sync, set.clock.steady());
        set.on_sync(i, state.answers[i]->sync);
    }
}

}  // namespace

Task<Result<void>> connect_nodes(std::shared_ptr<NodeSet> set, std::size_t threshold, SteadyTime deadline) {
    const auto answers = std::make_shared<Answers>();
    Connecting state{set->nodes.size(), threshold};
    TaskGroup asking{set->executor};
    for (std::size_t i = 0; i < set->nodes.size(); ++i) {
        asking.spawn("beacon node connection", ask_until_answered(set, i, answers, deadline));
    }
    SteadyTime until = deadline;
    SteadyTime say = deadline - set->clock.steady() > kWorthSaying ? set->clock.steady() + kRetry : deadline;
    while (true) {
        const bool enough = state.enough(set->clock.now());
        if (state.all_answered() || (enough && state.heard_from_all() && state.vote.settled())) break;
        until = enough ? std::min(until, set->clock.steady() + kGrace) : deadline;
        std::optional<NodeAnswer<FirstAnswer>> told =
            co_await answers->pop_until(set->clock, enough ? until : std::min(until, say));
        if (told) state.take(std::move(*told));
        if (!told && set->clock.steady() >= until) break;
        if (state.enough(set->clock.now()) || set->clock.steady() < say) continue;
        log_warn("Waiting for beacon nodes: {}", too_few(*set, state).message);
        say = set->clock.steady() + kSayEvery;
    }
    if (!state.enough(set->clock.now())) co_return too_few(*set, state);
    adopt(*set, state);
    co_return success();
}

}  // namespace holdfast::beacon

#include "shared/beacon/node_watch.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"
#include "shared/beacon/branch_check.hpp"

namespace holdfast::beacon {
namespace {

constexpr Duration kVersionEvery = std::chrono::minutes{10};
constexpr Duration kPeerCountEvery = std::chrono::minutes{10};
constexpr Duration kForeignEvery = std::chrono::seconds{10};
// A stream is given so long before its silence counts.
constexpr Duration kStreamSettles = std::chrono::seconds{10};
constexpr std::size_t kDeafPolls = 2;
// A fit node that announces its heads is polled once where others are polled so many times.
constexpr int kPollsToHear = 3;

void follow_anew(const std::shared_ptr<NodeSet>& set, std::size_t node) {
    set->seen[node].deaf_polls = 0;
    set->seen[node].resubscribed = true;
    set->seen[node].stream_opened = set->clock.steady();
    set->following[node]->cancel();
    set->following[node]->spawn("events", follow_node(set, node));
}

// Of a node that is on our chain.
Task<Result<ChainIdentity>> ask_for_forks(std::shared_ptr<NodeSet> set, std::size_t node) {
    Result<ethereum::ChainSpec> spec = co_await set->nodes[node]->spec(set->clock.steady() + set->poll_timeout(node));
    if (!spec) co_return std::move(spec).error();
    co_return ChainIdentity{set->chain->genesis, std::move(spec).value()};
}

// An epoch: a node may be upgraded between two polls, or stand behind an address with others.
Duration chain_every(const NodeSet& set) {
    const ethereum::ChainSpec spec = set.chain->spec;
    return spec.slot_duration() * static_cast<std::int64_t>(spec.slots_per_epoch());
}

void record_chain(const std::shared_ptr<NodeSet>& set, std::size_t node, ChainIdentity identity) {
    const auto before = set->vote.answer(node);
    const bool others = before && before->spec.forks() != identity.spec.forks();
    set->on_chain(node, std::move(identity));
    if (others) follow_anew(set, node);
}

// Another node may have taken the address between two polls. Runs after a successful poll, so that it does not delay the
// detection of an outage.
Task<void> recheck_chain(std::shared_ptr<NodeSet> set, std::size_t node) {
    if (!std::exchange(set->seen[node].resubscribed, false)) co_return;
    Result<ChainIdentity> identity = co_await ask_chain(set, node, set->poll_timeout(node));
    if (identity) {
        record_chain(set, node, std::move(identity).value());
    } else {
        set->seen[node].resubscribed = true;
    }
}

// Compares the node's chain with ours where that is due; whether the node is on it.
Task<bool> check_chain(std::shared_ptr<NodeSet> set, std::size_t node) {
    const bool foreign = set->judge.fitness(node) == Fitness::kForeign;
    const bool unknown = set->judge.chain_unknown(node);
    NodeSet::Seen& seen = set->seen[node];
    const Duration every = foreign ? kForeignEvery : chain_every(*set);
    const bool due = !seen.chain_asked || set->clock.steady() >= *seen.chain_asked + every;
    if (!unknown && !due) co_return !foreign;
    seen.chain_asked = set->clock.steady();
    const bool whole = unknown || foreign;
    if (whole) seen.resubscribed = false;
    Task<Result<ChainIdentity>> asking = whole ? ask_chain(set, node, set->long_timeout()) : ask_for_forks(set, node);
    Result<ChainIdentity> identity = co_await std::move(asking);
    if (identity) {
        record_chain(set, node, std::move(identity).value());
    } else if (whole) {
        set->on_poll_failure(node, identity.error());
    }
    const bool known = identity.has_value() || !unknown;
    co_return known && set->judge.fitness(node) != Fitness::kForeign;
}

Task<void> ask_version(std::shared_ptr<NodeSet> set, std::size_t node) {
    NodeSet::Seen& seen = set->seen[node];
    if (seen.version_asked && set->clock.steady() < *seen.version_asked + kVersionEvery) co_return;
    seen.version_asked = set->clock.steady();
    Result<std::string> version = co_await set->nodes[node]->version(set->clock.steady() + set->poll_timeout(node));
    if (version) seen.version = std::move(version).value();
}

// A stream on which the heads that the node has do not come: half open, or forgotten by the node. Begun anew.
void restart_deaf_stream(const std::shared_ptr<NodeSet>& set, std::size_t node, Slot head) {
    NodeSet::Seen& seen = set->seen[node];
    seen.deaf_polls = head > seen.last_event_slot ? seen.deaf_polls + 1 : 0;
    const bool settled = set->clock.steady() >= seen.stream_opened + kStreamSettles;
    if (seen.deaf_polls < kDeafPolls || !settled) return;
    log_debug("Beacon node {} sent no event for its head at slot {}; resubscribing", set->nodes[node]->url(), head.value);
    follow_anew(set, node);
}

// Once per slot and head, for a node that only a minority is ahead of.
Task<void> compare_branch(std::shared_ptr<NodeSet> set, std::size_t node) {
    const std::optional<std::size_t> leader = set->judge.leader_to_compare(node);
    const Slot head = set->judge.head_slot(node);
    const std::pair state{set->current_slot(), head};
    if (!leader || set->seen[node].branch_compared == state) co_return;
    set->seen[node].branch_compared = state;
    const std::optional<bool> conflicts = co_await check_branches_conflict(set, node, *leader);
    if (conflicts) set->on_branch(node, head, *conflicts);
}

// Whether a node that reports syncing refuses duties. Some clients serve them, so the poll asks. Waiting for a duty to fail
// would let an instance that has none report that it is ready.
Task<bool> refuses_duties(std::shared_ptr<NodeSet> set, std::size_t node, SyncStatus status) {
    const Fitness fitness = set->judge.fitness(node);
    if (!status.is_syncing || (fitness != Fitness::kFit && fitness != Fitness::kFailing)) co_return false;
    const SteadyTime deadline = set->clock.steady() + set->poll_timeout(node);
    const Result<ethereum::AttestationData> data = co_await set->nodes[node]->attestation_data(set->current_slot(), deadline);
    if (data || (fitness == Fitness::kFit && data.error().code != ErrorCode::kUnavailable)) co_return false;
    set->on_poll_failure(node, failure(ErrorCode::kRefused, "it is syncing and cannot serve duties: " + data.error().message));
    co_return true;
}

Task<void> check_peers(std::shared_ptr<NodeSet> set, std::size_t node) {
    NodeSet::Seen& seen = set->seen[node];
    const bool lacks_block = set->judge.head_slot(node) + 1 < set->current_slot();
    const Duration every = lacks_block ? set->chain->spec.slot_duration() : kPeerCountEvery;
    if (!seen.peers.lost() && seen.peers_asked && set->clock.steady() < *seen.peers_asked + every) co_return;
    seen.peers_asked = set->clock.steady();
    const Result<PeerCount> count = co_await set->nodes[node]->peer_count(set->clock.steady() + set->poll_timeout(node));
    if (count) seen.peers.on_count(count.value(), lacks_block);
    if (seen.peers.lost()) set->on_poll_failure(node, failure(ErrorCode::kRefused, "it has lost all its peers"));
}

// Each request has a deadline of its own.
Task<void> poll(std::shared_ptr<NodeSet> set, std::size_t node) {
    const bool ours = co_await check_chain(set, node);
    NodeSet::Seen& seen = set->seen[node];
    seen.responds = seen.responds && ours;
    if (!ours) co_return;
    const std::optional<Slot> verified_before = seen.verified;
    const SteadyTime asked = set->clock.steady();
    const Result<SyncStatus> status = co_await set->nodes[node]->syncing(asked + set->poll_timeout(node));
    seen.responds = status.has_value();
    if (!status) {
        set->on_poll_failure(node, status.error());
        co_return;
    }
    // An event that arrived meanwhile may be newer than the response.
    if (!status.value().is_optimistic && (seen.verified == verified_before || seen.verified < status.value().head_slot))
        seen.verified = status.value().head_slot;
    const Duration took = set->clock.steady() - asked;
    set->judge.on_execution_report(node, status.value(), set->clock.steady());
    PeerLoss& peers = set->seen[node].peers;
    peers.on_head(status.value().head_slot);
    if (peers.lost()) co_await check_peers(set, node);
    if (peers.lost()) co_return;
    const bool refuses = co_await refuses_duties(set, node, status.value());
    set->seen[node].refuses_duties = refuses;
    if (refuses) co_return;
    set->on_sync(node, status.value(), took);
    restart_deaf_stream(set, node, status.value().head_slot);
    co_await recheck_chain(set, node);
    co_await compare_branch(set, node);
    co_await ask_version(set, node);
    co_await check_peers(set, node);
}

}  // namespace

Task<Result<ChainIdentity>> ask_chain(std::shared_ptr<NodeSet> set, std::size_t node, Duration timeout) {
    Result<ethereum::Genesis> genesis = co_await set->nodes[node]->genesis(set->clock.steady() + timeout);
    if (!genesis) co_return std::move(genesis).error();
    Result<ethereum::ChainSpec> spec = co_await set->nodes[node]->spec(set->clock.steady() + timeout);
    if (!spec) co_return std::move(spec).error();
    co_return ChainIdentity{genesis.value(), std::move(spec).value()};
}

Task<void> watch_node(std::shared_ptr<NodeSet> set, std::size_t node) {
    while (!set->judge.removed(node)) {
        const SteadyTime begun = set->clock.steady();
        co_await poll(set, node);
        const Duration pause = (set->is_heard(node) ? kPollsToHear : 1) * set->options.poll_interval;
        const bool sooner = co_await set->seen[node].look->wait_until(set->clock, next_aligned_tick(begun, pause));
        if (sooner) co_await sleep_until(set->clock, next_aligned_tick(set->clock.steady(), set->options.poll_interval));
    }
}

Task<void> watch_forks(std::shared_ptr<NodeSet> set) {
    for (;;) {
        set->review_forks();
        const ethereum::ChainSpec spec = set->chain->spec;
        const ethereum::SlotClock slots{spec, set->chain->genesis.time};
        co_await sleep_until(set->clock, slots.start_of(spec.first_slot(set->current_epoch() + 1)));
    }
}

Task<void> follow_node(std::shared_ptr<NodeSet> set, std::size_t node) {
    NodeSet::Seen& seen = set->seen[node];
    Duration pause = set->options.reconnect_min;
    for (bool again = false; !set->judge.removed(node); again = true) {
        if (set->judge.fitness(node) == Fitness::kForeign) {
            co_await sleep_for(set->clock, set->options.reconnect_max);
            continue;
        }
        if (again) {
            seen.resubscribed = true;
            seen.look->notify_all();
        }
        seen.stream_opened = set->clock.steady();
        seen.last_event_slot = set->judge.head_slot(node);
        seen.deaf_polls = 0;
        const std::size_t events_before = seen.events;
        std::function<void(NodeEvent)> on_event = [set, node](const NodeEvent& event) { set->on_event(node, event); };
        const Result<void> ended = co_await set->nodes[node]->follow_events(std::move(on_event));
        const bool lively = seen.events > events_before;
        seen.look->notify_all();
        if (lively) {
            pause = set->options.reconnect_min;
            log_info("The event stream of beacon node {} ended ({}); resubscribing", set->nodes[node]->url(),
                     ended ? "the node closed the stream" : ended.error().message);
        }
        // A node that ends a stream it has served for a while is asked again at once.
        const bool served = set->clock.steady() >= seen.stream_opened + set->options.reconnect_min;
        if (ended && served) continue;
        if (!ended && !served) set->on_stream_refused(node);
        co_await sleep_for(set->clock, pause);
        pause = std::min(2 * pause, set->options.reconnect_max);
    }
}

}  // namespace holdfast::beacon

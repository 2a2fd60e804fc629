#include "instance/validators/queue_cache.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/worker_pool.hpp"
#include "shared/beacon/registry_client.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kQueuePollInterval = std::chrono::milliseconds{50};

Task<Result<void>> read_queue_from(beacon::RegistryClient& client, const QueueRequest& request, const QueueCache::Chain& chain,
                                   SteadyTime deadline, QueueReading& reading) {
    if (!request.deposits.empty()) {
        beacon::DepositSearch search{request.deposits, chain.epoch, chain.rules};
        Result<beacon::QueuedDeposits> found = co_await client.find_deposits(std::move(search), deadline);
        if (!found) co_return found.error();
        reading.deposits = std::move(found).value();
        co_return success();
    }
    const Result<std::vector<beacon::Consolidation>> all = co_await client.pending_consolidations(deadline);
    if (!all) co_return all.error();
    for (const auto& source : request.consolidations) {
        const auto found = std::ranges::lower_bound(all.value(), source.second, {}, &beacon::Consolidation::source);
        if (found != all.value().end() && found->source == source.second) reading.targets.emplace(source.first, found->target);
    }
    co_return success();
}

}  // namespace

QueueCache::QueueCache(Clock& clock, TaskGroup& tasks, std::function<Chain()> chain)
    : clock_{clock}, tasks_{tasks}, chain_{std::move(chain)} {}

Task<QueueFacts> QueueCache::get(QueueRequest request) {
    const bool needs_deposits = !request.deposits.empty();
    const bool needs_consolidations = !request.consolidations.empty();
    if (needs_deposits) refresh(deposits_, {.deposits = std::move(request.deposits)});
    if (needs_consolidations) refresh(consolidations_, {.consolidations = std::move(request.consolidations)});
    const auto awaited = [this](const Entry& entry) { return entry.in_progress && clock_.steady() < entry.wait_until; };
    while ((needs_deposits && awaited(deposits_)) || (needs_consolidations && awaited(consolidations_)))
        co_await sleep_for(clock_, kQueuePollInterval);
    QueueFacts facts{deposits_.reading, consolidations_.reading};
    co_return facts;
}

void QueueCache::refresh(Entry& entry, QueueRequest request) {
    if (entry.in_progress) return;
    if (clock_.steady() >= entry.expires) entry.reading.reset();
    QueueReading next;
    for (const auto& [key, balance] : request.deposits) next.searched.insert(next.searched.end(), key);
    for (const auto& [key, index] : request.consolidations) next.searched.insert(next.searched.end(), key);
    if (entry.reading && std::ranges::includes(entry.reading->searched, next.searched)) return;
    entry.in_progress = true;
    entry.wait_until = clock_.steady() + kWaitMax;
    tasks_.spawn("read a queue", read(entry, std::move(request), std::move(next)));
}

Task<void> QueueCache::read(Entry& entry, QueueRequest request, QueueReading reading) {
    const Chain chain = chain_();
    reading.problem = "no synced beacon node responds";
    Duration life{};
    if (!chain.nodes.empty()) co_await sleep_for(clock_, chain.delay);
    for (const Node& node : chain.nodes) {
        // Not the signing threads: their work is never interrupted.
        WorkerPool decoder{1};
        beacon::RegistryClient client{*node.client, node.address, decoder};
        const Result<void> done = co_await read_queue_from(client, request, chain, clock_.steady() + kNodeTimeout, reading);
        if (done) {
            reading.problem.clear();
            life = kResultLife;
            break;
        }
        reading.problem = done.error().message;
        const bool costly = done.error().code == ErrorCode::kTimeout || done.error().code == ErrorCode::kMalformed;
        life = std::max(life, costly ? kCostlyFailureLife : kFailureLife);
    }
    reading.time = clock_.now();
    entry.reading = std::make_shared<const QueueReading>(std::move(reading));
    entry.expires = clock_.steady() + life;
    entry.in_progress = false;
}

}  // namespace holdfast::instance

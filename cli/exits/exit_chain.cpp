#include "cli/exits/exit_chain.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "cli/exits/node_loop.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/beacon/registry_client.hpp"

namespace holdfast::cli {

namespace {

Task<Result<ExitChain>> query_node(const Clock& clock, beacon::BeaconNode& node, std::vector<PublicKey> keys, Duration limit) {
    const Result<beacon::SyncStatus> sync = co_await node.syncing(clock.steady() + limit);
    if (!sync) co_return sync.error();
    if (sync.value().is_syncing || sync.value().is_optimistic) {
        co_return failure(ErrorCode::kUnavailable,
                          node.url() + " is not synced: it is at slot " + to_string(sync.value().head_slot));
    }
    const Result<ethereum::Genesis> genesis = co_await node.genesis(clock.steady() + limit);
    if (!genesis) co_return genesis.error();
    const Result<ethereum::ChainSpec> spec = co_await node.spec(clock.steady() + limit);
    if (!spec) co_return spec.error();
    ExitFacts facts;
    facts.currency = page::Currency::of_chain(spec.value().values());
    facts.now = spec.value().epoch_of(sync.value().head_slot);
    const Result<std::uint64_t> period = spec.value().number("SHARD_COMMITTEE_PERIOD");
    if (period) facts.committee_period = period.value();
    Result<std::vector<beacon::Validator>> validators = co_await node.validators(std::move(keys), clock.steady() + limit);
    if (!validators) co_return validators.error();
    std::ranges::sort(validators.value(), {}, &beacon::Validator::index);
    Result<beacon::Leaving> leaving = co_await node.leaving(clock.steady() + limit);
    if (leaving) facts.leaving = std::move(leaving).value();
    ExitChain chain{spec.value(), genesis.value(), std::move(facts), std::move(validators).value()};
    co_return chain;
}

Task<void> query_in_order(NodeLoop& loop, std::vector<PublicKey> keys, Duration limit, Result<ExitChain>& found) {
    std::string problems;
    for (const auto& node : loop.nodes) {
        std::vector<PublicKey> copy = keys;
        found = co_await query_node(loop.clock, *node, std::move(copy), limit);
        if (found) co_return;
        problems += (problems.empty() ? "" : "\n") + found.error().message;
    }
    found = failure(ErrorCode::kUnavailable, problems);
}

// Asks every node, because one that is behind lacks the latest deposits.
Task<void> query_deposits(NodeLoop& loop, std::vector<std::string> urls, Duration limit,
                          std::optional<std::set<PublicKey>>& queued) {
    WorkerPool in_place{0};
    for (const std::string& url : urls) {
        beacon::RegistryClient client{*loop.http, beacon::NodeAddress{url}, in_place};
        const Result<std::vector<beacon::PendingDeposit>> deposits =
            co_await client.pending_deposits(loop.clock.steady() + limit);
        if (!deposits) continue;
        if (!queued) queued.emplace();
        for (const beacon::KeyCredentials& deposit : deposits.value()) queued->insert(deposit.key);
    }
}

}  // namespace

OmittedKeys find_omitted_keys(const std::vector<std::string>& urls, const std::vector<PublicKey>& keys, const ExitChain& chain,
                              Duration limit) {
    std::set<PublicKey> missing{keys.begin(), keys.end()};
    for (const beacon::Validator& validator : chain.validators) missing.erase(validator.key);
    if (missing.empty()) return {};
    std::optional<std::set<PublicKey>> queued;
    NodeLoop loop{urls};
    loop.group.spawn("query deposits", query_deposits(loop, urls, limit, queued));
    loop.finish();
    OmittedKeys omitted{"These keys have no validator index, so they cannot exit now:\n"};
    for (const PublicKey& key : missing) {
        const char* why = "no beacon node returned the deposit queue; it may still activate";
        if (queued) why = queued->contains(key) ? "its deposit is in the queue; it may still activate" : "no deposit is known";
        omitted.may_activate = omitted.may_activate || !queued || queued->contains(key);
        omitted.notice.append("  ").append(to_hex(key)).append("  ").append(why).append("\n");
    }
    if (omitted.may_activate) {
        omitted.notice +=
            "Keep the validator client running, and exit such a key once it is active; otherwise it is penalised.\n";
    }
    return omitted;
}

Result<ExitChain> read_exit_chain(const std::vector<std::string>& urls, const std::vector<PublicKey>& keys, Duration limit) {
    Result<ExitChain> found = failure(ErrorCode::kInternal, "no beacon node was queried");
    NodeLoop loop{urls};
    loop.group.spawn("query validators", query_in_order(loop, keys, limit, found));
    loop.finish();
    return found;
}

}  // namespace holdfast::cli

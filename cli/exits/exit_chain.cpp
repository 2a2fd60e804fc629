#include "cli/exits/exit_chain.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "cli/request_loop.hpp"
#include "healthcheck/last_duty_text.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/beacon/http_beacon_node.hpp"
#include "shared/beacon/registry_client.hpp"

namespace holdfast::cli {

namespace {

std::optional<bool> membership_in(const Result<std::vector<beacon::SyncDuty>>& duties, ValidatorIndex index) {
    if (!duties) return std::nullopt;
    return std::ranges::any_of(duties.value(), [index](const beacon::SyncDuty& duty) {
        return duty.validator_index == index && !duty.positions.empty();
    });
}

Task<void> add_last_duties(const Clock& clock, beacon::BeaconNode& node, ExitChain& chain, Duration limit) {
    std::vector<ValidatorIndex> exiting;
    for (const beacon::Validator& one : chain.validators) {
        if (one.exits) exiting.push_back(one.index);
    }
    if (exiting.empty()) co_return;
    const healthcheck::EpochDates dates{clock.now(), chain.genesis.time,
                                        static_cast<std::int64_t>(chain.spec.slots_per_epoch()) * chain.spec.slot_duration()};
    const Epoch now = chain.facts.now;
    const Result<std::uint64_t> configured = chain.spec.number("EPOCHS_PER_SYNC_COMMITTEE_PERIOD");
    const std::uint64_t period = configured ? configured.value() : 0;
    const Epoch next_period{period == 0 ? now.value : now.value - now.value % period + period};
    const auto current = co_await node.sync_duties(now, exiting, clock.steady() + limit);
    const auto next = co_await node.sync_duties(next_period, exiting, clock.steady() + limit);
    for (const beacon::Validator& one : chain.validators) {
        if (!one.exits) continue;
        const validator::SyncMembership membership{membership_in(current, one.index), membership_in(next, one.index)};
        chain.facts.last_duties[one.index] =
            healthcheck::last_duty_text(validator::last_duty(*one.exits, membership, now, period), now, dates);
    }
}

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
    co_await add_last_duties(clock, node, chain, limit);
    co_return chain;
}

}  // namespace

// Asks every node until all keys are found, because one that is behind lacks the latest deposits.
std::optional<std::set<PublicKey>> query_deposits(const std::vector<std::string>& urls, const std::set<PublicKey>& keys,
                                                  Duration limit) {
    beacon::DepositSearch search;
    for (const PublicKey& key : keys) search.balances.emplace(key, Gwei{});
    std::optional<std::set<PublicKey>> queued;
    RequestLoop loop;
    WorkerPool in_place{0};
    for (const std::string& url : urls) {
        beacon::RegistryClient client{*loop.http, beacon::NodeAddress{url}, in_place};
        const Result<beacon::QueuedDeposits> found =
            run_task(loop, client.find_deposits(search, loop.clock().steady() + limit));
        if (!found) continue;
        if (!queued) queued.emplace();
        for (const auto& [key, deposit] : found.value()) queued->insert(key);
        if (queued->size() == keys.size()) break;
    }
    return queued;
}

OmittedKeys find_omitted_keys(const std::vector<std::string>& urls, const std::vector<PublicKey>& keys, const ExitChain& chain,
                              Duration limit) {
    std::set<PublicKey> missing{keys.begin(), keys.end()};
    for (const beacon::Validator& validator : chain.validators) missing.erase(validator.key);
    if (missing.empty()) return {};
    const std::optional<std::set<PublicKey>> queued = query_deposits(urls, missing, limit);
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
    RequestLoop loop;
    std::string problems;
    for (const std::string& url : urls) {
        const auto node = beacon::make_http_beacon_node(*loop.http, loop.clock(), url);
        Result<ExitChain> found = run_task(loop, query_node(loop.clock(), *node, keys, limit));
        if (found) return found;
        problems += (problems.empty() ? "" : "\n") + found.error().message;
    }
    return failure(ErrorCode::kUnavailable, problems);
}

}  // namespace holdfast::cli

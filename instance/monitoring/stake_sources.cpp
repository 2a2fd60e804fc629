#include "instance/monitoring/stake_sources.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "instance/config/node_list.hpp"
#include "instance/process/between_attestations.hpp"
#include "instance/validators/list_builder.hpp"

namespace holdfast::instance {

namespace {

OtherDuty find_other_duty(const Parts& parts, const healthcheck::StatusDocument& status) {
    if (parts.role.on_duty()) return OtherDuty::kNone;
    if (status.verdict.signing) return OtherDuty::kSigning;
    return status.other && status.other->on_duty ? OtherDuty::kOnDuty : OtherDuty::kNone;
}

std::optional<ViewContext> make_view_context(const Parts& parts, const healthcheck::StatusDocument& status) {
    std::optional<healthcheck::StakeSummary> stake = make_stake(parts);
    if (!stake || parts.engine->duties() == nullptr) return std::nullopt;
    const ethereum::ChainSpec spec = parts.nodes->spec();
    const Epoch epoch = spec.epoch_of(parts.engine->slots()->slot_at(parts.clock.now()));
    return ViewContext{.instance = parts.settings.instance,
                       .role = std::string{to_string(parts.settings.part)},
                       .now = parts.clock.now(),
                       .genesis = parts.engine->slots()->genesis(),
                       .slot_duration = spec.slot_duration(),
                       .slots_per_epoch = spec.slots_per_epoch(),
                       .stake = std::move(*stake),
                       .has_earnings = parts.settings.history > 0,
                       .deposit_rules = beacon::DepositRules::of(spec, epoch),
                       .other = find_other_duty(parts, status),
                       .outage = find_outage(status)};
}

// The request goes straight to one node, so that its failure does not count against that node.
Task<std::vector<beacon::Validator>> look_up_validators(beacon::BeaconNodes& nodes, Clock& clock, std::vector<PublicKey> keys) {
    const std::vector<beacon::NodeState> states = nodes.states();
    const auto usable = std::ranges::find(states, beacon::Fitness::kFit, &beacon::NodeState::fitness);
    if (usable == states.end()) co_return std::vector<beacon::Validator>{};
    const SteadyTime deadline = clock.steady() + std::chrono::seconds{3};
    Result<std::vector<beacon::Validator>> found = co_await nodes.node(usable->index).validators(std::move(keys), deadline);
    if (!found) co_return std::vector<beacon::Validator>{};
    co_return std::move(found).value();
}

}  // namespace

std::optional<healthcheck::RecentIncome> recent_income(const IncomeSource* income) {
    const std::optional<IncomeSummary> day = income == nullptr ? std::nullopt : income->last_day();
    if (!day) return std::nullopt;
    return healthcheck::RecentIncome{day->income.total(), day->epochs(), day->gaps};
}

ValidatorPages::Sources stake_sources(const StakeDependencies& deps) {
    ValidatorPages::Sources sources;
    sources.context = [deps] {
        const healthcheck::StatusDocument status = deps.status();
        return make_view_context(deps.parts(), status);
    };
    sources.build = [deps](Epoch epoch, ValidatorPages::Pause pause) {
        return build_validator_rows(*deps.engine(), deps.registry, deps.nodes()->spec(), epoch, std::move(pause));
    };
    sources.settings = [deps](const PublicKey& key) { return deps.registry.find(key); };
    sources.outcomes = [deps](ValidatorIndex index) { return deps.engine()->outcomes_of(index); };
    sources.income = deps.income;
    sources.urgent = [deps] { return deps.engine() != nullptr && deps.engine()->in_haste(); };
    sources.queues = [deps](QueueRequest request) { return deps.queues.get(std::move(request)); };
    sources.look_up = [deps](std::vector<PublicKey> keys) {
        return look_up_validators(*deps.nodes(), deps.clock, std::move(keys));
    };
    return sources;
}

QueueCache::Chain queue_sources(const Parts& parts, NodeClients& clients, const std::vector<std::string>& urls) {
    const ethereum::ChainSpec spec = parts.nodes->spec();
    const WallTime now = parts.clock.now();
    const Slot slot = parts.engine->slots()->slot_at(now);
    QueueCache::Chain chain{.epoch = spec.epoch_of(slot), .rules = beacon::DepositRules::of(spec, spec.epoch_of(slot))};
    const std::vector<beacon::NodeState> states = parts.nodes->states();
    const std::vector<NodeEndpoint> endpoints = clients.node_endpoints(parts.settings);
    for (std::size_t i = 0; i < endpoints.size(); ++i) {
        const auto is_synced = [&](const beacon::NodeState& state) {
            return state.fitness == beacon::Fitness::kFit && !state.syncing &&
                   same_node(urls.at(state.index), endpoints[i].url);
        };
        const auto& [client, url, headers] = endpoints[i];
        if (std::ranges::any_of(states, is_synced))
            chain.nodes.push_back({client, {url, headers, parts.settings.node_access[i].shown}});
    }
    const bool proposes_next = parts.engine->duties()->outlook().next_proposal(slot + 1) == slot + 1;
    if (const auto quiet = between_attestations(*parts.engine->slots(), proposes_next ? now + spec.slot_duration() : now)) {
        chain.delay = std::max<Duration>(quiet->begin - now, Duration{});
    }
    return chain;
}

}  // namespace holdfast::instance

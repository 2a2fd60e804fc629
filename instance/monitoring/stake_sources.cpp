#include "instance/monitoring/stake_sources.hpp"

#include <string>
#include <utility>

#include "instance/validators/list_builder.hpp"

namespace holdfast::instance {

namespace {

std::optional<ViewContext> make_view_context(const Parts& parts) {
    std::optional<healthcheck::StakeSummary> stake = make_stake(parts);
    if (!stake || parts.engine->duties() == nullptr) return std::nullopt;
    const ethereum::ChainSpec spec = parts.nodes->spec();
    return ViewContext{.instance = parts.settings.instance,
                       .role = std::string{to_string(parts.settings.part)},
                       .now = parts.clock.now(),
                       .genesis = parts.engine->slots()->genesis(),
                       .slot_duration = spec.slot_duration(),
                       .slots_per_epoch = spec.slots_per_epoch(),
                       .stake = std::move(*stake),
                       .suspended = parts.engine->validators().held_back(),
                       .has_earnings = parts.settings.history > 0};
}

}  // namespace

std::optional<healthcheck::RecentIncome> recent_income(const IncomeSource* income) {
    const std::optional<IncomeSummary> day = income == nullptr ? std::nullopt : income->last_day();
    if (!day) return std::nullopt;
    return healthcheck::RecentIncome{day->income.total(), day->epochs(), day->gaps};
}

ValidatorPages::Sources stake_sources(const duties::ValidatorRegistry& registry, std::function<Parts()> parts,
                                      const std::function<const validator::Engine*()>& engine,
                                      std::function<IncomeSource*()> income) {
    ValidatorPages::Sources sources;
    sources.context = [parts = std::move(parts)] { return make_view_context(parts()); };
    sources.build = [&registry, engine](Epoch epoch, ValidatorPages::Pause pause) {
        return build_validator_list(*engine(), registry, epoch, std::move(pause));
    };
    sources.settings = [&registry](const PublicKey& key) { return registry.find(key); };
    sources.income = std::move(income);
    sources.urgent = [engine] { return engine() != nullptr && engine()->in_haste(); };
    return sources;
}

}  // namespace holdfast::instance

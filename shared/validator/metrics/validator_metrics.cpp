#include "shared/validator/metrics/validator_metrics.hpp"

#include "shared/validator/engine.hpp"

namespace holdfast::validator {

void ValidatorMetrics::read(const Engine& engine) {
    for (const auto& [status, count] : engine.validators().by_status()) {
        metrics_.gauge("validator_status", "Loaded keys by validator status", {{"status", status}})
            .set(static_cast<double>(count));
    }
    metrics_.gauge("validators_held_back", "Active validators that are suspended by doppelganger or slashing detection")
        .set(static_cast<double>(engine.validators().held_back()));
    const EngineSafety* safety = engine.safety();
    const bool slashed = safety != nullptr && !safety->slashing().slashed().empty();
    metrics_.gauge("slashing_detected", "1 if one of the validators has been slashed").set(slashed ? 1 : 0);
}

std::string render_balance_metrics(const Engine& engine) {
    Metrics metrics;
    for (const beacon::Validator& validator : engine.validators().on_chain()) {
        const std::string index = to_string(validator.index);
        const std::string key = to_hex(validator.key);
        metrics
            .gauge("validator_balance_gwei", "Balance of a validator, updated once per epoch (with --validator-metrics)",
                   {{"index", index}, {"pubkey", key}})
            .set(static_cast<double>(validator.balance.value));
        metrics
            .gauge("validator_effective_balance_gwei", "Effective balance of a validator (with --validator-metrics)",
                   {{"index", index}, {"pubkey", key}})
            .set(static_cast<double>(validator.effective_balance.value));
    }
    return metrics.render();
}

}  // namespace holdfast::validator

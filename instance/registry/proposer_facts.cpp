#include "instance/registry/proposer_facts.hpp"

#include <algorithm>

#include "shared/ethereum/gas_limit.hpp"

namespace holdfast::instance {

namespace {

void count_gas_limit(healthcheck::GasLimitDifference& difference, std::uint64_t limit) {
    difference.lowest = difference.keys == 0 ? limit : std::min(difference.lowest, limit);
    difference.highest = std::max(difference.highest, limit);
    ++difference.keys;
}

}  // namespace

std::optional<GloasSchedule> find_gloas(const ethereum::Genesis& genesis, const ethereum::ChainSpec& spec, WallTime now) {
    const std::vector<ethereum::Fork> forks = spec.forks();
    const auto gloas = std::ranges::find(forks, ethereum::ForkName::kGloas, &ethereum::Fork::name);
    if (gloas == forks.end()) return std::nullopt;
    const ethereum::SlotClock slots{spec, genesis.time};
    const Epoch epoch = std::max(gloas->epoch, spec.epoch_of(slots.slot_at(now)));
    return GloasSchedule{slots.start_of(spec.first_slot(gloas->epoch)), ethereum::default_gas_limit(genesis, spec, epoch)};
}

healthcheck::ProposerFacts find_proposer_facts(const duties::ProposerSettings& settings, const std::vector<PublicKey>& keys,
                                               const std::optional<GloasSchedule>& gloas, bool is_dv_node) {
    healthcheck::ProposerFacts facts{.has_cluster_lock = is_dv_node, .behind_middleware = settings.behind_middleware};
    // A middleware supplies the fee recipient only until Gloas.
    if (!is_dv_node && (gloas || !settings.behind_middleware)) {
        facts.keys_without_fee_recipient = static_cast<std::size_t>(
            std::ranges::count_if(keys, [&](const PublicKey& key) { return !settings.fee_recipient(key); }));
    }
    if (!gloas) return facts;
    facts.gloas_begins = gloas->begins;
    facts.chain_gas_limit = gloas->gas_limit;
    const bool is_confirmed = settings.otherwise.gas_limit_source == duties::GasLimitSource::kConfigured;
    for (const PublicKey& key : keys) {
        if (settings.relies_on_mev_boost(key)) ++facts.keys_on_mev_boost;
        const std::uint64_t configured = settings.gas_limit(key, gloas->gas_limit);
        if (configured == gloas->gas_limit || is_confirmed) continue;
        const bool applies = settings.target_gas_limit(key, gloas->gas_limit) == configured;
        count_gas_limit(applies ? facts.applied_gas_limits : facts.ignored_gas_limits, configured);
    }
    return facts;
}

std::string describe_missing_fee_recipients(const healthcheck::ProposerFacts& facts) {
    if (facts.keys_without_fee_recipient == 0) return {};
    return std::to_string(facts.keys_without_fee_recipient) +
           " keys have no fee recipient, so the beacon node chooses who receives their fees; set " +
           (facts.behind_middleware ? "--proposer-settings to Charon's vc-config/proposer-config.json" : "--fee-recipient");
}

}  // namespace holdfast::instance

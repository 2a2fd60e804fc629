#include "shared/duties/proposal/mev_boost_warning.hpp"

#include <algorithm>

#include "shared/base/text.hpp"

namespace holdfast::duties {

namespace {

// An empty list, or builders that are turned off, is a choice too.
bool chooses_gloas_builders(const ProposerChoice& choice) {
    return choice.builder_config && (choice.builder_config->builders || choice.builder_config->enabled == false);
}

}  // namespace

std::string mev_boost_warning(const ProposerSettings& settings, const std::vector<PublicKey>& keys,
                              const ethereum::ChainSpec& spec) {
    const std::vector<ethereum::Fork> forks = spec.forks();
    const auto gloas = std::ranges::find(forks, ethereum::ForkName::kGloas, &ethereum::Fork::name);
    if (gloas == forks.end() || settings.behind_middleware) return {};
    if (!settings.builders.empty() || chooses_gloas_builders(settings.otherwise)) return {};
    const auto count = std::ranges::count_if(keys, [&settings](const PublicKey& key) {
        const auto own = settings.by_key.find(key);
        return settings.uses_builder(key) && (own == settings.by_key.end() || !chooses_gloas_builders(own->second));
    });
    if (count == 0) return {};
    return "MEV-Boost is not used from the Gloas fork on (epoch " + to_string(gloas->epoch) + "), and " +
           count_text(static_cast<std::uint64_t>(count), "key has", "keys have") +
           " no list of builders, which leaves only the bids of the p2p network; set builder-urls to query builders directly";
}

}  // namespace holdfast::duties

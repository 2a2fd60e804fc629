#include "instance/registry/stored_overrides.hpp"

#include <algorithm>

#include "shared/base/text.hpp"
#include "shared/signing/keymanager/key_registry.hpp"

namespace holdfast::instance {

namespace {

std::string option_of_setting(keymanager::Setting setting) {
    std::string name{to_string(setting)};
    std::ranges::replace(name, '_', '-');
    return name;
}

std::string describe_overridden_source(duties::SettingOrigin origin, keymanager::Setting setting) {
    using enum duties::SettingOrigin;
    if (origin == kOptions) return "the option " + option_of_setting(setting);
    if (origin == kKeyFolder) return "the key folder's settings";
    return origin == kFeeRecipientFile ? "the fee recipient file" : "proposer-settings";
}

}  // namespace

void StoredOverrides::add(const duties::ValidatorRegistry& registry, const PublicKey& key) {
    using enum duties::SettingOrigin;
    if (registry.stored_defaults().empty() && !registry.proposers().by_key.contains(registry.validator_key(key))) return;
    const duties::RegistryEntry used = registry.find(key);
    const duties::RegistryEntry configured = registry.find_configured(key);
    if (used.settings == configured.settings) return;
    for (const keymanager::Setting setting : keymanager::kSettings) {
        const duties::SettingOrigin winner = used.origins.of(setting);
        const duties::SettingOrigin origin = configured.origins.of(setting);
        if ((winner != kKeymanager && winner != kCommand) || origin == kNone) continue;
        if (only(setting, used.settings) == only(setting, configured.settings)) continue;
        ++found_.try_emplace({setting, origin}, Overridden{key}).first->second.count;
    }
}

std::vector<std::string> StoredOverrides::describe(const Settings& settings) const {
    std::vector<std::string> sentences;
    for (const auto& [what, overridden] : found_) {
        const auto [setting, origin] = what;
        if (origin == duties::SettingOrigin::kOptions && !settings.option_sources.contains(option_of_setting(setting)))
            continue;
        sentences.push_back("a stored " + std::string{to_string(setting)} + " overrides " +
                            describe_overridden_source(origin, setting) + " for " + count_text(overridden.count, "validator") +
                            (overridden.count > 1 ? ", first " : ", ") + to_hex(overridden.first));
    }
    return sentences;
}

}  // namespace holdfast::instance

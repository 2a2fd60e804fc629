#include "instance/registry/entry_changes.hpp"

#include "instance/keymanager/change_log.hpp"

namespace holdfast::instance {

std::vector<duties::RegistryEntry> entries_of(const duties::ValidatorRegistry& registry) {
    std::vector<duties::RegistryEntry> entries;
    for (const PublicKey& key : registry.keys()) entries.push_back(registry.find(key));
    return entries;
}

void log_changed_entries(const std::string& caller, const std::vector<duties::RegistryEntry>& before,
                         const duties::ValidatorRegistry& registry) {
    keymanager::ChangeLog log{caller};
    for (const duties::RegistryEntry& entry : before) {
        const PublicKey key = entry.key.value_or(PublicKey{});
        const duties::RegistryEntry after = registry.find(key);
        log.add(key, entry.settings, after.settings);
        log.add(key, "state", to_string(entry.status), to_string(after.status));
    }
    log.write();
}

}  // namespace holdfast::instance

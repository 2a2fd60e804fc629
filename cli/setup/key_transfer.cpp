#include "cli/setup/key_transfer.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace holdfast::cli {

Result<signing::KeystoreLoad> open_for_transfer(signing::KeyFolder& folder, Prompter& prompter, bool with_absent_keys) {
    HOLDFAST_TRY(signing::KeystoreLoad load, open_keys(folder, prompter));
    if (with_absent_keys) {
        load.disabled = folder.disabled;
        load.settings.insert(folder.remote_settings.begin(), folder.remote_settings.end());
        load.defaults = folder.defaults;
    }
    return load;
}

Result<signing::KeystoreLoad> open_with_disabled(signing::KeyFolder folder) {
    std::ranges::copy_if(folder.disabled_files, std::back_inserter(folder.keys), signing::has_password);
    folder.remote_settings.merge(folder.disabled_settings);
    std::vector<PublicKey> disabled = std::exchange(folder.disabled, {});
    Prompter no_prompts{false};
    HOLDFAST_TRY(signing::KeystoreLoad load, open_for_transfer(folder, no_prompts, true));
    load.disabled = std::move(disabled);
    return load;
}

void apply_folder_defaults(signing::KeystoreLoad& load, const std::vector<PublicKey>& keys) {
    if (load.defaults.empty()) return;
    for (const PublicKey& key : keys) load.settings[key].fill_up(load.defaults);
}

}  // namespace holdfast::cli

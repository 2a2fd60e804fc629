#include "cli/setup/key_transfer.hpp"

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

void apply_folder_defaults(signing::KeystoreLoad& load, const std::vector<PublicKey>& keys) {
    if (load.defaults.empty()) return;
    for (const PublicKey& key : keys) load.settings[key].fill_up(load.defaults);
}

}  // namespace holdfast::cli

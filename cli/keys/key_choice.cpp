#include "cli/keys/key_choice.hpp"

#include <openssl/crypto.h>

#include <algorithm>

#include "cli/ask.hpp"
#include "shared/base/progress.hpp"
#include "shared/base/resource_limits.hpp"

namespace holdfast::cli {

namespace {

// Prompts for one password, used for all keystores that have none.
void ask_for_passwords(signing::KeyFolder& folder, Prompter& prompter) {
    std::vector<signing::FoundKey*> without;
    for (signing::FoundKey& key : folder.keys) {
        if (!signing::has_password(key)) without.push_back(&key);
    }
    if (without.empty() || !prompter.possible()) return;  // each keystore then reports its missing password
    Result<std::string> typed = prompter.ask_secret("Password of the keystores");
    if (!typed || typed.value().empty()) return;
    const auto shared = std::make_shared<const signing::WipedText>(typed.value());
    OPENSSL_cleanse(typed.value().data(), typed.value().size());
    for (signing::FoundKey* key : without) key->own_password = shared;
}

}  // namespace

void KeyChoice::check(Problems& problems) const {
    if (!passwords.empty() && !password_file.empty()) {
        problems.emplace_back("passwords: give --passwords or --password-file, not both");
    }
}

Result<signing::KeyFolder> KeyChoice::look() const { return signing::read_key_folder({keystores, passwords, password_file}); }

Result<signing::KeystoreLoad> open_keys(signing::KeyFolder& folder, Prompter& prompter, KeyUse use) {
    ask_for_passwords(folder, prompter);
    signing::KeystoreSource source;
    source.threads = usable_cpus();
    source.now = wall_now();
    source.beside_others = use == KeyUse::kBesideOthers;
    return signing::open_keys(folder, source, make_progress_bar("decrypting keystores"));
}

Result<signing::StoredKeys> write_keys(const signing::KeystoreLoad& load, const std::string& folder) {
    return signing::store_keys(load.loaded, load.settings, folder, make_progress_bar("writing keys"), load.disabled);
}

}  // namespace holdfast::cli

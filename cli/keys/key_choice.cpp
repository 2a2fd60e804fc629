#include "cli/keys/key_choice.hpp"

#include <openssl/crypto.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "cli/ask.hpp"
#include "cli/command.hpp"
#include "cli/keys/keys_commands.hpp"
#include "shared/base/file.hpp"
#include "shared/base/progress.hpp"
#include "shared/base/resource_limits.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

namespace {

using SharedPassword = std::shared_ptr<const signing::WipedText>;
constexpr const char* kTypedPassword = "the prompt";

SharedPassword share_and_wipe(std::string& password) {
    auto shared = std::make_shared<const signing::WipedText>(password);
    OPENSSL_cleanse(password.data(), password.size());
    return shared;
}

// A process can read a pipe only once, but needs its password for each keystore.
Result<void> read_piped_password(signing::FoundKey& key) {
    constexpr std::size_t kPasswordBytesMax = 1U << 20U;
    static std::map<std::string, SharedPassword> pipes;
    std::error_code error;
    if (key.own_password || key.passwords.size() != 1 || !std::filesystem::is_other(key.passwords.front(), error))
        return success();
    key.password_source = key.passwords.front();
    SharedPassword& password = pipes[key.password_source];
    if (!password) {
        HOLDFAST_TRY(std::string text, read_password_file(key.password_source, kPasswordBytesMax));
        password = share_and_wipe(text);
    }
    key.own_password = password;
    return success();
}

// Prompts for one password for all these keystores. Returns false if there is none.
bool ask_for_password(const std::vector<signing::FoundKey*>& keys, Prompter& prompter) {
    if (keys.empty() || !prompter.possible()) return false;
    Result<std::string> typed = prompter.ask_secret("Password of the keystores");
    if (!typed || typed.value().empty()) return false;
    const SharedPassword password = share_and_wipe(typed.value());
    for (signing::FoundKey* key : keys) {
        key->own_password = password;
        key->password_source = kTypedPassword;
    }
    return true;
}

}  // namespace

void KeyChoice::check(Problems& problems) const {
    if (!passwords.empty() && !password_file.empty()) {
        problems.emplace_back("passwords: give --passwords or --password-file, not both");
    }
}

Result<signing::KeyFolder> KeyChoice::look() const { return signing::read_key_folder({keystores, passwords, password_file}); }

Result<signing::KeystoreLoad> open_keys(signing::KeyFolder& folder, Prompter& prompter, KeyUse use) {
    constexpr int kAttemptsMax = 3;
    std::vector<signing::FoundKey*> locked;
    for (signing::FoundKey& key : folder.keys) {
        HOLDFAST_TRY(read_piped_password(key));
        if (!signing::has_password(key)) locked.push_back(&key);
    }
    ask_for_password(locked, prompter);  // without one, each keystore reports its missing password
    signing::KeystoreSource source;
    source.threads = usable_cpus();
    source.now = wall_now();
    source.beside_others = use == KeyUse::kBesideOthers;
    source.may_be_empty = folder.keys.empty();
    source.on_wrong_password = [&](const signing::FoundKey& key) {
        if (key.password_source == kTypedPassword)
            locked.push_back(&folder.keys.at(static_cast<std::size_t>(&key - folder.keys.data())));
    };
    // The keystores of several deposits may each have their own password.
    for (int failures = 0;;) {
        const std::size_t before = std::exchange(locked, {}).size();
        Result<signing::KeystoreLoad> load = signing::open_keys(folder, source, make_progress_bar("decrypting keystores"));
        failures = locked.size() < before ? 0 : failures + 1;
        if (locked.empty() || failures == kAttemptsMax) return load;
        print_warning("wrong password for " + count_text(locked.size(), "keystore") + ", first " +
                      locked.front()->file.string());
        if (!ask_for_password(locked, prompter)) return load;
    }
}

Result<signing::StoredKeys> write_keys(const signing::KeystoreLoad& load, const std::string& folder) {
    return signing::store_keys(load.loaded, load.settings, folder, make_progress_bar("writing keys"), load.disabled);
}

std::filesystem::path default_key_folder() {
    constexpr const char* kDefaultFolder = "/etc/holdfast/keystores";
    constexpr const char* kOlder = "/etc/holdfast/keys";
    std::error_code error;
    const bool older = !std::filesystem::exists(kDefaultFolder, error) && std::filesystem::exists(kOlder, error);
    return older ? kOlder : kDefaultFolder;
}

}  // namespace holdfast::cli

#include "cli/installed_keys.hpp"

#include <algorithm>
#include <cstdio>
#include <set>

#include "shared/base/options_file.hpp"
#include "shared/duties/proposer_settings.hpp"
#include "shared/signing/keymanager/key_files.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

void warn_not_included(const std::string& what) { std::fprintf(stderr, "warning: not included: %s\n", what.c_str()); }

// Empty if no configuration beside the folder names it.
Result<OptionValues> options_of_instance(const std::string& keystores) {
    std::error_code error;
    const fs::path beside = (fs::absolute(keystores, error) / "..").lexically_normal();
    for (const char* name : {"primary.toml", "secondary.toml"}) {
        if (!fs::exists(beside / name, error)) continue;
        HOLDFAST_TRY(OptionValues options, read_options_file((beside / name).string()));
        if (fs::equivalent(option_text(options, "keystores"), keystores, error)) return options;
    }
    return OptionValues{};
}

void override_settings(signing::FoundKey& key, signing::KeySettings stronger) {
    stronger.fill_up(key.settings);
    key.settings = stronger;
}

void leave_out(const std::vector<PublicKey>& keys, signing::KeyFolder& folder) {
    const std::set<PublicKey> silent{keys.begin(), keys.end()};
    std::erase_if(folder.keys, [&silent](const signing::FoundKey& key) { return key.named && silent.contains(*key.named); });
}

void add_api_keys(const keymanager::KeyFiles& files, const keymanager::KeyBook& book, signing::KeyFolder& folder) {
    std::set<PublicKey> known{folder.disabled.begin(), folder.disabled.end()};
    for (const signing::FoundKey& key : folder.keys) {
        if (key.named) known.insert(*key.named);
    }
    std::size_t remote = 0;
    for (const PublicKey& key : book.in_state(keymanager::KeyState::kUsed)) {
        if (book.find(key)->remote) {
            ++remote;
        } else if (!known.contains(key)) {
            folder.keys.push_back(
                {files.keystore_of(key), signing::KeyForm::kKeystore, "Keymanager API", key, {files.password_of(key)}, {}, {}});
        }
    }
    leave_out(book.in_state(keymanager::KeyState::kLeaving), folder);
    leave_out(book.in_state(keymanager::KeyState::kGone), folder);
    if (remote > 0) warn_not_included(std::to_string(remote) + " remote keys of the Keymanager API");
}

}  // namespace

void declare_data_dir(OptionSet& set, std::string& data_dir) {
    set.text({.name = "data-dir",
              .value = "DIR",
              .help = "the instance's data directory, for the keys and settings of the Keymanager API",
              .standard = "as primary.toml or secondary.toml beside the key folder says"},
             data_dir);
}

Result<signing::KeyFolder> find_installed_keys(const KeyChoice& choice, const std::string& data_dir) {
    std::error_code error;
    if (!data_dir.empty() && !fs::is_directory(data_dir, error)) {
        return failure(ErrorCode::kNotFound, "data-dir: " + data_dir + " is no directory");
    }
    const Result<OptionValues> read = options_of_instance(choice.keystores);
    const OptionValues options = read ? read.value() : OptionValues{};
    const std::string data = data_dir.empty() ? option_text(options, "data-dir") : data_dir;
    const keymanager::KeyFiles files{fs::path{data} / keymanager::kStoreFolder};
    keymanager::KeyBook book{""};
    if (!data.empty()) {
        HOLDFAST_TRY(book, files.load_book(""));
    }
    Problems problems;
    const std::string settings_file = option_text(options, "proposer-settings");
    const duties::ProposerFile proposers =
        settings_file.empty() ? duties::ProposerFile{} : duties::read_proposer_file(settings_file, problems);
    if (!problems.empty()) return failure(ErrorCode::kInvalidArgument, "proposer-settings: " + problems.front());

    // An instance that gets all keys through the API needs no key folder.
    const bool has_api_keys = !book.in_state(keymanager::KeyState::kUsed).empty();
    signing::KeyFolder folder{.keys = {}, .disabled = proposers.disabled, .notes = {}};
    if (!has_api_keys || fs::exists(choice.keystores, error)) {
        HOLDFAST_TRY(folder, signing::read_key_folder(
                                 {choice.keystores, choice.passwords, choice.password_file, proposers.disabled, has_api_keys}));
    }
    add_api_keys(files, book, folder);
    for (signing::FoundKey& key : folder.keys) {
        key.settings.fill_up(proposers.defaults);
        if (!key.named) continue;
        const auto own = proposers.by_key.find(*key.named);
        if (own != proposers.by_key.end()) override_settings(key, own->second);
        override_settings(key, book.choice(*key.named));
    }
    if (!read && data.empty())
        warn_not_included("keys of the Keymanager API, unless you give --data-dir: " + read.error().message);
    if (options.contains("remote-signer")) warn_not_included("the keys at --remote-signer");
    return folder;
}

}  // namespace holdfast::cli

// The validator registry of an installed instance, built from its files: configuration, key folder and data directory.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "cli/keys/key_choice.hpp"
#include "shared/base/options_file.hpp"
#include "shared/duties/registry/validator_registry.hpp"
#include "shared/signing/keymanager/key_registry.hpp"

namespace holdfast::cli {

// In Installation::unknown.
inline constexpr const char* kUnlistedSignerKeys = "the keys at --remote-signer";

struct Installation {
    std::unique_ptr<keymanager::KeyRegistry> book;  // the registry refers to it
    duties::ValidatorRegistry registry;
    // The keystores that may sign, from the key folder and the Keymanager API, with only their folder's settings. Its
    // `disabled_files` are the keystores of keys that are deleted, or disabled at either instance.
    signing::KeyFolder folder;
    std::vector<PublicKey> expected;               // all that the instance has loaded, even if their source lacks them now
    std::vector<PublicKey> expected_keystores;     // those of them that are not at a remote signer
    std::vector<std::string> unknown;              // keys and settings that cannot be determined from the files
    std::size_t disabled_by_proposer_settings{0};  // the first so many of `folder.disabled`

    [[nodiscard]] duties::RegistryEntry entry_of(const signing::FoundKey& key) const;
    // Decrypts the wallets and keystores that do not name their keys, and replaces each with one entry per key. Does nothing if
    // `wanted` has keys, and all are already named.
    [[nodiscard]] Result<void> identify(const std::vector<PublicKey>& wanted, Prompter& prompter);
    // Gives a keystore the settings that a copy of it must have: those chosen for the key, and none of the instance's defaults.
    // The caller copies the file with the folder's defaults, or else sets `with_folder_defaults`.
    void prepare_copy(signing::FoundKey& key, bool with_folder_defaults) const;
    // The deleted keys that still have a file.
    [[nodiscard]] std::vector<PublicKey> deleted_keystores() const;
    // The expected keys that have neither a file nor a signer here, and are not deleted or disabled.
    [[nodiscard]] std::vector<PublicKey> missing_keys() const;
    // `unknown`, and the keys of these two lists.
    [[nodiscard]] std::vector<std::string> omissions() const;
    // The remote-signer keys that may sign.
    [[nodiscard]] std::vector<duties::RegistryEntry> remote_entries() const;
};

// Declares --keystores. Without it, the folder is that of this machine's instance, which may have none, or else the default
// one.
void declare_keystores(OptionSet& set, KeyChoice& choice);
// Declares --data-dir for the functions below, and completes `choice` before any check that is declared later. If the keys
// belong to a `holdfast run` installation, `choice` gets its passwords and configuration, and `data_dir` becomes its primary's.
void declare_data_dir(OptionSet& set, KeyChoice& choice, std::string& data_dir);

// The options of `holdfast run`'s primary, or of the primary.toml or secondary.toml that is next to the key folder and refers
// to it; empty if there is none.
[[nodiscard]] Result<OptionValues> find_instance_options(const KeyChoice& choice);

// The key folder that an instance's options name.
[[nodiscard]] KeyChoice key_choice_of(const OptionValues& options);

// Extracts the default proposer settings from an instance's options.
[[nodiscard]] Result<duties::ProposerOptions> proposer_options_in(const OptionValues& options);

// Decrypts and fetches nothing: for a URL, the instance's last valid copy is used. `data_dir` overrides that of `options`.
// Fails with kNotFound if there are no keys, unless `may_be_empty`.
[[nodiscard]] Result<Installation> read_installation(const KeyChoice& choice, const OptionValues& options,
                                                     const std::string& data_dir, bool may_be_empty);
// Like read_installation(), with the options from find_instance_options().
[[nodiscard]] Result<Installation> find_installation(const KeyChoice& choice, const std::string& data_dir, bool may_be_empty);
// The public keys that the keystores of the installation that owns `cluster_file` name; empty if they cannot be read.
// `run_data_dir`: the data directory of `holdfast run`, if the operator gave one.
[[nodiscard]] std::vector<PublicKey> keystore_keys_of(const std::string& cluster_file, std::string run_data_dir);
void warn_not_included(const std::vector<std::string>& parts);

// find_installation() for commands that must work with invalid proposer settings, which are then listed in `unknown`.
[[nodiscard]] Result<Installation> find_installed_keys(const KeyChoice& choice, const std::string& data_dir,
                                                       bool may_be_empty = false);
// Warns on standard error about all that `folder.keys` lacks.
void warn_not_included(const Installation& installation, bool includes_remote_keys = false);

}  // namespace holdfast::cli

// Holdfast's own key directory: 0xKEY.json with its password in 0xKEY.txt, and per-key settings in settings.toml. Every file is
// accessible only to the directory's owner. --keystores reads it like any other layout.
#pragma once

#include <cstddef>
#include <filesystem>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "shared/base/progress.hpp"
#include "shared/base/result.hpp"
#include "shared/signing/key_folder.hpp"
#include "shared/signing/key_settings.hpp"
#include "shared/signing/local_door.hpp"

namespace holdfast::signing {

// Per-key settings in the key directory. Same format as --proposer-settings, which takes precedence.
inline constexpr const char* kKeySettingsFile = "settings.toml";

struct StoredKeys {
    std::size_t added{0};
    std::size_t known{0};  // already present; the keys and their settings are unchanged
};

// Returns kInvalidArgument for a directory in another client's layout, with keys in subdirectories or in a list. Adding
// top-level keystores there would cause either the old or the new keys to be skipped.
[[nodiscard]] Result<void> check_addable(const std::filesystem::path& folder);

// Adds the keys, each re-encrypted with a long random password, which allows a fast key derivation and a fast start. Files
// written before a failure remain and are harmless: repeating the call resumes the work. `settings` and `disabled` may name
// keys that are stored elsewhere. Values that kKeySettingsFile already has stay.
[[nodiscard]] Result<StoredKeys> store_keys(const LoadedKeys& loaded,
                                            const std::unordered_map<PublicKey, KeySettings>& settings,
                                            const std::filesystem::path& folder, const Progress& progress,
                                            const std::vector<PublicKey>& disabled = {});

struct KeyToStore {
    SecretView secret;
    PublicKey key;
};
// Stores the keys regardless of the directory's contents, creating the directory if needed. Durable on return, after a number
// of syncs that does not grow with the keys. A crash leaves no partial keystore, and none without its password.
[[nodiscard]] Result<void> store_key_batch(std::span<const KeyToStore> batch, const std::filesystem::path& folder);

// remove_keys() deletes each key's keystore, its password unless that is shared, and its settings in kKeySettingsFile. `all` is
// the directory's contents. Both return kInvalidArgument, and nothing is removed, for a key in a client's own list or wallet.
[[nodiscard]] Result<void> check_removable(const FoundKey& key);
[[nodiscard]] Result<void> remove_keys(const std::vector<PublicKey>& keys, const KeyFolder& all,
                                       const std::filesystem::path& folder);

// Renders the key's table for kKeySettingsFile.
[[nodiscard]] std::string render_key_settings(const PublicKey& key, const KeySettings& settings);

}  // namespace holdfast::signing

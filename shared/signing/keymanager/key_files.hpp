// On-disk storage for the registry and for keystores imported through the API, each with a random password. The directory
// belongs to this instance alone. Calls block on disk I/O and decryption. Usable from any thread, but only one call at a time
// may access the registry file.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/signing/key_folder.hpp"
#include "shared/signing/keymanager/key_registry.hpp"
#include "shared/signing/local_door.hpp"

namespace holdfast::keymanager {

// A keystore and its password, to be stored or sent to the other instance.
struct EncryptedKey {
    std::string keystore{};
    std::string password{};

    EncryptedKey() = default;
    EncryptedKey(std::string its_keystore, std::string its_password)
        : keystore{std::move(its_keystore)}, password{std::move(its_password)} {}
    EncryptedKey(const EncryptedKey&) = default;
    EncryptedKey& operator=(const EncryptedKey&) = default;
    EncryptedKey(EncryptedKey&&) = default;
    EncryptedKey& operator=(EncryptedKey&&) = default;
    ~EncryptedKey();  // wipes the password
};

struct DecryptedKey {
    PublicKey key{};
    signing::Secret secret{};
    std::string path{};  // derivation path from the keystore
};
// Derives the public key instead of trusting the keystore's. Returns kRefused for a wrong password and kMalformed for an
// invalid keystore. Slow.
[[nodiscard]] Result<DecryptedKey> open_key(const EncryptedKey& sealed);

// The store's name within an instance's data directory.
inline constexpr const char* kStoreFolder = "keymanager";
// FoundKey::origin of its keystores.
inline constexpr const char* kStoreOrigin = "Keymanager API";

class KeyFiles {
public:
    explicit KeyFiles(std::filesystem::path folder) : folder_{std::move(folder)} {}

    // The registry is stored twice, and either file suffices. Returns an empty registry for a store that has never been used.
    // Fails if both files are lost: it is then unknown which keys were deleted, and which fee recipients were set.
    [[nodiscard]] Result<KeyRegistry> load_registry(const std::string& owner) const;
    // Only the registry's alarm settings. Empty if neither file is usable, which load_registry() reports.
    [[nodiscard]] StoredAlarms load_alarms() const;
    [[nodiscard]] Result<void> save_registry(std::string_view text) const;
    // Rewrites the registry's files unless both have this content.
    [[nodiscard]] Result<void> repair_registry(std::string_view text) const;

    // Durable on return.
    [[nodiscard]] Result<void> store(const signing::Secret& secret, const PublicKey& key) const;
    [[nodiscard]] Result<EncryptedKey> read(const PublicKey& key) const;
    [[nodiscard]] Result<void> remove(const PublicKey& key) const;
    // Loads the local keys that the registry marks as used. Returns kMalformed if one cannot be decrypted.
    [[nodiscard]] Result<signing::LoadedKeys> load_keys(const KeyRegistry& registry) const;
    // Removes the files of keys that the registry records as deleted, and temporary files.
    void remove_deleted(const KeyRegistry& registry) const;
    // The keys that have a keystore here, but no row for it, as after an interrupted import. They do not sign.
    [[nodiscard]] std::vector<PublicKey> unlisted_keys(const KeyRegistry& registry) const;

    [[nodiscard]] const std::filesystem::path& folder() const { return folder_; }
    [[nodiscard]] signing::FoundKey files_of(const PublicKey& key) const;
    [[nodiscard]] std::filesystem::path keystore_of(const PublicKey& key) const { return keys() / (to_hex(key) + ".json"); }
    [[nodiscard]] std::filesystem::path password_of(const PublicKey& key) const { return keys() / (to_hex(key) + ".txt"); }

private:
    std::filesystem::path folder_;

    [[nodiscard]] std::filesystem::path keys() const { return folder_ / "keys"; }
};

}  // namespace holdfast::keymanager

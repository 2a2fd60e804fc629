// On-disk storage for the registry and for keystores imported through the API, each with a random password. The directory
// belongs to this instance alone. Calls block on disk I/O and decryption. Usable from any thread.
#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/signing/key_folder.hpp"
#include "shared/signing/key_storage.hpp"
#include "shared/signing/keymanager/key_registry.hpp"
#include "shared/signing/keystore_directory.hpp"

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

// The same for a keystore that must contain `key`.
[[nodiscard]] Result<DecryptedKey> open_key(const EncryptedKey& sealed, const PublicKey& key);

// The store's name within an instance's data directory.
inline constexpr const char* kStoreFolder = "keymanager";
// FoundKey::origin of its keystores.
inline constexpr const char* kStoreOrigin = "Keymanager API";

class KeyFiles {
public:
    explicit KeyFiles(std::filesystem::path folder) : folder_{std::move(folder)} {}

    // Returns an empty registry for a store that has never been used. Fails if the registry is lost: it is then unknown which
    // keys were deleted, and which fee recipients were set. It also reads book.json of releases up to 0.5.1, and changes
    // nothing.
    [[nodiscard]] Result<KeyRegistry> load_registry(const std::string& owner) const;
    // Only the registry's alarm settings. Empty if it is unusable, which load_registry() reports.
    [[nodiscard]] StoredAlarms load_alarms() const;
    // Whether the database exists, and no book.json is left to migrate.
    [[nodiscard]] bool is_current() const;
    // Writes some of KeyRegistry::stored_rows(). kNotFound or kMalformed if the database is lost, so that it needs all of them.
    [[nodiscard]] Result<void> update_registry(const std::vector<StoredRow>& rows) const;
    // Writes all rows. It creates a missing or damaged database, and then removes book.json and its copy.
    [[nodiscard]] Result<void> complete_registry(const std::vector<StoredRow>& rows) const;
    // Replaces whatever is stored. No instance may be using the store.
    [[nodiscard]] Result<void> save_registry(const KeyRegistry& registry) const;

    // The number of keys for one call of store(), so that it takes no longer than a few syncs.
    static constexpr std::size_t kKeysPerWrite = 250;
    // Durable on return.
    [[nodiscard]] Result<void> store(std::span<const signing::KeyToStore> batch) const;
    [[nodiscard]] Result<EncryptedKey> read(const PublicKey& key) const;
    [[nodiscard]] Result<void> remove(const PublicKey& key) const;
    // Loads the local keys that the registry marks as used. Without `skips_faults`, one that cannot be decrypted is kMalformed.
    [[nodiscard]] Result<signing::KeystoreLoad> load_keys(const KeyRegistry& registry, bool skips_faults) const;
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

    [[nodiscard]] Result<void> create_registry(const std::vector<StoredRow>& rows) const;
    [[nodiscard]] Result<void> remove_books() const;
    [[nodiscard]] std::filesystem::path keys() const { return folder_ / "keys"; }
};

}  // namespace holdfast::keymanager

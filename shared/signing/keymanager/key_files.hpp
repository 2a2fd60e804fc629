// What is kept on the disk: the book, and the keystores of keys that came through the API, each with a random password. All in
// one folder that is this instance's alone. Blocks on the disk, and while it decrypts. One call at a time for the book, any
// thread.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/signing/keymanager/key_book.hpp"
#include "shared/signing/local_door.hpp"

namespace holdfast::keymanager {

// A keystore and its password, on their way to the other instance or into the folder.
struct SealedKey {
    std::string keystore{};
    std::string password{};

    SealedKey() = default;
    SealedKey(std::string its_keystore, std::string its_password)
        : keystore{std::move(its_keystore)}, password{std::move(its_password)} {}
    SealedKey(const SealedKey&) = default;
    SealedKey& operator=(const SealedKey&) = default;
    SealedKey(SealedKey&&) = default;
    SealedKey& operator=(SealedKey&&) = default;
    ~SealedKey();  // wipes the password
};

struct OpenedKey {
    PublicKey key{};
    signing::Secret secret{};
    std::string path{};  // as the keystore says
};
// The public key is derived, never believed. kRefused: wrong password; kMalformed: no keystore, with what is wrong. Slow.
[[nodiscard]] Result<OpenedKey> open_key(const SealedKey& sealed);

// Its folder in an instance's data directory.
inline constexpr const char* kStoreFolder = "keymanager";

class KeyFiles {
public:
    explicit KeyFiles(std::filesystem::path folder) : folder_{std::move(folder)} {}

    // As it was kept; an empty one if none was.
    [[nodiscard]] Result<KeyBook> load_book(const std::string& owner) const;
    [[nodiscard]] Result<void> save_book(std::string_view text) const;

    // On the disk when it returns.
    [[nodiscard]] Result<void> store(const signing::Secret& secret, const PublicKey& key) const;
    [[nodiscard]] Result<SealedKey> read(const PublicKey& key) const;
    [[nodiscard]] Result<void> remove(const PublicKey& key) const;
    // The keys that the book has in use. kMalformed or kNotFound if one of them can't be opened.
    [[nodiscard]] Result<signing::LoadedKeys> load_keys(const KeyBook& book) const;
    // Removes the files of all others: of an import that was interrupted, or of a key that is gone; and what was never written
    // to its end.
    void remove_strays(const KeyBook& book) const;

    [[nodiscard]] const std::filesystem::path& folder() const { return folder_; }
    [[nodiscard]] std::filesystem::path keystore_of(const PublicKey& key) const { return keys() / (to_hex(key) + ".json"); }
    [[nodiscard]] std::filesystem::path password_of(const PublicKey& key) const { return keys() / (to_hex(key) + ".txt"); }

private:
    std::filesystem::path folder_;

    [[nodiscard]] std::filesystem::path keys() const { return folder_ / "keys"; }
};

}  // namespace holdfast::keymanager

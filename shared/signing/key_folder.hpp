// Reads key directories in their native layouts: Lighthouse, Lodestar, Nimbus, Teku, Prysm, Web3Signer, the deposit tools,
// ethdo and Dirk, Rocket Pool, eth-docker, and Holdfast. Keystores are recognized by content, not by name. Nothing is decrypted
// here.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/signing/key_settings.hpp"
#include "shared/signing/settings_files.hpp"

namespace holdfast::signing {

// A password embedded in a settings file; wiped on destruction.
class WipedText {
public:
    explicit WipedText(std::string text) : text_{std::move(text)} {}
    WipedText(const WipedText&) = delete;
    WipedText& operator=(const WipedText&) = delete;
    ~WipedText();
    [[nodiscard]] const std::string& text() const { return text_; }

private:
    std::string text_;
};

enum class KeyForm : std::uint8_t {
    kKeystore,  // EIP-2335, one key
    kWallet,    // Prysm wallet: many keys in one file
    kPlain,     // Web3Signer's file-raw: not encrypted
};

struct FoundKey {
    std::filesystem::path file;
    KeyForm form{KeyForm::kKeystore};
    std::string origin;                             // the client whose layout it is in, e.g. "Lighthouse"; empty: generic
    std::optional<PublicKey> named;                 // claimed by the file or its directory; verified on decryption
    std::vector<std::string> passwords;             // candidate password files; the first that exists is used
    std::shared_ptr<const WipedText> own_password;  // takes precedence over `passwords`
    KeySettings settings;
    struct Copy {
        std::filesystem::path file;
        std::string origin;
    };
    std::vector<Copy> copies{};        // the same key in the directories of other clients, which may be running
    std::string fee_recipient_file{};  // Rocket Pool's file, if the fee recipient in `settings` comes from it
    KeySettings own_settings{};        // `settings` without what comes from that file or from KeyFolder::defaults
    std::string keystore{};            // the text of `file`, if the directory scan has read it; saves a second disk access
    std::string password_source{};     // of `own_password`, for messages; empty: the client's key list
};

struct KeyFolder {
    std::vector<FoundKey> keys;  // in file order; a key repeats only if one directory has two files for it
    // Keys that must not sign, even if found elsewhere: first those of KeyFolderOptions, then those disabled by files here.
    std::vector<PublicKey> disabled;
    std::vector<std::string> notes;  // one message for each skipped item or warning
    // Settings of keys that are listed here but stored elsewhere, such as in a remote signer or a wallet.
    std::map<PublicKey, KeySettings> remote_settings{};
    std::string proposer_config{};  // the proposer configuration that was applied, if any
    KeySettings defaults{};  // its default_config: `keys` and `remote_settings` include it, and it applies to all other keys
    SettingsTexts settings_files{};  // for save_settings_files()
    std::string settings_problem{};  // why the copy of a file that is read only at startup was used; also in `notes`
    // The keystores of `disabled`, unless a client's own files disable them. For commands that move keys.
    std::vector<FoundKey> disabled_files{};
    std::map<PublicKey, KeySettings> disabled_settings{};  // without `defaults`
};

// What the program that uses a directory knows beyond it (settings_files.hpp).
struct SettingsHistory {
    std::string data_dir{};                         // has the copies of the directory's settings files; may be empty
    std::set<std::filesystem::path> used_before{};  // for a program without a data directory
    std::string followed{};  // --proposer-settings; ignored here, because its values at startup would outrank later changes
};

struct KeyFolderOptions {
    std::filesystem::path folder;
    std::filesystem::path passwords;      // has NAME.txt for NAME.json, or files named after public keys; may be empty
    std::filesystem::path password_file;  // one password for all keys; overrides everything else; may be empty
    std::vector<PublicKey> disabled{};    // keys disabled by settings outside the directory
    bool may_be_empty{false};             // finding no enabled key is not an error
    std::size_t threads{1};               // for reading and parsing the files of one directory
    SettingsHistory history{};
};

// Also applies the directory's settings.toml (key_storage.hpp). Returns kNotFound if there is no key, kIo if the directory
// cannot be read, and kInvalidArgument with one line per problem in its files. If the directory itself contains keystores,
// subdirectories are skipped.
[[nodiscard]] Result<KeyFolder> read_key_folder(const KeyFolderOptions& options);

// Whether a subdirectory is never loaded because of its name.
[[nodiscard]] bool is_retired(const std::filesystem::path& folder);

// An error message if another client is using this key; otherwise empty. `now` is the system time, for locks that are refreshed
// periodically.
[[nodiscard]] std::string held_by_another(const FoundKey& key, WallTime now);

}  // namespace holdfast::signing

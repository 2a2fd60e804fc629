// A folder of keys with their passwords, decrypted side by side.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <unordered_map>
#include <vector>

#include "shared/base/progress.hpp"
#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/signing/key_folder.hpp"
#include "shared/signing/local_door.hpp"

namespace holdfast::signing {

struct KeystoreSource {
    std::filesystem::path keystores;      // as any client or tool keeps them: see key_folder.hpp
    std::filesystem::path passwords;      // folder with NAME.txt for NAME.json; empty: where that client keeps them
    std::filesystem::path password_file;  // one password for all; goes before `passwords`
    std::size_t threads{1};               // at most: see decryption_threads()
    std::stop_token stop{};               // looked at before each keystore
    std::vector<PublicKey> disabled{};    // left out, besides those that the folder itself says are disabled
    WallTime now{};                       // for locks of other clients that are kept fresh; zero: not looked at
    bool beside_others{false};            // also keys that another client holds: for what nobody can be slashed for
    std::filesystem::path opened{};       // file that spares later starts slow derivations: keystore_cache.hpp; may be empty
    bool only_read{false};                // that file stays as it is
    bool may_be_empty{false};             // that there is no key, or none that is enabled, is no failure
    SettingsHistory history{};            // its copies are brought up to date, unless `only_read`
    std::function<void(const FoundKey&)> on_wrong_password{};  // may be empty
    // A keystore that cannot be opened goes to KeystoreLoad::faults, and a key that appears twice is loaded once.
    bool skips_faults{false};
};

struct KeystoreFault {
    std::optional<PublicKey> key;  // none if the file is too damaged to name it
    std::string reason;            // names the file
};

struct KeystoreLoad {
    LoadedKeys loaded;
    std::unordered_map<PublicKey, KeySettings> settings;  // of keys of which their folder says any
    std::vector<PublicKey> disabled;    // by files of the folder: nothing may be signed for these, wherever else they are
    std::vector<std::string> warnings;  // files that others may read or that were left aside, memory that could not be locked
    std::size_t opened_before{0};       // keystores that weren't decrypted again, thanks to `opened`
    std::size_t slow{0};                // those that were slow to decrypt, and will be the next time, too
    std::unordered_map<PublicKey, std::string> fee_recipient_files{};  // see FoundKey::fee_recipient_file
    KeySettings defaults{};                                            // see KeyFolder::defaults
    std::set<std::filesystem::path> settings_files{};                  // see SettingsHistory::used_before
    std::string settings_problem{};                                    // see KeyFolder::settings_problem
    std::vector<PublicKey> unused_keystores{};                         // see KeyFolder::disabled_files
    std::vector<KeystoreFault> faults{};                               // see KeystoreSource::skips_faults
};

// Says in the log what was loaded, and the warnings and faults.
void log_load(const KeystoreLoad& load);

// An ordinary keystore takes 256 MiB while it is decrypted, and the machine's beacon nodes need theirs: no more threads than
// fit into an eighth of its memory.
[[nodiscard]] std::size_t decryption_threads(std::size_t wanted, std::uint64_t machine_bytes);

// All keys, or one failure whose message lists every problem, one a line: wrong password, broken keystore, missing password, a
// key that is there twice or that another client holds, an empty directory; kCancelled if it was told to stop. Blocks until
// done. `progress` is called as files are decrypted, from any of the threads, one at a time.
[[nodiscard]] Result<KeystoreLoad> load_keystores(const KeystoreSource& source, const Progress& progress);
// Whether there is a file with its password, or the client's own files say it.
[[nodiscard]] bool has_password(const FoundKey& key);
// The same of a folder that has been read, where a key that is there twice is opened once; `source` says only how.
[[nodiscard]] Result<KeystoreLoad> open_keys(const KeyFolder& folder, const KeystoreSource& source, const Progress& progress);

}  // namespace holdfast::signing

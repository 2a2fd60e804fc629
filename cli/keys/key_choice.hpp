// Selects and decrypts keystores for the commands that import or copy them.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "cli/prompter.hpp"
#include "shared/base/config.hpp"
#include "shared/signing/key_storage.hpp"
#include "shared/signing/keystore_directory.hpp"

namespace holdfast::cli {

struct LocalInstance;

// The fields correspond to the instance options of the same names.
struct KeyChoice {
    std::string keystores{};
    std::string passwords{};
    std::string password_file{};
    std::string run_data_dir{};                       // of the `holdfast run` installation that owns these keys; empty: none
    std::string instance_file{};                      // the configuration of the instance that uses them, if it is known
    std::shared_ptr<const LocalInstance> instance{};  // this machine's, if these are its keys

    void check(Problems& problems) const;
    // Reads the folder without decrypting anything.
    [[nodiscard]] Result<signing::KeyFolder> look() const;
};

// kAlone: fail for keys that another client is using.
enum class KeyUse : std::uint8_t { kAlone, kBesideOthers };
// Decrypts all keys, blocking, with a progress bar on the terminal. The deposit tools store no password file, so a missing
// password is prompted for if there is a terminal.
[[nodiscard]] Result<signing::KeystoreLoad> open_keys(signing::KeyFolder& folder, Prompter& prompter,
                                                      KeyUse use = KeyUse::kAlone);

// Adds the keys to a Holdfast key folder.
[[nodiscard]] Result<signing::StoredKeys> write_keys(const signing::KeystoreLoad& load, const std::string& folder);

}  // namespace holdfast::cli

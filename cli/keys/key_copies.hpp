// Copies keys with their passwords, settings and slashing-protection data into a folder that `holdfast keys import --from`
// reads.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "cli/protection/recorded_history.hpp"
#include "shared/base/config.hpp"
#include "shared/signing/key_storage.hpp"
#include "shared/signing/keystore_directory.hpp"

namespace holdfast::cli {

// The EIP-3076 file in a folder of copies.
inline constexpr const char* kCopiedHistoryFile = "slashing_protection.json";
// Marks a backup until it is complete.
inline constexpr const char* kIncompleteFile = "INCOMPLETE";
// Exists briefly during check_destination().
inline constexpr const char* kWriteTestFile = ".write-test";

// Selects the `wanted` keys of `folder`, and adds a problem for each missing one.
[[nodiscard]] signing::KeyFolder choose_keys(const signing::KeyFolder& folder, const std::vector<PublicKey>& wanted,
                                             Problems& problems);

// Adds the protectors' merged records of `keys` to `into`, with an empty record for each key that never signed. Fails with
// kUnavailable if too few protectors respond.
[[nodiscard]] Result<void> add_history(const Connection& connection, const std::vector<PublicKey>& keys, RecordUnion& into);

// Whether `folder` is a key folder that can take the keys. Keys that it already has are not written again, so their copies must
// open, and pay the same address. Creates the folder.
[[nodiscard]] Result<void> check_destination(const signing::KeystoreLoad& load, const std::filesystem::path& folder);
// The keystores that `folder` has of `keys`, also disabled ones.
[[nodiscard]] Result<signing::KeyFolder> copies_in(const std::filesystem::path& folder, const std::vector<PublicKey>& keys);

// An existing EIP-3076 file is merged, keeping the higher records.
[[nodiscard]] Result<void> write_copied_history(const RecordUnion& history, const Root& genesis_validators_root,
                                                const std::filesystem::path& folder);
// Writes the EIP-3076 file, then the settings, passwords and keystores, and decrypts each copy.
[[nodiscard]] Result<void> write_copies(const signing::KeystoreLoad& load, const RecordUnion& history,
                                        const Root& genesis_validators_root, const std::filesystem::path& folder);

}  // namespace holdfast::cli

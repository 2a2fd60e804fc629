// Copies a key folder into an installation, including its settings for keys that are stored elsewhere.
#pragma once

#include <filesystem>

#include "cli/keys/key_choice.hpp"

namespace holdfast::cli {

// As open_keys(), but the folder may have no keystore. With `with_absent_keys`, the result also has the disabled keys, and the
// settings of keys that are at a remote signer or came through the Keymanager API.
[[nodiscard]] Result<signing::KeystoreLoad> open_for_transfer(signing::KeyFolder& folder, Prompter& prompter,
                                                              bool with_absent_keys);

// For the other machine of a pair: also with the keystores of disabled keys, so that they survive the loss of one machine.
[[nodiscard]] Result<signing::KeystoreLoad> open_with_disabled(signing::KeyFolder folder);

// Copies the default_config of the folder's proposer configuration to `keys`, which are elsewhere: the new folder has no
// defaults.
void apply_folder_defaults(signing::KeystoreLoad& load, const std::vector<PublicKey>& keys);

}  // namespace holdfast::cli

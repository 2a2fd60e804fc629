// Keeps --all from covering keys that `holdfast keys delete` has handed out. An instance that missed the deletion still has
// them, so only the protectors know. Blocks.
#pragma once

#include <span>

#include "cli/connection.hpp"
#include "cli/keys/key_choice.hpp"

namespace holdfast::cli {

// kRefused if a protector has halted one of the keys for a removal. Only warns if no quorum responds, because exits and
// backups are needed most when the installation is broken.
[[nodiscard]] Result<void> check_none_removed(const Connection& connection, std::span<const PublicKey> keys);
// The same, at the protectors of the instance that uses these keys. Succeeds if there is no such instance.
[[nodiscard]] Result<void> check_none_removed(const KeyChoice& choice, std::span<const PublicKey> keys);

}  // namespace holdfast::cli

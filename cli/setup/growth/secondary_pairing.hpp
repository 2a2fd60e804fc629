// The pairing key of a growth's secondary. The primary approves it in advance, so the instances pair however late the secondary
// starts. Until then, the secret stays in the primary's Keymanager store, so that every archive of the growth has the same one.
#pragma once

#include "cli/layout.hpp"
#include "shared/signing/keymanager/pairing_key.hpp"

namespace holdfast::cli {

// Creates and approves a key, in place of any earlier one.
[[nodiscard]] Result<void> invite_secondary(const Layout& layout);
// Fails if there is none, as after the instances have paired.
[[nodiscard]] Result<keymanager::PairingKey> invited_secondary_key(const Layout& layout);
// The public key that the secondary approves in turn. Creates the key, because a primary without a control port has none yet.
[[nodiscard]] Result<std::string> pairing_key_of_primary(const Layout& layout);
void withdraw_invitation(const Layout& layout);

}  // namespace holdfast::cli

// Exits of keys at a remote signer. The running instance signs them, because only it can reach that signer. Blocks.
#pragma once

#include <set>

#include "cli/exits/exit_signing.hpp"
#include "cli/pair/local_instance.hpp"

namespace holdfast::cli {

// The instance's enabled remote keys. Empty if it does not respond, or if they are shares of distributed validators.
[[nodiscard]] std::set<PublicKey> find_remote_keys(const LocalInstance& instance);

[[nodiscard]] Result<ethereum::SignedVoluntaryExit> sign_exit_at(const LocalInstance& instance, const ExitToSign& exit);

}  // namespace holdfast::cli

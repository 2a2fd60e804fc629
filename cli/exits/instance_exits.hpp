// Exits that the running instance signs. It has decrypted its keystores, and only it can reach a remote signer. Blocks.
#pragma once

#include <set>

#include "cli/exits/exit_signing.hpp"
#include "cli/pair/local_instance.hpp"

namespace holdfast::cli {

struct InstanceKeys {
    std::set<PublicKey> local{};
    std::set<PublicKey> remote{};

    [[nodiscard]] bool empty() const { return local.empty() && remote.empty(); }
};
// The instance's enabled keys. Empty if it does not respond, or if they are shares of distributed validators.
[[nodiscard]] InstanceKeys find_instance_keys(const LocalInstance& instance);

[[nodiscard]] Result<ethereum::SignedVoluntaryExit> sign_exit_at(const LocalInstance& instance, const ExitToSign& exit);

}  // namespace holdfast::cli

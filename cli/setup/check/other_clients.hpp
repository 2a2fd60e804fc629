// Finds other validator clients that systemd starts on this machine while a copy of the installation's keys remains. One that
// uses the same beacon node signs the same messages, so the chain shows nothing until they differ. Changes nothing.
#pragma once

#include <string>
#include <vector>

#include "cli/layout.hpp"
#include "shared/base/result.hpp"
#include "shared/base/types.hpp"

namespace holdfast::cli {

struct OtherClient {
    std::string warning{};
    std::string remedy{};
    bool has_other_keys{false};  // its own folders have keystores, and all of them name other keys
};

// Looks for `keys` in each client's own folders, and in `origins`, the folders that they were copied from.
[[nodiscard]] std::vector<OtherClient> find_other_clients(const Layout& layout, const std::vector<PublicKey>& keys,
                                                          const std::vector<std::string>& origins);
// For the enabled keys of an installed instance, with their recorded origins and `origin`.
[[nodiscard]] std::vector<OtherClient> find_other_clients(const Layout& layout, const std::string& part,
                                                          const std::string& origin = {});

void warn_of(const std::vector<OtherClient>& clients);
// Before keys first sign here. Fails unless each client demonstrably has other keys, and warns of those.
[[nodiscard]] Result<void> refuse_beside(const std::vector<OtherClient>& clients);

}  // namespace holdfast::cli

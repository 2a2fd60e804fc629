// Setup from the key folder of Rocket Pool's Smartnode.
#pragma once

#include <string>

#include "cli/layout.hpp"
#include "shared/signing/keystore_directory.hpp"

namespace holdfast::cli {

// If all keys without an address of their own take it from one file of the Smartnode: removes that address from their settings,
// so that no copy hides later changes, and returns the file. Otherwise changes nothing, and returns an empty path.
[[nodiscard]] std::string detach_fee_recipient_file(signing::KeystoreLoad& load);

// Why the Smartnode's own validator client is a slashing risk, and what to do.
[[nodiscard]] std::string smartnode_warning(const std::string& folder);

// A systemd drop-in that gives an instance read-only access to the file's folder. Empty if the unit does not hide that folder.
[[nodiscard]] std::string render_drop_in(const std::filesystem::path& file);

// Gives this machine's instance access to `file`, and stores an initial copy as a fallback.
[[nodiscard]] Result<void> prepare_to_follow(const Layout& layout, const std::string& instance, const std::string& file);
// Writes the drop-in for the file of that option, if the units need one.
[[nodiscard]] Result<void> allow_instances_to_read(const Layout& layout, const std::string& option, const std::string& file);

}  // namespace holdfast::cli

// The keys that --remote-signer-keys names.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "shared/base/types.hpp"

namespace holdfast::signing {

// The option, and the shared source with its file (keymanager/shared_sources.hpp). Unlike the other sources, the other
// instance's version only replaces an unedited copy that setup has written.
inline constexpr const char* kKeyListOption = "remote-signer-keys";

// One key per line, or a JSON array. "#" begins a comment.
[[nodiscard]] Result<std::vector<PublicKey>> read_key_file(const std::string& file);
// The same for the text of a list of remote keys, which must not be empty. `file` names it in errors.
[[nodiscard]] Result<std::vector<PublicKey>> parse_key_list(const std::string& text, const std::string& file);
// Whether an item of --remote-signer-keys is a file, and not a key.
[[nodiscard]] inline bool names_key_file(const std::string& item) { return !item.starts_with("0x"); }

// Each item is a public key, or a file of them (one per line, or a JSON array). A file without keys is an error. Adds every
// error to `problems`. Blocks on the disk.
[[nodiscard]] std::set<PublicKey> read_key_list(const std::vector<std::string>& items, std::vector<std::string>& problems);

}  // namespace holdfast::signing

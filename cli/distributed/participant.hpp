// Creates the folder of a DKG participant.
#pragma once

#include <filesystem>
#include <string>

#include "cli/distributed/node_link.hpp"

namespace holdfast::cli {

// Writes the ENR private key, the ceremony key, the certificate and identity.toml; creates the folder if necessary.
// `link_options.node` is ignored. `old`: empty, or the operator's old node folder, whose ENR private key is kept. Without URLs
// in `link_options`, its URLs, certificate and fault model are kept too.
[[nodiscard]] Result<void> make_participant(const NodeLinkOptions& link_options, const std::string& old, WallTime now,
                                            const std::filesystem::path& folder);

}  // namespace holdfast::cli

// The TLS files with which a program authenticates itself in its protector cluster.
#pragma once

#include <string>

#include "shared/base/config.hpp"
#include "shared/net/http.hpp"

namespace holdfast::protection {

// Returns the paths in `named`. Empty ones default to ca.pem, NAME.pem and NAME.key beside the cluster file.
[[nodiscard]] net::TlsFiles own_files(const std::string& cluster_file, const std::string& name, const net::TlsFiles& named);
// Adds a problem for each file that this user cannot read, prefixed with its option: ca, certificate or key.
void check_own_files(const net::TlsFiles& files, Problems& problems);

}  // namespace holdfast::protection

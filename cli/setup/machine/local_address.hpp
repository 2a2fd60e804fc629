// Detects whether an address belongs to this machine.
#pragma once

#include <string>

namespace holdfast::cli {

// Whether a server on this machine could listen on the host of a URL such as https://10.0.1.3:7701. Always true for a host
// name, which may resolve to any address. Sends nothing: it only binds a socket briefly.
[[nodiscard]] bool may_be_local(const std::string& url);

}  // namespace holdfast::cli

// A signature with the key of a TLS certificate, for a statement that passes through parties that are not trusted.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "shared/base/result.hpp"
#include "shared/net/http.hpp"

namespace holdfast::net {

// Returns the signature and the certificate, in characters that a URL may contain. Reads the disk.
[[nodiscard]] Result<std::string> sign_text(const TlsFiles& files, std::string_view text);
// The signer's common name, if `proof` is valid for `text` and one of the `authorities` (PEM) has signed its certificate. The
// certificate's dates do not count, because a statement outlasts a renewal.
[[nodiscard]] std::optional<std::string> signer_of_text(std::string_view authorities, std::string_view text,
                                                        std::string_view proof);

}  // namespace holdfast::net

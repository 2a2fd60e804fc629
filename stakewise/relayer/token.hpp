// The operator's token (from version 5.1): a JSON Web Token (RFC 7519) as in the Engine API, HS256 with an `iat` claim. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/time.hpp"

namespace holdfast::relayer {

// Parses a secret file: at least 32 bytes in hexadecimal, with or without 0x.
[[nodiscard]] Result<std::vector<std::uint8_t>> parse_token_secret(std::string_view text);

// `header`: the Authorization header, or empty. kRefused with the same messages as StakeWise's relayer: "Missing bearer token",
// "Invalid token", "Stale token" (issued more than a minute before or after `now`).
[[nodiscard]] Result<void> check_token(std::string_view header, const std::vector<std::uint8_t>& secret, WallTime now);

}  // namespace holdfast::relayer

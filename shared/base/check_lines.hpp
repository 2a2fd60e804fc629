// The machine-readable parts of an instance's `--check` output. `holdfast check` parses them, also that of release 46d078f, and
// the two programs may be of different versions. Never change these values.
#pragma once

#include <string_view>

namespace holdfast {

// Each result is one line that starts with a tag. Other lines are for people only.
inline constexpr std::string_view kCheckOk = "ok      ";
inline constexpr std::string_view kCheckWarning = "warning ";
inline constexpr std::string_view kCheckNodeWarning = "WARNING ";
inline constexpr std::string_view kCheckFailed = "FAILED  ";

// Follows the tag in the result for the protector quorum.
inline constexpr const char* kCheckQuorum = "protectors available";

// Begins a line with the digests of the keys and of their fee recipients, as in /healthz, separated by a space.
inline constexpr std::string_view kCheckDigests = "digests of keys and fee recipients: ";

// Follows the path in a configuration problem: "key: /etc/holdfast/primary.key can't be read by this user".
inline constexpr std::string_view kUnreadablePath = " can't be read by this user";

}  // namespace holdfast

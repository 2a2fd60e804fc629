// The content of the message that waits at the protectors: the settings, sources and disabled keys that the other instance has
// not confirmed. It has no keystore, password or URL. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "shared/signing/keymanager/key_registry.hpp"

namespace holdfast::keymanager {

// Sealed, it stays within the size limit of key sync.
inline constexpr std::size_t kPendingBytesMax = 5U << 20U;

struct PendingText {
    std::string json{};
    bool complete{true};  // false if a change was left out for its size, or a list of builders for its URLs
};
// Disabled keys come first, and then fee recipients.
[[nodiscard]] PendingText render_pending(const KeyRegistry::ChangeSet& unconfirmed, std::size_t bytes_max = kPendingBytesMax);

struct PendingMessage {
    KeyRegistry::ChangeSet changes{};  // without key rows
    bool complete{true};
};
// `known`: the sender's proposer-settings as the recipient has them, which supply the lists of builders. kMalformed names the
// invalid field.
[[nodiscard]] Result<PendingMessage> parse_pending(const std::string& json, const std::optional<SourceRow>& known = {});

}  // namespace holdfast::keymanager

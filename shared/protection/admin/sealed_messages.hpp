// POST /v1/sealed-messages: an instance leaves one message for the other instance at a protector, and fetches the other's. The
// protector cannot read them. Pure.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"

namespace holdfast::protection {

inline constexpr std::string_view kSealedMessagesPath = "/v1/sealed-messages";
inline constexpr std::size_t kSealedBytesMax = 8U << 20U;

struct SealedMessage {
    std::string from{};                           // the sender's name
    std::string id{};                             // chosen by the sender; it differs for each message
    std::string pairing_key{};                    // the sender's
    std::string to{};                             // the recipient's pairing key
    std::shared_ptr<const std::string> sealed{};  // null in a response to its sender, or to an instance that knows it
};

struct SealedExchange {
    std::string from{};
    std::vector<std::string> known{};        // ids
    std::optional<SealedMessage> message{};  // replaces the sender's previous one
    bool withdraw{false};                    // removes the sender's message
};

// The parsers return kMalformed.
[[nodiscard]] std::string render_sealed_exchange(const SealedExchange& request);
[[nodiscard]] Result<SealedExchange> parse_sealed_exchange(std::string_view json);
// The response, and the protector's file.
[[nodiscard]] std::string render_sealed_messages(const std::vector<SealedMessage>& messages);
[[nodiscard]] Result<std::vector<SealedMessage>> parse_sealed_messages(std::string_view json);

}  // namespace holdfast::protection

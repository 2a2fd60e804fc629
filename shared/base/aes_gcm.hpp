// AES-256-GCM (NIST SP 800-38D), from OpenSSL. Thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace holdfast {

// Refers to the caller's buffers. Never encrypt two messages with the same key and nonce.
struct AesGcm {
    static constexpr std::size_t kTagSize = 16;

    std::span<const std::uint8_t, 32> key;
    std::span<const std::uint8_t> nonce;
    std::span<const std::uint8_t> associated_data{};

    // Returns the ciphertext, followed by the tag.
    [[nodiscard]] std::vector<std::uint8_t> encrypt(std::span<const std::uint8_t> plaintext) const;
    // `plaintext` is kTagSize shorter than `encrypted`. If authentication fails, its content must not be used.
    [[nodiscard]] bool decrypt(std::span<const std::uint8_t> encrypted, std::span<std::uint8_t> plaintext) const;
};

}  // namespace holdfast

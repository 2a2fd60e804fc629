// scrypt (RFC 7914) from libsodium, which takes half the time of OpenSSL's on x86-64. Blocks the calling thread. Thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "shared/base/result.hpp"

namespace holdfast::signing {

struct ScryptCost {
    std::uint64_t n{0};
    std::uint64_t r{0};
    std::uint64_t p{0};
};

// Fills `key`. Returns kMalformed for a cost that is invalid or needs more than 1 GiB, and kUnavailable if this process cannot
// have that much memory. Concurrent calls together use at most an eighth of its memory, or run one at a time.
[[nodiscard]] Result<void> scrypt(std::string_view password, std::span<const std::uint8_t> salt, ScryptCost cost,
                                  std::span<std::uint8_t> key);

}  // namespace holdfast::signing

// Hexadecimal conversion, internal to this folder. One slot can involve thousands of signatures and megabytes of blobs.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace holdfast::hex_digits {

inline constexpr std::uint8_t kNone = 0xFF;

// The value of each character as a digit, or kNone.
inline constexpr auto kValues = [] {
    std::array<std::uint8_t, 256> values{};
    values.fill(kNone);
    for (std::uint8_t i = 0; i < 10; ++i) values[std::size_t{'0'} + i] = i;
    for (std::uint8_t i = 10; i < 16; ++i) values[std::size_t{'a'} + i - 10] = values[std::size_t{'A'} + i - 10] = i;
    return values;
}();

// The two digits of each byte.
inline constexpr auto kPairs = [] {
    constexpr std::string_view kDigits = "0123456789abcdef";
    std::array<std::array<char, 2>, 256> pairs{};
    for (std::size_t i = 0; i < pairs.size(); ++i) pairs[i] = {kDigits[i / 16], kDigits[i % 16]};
    return pairs;
}();

constexpr std::uint8_t value_of(char c) { return kValues[static_cast<std::uint8_t>(c)]; }

// Vectors of GCC and Clang, which compile to SSE2 or NEON. One step converts 8 bytes; each 16-bit lane holds a byte's two
// digits.
using ByteVector = std::uint8_t __attribute__((vector_size(8)));
using DigitVector = std::uint8_t __attribute__((vector_size(16)));
using PairVector = std::uint16_t __attribute__((vector_size(16)));
inline constexpr std::size_t kStep = sizeof(ByteVector);
inline constexpr bool kVectorized = std::endian::native == std::endian::little;

// Converts whole steps of the 2 * size digits at `from`, and stops before a step with an invalid digit. Returns the number of
// bytes written.
inline std::size_t read_steps(const char* from, std::size_t size, std::uint8_t* data) {
    std::size_t i = 0;
    for (; kVectorized && i + kStep <= size; i += kStep) {
        DigitVector digits{};
        std::memcpy(&digits, from + 2 * i, sizeof digits);
        const auto is_number = std::bit_cast<DigitVector>(digits - '0' < 10);
        const auto is_letter = std::bit_cast<DigitVector>((digits | 0x20) - 'a' < 6);
        const auto valid = std::bit_cast<std::array<std::uint64_t, 2>>(is_number | is_letter);
        if ((valid[0] & valid[1]) != ~std::uint64_t{0}) break;
        const auto pairs = std::bit_cast<PairVector>((digits & 0x0F) + (is_letter & 9));
        const ByteVector bytes = __builtin_convertvector(pairs << 4 | pairs >> 8, ByteVector);
        std::memcpy(data + i, &bytes, sizeof bytes);
    }
    return i;
}

// Writes 2 * size digits to `to`.
inline void write(const std::uint8_t* data, std::size_t size, char* to) {
    const std::size_t in_steps = kVectorized ? size - size % kStep : 0;
    for (std::size_t i = 0; i < in_steps; i += kStep) {
        ByteVector bytes{};
        std::memcpy(&bytes, data + i, sizeof bytes);
        const PairVector wide = __builtin_convertvector(bytes, PairVector);
        const auto values = std::bit_cast<DigitVector>(wide >> 4 | (wide & 0x0F) << 8);
        const DigitVector digits = values + '0' + (std::bit_cast<DigitVector>(values > 9) & ('a' - '0' - 10));
        std::memcpy(to + 2 * i, &digits, sizeof digits);
    }
    for (std::size_t i = in_steps; i < size; ++i) {
        const std::array<char, 2>& pair = kPairs[data[i]];
        to[2 * i] = pair[0];
        to[2 * i + 1] = pair[1];
    }
}

}  // namespace holdfast::hex_digits

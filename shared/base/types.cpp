#include "shared/base/types.hpp"

#include <charconv>

#include "shared/base/hex_digits.hpp"

namespace holdfast {

std::string to_hex(const std::uint8_t* data, std::size_t size) {
    std::string text(2 + 2 * size, '0');
    text[1] = 'x';
    hex_digits::write(data, size, text.data() + 2);
    return text;
}

Result<void> from_hex(std::string_view text, std::uint8_t* data, std::size_t size) {
    if (text.starts_with("0x") || text.starts_with("0X")) text.remove_prefix(2);
    if (text.size() != 2 * size) {
        return failure(ErrorCode::kMalformed, "expected " + std::to_string(size) + " bytes in hexadecimal, got " +
                                                  std::to_string(text.size()) + " digits");
    }
    for (std::size_t i = hex_digits::read_steps(text.data(), size, data); i < size; ++i) {
        const std::uint8_t high = hex_digits::value_of(text[2 * i]);
        const std::uint8_t low = hex_digits::value_of(text[2 * i + 1]);
        if (high == hex_digits::kNone || low == hex_digits::kNone) {
            return failure(ErrorCode::kMalformed, "not a hexadecimal digit at position " + std::to_string(2 * i));
        }
        data[i] = static_cast<std::uint8_t>(high << 4U | low);
    }
    return success();
}

Result<std::uint64_t> parse_decimal(std::string_view text) {
    std::uint64_t value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (error != std::errc{} || end != text.data() + text.size()) {
        return failure(ErrorCode::kMalformed, "not a 64-bit decimal number");
    }
    return value;
}

}  // namespace holdfast

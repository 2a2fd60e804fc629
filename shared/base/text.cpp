#include "shared/base/text.hpp"

#include <openssl/crypto.h>
#include <unistr.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <optional>
#include <vector>

namespace holdfast {
namespace {

enum class Order : std::uint8_t { kLittleFirst, kBigFirst };

// The byte order if the content is UTF-16, detected by its byte-order mark or by an ASCII first character.
std::optional<Order> utf16_order(std::string_view content) {
    if (content.starts_with("\xFF\xFE")) return Order::kLittleFirst;
    if (content.starts_with("\xFE\xFF")) return Order::kBigFirst;
    if (content.size() < 2 || (content[0] == '\0') == (content[1] == '\0')) return std::nullopt;
    return content[1] == '\0' ? Order::kLittleFirst : Order::kBigFirst;
}

// Returns nullopt for invalid UTF-16.
std::optional<std::string> from_utf16(std::string_view content, Order order) {
    if (content.size() % 2 != 0) return std::nullopt;
    std::vector<std::uint16_t> units(content.size() / 2);
    for (std::size_t i = 0; i < units.size(); ++i) {
        const auto first = static_cast<std::uint8_t>(content[2 * i]);
        const auto second = static_cast<std::uint8_t>(content[2 * i + 1]);
        const unsigned unit = order == Order::kBigFirst ? first * 256U + second : second * 256U + first;
        units[i] = static_cast<std::uint16_t>(unit);
    }
    const std::size_t mark = !units.empty() && units.front() == 0xFEFF ? 1 : 0;
    std::size_t size = 0;
    const auto wipe = [&size](std::uint8_t* bytes) {
        OPENSSL_cleanse(bytes, size);
        std::free(bytes);  // NOLINT(cppcoreguidelines-no-malloc): allocated by libunistring
    };
    const std::unique_ptr<std::uint8_t, decltype(wipe)> text{
        u16_to_u8(units.data() + mark, units.size() - mark, nullptr, &size), wipe};
    OPENSSL_cleanse(units.data(), units.size() * sizeof units.front());
    if (!text) return std::nullopt;
    return std::string{reinterpret_cast<const char*>(text.get()), size};
}

bool controls_terminal(ucs4_t c) {
    const bool c0 = c < 0x20 && c != '\n' && c != '\t';
    const bool delete_or_c1 = c >= 0x7F && c <= 0x9F;
    const bool line_separator = c == 0x2028 || c == 0x2029;
    // Unicode's property Bidi_Control: these reorder the text around them.
    const bool bidi = c == 0x061C || c == 0x200E || c == 0x200F || (c >= 0x202A && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069);
    return c0 || delete_or_c1 || line_separator || bidi;
}

char lower_letter(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

template <class Replacement>
std::string replace_controls(std::string_view text, Replacement replacement) {
    std::string shown;
    while (!text.empty()) {
        ucs4_t character = 0;
        const int size = u8_mbtoucr(&character, reinterpret_cast<const std::uint8_t*>(text.data()), text.size());
        // A terminal may read a byte of invalid UTF-8 as Latin-1.
        if (size < 0) character = static_cast<unsigned char>(text.front());
        const std::string_view bytes = text.substr(0, static_cast<std::size_t>(std::max(size, 1)));
        if (controls_terminal(character)) {
            shown += replacement(character);
        } else {
            shown += bytes;
        }
        text.remove_prefix(bytes.size());
    }
    return shown;
}

// Text of more than `bytes_max` bytes keeps a tenth of that at each end.
std::string without_middle(std::string_view text, std::size_t bytes_max) {
    if (text.size() <= bytes_max) return std::string{text};
    std::string_view end = text.substr(text.size() - (bytes_max / 10));
    while (!end.empty() && (static_cast<unsigned char>(end.front()) & 0xC0U) == 0x80U) end.remove_prefix(1);
    return shortened(text, bytes_max / 10) + std::string{end};
}

}  // namespace

bool is_utf8(std::string_view text) {
    return text.empty() || u8_check(reinterpret_cast<const std::uint8_t*>(text.data()), text.size()) == nullptr;
}

Result<std::string> text_in(std::string content) {
    constexpr std::string_view kMark = "\xEF\xBB\xBF";
    using std::string_view_literals::operator""sv;
    if (content.starts_with("\xFF\xFE\0\0"sv) || content.starts_with("\0\0\xFE\xFF"sv)) {
        return failure(ErrorCode::kInvalidArgument, "the file is encoded as UTF-32; save it as UTF-8");
    }
    if (const std::optional<Order> order = utf16_order(content)) {
        std::optional<std::string> text = from_utf16(content, *order);
        OPENSSL_cleanse(content.data(), content.size());
        if (!text) return failure(ErrorCode::kInvalidArgument, "the file contains invalid UTF-16; save it as UTF-8");
        content = *std::move(text);
    } else if (content.starts_with(kMark)) {
        content.erase(0, kMark.size());
    }
    if (content.find('\n') == std::string::npos) std::ranges::replace(content, '\r', '\n');
    return content;
}

std::string shortened(std::string_view text, std::size_t bytes_max) {
    if (text.size() <= bytes_max) return std::string{text};
    std::size_t size = bytes_max;
    while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xC0U) == 0x80U) --size;
    return std::string{text.substr(0, size)} + "…";
}

std::string count_text(std::uint64_t count, std::string_view singular, std::string_view plural) {
    const std::string number = std::to_string(count) + " ";
    if (count == 1) return number + std::string{singular};
    return number + (plural.empty() ? std::string{singular} + "s" : std::string{plural});
}

std::string without_controls(std::string_view text) {
    return replace_controls(text, [](ucs4_t) { return "?"; });
}

std::string json_without_controls(std::string_view json) {
    return replace_controls(json, [](ucs4_t character) {
        // JSON has a carriage return only between values.
        if (character == '\r') return std::string{" "};
        std::string escape{"\\u"};
        for (const unsigned shift : {12U, 8U, 4U, 0U})
            escape += std::string_view{"0123456789abcdef"}[(character >> shift) & 15U];
        return escape;
    });
}

std::string abridged(std::string_view message) {
    constexpr std::size_t kWordBytesMax = 1000;
    constexpr std::size_t kMessageBytesMax = 16'000;
    if (message.size() <= kWordBytesMax) return std::string{message};
    std::string text;
    while (!message.empty()) {
        const std::string_view word = message.substr(0, std::min(message.find_first_of(" ,\n"), message.size() - 1) + 1);
        text += without_middle(word, kWordBytesMax);
        message.remove_prefix(word.size());
    }
    return without_middle(text, kMessageBytesMax);
}

std::string lower(std::string_view text) {
    std::string result{text};
    std::ranges::transform(result, result.begin(), lower_letter);
    return result;
}

bool equal_ignoring_case(std::string_view a, std::string_view b) {
    return std::ranges::equal(a, b, {}, lower_letter, lower_letter);
}

std::string toml_text(std::string_view text) {
    std::string all{"\""};
    for (const char c : text) {
        if (static_cast<unsigned char>(c) < 0x20 || c == 0x7F) {
            char code[16];
            std::snprintf(code, sizeof code, "\\u%04X", static_cast<unsigned>(static_cast<unsigned char>(c)));
            all += code;
            continue;
        }
        if (c == '"' || c == '\\') all += '\\';
        all += c;
    }
    return all + "\"";
}

}  // namespace holdfast

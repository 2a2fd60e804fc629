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

// `content` starts with a byte-order mark. Returns nullopt for invalid UTF-16.
std::optional<std::string> from_utf16(std::string_view content, Order order) {
    if (content.size() % 2 != 0) return std::nullopt;
    std::vector<std::uint16_t> units(content.size() / 2);
    for (std::size_t i = 0; i < units.size(); ++i) {
        const auto first = static_cast<std::uint8_t>(content[2 * i]);
        const auto second = static_cast<std::uint8_t>(content[2 * i + 1]);
        const unsigned unit = order == Order::kBigFirst ? first * 256U + second : second * 256U + first;
        units[i] = static_cast<std::uint16_t>(unit);
    }
    std::size_t size = 0;
    const auto wipe = [&size](std::uint8_t* bytes) {
        OPENSSL_cleanse(bytes, size);
        std::free(bytes);  // NOLINT(cppcoreguidelines-no-malloc): allocated by libunistring
    };
    const std::unique_ptr<std::uint8_t, decltype(wipe)> text{u16_to_u8(units.data() + 1, units.size() - 1, nullptr, &size),
                                                             wipe};
    OPENSSL_cleanse(units.data(), units.size() * sizeof units.front());
    if (!text) return std::nullopt;
    return std::string{reinterpret_cast<const char*>(text.get()), size};
}

Error not_text(const std::string& message) { return failure(ErrorCode::kInvalidArgument, ErrorCause::kNotText, message); }

Result<void> check_text(std::string_view text) {
    const auto line_at = [text](std::size_t at) {
        return "line " + std::to_string(std::ranges::count(text.substr(0, at), '\n') + 1);
    };
    const auto* const bytes = reinterpret_cast<const std::uint8_t*>(text.data());
    const std::uint8_t* const invalid = u8_check(bytes, text.size());
    const std::size_t first =
        std::min(text.find('\0'), invalid == nullptr ? text.size() : static_cast<std::size_t>(invalid - bytes));
    if (first < text.size()) return not_text("the file is not UTF-8 text (" + line_at(first) + "); save it as UTF-8");
    // Editors show a lone CR as a line break, but a parser would take what follows for part of a comment.
    for (std::size_t at = text.find('\r'); at != std::string_view::npos && at + 1 < text.size(); at = text.find('\r', at + 1)) {
        if (text[at + 1] == '\n' || text[at + 1] == '\r') continue;
        return not_text(line_at(at) + " has a carriage return without a line feed; save the file with LF or CRLF line endings");
    }
    return success();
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
    while (true) {
        // Most text is printable ASCII, which needs no decoding.
        const std::string_view plain{text.begin(), std::ranges::find_if(text, [](char c) { return c < ' ' || c > '~'; })};
        shown += plain;
        text.remove_prefix(plain.size());
        if (text.empty()) return shown;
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

Result<std::string> password_in(std::string content) {
    constexpr std::string_view kMark = "\xEF\xBB\xBF";
    if (content.starts_with(kMark)) return std::move(content.erase(0, kMark.size()));
    const bool is_big_endian = content.starts_with("\xFE\xFF");
    if (!is_big_endian && !content.starts_with("\xFF\xFE")) return content;
    std::optional<std::string> text = from_utf16(content, is_big_endian ? Order::kBigFirst : Order::kLittleFirst);
    OPENSSL_cleanse(content.data(), content.size());
    if (!text) return not_text("the file contains invalid UTF-16; save it as UTF-8");
    return *std::move(text);
}

std::string password_encoding_advice(std::string_view password) {
    const bool is_text = is_utf8(password) && !password.contains('\0');
    return is_text ? "" : "; the password file is not UTF-8 text: save it as UTF-8";
}

Result<std::string> text_in(std::string content) {
    HOLDFAST_TRY(std::string text, password_in(std::move(content)));
    const Result<void> checked = check_text(text);
    if (checked) return text;
    OPENSSL_cleanse(text.data(), text.size());
    return checked.error();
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

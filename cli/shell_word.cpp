#include "cli/shell_word.hpp"

#include <algorithm>

namespace holdfast::cli {

std::string shell_word(std::string_view word) {
    constexpr std::string_view kPlain = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-./:=,@%+[]~";
    // Non-ASCII bytes have no special meaning to a shell.
    const auto is_plain = [&](char c) { return (static_cast<unsigned char>(c) & 0x80U) != 0 || kPlain.contains(c); };
    if (!word.empty() && std::ranges::all_of(word, is_plain)) return std::string{word};
    std::string quoted = "'";
    for (const char c : word) quoted += c == '\'' ? std::string{"'\\''"} : std::string{c};
    return quoted + "'";
}

}  // namespace holdfast::cli

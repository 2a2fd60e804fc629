#include "cli/keys.hpp"

#include <algorithm>

#include "shared/base/file.hpp"

namespace holdfast::cli {

namespace {

constexpr std::size_t kKeysFileBytesMax = 64U << 20U;

}  // namespace

void add_key(const std::string& text, std::vector<PublicKey>& keys, Problems& problems) {
    const auto key = parse_hex<PublicKey>(text);
    if (key) {
        keys.push_back(key.value());
    } else if (text.starts_with("0x") && text.find("..") != std::string::npos && text.size() < 2 * PublicKey::kSize) {
        problems.push_back("'" + text +
                           "' is an abbreviated public key: give all 96 digits. `holdfast protection halts` lists the halted "
                           "keys in full, and `holdfast keys list --json` the installed ones");
    } else {
        problems.push_back("'" + text.substr(0, 2 + 2 * PublicKey::kSize) +
                           "' is not a public key: expected 0x and 96 hexadecimal digits");
    }
}

void add_keys_of(const std::string& file, std::vector<PublicKey>& keys, Problems& problems) {
    const auto content = read_text_file(file, kKeysFileBytesMax);
    if (!content) return problems.push_back("keys: " + content.error().message);
    const std::string& text = content.value();
    std::size_t number = 0;
    for (std::size_t from = 0; from < text.size() && problems.empty();) {
        ++number;
        const std::size_t to = std::min(text.find('\n', from), text.size());
        std::string line = text.substr(from, to - from);
        while (!line.empty() && (line.back() == '\r' || line.back() == ' ')) line.pop_back();
        if (!line.empty()) add_key(line, keys, problems);
        if (!problems.empty()) problems.back() = "keys: " + file + " line " + std::to_string(number) + ": " + problems.back();
        from = to + 1;
    }
}

}  // namespace holdfast::cli

#include "shared/signing/remote/key_list.hpp"

#include <algorithm>
#include <sstream>

#include "shared/base/file.hpp"

namespace holdfast::signing {

namespace {

constexpr std::size_t kKeyFileMax = 64U << 20U;

Result<void> take_key(const std::string& text, std::set<PublicKey>& keys) {
    HOLDFAST_TRY(const PublicKey key, parse_hex<PublicKey>(text));
    keys.insert(key);
    return success();
}

Result<void> take_keys_of(const std::string& file, std::set<PublicKey>& keys) {
    HOLDFAST_TRY(const std::string text, read_text_file(file, kKeyFileMax));
    HOLDFAST_TRY(const std::vector<PublicKey> listed, parse_key_list(text, file));
    keys.insert(listed.begin(), listed.end());
    return success();
}

Result<std::vector<PublicKey>> parse_key_lines(const std::string& text, const std::string& file) {
    std::istringstream lines{text};
    std::size_t number = 0;
    std::vector<PublicKey> keys;
    for (std::string line; std::getline(lines, line);) {
        ++number;
        line.erase(std::min(line.find('#'), line.size()));
        // Also the JSON list that a signer returns.
        std::ranges::replace_if(
            line, [](char c) { return c == '[' || c == ']' || c == '"' || c == ','; }, ' ');
        std::istringstream words{line};
        for (std::string word; words >> word;) {
            const Result<PublicKey> key = parse_hex<PublicKey>(word);
            if (!key) return with_context(file + " line " + std::to_string(number), key.error());
            keys.push_back(key.value());
        }
    }
    return keys;
}

}  // namespace

Result<std::vector<PublicKey>> read_key_file(const std::string& file) {
    HOLDFAST_TRY(const std::string text, read_text_file(file, kKeyFileMax));
    return parse_key_lines(text, file);
}

Result<std::vector<PublicKey>> parse_key_list(const std::string& text, const std::string& file) {
    Result<std::vector<PublicKey>> keys = parse_key_lines(text, file);
    if (!keys || !keys.value().empty()) return keys;
    return failure(
        ErrorCode::kInvalidArgument,
        file + " lists no public key; add the keys of this instance, or remove the option to use all keys of the signer");
}

std::set<PublicKey> read_key_list(const std::vector<std::string>& items, std::vector<std::string>& problems) {
    std::set<PublicKey> keys;
    for (const std::string& item : items) {
        const Result<void> taken = names_key_file(item) ? take_keys_of(item, keys) : take_key(item, keys);
        if (!taken) problems.push_back("remote-signer-keys: " + taken.error().message);
    }
    return keys;
}

}  // namespace holdfast::signing

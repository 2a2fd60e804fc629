#include "cli/keys.hpp"

#include "shared/signing/remote/key_list.hpp"

namespace holdfast::cli {

void add_key(const std::string& text, std::vector<PublicKey>& keys, Problems& problems) {
    const auto key = parse_hex<PublicKey>(text);
    if (key) {
        keys.push_back(key.value());
    } else if (text.starts_with("0x") && text.contains("..") && text.size() < 2 * PublicKey::kSize) {
        problems.push_back("'" + text +
                           "' is an abbreviated public key: give all 96 digits. `holdfast protection halts` lists the halted "
                           "keys in full, and `holdfast keys list --json` the installed ones");
    } else {
        problems.push_back("'" + text.substr(0, 2 + 2 * PublicKey::kSize) +
                           "' is not a public key: expected 0x and 96 hexadecimal digits");
    }
}

void add_keys_of(const std::string& file, std::vector<PublicKey>& keys, Problems& problems) {
    const Result<std::vector<PublicKey>> listed = signing::read_key_file(file);
    if (!listed) return problems.push_back("keys: " + listed.error().message);
    keys.insert(keys.end(), listed.value().begin(), listed.value().end());
}

}  // namespace holdfast::cli

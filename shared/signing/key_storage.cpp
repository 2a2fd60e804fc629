#include "shared/signing/key_storage.hpp"
#include "shared/signing/builder_settings_json.hpp"

#include <json/value.h>
#include <openssl/crypto.h>
#include <openssl/rand.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <limits>
#include <system_error>
#include <unordered_set>

#include "shared/base/assert.hpp"
#include "shared/base/file.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/client_files.hpp"
#include "shared/signing/key_folder.hpp"
#include "shared/signing/keystore.hpp"

namespace holdfast::signing {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kSettingsBytesMax = 64U << 20U;

std::string random_password() {
    std::array<std::uint8_t, 32> bytes{};
    HOLDFAST_ASSERT(RAND_bytes(bytes.data(), static_cast<int>(bytes.size())) == 1);
    std::string password = to_hex(bytes.data(), bytes.size()).substr(2);
    OPENSSL_cleanse(bytes.data(), bytes.size());
    return password;
}

// If root created the directory for another user, that user must be able to read its files.
Result<void> chown_to_owner_of(const fs::path& folder, const fs::path& file) {
    struct stat status {};
    const bool ours = ::stat(folder.c_str(), &status) == 0 && (::geteuid() != 0 || status.st_uid == 0);
    if (ours || ::chown(file.c_str(), status.st_uid, status.st_gid) == 0) return success();
    return failure(ErrorCode::kIo,
                   "cannot transfer " + file.string() + " to the directory's owner: " + std::system_category().message(errno));
}

Result<void> write_in(const fs::path& folder, const std::string& name, std::string_view content) {
    const fs::path file = folder / name;
    HOLDFAST_TRY(write_private_file(file.string(), content));
    return chown_to_owner_of(folder, file);
}

Result<std::unordered_set<PublicKey>> keys_in(const fs::path& folder) {
    std::error_code error;
    if (!fs::exists(folder, error)) return std::unordered_set<PublicKey>{};
    KeyFolderOptions options{folder, {}, {}};
    options.may_be_empty = true;
    HOLDFAST_TRY(const KeyFolder found, read_key_folder(options));
    const fs::path own = fs::absolute(folder / "").lexically_normal().parent_path();
    const auto elsewhere = [&own](const FoundKey& key) { return key.file.parent_path() != own; };
    const auto other = std::ranges::find_if(found.keys, elsewhere);
    if (other != found.keys.end() || fs::exists(own / kLighthouseFile, error)) {
        const fs::path place = other == found.keys.end() ? own / kLighthouseFile : other->file;
        return failure(ErrorCode::kInvalidArgument,
                       "cannot add keys to " + folder.string() + ": its keys use another layout (" + place.string() +
                           "), and layouts cannot be mixed. Specify another directory and import the existing keys there too");
    }
    std::unordered_set<PublicKey> keys{found.disabled.begin(), found.disabled.end()};
    for (const FoundKey& key : found.keys) {
        if (key.named) keys.insert(*key.named);
    }
    return keys;
}

Result<void> make_folder(const fs::path& folder) {
    std::error_code error;
    if (fs::is_directory(folder, error)) return success();
    fs::create_directories(folder, error);
    if (!error) fs::permissions(folder, fs::perms::owner_all, error);
    if (!error) return success();
    return failure(ErrorCode::kIo, "cannot create the directory " + folder.string() + ": " + error.message());
}

// Appends the tables; existing entries are unchanged.
Result<void> add_settings(const std::string& tables_before, const std::vector<std::string>& tables, const fs::path& folder) {
    std::string text = tables_before;
    if (text.empty())
        text = "# Per-key settings (docs/reference/configuration.md). --proposer-settings takes precedence over this file.\n";
    if (!text.ends_with('\n')) text += '\n';
    for (const std::string& table : tables) text += "\n" + table;
    return write_in(folder, kKeySettingsFile, text);
}

// False for a password file that all keys share.
bool is_own_password(const FoundKey& key, const fs::path& password) {
    const std::string name = password.filename().string();
    const std::string hex = key.named ? to_hex(*key.named) : "";
    return name == hex || name == hex + ".txt" || password.stem() == key.file.stem();
}

Result<void> remove_file(const fs::path& file) {
    std::error_code error;
    fs::remove(file, error);
    if (!error) return success();
    return failure(ErrorCode::kIo, "cannot remove " + file.string() + ": " + error.message());
}

// For a tree of objects, arrays, strings and booleans.
std::string inline_toml(const Json::Value& value) {
    if (value.isBool()) return value.asString();
    if (value.isString()) return toml_text(value.asString());
    std::string text;
    for (auto child = value.begin(); child != value.end(); ++child) {
        text.append(text.empty() ? "" : ", ").append(value.isObject() ? child.name() + " = " : "").append(inline_toml(*child));
    }
    return value.isObject() ? "{" + text + "}" : "[" + text + "]";
}

// The text without the tables of these keys.
std::string without_tables(std::string_view text, const std::unordered_set<PublicKey>& keys) {
    constexpr std::string_view kHead = "[keys.\"";
    std::string kept;
    bool dropped = false;
    for (std::size_t from = 0; from < text.size();) {
        const std::size_t to = std::min(text.find('\n', from), text.size() - 1) + 1;
        const std::string_view line = text.substr(from, to - from);
        if (line.starts_with('[')) {
            const std::size_t end = line.find('"', kHead.size());
            const bool named = line.starts_with(kHead) && end != std::string_view::npos;
            const auto key = parse_hex<PublicKey>(named ? line.substr(kHead.size(), end - kHead.size()) : "");
            dropped = key && keys.contains(key.value());
        }
        if (!dropped) kept += line;
        from = to;
    }
    return kept;
}

Result<void> remove_settings(const std::unordered_set<PublicKey>& keys, const fs::path& folder) {
    const fs::path file = folder / kKeySettingsFile;
    std::error_code error;
    if (!fs::exists(file, error)) return success();
    HOLDFAST_TRY(const std::string before, read_text_file(file.string(), kSettingsBytesMax));
    const std::string after = without_tables(before, keys);
    if (after == before) return success();
    // An empty file would count as damaged.
    return write_in(folder, kKeySettingsFile, after.find_first_not_of(" \t\r\n") == std::string::npos ? "[keys]\n" : after);
}

}  // namespace

// Writes the password first: a keystore without one would make every start fail.
Result<void> store_key(SecretView secret, const PublicKey& key, const fs::path& folder) {
    HOLDFAST_TRY(make_folder(folder));
    std::string password = random_password();
    Result<void> done = write_in(folder, to_hex(key) + ".txt", password);
    if (done) {
        done = write_in(folder, to_hex(key) + ".json", encrypt_keystore(secret, password, KeyDerivation::kPbkdf2, true));
    }
    OPENSSL_cleanse(password.data(), password.size());
    return done;
}

// A key is removable if no client's list refers to its files.
Result<void> check_removable(const FoundKey& key) {
    const bool listed = key.origin == "Lighthouse" || key.origin == "Web3Signer" || key.origin == "Prysm";
    if (key.form == KeyForm::kKeystore && !listed) return success();
    return failure(ErrorCode::kInvalidArgument, key.file.string() + " is part of a key list or wallet of " +
                                                    (key.origin.empty() ? "another client" : key.origin) +
                                                    ": remove the key with that client");
}

Result<void> remove_keys(const std::vector<PublicKey>& keys, const KeyFolder& all, const fs::path& folder) {
    const std::unordered_set<PublicKey> gone{keys.begin(), keys.end()};
    const auto goes = [&gone](const FoundKey& key) { return key.named && gone.contains(*key.named); };
    for (const FoundKey& key : all.keys) {
        if (!goes(key)) continue;
        HOLDFAST_TRY(check_removable(key));
    }
    for (const FoundKey& key : all.keys) {
        if (!goes(key)) continue;
        // Remove the keystore first: one without its password would make every start fail.
        HOLDFAST_TRY(remove_file(key.file));
        std::error_code error;
        for (const std::string& password : key.passwords) {
            if (!is_own_password(key, password) || !fs::is_regular_file(password, error)) continue;
            HOLDFAST_TRY(remove_file(password));
        }
    }
    return remove_settings(gone, folder);
}

Result<void> check_addable(const fs::path& folder) {
    const auto keys = keys_in(folder);
    return keys ? Result<void>{success()} : keys.error();
}

std::string render_key_settings(const PublicKey& key, const KeySettings& settings) {
    std::string text = "[keys.\"" + to_hex(key) + "\"]\n";
    if (settings.fee_recipient) text += "fee_recipient = \"" + to_hex(*settings.fee_recipient) + "\"\n";
    if (settings.gas_limit) text += "gas_limit = " + std::to_string(*settings.gas_limit) + "\n";
    if (settings.graffiti) {
        std::string_view graffiti{reinterpret_cast<const char*>(settings.graffiti->data()), Root::kSize};
        while (graffiti.ends_with('\0')) graffiti.remove_suffix(1);
        // Nimbus accepts arbitrary bytes, which a text file cannot hold.
        if (is_utf8(graffiti) && !graffiti.empty()) text += "graffiti = " + toml_text(graffiti) + "\n";
    }
    if (settings.builder) text += std::string{"builder = "} + (*settings.builder ? "true" : "false") + "\n";
    if (const auto& factor = settings.builder_boost_factor) {
        const bool always = *factor > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());
        text += "builder_boost_factor = " + (always ? "\"always\"" : std::to_string(*factor)) + "\n";
    }
    if (const auto& strict = settings.strict_fee_recipient)
        text += std::string{"strict_fee_recipient_check = "} + (*strict ? "true" : "false") + "\n";
    if (settings.builder_config)
        text += "builder_config = " + inline_toml(builder_settings_tree(*settings.builder_config)) + "\n";
    return text;
}

Result<StoredKeys> store_keys(const LoadedKeys& loaded, const std::unordered_map<PublicKey, KeySettings>& settings,
                              const fs::path& folder, const Progress& progress) {
    HOLDFAST_TRY(make_folder(folder));
    HOLDFAST_TRY(const std::unordered_set<PublicKey> known, keys_in(folder));
    const fs::path settings_file = folder / kKeySettingsFile;
    std::error_code error;
    std::string before;
    if (fs::exists(settings_file, error)) {
        HOLDFAST_TRY(before, read_text_file(settings_file.string(), kSettingsBytesMax));
    }
    StoredKeys stored;
    std::vector<std::string> tables;
    for (const PublicKey& key : loaded.keys) {
        const auto own = settings.find(key);
        if (!known.contains(key) && own != settings.end() && before.find(to_hex(key)) == std::string::npos) {
            tables.push_back(render_key_settings(key, own->second));
        }
    }
    // Write the settings first, so that no key proposes without its fee recipient.
    if (!tables.empty()) {
        HOLDFAST_TRY(add_settings(before, tables, folder));
    }
    for (std::size_t i = 0; i < loaded.keys.size(); ++i) {
        const bool is_new = !known.contains(loaded.keys[i]);
        if (is_new) {
            HOLDFAST_TRY(store_key(loaded.vault.at(i), loaded.keys[i], folder));
        }
        ++(is_new ? stored.added : stored.known);
        if (progress) progress(i + 1, loaded.keys.size());
    }
    return stored;
}

}  // namespace holdfast::signing

#include "shared/signing/key_storage.hpp"
#include "shared/signing/builder_settings_json.hpp"

#include <json/value.h>
#include <openssl/crypto.h>
#include <openssl/rand.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <functional>
#include <limits>
#include <set>
#include <system_error>
#include <unordered_set>

#include "shared/base/assert.hpp"
#include "shared/base/file.hpp"
#include "shared/base/new_files.hpp"
#include "shared/base/text.hpp"
#include "shared/base/toml_editor.hpp"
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
Result<void> write_in(const fs::path& folder, const std::string& name, std::string_view content) {
    return write_file((folder / name).string(), content, {.owner_of = folder.string()});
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
    std::unordered_set<PublicKey> keys;
    for (const FoundKey& key : found.disabled_files) keys.insert(*key.named);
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

// The name of each key's table, as the file spells it.
using TableNames = std::map<PublicKey, std::string>;

Result<void> edit_settings(const fs::path& folder, const std::function<Result<void>(TomlEditor&, const TableNames&)>& edit) {
    const std::string file = (folder / kKeySettingsFile).string();
    std::error_code error;
    const bool exists = fs::exists(file, error);
    std::string before =
        "# Per-key settings (docs/reference/configuration.md). --proposer-settings takes precedence over this file.\n";
    if (exists) {
        HOLDFAST_TRY(before, read_text_file(file, kSettingsBytesMax));
    }
    Result<TomlEditor> editor = TomlEditor::open(before);
    if (!editor) return with_context(file, editor.error());
    TableNames names;
    if (const toml::table* keys = editor.value().table({"keys"})) {
        for (const auto& entry : *keys) {
            if (const auto key = parse_hex<PublicKey>(entry.first.str())) names.emplace(key.value(), entry.first.str());
        }
    }
    HOLDFAST_TRY(edit(editor.value(), names));
    const Result<std::string> after = editor.value().text();
    if (!after) return with_context(file, after.error());
    if (after.value() == before) return success();
    return exists ? rewrite_file(file, after.value()) : write_in(folder, kKeySettingsFile, after.value());
}

// The password file that the key uses, if its name or place ties it to this keystore; otherwise empty. NAME.txt in another
// directory may also serve a NAME.json elsewhere, and a sole candidate is --password-file, which serves all keys.
fs::path own_password_file(const FoundKey& key) {
    std::error_code error;
    const auto used =
        std::ranges::find_if(key.passwords, [&error](const std::string& file) { return fs::is_regular_file(file, error); });
    if (!key.named || key.own_password || key.passwords.size() == 1 || used == key.passwords.end()) return {};
    const fs::path password{*used};
    const std::string name = password.stem().string();
    const bool beside = name == key.file.stem() && fs::equivalent(password.parent_path(), key.file.parent_path(), error);
    return beside || name.ends_with(to_hex(*key.named).substr(2)) ? password : fs::path{};
}

// Drops the files that a remaining keystore may use. Links count too: `all` lacks the keystores that a client has disabled.
void keep_needed_passwords(std::vector<fs::path>& passwords, const KeyFolder& all, const fs::path& folder) {
    std::error_code error;
    std::set<fs::path> needed;
    const auto remains = [&error](const auto& keystore) { return fs::exists(keystore.file, error); };
    for (const auto* keys : {&all.keys, &all.disabled_files}) {
        for (const FoundKey& key : *keys) {
            if (!remains(key) && std::ranges::none_of(key.copies, remains)) continue;
            for (const std::string& password : key.passwords) needed.insert(fs::canonical(password, error));
        }
    }
    std::set<fs::path> folders{folder};
    for (const fs::path& password : passwords) folders.insert(password.parent_path());
    for (const fs::path& searched : folders) {
        fs::recursive_directory_iterator it{searched, fs::directory_options::skip_permission_denied, error};
        for (; !error && it != fs::recursive_directory_iterator{}; it.increment(error)) {
            if (it->is_symlink(error)) needed.insert(fs::canonical(it->path(), error));
        }
    }
    std::erase_if(passwords, [&](const fs::path& password) { return needed.contains(fs::canonical(password, error)); });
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

// Names, with values in TOML syntax.
using TomlEntries = std::vector<std::pair<std::string, std::string>>;

TomlEntries toml_entries(const KeySettings& settings) {
    TomlEntries entries;
    if (settings.fee_recipient) entries.emplace_back("fee_recipient", toml_text(to_hex(*settings.fee_recipient)));
    if (settings.gas_limit) entries.emplace_back("gas_limit", std::to_string(*settings.gas_limit));
    if (settings.graffiti) {
        std::string_view graffiti{reinterpret_cast<const char*>(settings.graffiti->data()), Root::kSize};
        while (graffiti.ends_with('\0')) graffiti.remove_suffix(1);
        // Nimbus accepts arbitrary bytes, which a text file cannot hold.
        if (is_utf8(graffiti) && !graffiti.empty()) entries.emplace_back("graffiti", toml_text(graffiti));
    }
    if (settings.builder) entries.emplace_back("builder", *settings.builder ? "true" : "false");
    if (const auto& factor = settings.builder_boost_factor) {
        const bool always = *factor > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());
        entries.emplace_back("builder_boost_factor", always ? toml_text("always") : std::to_string(*factor));
    }
    if (const auto& strict = settings.strict_fee_recipient)
        entries.emplace_back("strict_fee_recipient_check", *strict ? "true" : "false");
    if (settings.builder_config)
        entries.emplace_back("builder_config", inline_toml(builder_settings_tree(*settings.builder_config)));
    return entries;
}

// Writes the password first: a keystore without one would make every start fail.
Result<void> store_key(SecretView secret, const PublicKey& key, const fs::path& folder) {
    std::string password = random_password();
    Result<void> done = write_in(folder, to_hex(key) + ".txt", password);
    if (done) {
        done = write_in(folder, to_hex(key) + ".json", encrypt_keystore(secret, password, KeyDerivation::kPbkdf2, true));
    }
    OPENSSL_cleanse(password.data(), password.size());
    return done;
}

// As long as the suffix of write_file()'s temporary files, so that it is cleaned up like them.
constexpr const char* kStagedSuffix = ".staged";

Result<void> stage_file(const fs::path& file, std::string_view content) {
    const std::string staged = file.string() + kStagedSuffix;
    HOLDFAST_TRY(remove_file(staged));
    HOLDFAST_TRY(write_new_file(staged, content));
    if (::geteuid() != 0) return success();
    struct stat owner {};
    if (::stat(file.parent_path().c_str(), &owner) == 0 && ::lchown(staged.c_str(), owner.st_uid, owner.st_gid) == 0)
        return success();
    return failure(ErrorCode::kIo, "cannot change the owner of " + staged + ": " + std::system_category().message(errno));
}

Result<void> stage_key(const KeyToStore& one, const fs::path& folder) {
    std::string password = random_password();
    Result<void> done = stage_file(folder / (to_hex(one.key) + ".txt"), password);
    if (done) {
        done = stage_file(folder / (to_hex(one.key) + ".json"),
                          encrypt_keystore(one.secret, password, KeyDerivation::kPbkdf2, true));
    }
    OPENSSL_cleanse(password.data(), password.size());
    return done;
}

Result<void> store_staged(std::span<const KeyToStore> batch, const fs::path& folder) {
    for (const KeyToStore& one : batch) {
        HOLDFAST_TRY(stage_key(one, folder));
    }
    for (const char* extension : {".txt", ".json"}) {
        HOLDFAST_TRY(sync_files_in(folder.string()));
        for (const KeyToStore& one : batch) {
            const std::string file = (folder / (to_hex(one.key) + extension)).string();
            std::error_code error;
            fs::rename(file + kStagedSuffix, file, error);
            if (error) return failure(ErrorCode::kIo, "cannot write " + file + ": " + error.message());
        }
    }
    return sync_files_in(folder.string());
}

}  // namespace

Result<void> store_key_batch(std::span<const KeyToStore> batch, const fs::path& folder) {
    // A batch syncs the whole file system, which is slow beside a busy execution client.
    constexpr std::size_t kSyncedSinglyMax = 16;
    HOLDFAST_TRY(make_folder(folder));
    if (batch.size() <= kSyncedSinglyMax) {
        for (const KeyToStore& one : batch) {
            HOLDFAST_TRY(store_key(one.secret, one.key, folder));
        }
        return success();
    }
    Result<void> stored = store_staged(batch, folder);
    if (stored) return stored;
    for (const KeyToStore& one : batch) {
        for (const char* extension : {".json", ".txt"})
            static_cast<void>(remove_file(folder / (to_hex(one.key) + extension + kStagedSuffix)));
    }
    return stored;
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
    std::unordered_set<PublicKey> gone{keys.begin(), keys.end()};
    const auto goes = [&gone](const FoundKey& key) { return key.named && gone.contains(*key.named); };
    for (const FoundKey& key : all.keys) {
        if (!goes(key)) continue;
        HOLDFAST_TRY(check_removable(key));
    }
    // Remove the keystores first: one without its password would make every start fail.
    std::vector<fs::path> passwords;
    for (const FoundKey& key : all.keys) {
        if (!goes(key)) continue;
        if (fs::path password = own_password_file(key); !password.empty()) passwords.push_back(std::move(password));
        HOLDFAST_TRY(remove_file(key.file));
    }
    keep_needed_passwords(passwords, all, folder);
    for (const fs::path& password : passwords) {
        HOLDFAST_TRY(remove_file(password));
    }
    // An entry that disables its key also stops it at the other instance.
    for (const PublicKey& key : all.disabled) gone.erase(key);
    return edit_settings(folder, [&gone](TomlEditor& editor, const TableNames& names) -> Result<void> {
        for (const auto& [key, name] : names) {
            if (gone.contains(key)) editor.remove({"keys"}, name);
        }
        return success();
    });
}

Result<void> check_addable(const fs::path& folder) {
    const auto keys = keys_in(folder);
    return keys ? Result<void>{success()} : keys.error();
}

std::string render_key_settings(const PublicKey& key, const KeySettings& settings) {
    std::string text = "[keys.\"" + to_hex(key) + "\"]\n";
    for (const auto& [name, value] : toml_entries(settings)) text.append(name).append(" = ").append(value).append("\n");
    return text;
}

Result<StoredKeys> store_keys(const LoadedKeys& loaded, const std::unordered_map<PublicKey, KeySettings>& settings,
                              const fs::path& folder, const Progress& progress, const std::vector<PublicKey>& disabled) {
    HOLDFAST_TRY(make_folder(folder));
    HOLDFAST_TRY(const std::unordered_set<PublicKey> known, keys_in(folder));
    std::map<PublicKey, TomlEntries> tables;
    for (const auto& [key, own] : settings) {
        if (!known.contains(key)) tables[key] = toml_entries(own);
    }
    for (const PublicKey& key : std::set<PublicKey>{disabled.begin(), disabled.end()})
        tables[key].emplace_back("enabled", "false");
    const auto add_missing = [&tables](TomlEditor& editor, const TableNames& names) -> Result<void> {
        for (const auto& [key, entries] : tables) {
            const TomlEditor::Path path{"keys", names.contains(key) ? names.at(key) : to_hex(key)};
            for (const auto& [name, value] : entries) {
                if (!editor.find(path, name).empty()) continue;
                HOLDFAST_TRY(editor.set(path, name, value));
            }
        }
        return success();
    };
    // Write the settings first, so that no key proposes without its fee recipient.
    HOLDFAST_TRY(edit_settings(folder, add_missing));
    constexpr std::size_t kKeysPerBatch = 1000;
    StoredKeys stored;
    std::vector<KeyToStore> batch;
    for (std::size_t i = 0; i < loaded.keys.size(); ++i) {
        const bool is_new = !known.contains(loaded.keys[i]);
        if (is_new) batch.push_back({loaded.vault.at(i), loaded.keys[i]});
        ++(is_new ? stored.added : stored.known);
        if (batch.size() < kKeysPerBatch && i + 1 < loaded.keys.size()) continue;
        HOLDFAST_TRY(store_key_batch(batch, folder));
        batch.clear();
        if (progress) progress(i + 1, loaded.keys.size());
    }
    return stored;
}

}  // namespace holdfast::signing

#include "shared/signing/keymanager/key_files.hpp"

#include <openssl/crypto.h>

#include <algorithm>
#include <optional>
#include <system_error>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/log.hpp"
#include "shared/base/resource_limits.hpp"
#include "shared/base/text.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/signing/key_storage.hpp"
#include "shared/signing/keystore.hpp"
#include "shared/signing/keystore_progress.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::keymanager {

namespace {

namespace fs = std::filesystem;

// Whatever the instance has written, it must be able to read.
constexpr std::size_t kRegistryBytesMax = SIZE_MAX;
constexpr std::size_t kKeystoreBytesMax = 1U << 20U;
constexpr const char* kRegistryFile = "book.json";
constexpr const char* kRegistryCopyFile = "book.copy.json";
// write_private_file() appends a dot and six characters to the name.
constexpr std::size_t kTemporarySuffixSize = 7;

Result<void> remove_file(const fs::path& file) {
    std::error_code error;
    fs::remove(file, error);
    if (!error) return success();
    return failure(ErrorCode::kIo, "cannot remove " + file.string() + ": " + error.message());
}

Result<KeyRegistry> parse_registry(const fs::path& file, const Result<std::string>& text, const std::string& owner) {
    if (!text) return text.error();
    Result<KeyRegistry> registry = KeyRegistry::parse(text.value(), owner);
    if (!registry) return with_context(file.string() + " is unusable", registry.error());
    return registry;
}

std::vector<fs::path> files_in(const fs::path& folder) {
    std::error_code error;
    std::vector<fs::path> files;
    for (fs::directory_iterator it{folder, error}, end; !error && it != end; it.increment(error)) files.push_back(it->path());
    return files;
}

std::optional<PublicKey> key_of_file(const fs::path& file) {
    const std::string name = file.filename().string();
    const Result<PublicKey> key = parse_hex<PublicKey>(name.substr(0, name.find('.')));
    return key ? std::optional{key.value()} : std::nullopt;
}

bool is_temporary_file_of(const fs::path& file, const fs::path& target) {
    return file.native().size() == target.native().size() + kTemporarySuffixSize &&
           file.native().starts_with(target.native() + '.');
}

}  // namespace

EncryptedKey::~EncryptedKey() { OPENSSL_cleanse(password.data(), password.size()); }

Result<DecryptedKey> open_key(const EncryptedKey& sealed) {
    Result<signing::Secret> secret = signing::decrypt_keystore(sealed.keystore, sealed.password);
    if (!secret && secret.error().code == ErrorCode::kRefused) return failure(ErrorCode::kRefused, "wrong password");
    if (!secret) return secret.error();
    DecryptedKey opened;
    opened.secret = std::move(secret).value();
    opened.key = ethereum::derive_public_key(opened.secret.view());
    const Result<Json::Value> object = parse_object(sealed.keystore);
    if (object) opened.path = text_in(object.value(), "path");
    return opened;
}

Result<KeyRegistry> KeyFiles::load_registry(const std::string& owner) const {
    const Result<std::string> text = read_file((folder_ / kRegistryFile).string(), kRegistryBytesMax);
    const Result<std::string> copied = read_file((folder_ / kRegistryCopyFile).string(), kRegistryBytesMax);
    Result<KeyRegistry> registry = parse_registry(folder_ / kRegistryFile, text, owner);
    if (registry && copied && copied.value() == text.value()) return registry;
    Result<KeyRegistry> copy = parse_registry(folder_ / kRegistryCopyFile, copied, owner);
    if (registry && copy) registry.value().merge(copy.value());
    if (registry) return registry;
    if (copy && in_force(SafetyRule::kKeyRegistryHasCopy)) {
        log_warn("{}; using its copy {}", registry.error().message, kRegistryCopyFile);
        return copy;
    }
    // The registry is the first file of a store.
    const auto is_first_write = [this](const fs::path& file) { return is_temporary_file_of(file, folder_ / kRegistryFile); };
    if (registry.error().code == ErrorCode::kNotFound && std::ranges::all_of(files_in(folder_), is_first_write)) {
        return KeyRegistry{owner};
    }
    return failure(ErrorCode::kMalformed,
                   registry.error().message +
                       ", and there is no valid copy, so it is unknown which keys were deleted and which fee recipients were "
                       "set through the Keymanager API. Restore the file, or move " +
                       folder_.string() + " away and keep it: it holds the keystores. See docs/reference/keymanager-api.md");
}

StoredAlarms KeyFiles::load_alarms() const {
    std::optional<StoredAlarms> found;
    for (const char* name : {kRegistryFile, kRegistryCopyFile}) {
        const Result<std::string> text = read_file((folder_ / name).string(), kRegistryBytesMax);
        const Result<StoredAlarms> alarms = text ? KeyRegistry::parse_alarms(text.value()) : text.error();
        if (!alarms) continue;
        if (!found) found = alarms.value();
        found->merge(alarms.value());
    }
    return found.value_or(StoredAlarms{});
}

Result<void> KeyFiles::save_registry(std::string_view text) const {
    std::error_code error;
    fs::create_directories(folder_, error);
    if (!error) fs::permissions(folder_, fs::perms::owner_all, error);
    if (error) return failure(ErrorCode::kIo, "cannot create the directory " + folder_.string() + ": " + error.message());
    HOLDFAST_TRY(write_private_file((folder_ / kRegistryFile).string(), text));
    const Result<void> copied = write_private_file((folder_ / kRegistryCopyFile).string(), text);
    if (copied) return success();
    // An outdated copy could revive a deleted key.
    log_warn("{}", copied.error().message);
    return remove_file(folder_ / kRegistryCopyFile);
}

Result<void> KeyFiles::repair_registry(std::string_view text) const {
    for (const char* name : {kRegistryFile, kRegistryCopyFile}) {
        const Result<std::string> stored = read_file((folder_ / name).string(), kRegistryBytesMax);
        if (!stored || stored.value() != text) return save_registry(text);
    }
    return success();
}

Result<void> KeyFiles::store(const signing::Secret& secret, const PublicKey& key) const {
    return signing::store_key(secret.view(), key, keys());
}

Result<EncryptedKey> KeyFiles::read(const PublicKey& key) const {
    HOLDFAST_TRY(std::string keystore, read_file(keystore_of(key).string(), kKeystoreBytesMax));
    HOLDFAST_TRY(std::string password, read_file(password_of(key).string(), kKeystoreBytesMax));
    return EncryptedKey{std::move(keystore), std::move(password)};
}

// Removes the keystore first: a leftover password is harmless.
Result<void> KeyFiles::remove(const PublicKey& key) const {
    HOLDFAST_TRY(remove_file(keystore_of(key)));
    return remove_file(password_of(key));
}

void KeyFiles::remove_deleted(const KeyRegistry& registry) const {
    for (const fs::path& file : files_in(keys())) {
        const std::optional<PublicKey> key = key_of_file(file);
        if (!key) continue;
        const KeyRow* row = registry.find(*key);
        const bool deleted = row != nullptr && row->state == KeyState::kGone && !row->remote;
        if (!deleted && (file.native().ends_with(".json") || file.native().ends_with(".txt"))) continue;
        // A killed process leaves its temporary file behind.
        if (!deleted && !is_temporary_file_of(file, keystore_of(*key)) && !is_temporary_file_of(file, password_of(*key)))
            continue;
        const Result<void> removed = remove_file(file);
        if (!removed) log_warn("{}", removed.error().message);
    }
}

std::vector<PublicKey> KeyFiles::unlisted_keys(const KeyRegistry& registry) const {
    std::vector<PublicKey> unlisted;
    for (const fs::path& file : files_in(keys())) {
        const std::optional<PublicKey> key = key_of_file(file);
        if (key && registry.find(*key) == nullptr && file == keystore_of(*key)) unlisted.push_back(*key);
    }
    std::ranges::sort(unlisted);
    return unlisted;
}

signing::FoundKey KeyFiles::files_of(const PublicKey& key) const {
    return {keystore_of(key), signing::KeyForm::kKeystore, kStoreOrigin, key, {password_of(key)}, {}, {}};
}

Result<signing::LoadedKeys> KeyFiles::load_keys(const KeyRegistry& registry) const {
    constexpr std::size_t kMessageBytesMax = 2000;
    signing::KeyFolder folder;
    for (const PublicKey& key : registry.in_state(KeyState::kUsed)) {
        if (!registry.find(key)->remote) folder.keys.push_back(files_of(key));
    }
    if (folder.keys.empty()) return signing::LoadedKeys{};
    signing::KeystoreSource source;
    source.threads = usable_cpus();
    source.beside_others = true;
    Result<signing::KeystoreLoad> load = signing::open_keys(folder, source, signing::startup_progress());
    if (load) return std::move(load.value().loaded);
    return failure(ErrorCode::kMalformed, "cannot read a key that was imported through the Keymanager API: " +
                                              shortened(load.error().message, kMessageBytesMax));
}

}  // namespace holdfast::keymanager

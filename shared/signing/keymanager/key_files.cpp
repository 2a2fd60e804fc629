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
#include "shared/signing/keymanager/registry_database.hpp"
#include "shared/signing/keystore.hpp"
#include "shared/signing/keystore_progress.hpp"

namespace holdfast::keymanager {

namespace {

namespace fs = std::filesystem;

// Whatever the instance has written, it must be able to read.
constexpr std::size_t kRegistryBytesMax = SIZE_MAX;
constexpr std::size_t kKeystoreBytesMax = 1U << 20U;
constexpr const char* kRegistryFile = "registry.sqlite";
// Of releases up to 0.5.1.
constexpr const char* kBookFile = "book.json";
constexpr const char* kBookCopyFile = "book.copy.json";
// write_private_file() appends a dot and six characters to the name.
constexpr std::size_t kTemporarySuffixSize = 7;

Result<void> remove_file(const fs::path& file) {
    std::error_code error;
    fs::remove(file, error);
    if (!error) return success();
    return failure(ErrorCode::kIo, "cannot remove " + file.string() + ": " + error.message());
}

Result<KeyRegistry> load_database(const fs::path& file, const std::string& owner, bool only_head = false) {
    HOLDFAST_TRY(std::vector<StoredRow> rows, read_registry_rows(file, only_head));
    Result<KeyRegistry> registry = KeyRegistry::restore(std::move(rows), owner);
    if (!registry) return with_context(file.string() + " is unusable", registry.error());
    return registry;
}

Result<KeyRegistry> load_book(const fs::path& file, const std::string& owner) {
    HOLDFAST_TRY(const std::string text, read_file(file.string(), kRegistryBytesMax));
    Result<KeyRegistry> registry = KeyRegistry::parse(text, owner);
    if (!registry) return with_context(file.string() + " is unusable", registry.error());
    return registry;
}

// Either file suffices. kNotFound if both are missing.
Result<KeyRegistry> load_books(const fs::path& folder, const std::string& owner) {
    Result<KeyRegistry> book = load_book(folder / kBookFile, owner);
    Result<KeyRegistry> copy = load_book(folder / kBookCopyFile, owner);
    if (book && copy) book.value().merge(copy.value());
    if (book || (!copy && book.error().code != ErrorCode::kNotFound)) return book;
    return copy;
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

Result<DecryptedKey> open_key(const EncryptedKey& sealed, const PublicKey& key) {
    const std::string subject = "the keystore of " + to_hex(key);
    Result<DecryptedKey> opened = open_key(sealed);
    if (!opened) return with_context(subject, opened.error());
    if (opened.value().key != key) return failure(ErrorCode::kMalformed, subject + " contains a different key");
    return opened;
}

Result<KeyRegistry> KeyFiles::load_registry(const std::string& owner) const {
    // Read first, because a migration that runs meanwhile removes them after it has written the database.
    Result<KeyRegistry> books = load_books(folder_, owner);
    Result<KeyRegistry> registry = load_database(folder_ / kRegistryFile, owner);
    // Both exist after an interrupted migration, or if an earlier release has run since.
    if (registry && books) registry.value().merge(books.value());
    if (registry) return registry;
    Error error = registry.error();
    if (error.code == ErrorCode::kNotFound) {
        if (books) return books;
        if (books.error().code != ErrorCode::kNotFound) error = books.error();
    }
    if (error.code == ErrorCode::kIo || error.code == ErrorCode::kRefused) return error;
    // The registry is the first file of a store.
    const auto is_first_write = [this](const fs::path& file) {
        return is_temporary_file_of(file, folder_ / kRegistryFile) || is_temporary_file_of(file, folder_ / kBookFile);
    };
    if (error.code == ErrorCode::kNotFound && std::ranges::all_of(files_in(folder_), is_first_write)) return KeyRegistry{owner};
    return failure(ErrorCode::kMalformed,
                   error.message +
                       ", so it is unknown which keys were deleted and which fee recipients were set through the Keymanager "
                       "API. Restore the file, or move " +
                       folder_.string() + " away and keep it: it holds the keystores. See docs/reference/keymanager-api.md");
}

StoredAlarms KeyFiles::load_alarms() const {
    const Result<KeyRegistry> registry = is_current() ? load_database(folder_ / kRegistryFile, "", true) : load_registry("");
    return registry ? registry.value().alarms() : StoredAlarms{};
}

bool KeyFiles::is_current() const {
    std::error_code error;
    return fs::exists(folder_ / kRegistryFile, error) && !fs::exists(folder_ / kBookFile, error) &&
           !fs::exists(folder_ / kBookCopyFile, error);
}

Result<void> KeyFiles::update_registry(const std::vector<StoredRow>& rows) const {
    return update_registry_rows(folder_ / kRegistryFile, rows);
}

Result<void> KeyFiles::complete_registry(const std::vector<StoredRow>& rows) const {
    const Result<void> updated = update_registry(rows);
    if (updated) return remove_books();
    const bool is_lost = updated.error().code == ErrorCode::kNotFound || updated.error().code == ErrorCode::kMalformed;
    return is_lost ? create_registry(rows) : updated;
}

Result<void> KeyFiles::save_registry(const KeyRegistry& registry) const { return create_registry(registry.stored_rows()); }

Result<void> KeyFiles::create_registry(const std::vector<StoredRow>& rows) const {
    std::error_code error;
    fs::create_directories(folder_, error);
    if (!error) fs::permissions(folder_, fs::perms::owner_all, error);
    if (error) return failure(ErrorCode::kIo, "cannot create the directory " + folder_.string() + ": " + error.message());
    HOLDFAST_TRY(create_registry_database(folder_ / kRegistryFile, rows));
    return remove_books();
}

// With an outdated book, an earlier release would sign with deleted keys. Without one, it refuses to start.
Result<void> KeyFiles::remove_books() const {
    HOLDFAST_TRY(remove_file(folder_ / kBookCopyFile));
    return remove_file(folder_ / kBookFile);
}

Result<void> KeyFiles::store(std::span<const signing::KeyToStore> batch) const {
    return signing::store_key_batch(batch, keys());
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

Result<signing::KeystoreLoad> KeyFiles::load_keys(const KeyRegistry& registry, bool skips_faults) const {
    constexpr std::size_t kMessageBytesMax = 2000;
    signing::KeyFolder folder;
    for (const PublicKey& key : registry.in_state(KeyState::kUsed)) {
        if (!registry.find(key)->remote) folder.keys.push_back(files_of(key));
    }
    if (folder.keys.empty()) return signing::KeystoreLoad{};
    signing::KeystoreSource source;
    source.threads = usable_cpus();
    source.beside_others = true;
    source.skips_faults = skips_faults;
    Result<signing::KeystoreLoad> load = signing::open_keys(folder, source, signing::startup_progress());
    if (load) return load;
    return failure(ErrorCode::kMalformed, "cannot read a key that was imported through the Keymanager API: " +
                                              shortened(load.error().message, kMessageBytesMax));
}

}  // namespace holdfast::keymanager

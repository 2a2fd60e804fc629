#include "shared/signing/keystore_directory.hpp"

#include <fcntl.h>
#include <openssl/crypto.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/base/parallel.hpp"
#include "shared/base/random.hpp"
#include "shared/base/resource_limits.hpp"
#include "shared/base/secret_files.hpp"
#include "shared/base/text.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/signing/keystore.hpp"
#include "shared/signing/keystore_cache.hpp"

namespace holdfast::signing {
namespace {

namespace fs = std::filesystem;

constexpr std::uintmax_t kFileBytesMax = 1U << 20U;
constexpr std::uintmax_t kWalletFileBytesMax = 64U << 20U;
// So many slow keystores make a start long enough to say what can be done about it.
constexpr std::size_t kManySlow = 100;

// In one piece, so that no copies of a password are left behind.
Result<std::string> read_secret_file(const fs::path& file, std::uintmax_t bytes_max,
                                     Result<std::string> (*decode)(std::string) = text_in) {
    std::error_code error;
    const auto size = fs::file_size(file, error);
    if (error) return failure(ErrorCode::kIo, "cannot read " + file.string() + ": " + error.message());
    if (size > bytes_max) return failure(ErrorCode::kMalformed, file.string() + " is larger than 1 MiB");
    std::string content(size, '\0');
    const int descriptor = ::open(file.c_str(), O_RDONLY | O_CLOEXEC);
    const bool complete = descriptor >= 0 && ::read(descriptor, content.data(), size) == std::ssize(content);
    if (descriptor >= 0) ::close(descriptor);
    if (!complete) return failure(ErrorCode::kIo, "cannot read " + file.string());
    Result<std::string> text = decode(std::move(content));
    if (!text) return with_context(file.string(), text.error());
    return text;
}

// The first of its places; empty if there is none.
std::string password_file_of(const FoundKey& key) {
    const auto found = std::ranges::find_if(key.passwords, [](const std::string& place) {
        struct stat status {};
        return ::stat(place.c_str(), &status) == 0 && !S_ISDIR(status.st_mode);
    });
    return found == key.passwords.end() ? "" : *found;
}

struct Password {
    std::string text;
    std::string from;  // for people
};

Result<Password> password_of(const FoundKey& key, const std::string& file) {
    if (key.own_password)
        return Password{key.own_password->text(), key.password_source.empty() ? "the client's key list" : key.password_source};
    const std::string where = key.file.string();
    if (file.empty()) {
        const std::string place = key.passwords.empty() ? "" : "put it in " + key.passwords.front() + ", or ";
        return failure(ErrorCode::kNotFound, where + ": no password: " + place + "specify --passwords or --password-file");
    }
    // Its line end is no part of the password: decrypt_keystore takes control codes out.
    Result<std::string> text = read_secret_file(file, kFileBytesMax, password_in);
    if (!text) return with_context(where + ": no password", text.error());
    return Password{std::move(text).value(), file};
}

// What people do to passwords on their way into a file; empty if nothing of it is to be seen.
std::string usual_reason(std::string_view password) {
    while (!password.empty() && (password.back() == '\n' || password.back() == '\r')) password.remove_suffix(1);
    if (password.empty()) return "; that file is empty";
    if (std::string advice = password_encoding_advice(password); !advice.empty()) return advice;
    const bool quoted =
        password.size() > 1 && password.front() == password.back() && (password.front() == '"' || password.front() == '\'');
    if (quoted) return "; quotes count as part of the password: remove the surrounding ones";
    if (password.front() == ' ' || password.back() == ' ') return "; the password starts or ends with a space";
    if (password.find('\n') != std::string_view::npos) return "; that file has more than one line";
    for (const std::string_view sign : {"\u201C", "\u201D", "\u2018", "\u2019", "\u2013", "\u2026", "\u00A0"}) {
        if (password.find(sign) != std::string_view::npos) {
            return "; it contains a character that word processors substitute (curly quote, dash, ellipsis, non-breaking "
                   "space)";
        }
    }
    return {};
}

Result<Secret> open_keystore(std::string_view json, std::string_view password, KeystoreCache& opened) {
    std::optional<Secret> known = opened.find(json, password);
    if (known) return *std::move(known);
    HOLDFAST_TRY(UnverifiedSecret decrypted, decrypt_unverified(json, password));
    if (decrypted.ordinary) opened.keep(json, password, decrypted.secret.view());
    return std::move(decrypted.secret);
}

Result<std::vector<Secret>> open_with(const FoundKey& key, std::string_view json, std::string_view password,
                                      KeystoreCache& opened) {
    if (key.form == KeyForm::kWallet) return decrypt_wallet(json, password);
    Result<Secret> secret = open_keystore(json, password, opened);
    if (!secret) return secret.error();
    std::vector<Secret> all;
    all.push_back(std::move(secret).value());
    return all;
}

Result<std::vector<Secret>> plain_secret(const FoundKey& key) {
    std::vector<Secret> all(1);
    const std::string& digits = key.own_password->text();
    if (!from_hex(digits, all.front().writable().data(), kSecretSize)) {
        return failure(ErrorCode::kMalformed, key.file.string() + ": privateKey: expected 0x and 64 hexadecimal digits");
    }
    const Result<void> good = ethereum::check_secret_key(all.front().view());
    if (!good) return with_context(key.file.string(), good.error());
    return all;
}

Result<std::string> json_of(const FoundKey& key) {
    if (!key.keystore.empty()) return key.keystore;
    return read_secret_file(key.file, key.form == KeyForm::kWallet ? kWalletFileBytesMax : kFileBytesMax);
}

Result<std::vector<Secret>> secrets_of(const FoundKey& key, const std::string& password_file, KeystoreCache& opened) {
    if (key.form == KeyForm::kPlain) return plain_secret(key);
    HOLDFAST_TRY(const std::string json, json_of(key));
    if (json.empty()) return failure(ErrorCode::kMalformed, key.file.string() + " is empty: restore or remove it");
    HOLDFAST_TRY(Password password, password_of(key, password_file));
    Result<std::vector<Secret>> secrets = open_with(key, json, password.text, opened);
    const bool refused = !secrets && secrets.error().code == ErrorCode::kRefused;
    const std::string reason = refused ? usual_reason(password.text) : "";
    OPENSSL_cleanse(password.text.data(), password.text.size());
    if (secrets) return secrets;
    if (refused) {
        return failure(ErrorCode::kRefused, key.file.string() + ": wrong password (from " + password.from + ")" + reason);
    }
    return with_context(key.file.string(), secrets.error());
}

// One secret, which goes to the vault, in the place of the item's number.
struct Item {
    const FoundKey* found{nullptr};
    Result<void> decrypted{failure(ErrorCode::kInternal, "not decrypted")};
    PublicKey key{};
    bool unchecked{false};  // `key` is taken from the file, and check_keys() has yet to compare it with the vault
    std::string password_file{};
};

Result<void> derive_key(Item& item, SecretView secret) {
    item.key = ethereum::derive_public_key(secret);
    if (!item.found->named || *item.found->named == item.key) return success();
    return failure(ErrorCode::kMalformed, item.found->file.string() + " contains the key " + to_hex(item.key) +
                                              ", but is listed as " + to_hex(*item.found->named));
}

Result<void> decrypt_into(Item& item, KeyVault& vault, std::size_t number, KeystoreCache& opened) {
    HOLDFAST_TRY(const auto secrets, secrets_of(*item.found, item.password_file, opened));
    vault.set(number, secrets.front().view());
    if (!item.found->named) return derive_key(item, secrets.front().view());
    item.key = *item.found->named;
    item.unchecked = true;
    return success();
}

// Compares the secrets in the vault with the public keys taken from the files, in batches. Only a batch that fails needs one
// derivation per key.
void check_keys(const KeystoreSource& source, std::vector<Item>& items, const KeyVault& vault) {
    constexpr std::size_t kBatch = 512;
    parallel_for((items.size() + kBatch - 1) / kBatch, source.threads, [&](std::size_t batch) {
        if (source.stop.stop_requested()) return;
        const std::size_t end = std::min(items.size(), (batch + 1) * kBatch);
        std::vector<ethereum::KeyPairView> pairs;
        for (std::size_t i = batch * kBatch; i < end; ++i) {
            if (items[i].unchecked) pairs.push_back({items[i].key, vault.at(i)});
        }
        SystemRandom random;
        const bool match = ethereum::secrets_match_keys(pairs, random);
        for (std::size_t i = batch * kBatch; i < end; ++i) {
            if (std::exchange(items[i].unchecked, false) && !match) items[i].decrypted = derive_key(items[i], vault.at(i));
        }
    });
}

// Runs `meanwhile` beside the first keystore, whose derivation opens the key cache for all others. It must set their password
// files; if it returns false, they are not decrypted.
void decrypt_all(const KeystoreSource& source, std::vector<Item>& items, KeyVault& vault, KeystoreCache& opened,
                 const Progress& progress, const std::function<bool()>& meanwhile) {
    std::atomic<std::size_t> next{1};
    std::size_t done = 0;
    std::mutex progress_lock;
    const auto decrypt = [&](std::size_t i) {
        if (source.stop.stop_requested()) return;
        items[i].decrypted = decrypt_into(items[i], vault, i, opened);
        const std::lock_guard lock{progress_lock};
        if (progress) progress(++done, items.size());
    };
    const auto work = [&] {
        for (std::size_t i = next++; i < items.size(); i = next++) decrypt(i);
    };
    std::jthread first;
    if (!items.empty()) {
        items.front().password_file = password_file_of(*items.front().found);
        first = std::jthread{decrypt, std::size_t{0}};
    }
    if (!meanwhile() || items.empty()) return;
    std::vector<std::jthread> threads;
    const std::size_t count = std::min(decryption_threads(source.threads, usable_memory()), items.size());
    for (std::size_t i = 1; i < count; ++i) threads.emplace_back(work);
    first.join();
    work();
}

// How many keys a wallet has is known only when it is open: they come after all others.
void open_wallet(const FoundKey& wallet, std::vector<Item>& items, KeyVault& vault, KeystoreCache& opened) {
    const Result<std::vector<Secret>> secrets = secrets_of(wallet, password_file_of(wallet), opened);
    if (!secrets) {
        items.push_back({&wallet, secrets.error(), {}});
        vault.add(Secret{}.view());
        return;
    }
    for (const Secret& secret : secrets.value()) {
        vault.add(secret.view());
        items.push_back({&wallet, success(), ethereum::derive_public_key(secret.view())});
    }
}

// `password_advice` follows the first wrong password. With `faults`, keystores that did not open go there instead.
std::vector<std::string> find_problems(const std::vector<Item>& items, bool refuse_doubles, std::string password_advice,
                                       std::vector<KeystoreFault>* faults) {
    std::vector<std::string> problems;
    std::unordered_map<PublicKey, const Item*> seen;
    for (const Item& item : items) {
        if (!item.decrypted) {
            problems.push_back(item.decrypted.error().message);
            if (item.decrypted.error().code == ErrorCode::kRefused) problems.back() += std::exchange(password_advice, {});
            if (faults != nullptr) {
                faults->push_back({item.found->named, std::move(problems.back())});
                problems.pop_back();
            }
            continue;
        }
        const auto [first, is_new] = seen.emplace(item.key, &item);
        if (is_new || !refuse_doubles) continue;
        // Several clients' folders beside each other have the same keys.
        if (first->second->found->file.parent_path() == item.found->file.parent_path()) {
            problems.push_back("key " + to_hex(item.key) + " appears twice: in " + first->second->found->file.string() +
                               " and in " + item.found->file.string());
        }
    }
    return problems;
}

std::string join_lines(const std::vector<std::string>& lines) {
    std::string text;
    for (const std::string& line : lines) text += (text.empty() ? "" : "\n") + line;
    return text;
}

// Each key once, and none that is disabled: only now it is sure which key a file holds.
void keep(std::vector<Item>& items, KeyVault& vault, const KeyFolder& folder, KeystoreLoad& load) {
    std::unordered_set<PublicKey> out{folder.disabled.begin(), folder.disabled.end()};
    std::vector<std::size_t> kept;
    for (std::size_t i = 0; i < items.size(); ++i) {
        if (items[i].decrypted && out.insert(items[i].key).second) kept.push_back(i);
    }
    for (const std::size_t i : kept) load.loaded.keys.push_back(items[i].key);
    // Another source may have the key of a faulty keystore, and must then pay the same fee recipient.
    std::vector<std::size_t> with_settings = kept;
    for (std::size_t i = 0; i < items.size(); ++i) {
        if (items[i].decrypted || !items[i].found->named) continue;
        items[i].key = *items[i].found->named;
        with_settings.push_back(i);
    }
    for (const std::size_t i : with_settings) {
        // The folder could not match settings to a key that was unknown before its decryption.
        const auto listed = items[i].found->named ? folder.remote_settings.end() : folder.remote_settings.find(items[i].key);
        KeySettings settings = listed == folder.remote_settings.end() ? KeySettings{} : listed->second;
        const std::string& file = items[i].found->fee_recipient_file;
        if (!file.empty() && !settings.fee_recipient) load.fee_recipient_files.emplace(items[i].key, file);
        settings.fill_up(items[i].found->settings);
        if (!settings.empty()) load.settings.emplace(items[i].key, settings);
    }
    if (kept.size() == items.size()) {
        load.loaded.vault = std::move(vault);
    } else {
        for (const std::size_t i : kept) load.loaded.vault.add(vault.at(i));
    }
}

bool is_readable_by_others(const FoundKey& key, const std::string& password_file) {
    return open_to_other_users(key.file) || (!key.own_password && open_to_other_users(password_file));
}

std::vector<std::string> find_warnings(const KeyFolder& folder, const KeyVault& vault, std::ptrdiff_t open) {
    std::vector<std::string> warnings;
    if (open > 0) {
        warnings.push_back(std::to_string(open) + " keystores or passwords can be read by other users: chmod 600 them (" +
                           kRestrictSecretAdvice + ")");
    }
    if (!vault.locked())
        warnings.emplace_back("cannot lock the keys in memory (RLIMIT_MEMLOCK), so they may be swapped to disk");
    std::ranges::copy(folder.notes, std::back_inserter(warnings));
    return warnings;
}

// Also of a start that was broken off, or failed over one keystore: the next one goes on from there.
Result<void> save_opened(const KeystoreSource& source, const std::vector<Item>& items, KeystoreCache& opened) {
    if (source.only_read) return success();
    const bool all = std::ranges::all_of(items, [](const Item& item) { return item.decrypted.has_value(); });
    return opened.save(all);
}

enum class Doubles : std::uint8_t { kRefuse, kTakeOnce };

Result<KeystoreLoad> open_all(const KeyFolder& folder, const KeystoreSource& source, const Progress& progress,
                              Doubles doubles) {
    std::vector<std::string> problems;
    std::ptrdiff_t readable_by_others = 0;
    std::vector<Item> items;
    for (const FoundKey& key : folder.keys) {
        if (key.form != KeyForm::kWallet) items.push_back({&key});
    }
    const auto check_files = [&] {
        std::size_t item = 0;
        for (const FoundKey& key : folder.keys) {
            std::string held = source.beside_others ? std::string{} : held_by_another(key, source.now);
            if (!held.empty()) problems.push_back(std::move(held));
            std::string password_file = password_file_of(key);
            if (is_readable_by_others(key, password_file)) ++readable_by_others;
            if (key.form == KeyForm::kWallet) continue;
            if (item > 0) items[item].password_file = std::move(password_file);
            ++item;
        }
        return problems.empty();
    };
    KeyVault vault{items.size()};
    KeystoreCache opened{source.opened};
    decrypt_all(source, items, vault, opened, progress, check_files);
    if (!problems.empty()) return failure(ErrorCode::kInvalidArgument, join_lines(problems));
    check_keys(source, items, vault);
    const Result<void> saved = save_opened(source, items, opened);
    for (const FoundKey& key : folder.keys) {
        if (key.form == KeyForm::kWallet && !source.stop.stop_requested()) open_wallet(key, items, vault, opened);
    }
    if (source.stop.stop_requested()) return failure(ErrorCode::kCancelled, "stopped before all keystores were decrypted");
    for (const Item& item : items) {
        if (source.on_wrong_password && !item.decrypted && item.decrypted.error().code == ErrorCode::kRefused)
            source.on_wrong_password(*item.found);
    }
    const char* advice = source.password_file.empty() ? "" : "; omit --password-file if the key folder has its own passwords";
    KeystoreLoad load;
    problems = find_problems(items, doubles == Doubles::kRefuse, advice, source.skips_faults ? &load.faults : nullptr);
    if (!problems.empty() && !source.skips_faults) return failure(ErrorCode::kInvalidArgument, join_lines(problems));
    keep(items, vault, folder, load);
    if (load.loaded.keys.empty() && load.faults.empty() && !source.may_be_empty) {
        return failure(ErrorCode::kNotFound, "all keys in the directory are disabled");
    }
    load.warnings = find_warnings(folder, load.loaded.vault, readable_by_others);
    std::ranges::move(problems, std::back_inserter(load.warnings));
    if (!saved)
        load.warnings.push_back("cannot save the key cache, so the next start will be slow again: " + saved.error().message);
    load.opened_before = opened.known();
    load.slow = opened.uncached();
    return load;
}

}  // namespace

void log_load(const KeystoreLoad& load) {
    for (const std::string& warning : load.warnings) log_warn("{}", warning);
    for (const KeystoreFault& fault : load.faults) log_error("Cannot load a keystore: {}", fault.reason);
    log_info("{} loaded", count_text(load.loaded.keys.size(), "key"));
    if (load.opened_before > 0)
        log_info("{} loaded from the key cache", count_text(load.opened_before, "keystore was", "keystores were"));
}

std::size_t decryption_threads(std::size_t wanted, std::uint64_t machine_bytes) {
    constexpr std::uint64_t kOfEach = 256ULL << 20U;
    const std::uint64_t fitting = machine_bytes / 8 / kOfEach;
    return std::max<std::size_t>(1, std::min<std::size_t>(wanted, fitting));
}

Result<KeystoreLoad> load_keystores(const KeystoreSource& source, const Progress& progress) {
    HOLDFAST_TRY(const KeyFolder folder,
                 read_key_folder({source.keystores, source.passwords, source.password_file, source.disabled,
                                  source.may_be_empty, decryption_threads(source.threads, usable_memory()), source.history}));
    KeystoreLoad load;
    if (folder.keys.empty()) {
        load.warnings = folder.notes;
    } else {
        HOLDFAST_TRY(load, open_all(folder, source, progress, Doubles::kRefuse));
    }
    load.settings.insert(folder.remote_settings.begin(), folder.remote_settings.end());
    for (const FoundKey& key : folder.disabled_files) load.unused_keystores.push_back(*key.named);
    load.defaults = folder.defaults;
    load.settings_problem = folder.settings_problem;
    for (const auto& [file, text] : folder.settings_files) load.settings_files.insert(file);
    if (!source.history.data_dir.empty() && !source.only_read) {
        const Result<void> saved = save_settings_files(source.history.data_dir, source.keystores, folder.settings_files);
        if (!saved) load.warnings.push_back("cannot save a copy of the key folder's settings: " + saved.error().message);
    }
    load.disabled.assign(folder.disabled.begin() + static_cast<std::ptrdiff_t>(source.disabled.size()), folder.disabled.end());
    if (load.slow >= kManySlow) {
        load.warnings.push_back(std::to_string(load.slow) +
                                " keystores are slow to decrypt at every start: use `holdfast keys import` to copy them "
                                "into a directory that loads immediately");
    }
    return load;
}

bool has_password(const FoundKey& key) { return key.own_password || !password_file_of(key).empty(); }

Result<KeystoreLoad> open_keys(const KeyFolder& folder, const KeystoreSource& source, const Progress& progress) {
    return open_all(folder, source, progress, Doubles::kTakeOnce);
}

}  // namespace holdfast::signing

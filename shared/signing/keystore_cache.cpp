#include "shared/signing/keystore_cache.hpp"

#include <openssl/crypto.h>
#include <openssl/rand.h>

#include <algorithm>
#include <cstring>
#include <functional>
#include <span>
#include <utility>

#include "shared/base/aes_gcm.hpp"
#include "shared/base/assert.hpp"
#include "shared/base/file.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/signing/key_folder.hpp"
#include "shared/signing/keystore.hpp"
#include "shared/signing/scrypt.hpp"

namespace holdfast::signing {
namespace {

// Identifies the file format.
constexpr std::string_view kFileMagic = "holdfast opened keystores 1\n";
constexpr std::size_t kCacheBytesMax = 256U << 20U;
constexpr std::size_t kNonceSize = 12;
constexpr std::size_t kCountSize = 4;
// Each group adds one derivation to the start that writes the file.
constexpr std::size_t kGroupsMax = 16;
// A password that fails to open a group is usually a mistake, and each attempt costs a derivation.
constexpr std::size_t kWrongPasswordsMax = 2;

Root digest_of_text(std::string_view text) { return ethereum::sha256(octets_of(text)); }

std::string_view take_part(std::string_view& rest, std::size_t size) {
    const std::string_view part = rest.substr(0, size);
    rest.remove_prefix(part.size());
    return part;
}

std::string random_bytes(std::size_t size) {
    std::string text(size, '\0');
    HOLDFAST_ASSERT(RAND_bytes(reinterpret_cast<std::uint8_t*>(text.data()), static_cast<int>(size)) == 1);
    return text;
}

// Uses the standard keystore parameters. Returns false if memory is insufficient.
bool derive_as_keystores_do(std::string_view password, std::string_view salt, Secret& key) {
    return scrypt(password, octets_of(salt), {262'144, 8, 1}, key.writable()).has_value();
}

// A buffer of plaintext secrets; wiped on destruction.
struct PlainSecrets {
    std::vector<std::uint8_t> bytes;
    explicit PlainSecrets(std::size_t count) : bytes(count * kSecretSize) {}
    PlainSecrets(const PlainSecrets&) = delete;
    PlainSecrets& operator=(const PlainSecrets&) = delete;
    ~PlainSecrets() { OPENSSL_cleanse(bytes.data(), bytes.size()); }

    [[nodiscard]] std::span<std::uint8_t, kSecretSize> at(std::size_t number) {
        return std::span<std::uint8_t, kSecretSize>{bytes.data() + number * kSecretSize, kSecretSize};
    }
};

}  // namespace

// The keystores that share one password. File layout: salt, count, keystore digests, nonce, encrypted secrets, tag.
struct KeystoreCache::Group {
    std::string_view encoded{};
    std::string_view head{};  // salt, count and digests
    std::string_view digests{};
    std::string_view nonce{};
    std::string_view secrets{};  // encrypted, with the tag

    std::mutex mutex{};
    std::optional<Root> password{};  // digest of the password, once it has opened the group
    std::vector<Root> wrong{};       // digests of passwords that failed
    Secret key{};
    KeyVault opened{};
    std::vector<bool> wanted{};  // looked up in this run

    [[nodiscard]] std::string_view salt() const { return head.substr(0, Root::kSize); }
    [[nodiscard]] std::size_t count() const { return digests.size() / Root::kSize; }
    [[nodiscard]] Root digest(std::size_t number) const {
        Root digest;
        std::memcpy(digest.data(), digests.data() + number * Root::kSize, Root::kSize);
        return digest;
    }

    // Consumes the group from the front of `rest`. Returns false if it is truncated.
    bool read(std::string_view& rest) {
        const std::string_view from = rest;
        const std::string_view before = take_part(rest, Root::kSize + kCountSize);
        std::size_t number = 0;
        for (const char byte : before.substr(std::min(Root::kSize, before.size()))) {
            number = (number << 8U) | static_cast<std::uint8_t>(byte);
        }
        digests = take_part(rest, number * Root::kSize);
        head = from.substr(0, before.size() + digests.size());
        nonce = take_part(rest, kNonceSize);
        const std::size_t secrets_size = number * kSecretSize + AesGcm::kTagSize;
        secrets = take_part(rest, secrets_size);
        encoded = from.substr(0, from.size() - rest.size());
        return secrets.size() == secrets_size;
    }

    bool open(std::string_view with, const Root& with_digest) {
        if (password) return *password == with_digest;
        if (wrong.size() >= kWrongPasswordsMax || std::ranges::find(wrong, with_digest) != wrong.end()) return false;
        PlainSecrets plain{count()};
        if (!derive_as_keystores_do(with, salt(), key) ||
            !AesGcm{key.view(), octets_of(nonce), octets_of(head)}.decrypt(octets_of(secrets), plain.bytes)) {
            wrong.push_back(with_digest);
            return false;
        }
        opened = KeyVault{count()};
        for (std::size_t i = 0; i < count(); ++i) opened.set(i, plain.at(i));
        wanted.assign(count(), false);
        password = with_digest;
        return true;
    }
};

// The keystores that this run has opened with one password.
struct KeystoreCache::Shared {
    explicit Shared(std::string_view text) : password{std::string{text}} {}
    WipedText password;
    std::vector<Root> keystores{};
    std::vector<std::size_t> places{};  // indices into `secrets_`
    std::size_t decrypted{0};           // cache misses among them
    const Group* group{nullptr};        // the file's group, which has a derived key for this password
};

KeystoreCache::KeystoreCache(std::filesystem::path file) : file_{std::move(file)} {
    if (!file_.empty()) read();
}

KeystoreCache::~KeystoreCache() = default;

void KeystoreCache::read() {
    Result<std::string> content = read_file(file_.string(), kCacheBytesMax);
    if (!content) return;
    content_ = std::move(content).value();
    std::string_view rest{content_};
    if (take_part(rest, kFileMagic.size()) != kFileMagic) return;
    while (!rest.empty()) {
        auto group = std::make_unique<Group>();
        if (!group->read(rest)) return;
        for (std::size_t i = 0; i < group->count(); ++i) places_.emplace(group->digest(i), Place{group.get(), i});
        groups_.push_back(std::move(group));
    }
}

std::optional<Secret> KeystoreCache::find(std::string_view json, std::string_view password) {
    const Root keystore = digest_of_text(json);
    const auto place = places_.find(keystore);
    if (place == places_.end()) return std::nullopt;
    Result<std::string> normal = normalise_password(password);
    if (!normal) return std::nullopt;
    const WipedText text{std::move(normal).value()};
    const Root password_digest = digest_of_text(text.text());
    const auto [group, number] = place->second;
    Secret secret;
    {
        const std::lock_guard lock{group->mutex};
        if (!group->open(text.text(), password_digest)) return std::nullopt;
        group->wanted[number] = true;
        std::ranges::copy(group->opened.at(number), secret.writable().begin());
    }
    const std::lock_guard lock{mutex_};
    note(text.text(), password_digest, keystore, secret.view(), group);
    ++known_;
    return secret;
}

void KeystoreCache::keep(std::string_view json, std::string_view password, SecretView secret) {
    Result<std::string> normal = normalise_password(password);
    if (!normal) return;
    const WipedText text{std::move(normal).value()};
    const std::lock_guard lock{mutex_};
    note(text.text(), digest_of_text(text.text()), digest_of_text(json), secret, nullptr);
}

// Requires the lock. `group` is where the secret was found; null if the keystore was decrypted.
void KeystoreCache::note(std::string_view password, const Root& password_digest, const Root& keystore, SecretView secret,
                         Group* group) {
    std::unique_ptr<Shared>& shared = shared_[password_digest];
    if (!shared) shared = std::make_unique<Shared>(password);
    shared->keystores.push_back(keystore);
    shared->places.push_back(secrets_.add(secret));
    if (group != nullptr) shared->group = group;
    if (group == nullptr) ++shared->decrypted;
}

// Carries over the group's entries that were not looked up.
void KeystoreCache::carry_over(const Group& group) {
    Shared& shared = *shared_.at(*group.password);
    for (std::size_t i = 0; i < group.count(); ++i) {
        if (group.wanted[i]) continue;
        shared.keystores.push_back(group.digest(i));
        shared.places.push_back(secrets_.add(group.opened.at(i)));
    }
}

std::vector<const KeystoreCache::Shared*> KeystoreCache::worth_keeping() const {
    std::vector<const Shared*> all;
    for (const auto& [digest, shared] : shared_) {
        if (shared->keystores.size() >= kSharersMin) all.push_back(shared.get());
    }
    std::ranges::sort(all, std::greater{}, [](const Shared* shared) { return shared->keystores.size(); });
    if (all.size() > kGroupsMax) all.resize(kGroupsMax);
    return all;
}

Result<std::string> KeystoreCache::seal(const Shared& shared) const {
    Secret fresh;
    const std::size_t count = shared.keystores.size();
    std::string head = shared.group != nullptr ? std::string{shared.group->salt()} : random_bytes(Root::kSize);
    if (shared.group == nullptr && !derive_as_keystores_do(shared.password.text(), head, fresh)) {
        return failure(ErrorCode::kIo, "not enough memory to encrypt " + file_.string());
    }
    const Secret& key = shared.group != nullptr ? shared.group->key : fresh;
    for (std::size_t i = kCountSize; i > 0; --i) head += static_cast<char>(count >> (8 * (i - 1)));
    for (const Root& keystore : shared.keystores) head.append(reinterpret_cast<const char*>(keystore.data()), Root::kSize);
    PlainSecrets plain{count};
    for (std::size_t i = 0; i < count; ++i) std::ranges::copy(secrets_.at(shared.places[i]), plain.at(i).begin());
    const std::string nonce = random_bytes(kNonceSize);
    const std::vector<std::uint8_t> encrypted = AesGcm{key.view(), octets_of(nonce), octets_of(head)}.encrypt(plain.bytes);
    return head + nonce + std::string{encrypted.begin(), encrypted.end()};
}

Result<void> KeystoreCache::save(bool all) {
    const std::lock_guard lock{mutex_};
    std::string content{kFileMagic};
    for (const auto& group : groups_) {
        if (all) break;
        if (group->password) {
            carry_over(*group);
        } else {
            content += group->encoded;
        }
    }
    uncached_ = 0;
    for (const auto& [digest, shared] : shared_) uncached_ += shared->decrypted;
    if (file_.empty()) return success();
    const std::vector<const Shared*> kept = worth_keeping();
    std::size_t decrypted = 0;
    std::size_t count = 0;
    for (const Shared* shared : kept) {
        decrypted += shared->decrypted;
        count += shared->keystores.size();
    }
    const bool some_are_gone = all && count != places_.size();
    if (decrypted > 0 || some_are_gone) {
        for (const Shared* shared : kept) {
            HOLDFAST_TRY(const std::string sealed, seal(*shared));
            content += sealed;
        }
        HOLDFAST_TRY(write_private_file(file_.string(), content));
    }
    uncached_ -= decrypted;
    return success();
}

std::size_t KeystoreCache::known() const {
    const std::lock_guard lock{mutex_};
    return known_;
}

std::size_t KeystoreCache::uncached() const {
    const std::lock_guard lock{mutex_};
    return uncached_;
}

}  // namespace holdfast::signing

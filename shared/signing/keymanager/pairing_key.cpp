#include "shared/signing/keymanager/pairing_key.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>
#include <span>
#include <sstream>
#include <system_error>
#include <utility>
#include <vector>

#include "shared/base/aes_gcm.hpp"
#include "shared/base/assert.hpp"
#include "shared/base/base64.hpp"
#include "shared/base/file.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/secp256k1.hpp"

namespace holdfast::keymanager {

namespace {

constexpr const char* kApprovalFile = "approved-pairing-key";
constexpr std::size_t kPairingFileBytesMax = 1024;
// Part of the peer protocol.
constexpr std::string_view kKeySyncDomain = "holdfast-key-sync-1";
constexpr std::string_view kPendingChangesDomain = "holdfast-pending-changes-1";
constexpr std::size_t kPointSize = 33;
constexpr std::size_t kSaltSize = 32;
// Each message has its own key.
constexpr std::array<std::uint8_t, 12> kNonce{};

Result<ethereum::Secp256k1PublicKey> point_of(std::string_view text) {
    std::array<std::uint8_t, kPointSize> bytes{};
    if (from_hex(text, bytes.data(), bytes.size())) {
        Result<ethereum::Secp256k1PublicKey> point = ethereum::parse_secp256k1_key(bytes);
        if (point) return point;
    }
    return failure(ErrorCode::kMalformed, "expected a public pairing key: 0x and 66 hexadecimal digits");
}

std::string text_of_point(const ethereum::Secp256k1PublicKey& point) {
    const std::array<std::uint8_t, kPointSize> bytes = ethereum::compress(point);
    return to_hex(bytes.data(), bytes.size());
}

// `direction` is the sender's public key followed by the recipient's, so that a message cannot be reflected.
Result<ethereum::SecretKey> message_key(const ethereum::SecretKey& secret, const std::string& other,
                                        const std::string& direction, std::span<const std::uint8_t> salt, SealPurpose purpose) {
    HOLDFAST_TRY(const ethereum::Secp256k1PublicKey point, point_of(other));
    Result<ethereum::Secp256k1PublicKey> shared = ethereum::secp256k1_shared_point(secret.view(), point);
    if (!shared) return shared.error();
    std::string context = std::string{purpose == SealPurpose::kKeySync ? kKeySyncDomain : kPendingChangesDomain} + direction;
    context.append(salt.begin(), salt.end());
    ethereum::SecretKey key;
    HOLDFAST_ASSERT(HMAC(EVP_sha256(), shared.value().data(), ethereum::Secp256k1PublicKey::kSize,
                         reinterpret_cast<const std::uint8_t*>(context.data()), context.size(), key.writable().data(),
                         nullptr) != nullptr);
    OPENSSL_cleanse(shared.value().data(), ethereum::Secp256k1PublicKey::kSize);
    return key;
}

std::string_view first_line(std::string_view text) { return text.substr(0, text.find_first_of("\r\n")); }

}  // namespace

PairingKey::PairingKey(ethereum::SecretKey secret)
    : secret_{std::move(secret)}, public_key_{text_of_point(ethereum::secp256k1_public_key(secret_.view()))} {}

PairingKey PairingKey::generate() {
    ethereum::SecretKey secret;
    while (!ethereum::check_secp256k1_secret(secret.view())) {
        HOLDFAST_ASSERT(RAND_priv_bytes(secret.writable().data(), ethereum::SecretKey::kSize) == 1);
    }
    return PairingKey{std::move(secret)};
}

Result<PairingKey> PairingKey::load(const std::filesystem::path& store, const char* name) {
    const std::string file = (store / name).string();
    HOLDFAST_TRY(std::string text, read_file(file, kPairingFileBytesMax));
    ethereum::SecretKey secret;
    const Result<void> parsed = from_hex(first_line(text), secret.writable().data(), ethereum::SecretKey::kSize);
    OPENSSL_cleanse(text.data(), text.size());
    if (!parsed || !ethereum::check_secp256k1_secret(secret.view()))
        return failure(ErrorCode::kMalformed, file + " is damaged");
    return PairingKey{std::move(secret)};
}

Result<void> PairingKey::save(const std::filesystem::path& store, const char* name) const {
    std::string text = to_hex(secret_.view().data(), ethereum::SecretKey::kSize);
    // `holdfast setup grow` runs as root, and creates the key for the instance's user.
    Result<void> written = write_file((store / name).string(), text, {.owner_of = store.string()});
    OPENSSL_cleanse(text.data(), text.size());
    return written;
}

// The salt, the ciphertext and the tag.
Result<std::string> PairingKey::encrypt(const std::string& to, std::string_view message, SealPurpose purpose) const {
    std::vector<std::uint8_t> out(kSaltSize);
    HOLDFAST_ASSERT(RAND_bytes(out.data(), kSaltSize) == 1);
    HOLDFAST_TRY(const ethereum::SecretKey key, message_key(secret_, to, public_key_ + to, out, purpose));
    const std::vector<std::uint8_t> encrypted = AesGcm{key.view(), kNonce}.encrypt(octets_of(message));
    out.insert(out.end(), encrypted.begin(), encrypted.end());
    return to_base64url(out);
}

Result<std::string> PairingKey::decrypt(const std::string& from, std::string_view encrypted, SealPurpose purpose) const {
    const Error invalid = failure(ErrorCode::kMalformed, "the message was not encrypted with the sender's pairing key");
    std::vector<std::uint8_t> in = from_base64url(encrypted).value_or(std::vector<std::uint8_t>{});
    if (in.size() <= kSaltSize + AesGcm::kTagSize) return invalid;
    HOLDFAST_TRY(const ethereum::SecretKey key,
                 message_key(secret_, from, from + public_key_, std::span{in}.first(kSaltSize), purpose));
    std::string message(in.size() - kSaltSize - AesGcm::kTagSize, '\0');
    const std::span plaintext{reinterpret_cast<std::uint8_t*>(message.data()), message.size()};
    if (!AesGcm{key.view(), kNonce}.decrypt(std::span{in}.subspan(kSaltSize), plaintext)) return invalid;
    return message;
}

Result<std::string> parse_pairing_key(std::string_view text) {
    HOLDFAST_TRY(const ethereum::Secp256k1PublicKey point, point_of(text));
    return text_of_point(point);
}

Result<void> approve_pairing_key(const std::filesystem::path& store, const std::string& key) {
    return write_pairing_approvals(store, {key});
}

// The operator may be root, so the file is readable for the instance's user. The store itself is private.
Result<void> write_pairing_approvals(const std::filesystem::path& store, std::vector<std::string> keys) {
    constexpr std::size_t kKeysMax = 14;  // as many as fit into kPairingFileBytesMax
    const std::filesystem::path file = store / kApprovalFile;
    std::error_code error;
    std::filesystem::remove(store / kInvitedKeyFile, error);
    if (keys.empty()) {
        std::filesystem::remove(file, error);
        if (error) return failure(ErrorCode::kIo, "cannot remove " + file.string() + ": " + error.message());
        return success();
    }
    keys.resize(std::min(keys.size(), kKeysMax));
    std::string text;
    for (const std::string& key : keys) text.append(key).push_back('\n');
    return write_file(file.string(), text, {0644});
}

std::vector<std::string> approved_pairing_keys(const std::filesystem::path& store) {
    const Result<std::string> text = read_file((store / kApprovalFile).string(), kPairingFileBytesMax);
    std::istringstream lines{text ? text.value() : ""};
    return {std::istream_iterator<std::string>{lines}, std::istream_iterator<std::string>{}};
}

void end_pairing_approval(const std::filesystem::path& store, const std::string& key) {
    std::vector<std::string> keys = approved_pairing_keys(store);
    const auto used = std::ranges::find(keys, key);
    keys.erase(used == keys.end() ? keys.begin() : used, keys.end());
    static_cast<void>(write_pairing_approvals(store, std::move(keys)));
}

}  // namespace holdfast::keymanager

#include "stakewise/relayer/account_keystore.hpp"

#include <json/value.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/beacon/json_decode.hpp"
#include "shared/ethereum/keccak.hpp"
#include "shared/ethereum/secp256k1.hpp"
#include "shared/signing/scrypt.hpp"

namespace holdfast::relayer {

namespace {

using beacon::object_field;
using beacon::string_field;
using Derived = std::array<std::uint8_t, 32>;

constexpr std::size_t kTextMax = 1000;
// About a minute of work.
constexpr std::uint64_t kRoundsMax = 50'000'000;

Error malformed(const std::string& why) {
    return failure(ErrorCode::kMalformed, "not a valid version 3 account keystore: " + why);
}

// Decodes a hexadecimal field. A value shorter than `size_min` bytes is padded with leading zeros.
Result<std::vector<std::uint8_t>> bytes_in(const Json::Value& object, const char* name, std::size_t size_min) {
    HOLDFAST_TRY(const std::string_view text, string_field(object, name, kTextMax));
    std::string digits{text.starts_with("0x") ? text.substr(2) : text};
    if (digits.size() < 2 * size_min) digits.insert(0, 2 * size_min - digits.size(), '0');
    std::vector<std::uint8_t> bytes(digits.size() / 2);
    if (!from_hex(digits, bytes.data(), bytes.size())) return malformed(std::string{"'"} + name + "' is not hexadecimal");
    return bytes;
}

Result<std::uint64_t> number_in(const Json::Value& object, const char* name) {
    if (!object.isMember(name) || !object[name].isUInt64()) return malformed(std::string{"'"} + name + "' is not a number");
    return object[name].asUInt64();
}

Result<void> derive(const Json::Value& crypto, std::string_view password, Derived& key) {
    HOLDFAST_TRY(const std::string_view function, string_field(crypto, "kdf", kTextMax));
    HOLDFAST_TRY(const Json::Value* parameters, object_field(crypto, "kdfparams"));
    HOLDFAST_TRY(const auto salt, bytes_in(*parameters, "salt", 0));
    HOLDFAST_TRY(const std::uint64_t size, number_in(*parameters, "dklen"));
    if (size != key.size()) return malformed("'dklen' is not 32");
    if (function == "scrypt") {
        HOLDFAST_TRY(const std::uint64_t n, number_in(*parameters, "n"));
        HOLDFAST_TRY(const std::uint64_t r, number_in(*parameters, "r"));
        HOLDFAST_TRY(const std::uint64_t p, number_in(*parameters, "p"));
        Result<void> derived = signing::scrypt(password, salt, {n, r, p}, key);
        if (!derived && derived.error().code == ErrorCode::kMalformed) return malformed(derived.error().message);
        return derived;
    }
    bool done = false;
    if (function == "pbkdf2") {
        HOLDFAST_TRY(const std::uint64_t rounds, number_in(*parameters, "c"));
        if (rounds == 0 || rounds > kRoundsMax) return malformed("its PBKDF2 iteration count is out of range");
        done = PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()), salt.data(), static_cast<int>(salt.size()),
                                 static_cast<int>(rounds), EVP_sha256(), static_cast<int>(key.size()), key.data()) == 1;
    }
    if (!done) return malformed("its key derivation is not supported; expected scrypt or pbkdf2");
    return success();
}

bool decrypt(const Derived& key, std::span<const std::uint8_t> iv, std::span<const std::uint8_t> text,
             signing::Secret& secret) {
    const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> context{EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free};
    int size = 0;
    return context && EVP_DecryptInit_ex(context.get(), EVP_aes_128_ctr(), nullptr, key.data(), iv.data()) == 1 &&
           EVP_DecryptUpdate(context.get(), secret.writable().data(), &size, text.data(), static_cast<int>(text.size())) == 1;
}

bool matches_checksum(const Derived& key, std::span<const std::uint8_t> text, std::span<const std::uint8_t> expected) {
    std::array<std::uint8_t, 16 + signing::kSecretSize> input{};
    std::copy(key.begin() + 16, key.end(), input.begin());
    std::ranges::copy(text, input.begin() + 16);
    const Root digest = ethereum::keccak256(input);
    OPENSSL_cleanse(input.data(), input.size());
    return expected.size() == Root::size() && CRYPTO_memcmp(expected.data(), digest.data(), Root::size()) == 0;
}

Result<signing::Secret> open(const Json::Value& crypto, std::string_view password) {
    HOLDFAST_TRY(const std::string_view cipher, string_field(crypto, "cipher", kTextMax));
    if (cipher != "aes-128-ctr") return malformed("its cipher is not aes-128-ctr");
    HOLDFAST_TRY(const Json::Value* parameters, object_field(crypto, "cipherparams"));
    HOLDFAST_TRY(const auto iv, bytes_in(*parameters, "iv", 16));
    HOLDFAST_TRY(const auto text, bytes_in(crypto, "ciphertext", signing::kSecretSize));
    HOLDFAST_TRY(const auto expected, bytes_in(crypto, "mac", Root::size()));
    if (iv.size() != 16 || text.size() != signing::kSecretSize) return malformed("its key is not 32 bytes long");
    Derived key{};
    const Result<void> derived = derive(crypto, password, key);
    signing::Secret secret;
    const bool right = derived && matches_checksum(key, text, expected);
    const bool decrypted = right && decrypt(key, iv, text, secret);
    OPENSSL_cleanse(key.data(), key.size());
    HOLDFAST_TRY(derived);
    if (!right) return failure(ErrorCode::kRefused, "wrong password");
    if (!decrypted) return malformed("decryption failed");
    return secret;
}

}  // namespace

Result<signing::Secret> decrypt_account(std::string_view json, std::string_view password) {
    const Result<Json::Value> root = beacon::parse_json_object(json);
    if (!root) return malformed("it is not JSON");
    HOLDFAST_TRY(const std::uint64_t version, number_in(root.value(), "version"));
    if (version != 3) return malformed("its version is " + std::to_string(version));
    const Result<const Json::Value*> crypto = object_field(root.value(), root.value().isMember("Crypto") ? "Crypto" : "crypto");
    if (!crypto) return malformed(crypto.error().message);
    HOLDFAST_TRY(signing::Secret secret, open(*crypto.value(), password));
    HOLDFAST_TRY(ethereum::check_secp256k1_secret(secret.view()));
    if (!root.value().isMember("address")) return secret;
    HOLDFAST_TRY(const auto address, bytes_in(root.value(), "address", Address::size()));
    const Address ours = ethereum::address_of(ethereum::secp256k1_public_key(secret.view()));
    if (!std::ranges::equal(address, ours.bytes)) return malformed("its key belongs to a different address, " + to_hex(ours));
    return secret;
}

}  // namespace holdfast::relayer

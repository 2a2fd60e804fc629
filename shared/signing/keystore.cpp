#include "shared/signing/keystore.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <openssl/sha.h>
#include <uninorm.h>
#include <unistr.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <functional>
#include <memory>
#include <vector>

#include "shared/base/assert.hpp"
#include "shared/base/base64.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/signing/scrypt.hpp"

namespace holdfast::signing {
namespace {

using Bytes = std::vector<std::uint8_t>;

constexpr std::size_t kDerivedSize = 32;
constexpr std::size_t kIvSize = 16;
// About a minute of work.
constexpr std::uint64_t kPbkdf2RoundsMax = 50'000'000;

// A key derived from a password: wiped when it goes.
struct DerivedKey {
    std::array<std::uint8_t, kDerivedSize> bytes{};
    DerivedKey() = default;
    DerivedKey(const DerivedKey&) = delete;
    DerivedKey& operator=(const DerivedKey&) = delete;
    ~DerivedKey() { OPENSSL_cleanse(bytes.data(), bytes.size()); }
};

Error malformed(const std::string& why) { return failure(ErrorCode::kMalformed, "not a usable EIP-2335 keystore: " + why); }

Result<std::reference_wrapper<const Json::Value>> member(const Json::Value& object, const std::string& name,
                                                         Json::ValueType type) {
    if (!object.isObject() || !object.isMember(name)) return malformed("'" + name + "' is missing");
    const Json::Value& value = object[name];
    const bool fits = type == Json::uintValue ? value.isUInt64() : value.type() == type;
    if (!fits) return malformed("'" + name + "' has the wrong type");
    return std::cref(value);
}

Result<std::uint64_t> number_of(const Json::Value& object, const std::string& name) {
    HOLDFAST_TRY(const auto value, member(object, name, Json::uintValue));
    return value.get().asUInt64();
}

Result<std::string> text_of(const Json::Value& object, const std::string& name) {
    HOLDFAST_TRY(const auto value, member(object, name, Json::stringValue));
    return value.get().asString();
}

Result<Bytes> bytes_of(const Json::Value& object, const std::string& name) {
    // Not by HOLDFAST_TRY: GCC 12 at -O2 believes that its moved text may be uninitialised.
    const Result<std::string> found = text_of(object, name);
    if (!found) return found.error();
    const std::string& text = found.value();
    Bytes bytes(text.starts_with("0x") ? text.size() / 2 - 1 : text.size() / 2);
    if (!from_hex(text, bytes.data(), bytes.size())) return malformed("'" + name + "' is not hexadecimal");
    return bytes;
}

Result<void> derive_pbkdf2(std::uint64_t rounds, std::string_view password, const Bytes& salt, DerivedKey& key) {
    if (rounds == 0 || rounds > kPbkdf2RoundsMax) return malformed("its number of PBKDF2 rounds is invalid");
    const int done =
        PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()), salt.data(), static_cast<int>(salt.size()),
                          static_cast<int>(rounds), EVP_sha256(), kDerivedSize, key.bytes.data());
    if (done != 1) return malformed("its key derivation parameters are invalid");
    return success();
}

Result<void> derive_from(const Json::Value& kdf, std::string_view password, DerivedKey& key) {
    HOLDFAST_TRY(const auto function, text_of(kdf, "function"));
    HOLDFAST_TRY(const auto parameters, member(kdf, "params", Json::objectValue));
    HOLDFAST_TRY(const auto salt, bytes_of(parameters, "salt"));
    HOLDFAST_TRY(const auto size, number_of(parameters, "dklen"));
    if (size != kDerivedSize) return malformed("'dklen' is not 32");
    if (function == "scrypt") {
        HOLDFAST_TRY(const auto n, number_of(parameters, "n"));
        HOLDFAST_TRY(const auto r, number_of(parameters, "r"));
        HOLDFAST_TRY(const auto p, number_of(parameters, "p"));
        Result<void> derived = scrypt(password, salt, {n, r, p}, key.bytes);
        if (!derived && derived.error().code == ErrorCode::kMalformed) return malformed(derived.error().message);
        return derived;
    }
    if (function == "pbkdf2") {
        HOLDFAST_TRY(const auto prf, text_of(parameters, "prf"));
        if (prf != "hmac-sha256") return malformed("its PBKDF2 function '" + prf + "' is not hmac-sha256");
        HOLDFAST_TRY(const auto rounds, number_of(parameters, "c"));
        return derive_pbkdf2(rounds, password, salt, key);
    }
    return malformed("its key derivation '" + function + "' is neither scrypt nor pbkdf2");
}

std::array<std::uint8_t, 32> checksum(const DerivedKey& key, std::span<const std::uint8_t> text) {
    Bytes input{key.bytes.begin() + 16, key.bytes.end()};
    input.insert(input.end(), text.begin(), text.end());
    std::array<std::uint8_t, 32> digest{};
    SHA256(input.data(), input.size(), digest.data());
    OPENSSL_cleanse(input.data(), input.size());
    return digest;
}

// AES-128-CTR, the same in both directions.
void apply_cipher(const DerivedKey& key, const std::uint8_t* iv, std::span<const std::uint8_t> in, std::uint8_t* out) {
    const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> context{EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free};
    int size = 0;
    HOLDFAST_ASSERT(context && EVP_EncryptInit_ex(context.get(), EVP_aes_128_ctr(), nullptr, key.bytes.data(), iv) == 1 &&
                    EVP_EncryptUpdate(context.get(), out, &size, in.data(), static_cast<int>(in.size())) == 1);
}

Result<Json::Value> parse(std::string_view json) {
    Result<Json::Value> root = parse_lenient_json(json);
    if (!root) return malformed(root.error().message);
    if (!root.value().isObject()) return malformed("it is not a JSON object");
    return root;
}

Result<void> check_public_key(const Json::Value& root, SecretView secret) {
    if (!root.isMember("pubkey")) return success();
    HOLDFAST_TRY(const auto text, text_of(root, "pubkey"));
    if (text.empty()) return success();
    const auto named = parse_hex<PublicKey>(text);
    if (!named) return malformed("'pubkey' is not a public key");
    if (named.value() != ethereum::derive_public_key(secret))
        return malformed("its secret key does not match its public key " + to_hex(named.value()));
    return success();
}

std::string hex_without_prefix(std::span<const std::uint8_t> bytes) { return to_hex(bytes.data(), bytes.size()).substr(2); }

}  // namespace

Result<std::string> normalise_password(std::string_view password) {
    if (password.empty()) return std::string{};
    const auto* text = reinterpret_cast<const std::uint8_t*>(password.data());
    std::size_t size = 0;
    const auto wipe = [&size](std::uint8_t* bytes) {
        OPENSSL_cleanse(bytes, size);
        std::free(bytes);
    };
    std::unique_ptr<std::uint8_t, decltype(wipe)> normal{nullptr, wipe};
    if (u8_check(text, password.size()) == nullptr)
        normal.reset(u8_normalize(UNINORM_NFKD, text, password.size(), nullptr, &size));
    if (!normal) return failure(ErrorCode::kInvalidArgument, "the password is not UTF-8 text");
    std::string result;
    result.reserve(size);  // growing would leave copies behind
    for (std::size_t i = 0; i < size; ++i) {
        const std::uint8_t byte = normal.get()[i];
        const bool c1_control = byte == 0xC2 && i + 1 < size && normal.get()[i + 1] < 0xA0;
        if (c1_control) {
            ++i;
        } else if (byte >= 0x20 && byte != 0x7F) {
            result.push_back(static_cast<char>(byte));
        }
    }
    return result;
}

namespace {

// By scrypt with their parameters, or weaker ones; what takes no time is not slow.
bool has_ordinary_derivation(const Json::Value& crypto) {
    const Json::Value& kdf = crypto["kdf"];
    if (!kdf.isObject() || !kdf["function"].isString() || !kdf["params"].isObject()) return false;
    const Json::Value& parameters = kdf["params"];
    const auto within = [&parameters](const char* name, std::uint64_t least, std::uint64_t most) {
        const Json::Value& value = parameters[name];
        return value.isUInt64() && value.asUInt64() >= least && value.asUInt64() <= most;
    };
    constexpr std::uint64_t kSlow = 1U << 14U;
    if (kdf["function"].asString() == "scrypt") return within("n", kSlow, 1U << 18U) && within("r", 1, 8) && within("p", 1, 1);
    return within("c", kSlow, 1U << 20U);
}

}  // namespace

JsonFacts look_at_json(std::string_view json) {
    const Result<Json::Value> parsed = parse_lenient_json(json);
    if (!parsed) return {};
    const Json::Value& root = parsed.value();
    if (!root.isObject()) return {JsonKind::kSomethingElse, {}};
    if (root.empty()) return {};
    JsonFacts facts;
    if (const auto key = parse_hex<PublicKey>(root["pubkey"].isString() ? root["pubkey"].asString() : ""); key) {
        facts.named = key.value();
    }
    if (root.isMember("participants")) {
        facts.kind = JsonKind::kShare;
    } else if (const Json::Value& crypto = root["crypto"]; crypto.isObject()) {
        const Json::Value& message = crypto["cipher"].isObject() ? crypto["cipher"]["message"] : Json::Value::nullSingleton();
        const bool many = message.isString() && message.asString().size() > 2 + 2 * kSecretSize;
        if (many && !root.isMember("pubkey")) facts.kind = JsonKind::kWallet;
        facts.ordinary = facts.kind == JsonKind::kKeystore && has_ordinary_derivation(crypto);
    } else if (!root.isMember("crypto") && (root.isMember("url") || root.isMember("remotes") || root.isMember("remote"))) {
        facts.kind = JsonKind::kRemoteKey;
    } else if (!root.isMember("crypto") && !root.isMember("pubkey") &&
               !(root["version"].isUInt64() && root["version"].asUInt64() == 4)) {
        facts.kind = JsonKind::kSomethingElse;
    }
    return facts;
}

namespace {

// The text behind the encryption of `root`, `size` bytes long; any size if that is 0.
Result<Bytes> decrypt_text(const Json::Value& root, std::string_view password, std::size_t size) {
    HOLDFAST_TRY(const auto version, number_of(root, "version"));
    if (version != 4) return malformed("its version is " + std::to_string(version) + ", not 4");
    HOLDFAST_TRY(const auto crypto, member(root, "crypto", Json::objectValue));
    HOLDFAST_TRY(const auto kdf, member(crypto, "kdf", Json::objectValue));
    HOLDFAST_TRY(const auto check, member(crypto, "checksum", Json::objectValue));
    HOLDFAST_TRY(const auto cipher, member(crypto, "cipher", Json::objectValue));
    HOLDFAST_TRY(const auto check_function, text_of(check, "function"));
    HOLDFAST_TRY(const auto cipher_function, text_of(cipher, "function"));
    if (check_function != "sha256") return malformed("its checksum '" + check_function + "' is not sha256");
    if (cipher_function != "aes-128-ctr") return malformed("its cipher '" + cipher_function + "' is not aes-128-ctr");
    HOLDFAST_TRY(const auto expected, bytes_of(check, "message"));
    HOLDFAST_TRY(const auto text, bytes_of(cipher, "message"));
    HOLDFAST_TRY(const auto cipher_parameters, member(cipher, "params", Json::objectValue));
    HOLDFAST_TRY(const auto iv, bytes_of(cipher_parameters, "iv"));
    if (text.empty() || (size != 0 && text.size() != size)) return malformed("its secret is not 32 bytes long");
    if (iv.size() != kIvSize) return malformed("'iv' is not 16 bytes long");
    HOLDFAST_TRY(auto normal, normalise_password(password));
    DerivedKey key;
    const Result<void> derived = derive_from(kdf, normal, key);
    OPENSSL_cleanse(normal.data(), normal.size());
    HOLDFAST_TRY(derived);
    const auto actual = checksum(key, text);
    if (expected.size() != actual.size() || CRYPTO_memcmp(expected.data(), actual.data(), actual.size()) != 0) {
        return failure(ErrorCode::kRefused, "wrong password");
    }
    Bytes plain(text.size());
    apply_cipher(key, iv.data(), text, plain.data());
    return plain;
}

Result<Secret> decrypt_secret(const Json::Value& root, std::string_view password) {
    HOLDFAST_TRY(Bytes plain, decrypt_text(root, password, kSecretSize));
    Secret secret;
    std::copy_n(plain.begin(), kSecretSize, secret.writable().begin());
    OPENSSL_cleanse(plain.data(), plain.size());
    HOLDFAST_TRY(ethereum::check_secret_key(secret.view()));
    return secret;
}

// 32 bytes in base64, as Go writes them.
std::optional<Secret> secret_in_base64(std::string_view text) {
    Secret secret;
    if (!from_base64(text, secret.writable())) return std::nullopt;
    return secret;
}

Result<std::vector<Secret>> secrets_in(const Bytes& wallet) {
    const Result<Json::Value> keys = parse_lenient_json({reinterpret_cast<const char*>(wallet.data()), wallet.size()});
    const bool list = keys && keys.value().isObject() && keys.value()["private_keys"].isArray();
    if (!list) return malformed("its decrypted content is not a list of keys");
    std::vector<Secret> secrets;
    for (const Json::Value& one : keys.value()["private_keys"]) {
        const char* begin = nullptr;
        const char* end = nullptr;
        if (!one.isString() || !one.getString(&begin, &end)) return malformed("one of its keys is not a string");
        std::optional<Secret> secret = secret_in_base64({begin, end});
        OPENSSL_cleanse(const_cast<char*>(begin), static_cast<std::size_t>(end - begin));  // the list is ours, and goes
        if (!secret) return malformed("one of its keys is not 32 bytes long");
        HOLDFAST_TRY(ethereum::check_secret_key(secret->view()));
        secrets.push_back(*std::move(secret));
    }
    return secrets;
}

}  // namespace

Result<Bytes> decrypt_text_file(std::string_view json, std::string_view password) {
    HOLDFAST_TRY(const auto parts, parse(json));
    Json::Value whole;
    whole["version"] = Json::UInt64{4};
    whole["crypto"] = parts.isMember("crypto") ? parts["crypto"] : parts;
    return decrypt_text(whole, password, 0);
}

Result<Secret> decrypt_keystore(std::string_view json, std::string_view password) {
    HOLDFAST_TRY(const auto root, parse(json));
    HOLDFAST_TRY(Secret secret, decrypt_secret(root, password));
    HOLDFAST_TRY(check_public_key(root, secret.view()));
    return secret;
}

Result<UnverifiedSecret> decrypt_unverified(std::string_view json, std::string_view password) {
    HOLDFAST_TRY(const auto root, parse(json));
    HOLDFAST_TRY(Secret secret, decrypt_secret(root, password));
    return UnverifiedSecret{std::move(secret), has_ordinary_derivation(root["crypto"])};
}

Result<std::vector<Secret>> decrypt_wallet(std::string_view json, std::string_view password) {
    HOLDFAST_TRY(const auto root, parse(json));
    HOLDFAST_TRY(Bytes plain, decrypt_text(root, password, 0));
    Result<std::vector<Secret>> secrets = secrets_in(plain);
    OPENSSL_cleanse(plain.data(), plain.size());
    return secrets;
}

namespace {

// Derives `key` with a new salt, and returns the keystore's description of that.
Json::Value derive_new_key(std::string_view password, KeyDerivation derivation, bool light, DerivedKey& key) {
    Bytes salt(32);
    HOLDFAST_ASSERT(RAND_bytes(salt.data(), static_cast<int>(salt.size())) == 1);
    const std::string normal = normalise_password(password).value();
    const std::uint64_t light_rounds = derivation == KeyDerivation::kPbkdf2 ? 1 : 1024;
    const std::uint64_t rounds = light ? light_rounds : 262144;
    Json::Value kdf;
    kdf["message"] = "";
    kdf["params"]["dklen"] = static_cast<Json::UInt64>(kDerivedSize);
    kdf["params"]["salt"] = hex_without_prefix(salt);
    if (derivation == KeyDerivation::kScrypt) {
        kdf["function"] = "scrypt";
        kdf["params"]["n"] = static_cast<Json::UInt64>(rounds);
        kdf["params"]["r"] = 8;
        kdf["params"]["p"] = 1;
        HOLDFAST_ASSERT(scrypt(normal, salt, {rounds, 8, 1}, key.bytes).has_value());
    } else {
        kdf["function"] = "pbkdf2";
        kdf["params"]["c"] = static_cast<Json::UInt64>(rounds);
        kdf["params"]["prf"] = "hmac-sha256";
        HOLDFAST_ASSERT(derive_pbkdf2(rounds, normal, salt, key).has_value());
    }
    return kdf;
}

std::string render_keystore(SecretView secret, const DerivedKey& key, const Json::Value& kdf) {
    Bytes random(kIvSize + 16);
    HOLDFAST_ASSERT(RAND_bytes(random.data(), static_cast<int>(random.size())) == 1);
    const std::uint8_t* iv = random.data();
    Json::Value root;
    root["crypto"]["kdf"] = kdf;
    std::array<std::uint8_t, kSecretSize> text{};
    apply_cipher(key, iv, secret, text.data());
    root["crypto"]["checksum"]["function"] = "sha256";
    root["crypto"]["checksum"]["params"] = Json::Value{Json::objectValue};
    root["crypto"]["checksum"]["message"] = hex_without_prefix(checksum(key, text));
    root["crypto"]["cipher"]["function"] = "aes-128-ctr";
    root["crypto"]["cipher"]["params"]["iv"] = hex_without_prefix({iv, kIvSize});
    root["crypto"]["cipher"]["message"] = hex_without_prefix(text);
    root["pubkey"] = to_hex(ethereum::derive_public_key(secret)).substr(2);
    root["path"] = "";
    std::string uuid = hex_without_prefix({random.data() + kIvSize, 16});
    uuid[12] = '4';
    uuid[16] = 'a';
    for (const std::size_t place : {20U, 16U, 12U, 8U}) uuid.insert(place, "-");
    root["uuid"] = uuid;
    root["version"] = 4;
    return json_lines(root);
}

}  // namespace

std::string encrypt_keystore(SecretView secret, std::string_view password, KeyDerivation derivation, bool light) {
    DerivedKey key;
    const Json::Value kdf = derive_new_key(password, derivation, light, key);
    return render_keystore(secret, key, kdf);
}

std::vector<std::string> encrypt_keystores(const KeyVault& vault, std::string_view password) {
    DerivedKey key;
    const Json::Value kdf = derive_new_key(password, KeyDerivation::kScrypt, false, key);
    std::vector<std::string> keystores;
    keystores.reserve(vault.size());
    for (std::size_t i = 0; i < vault.size(); ++i) keystores.push_back(render_keystore(vault.at(i), key, kdf));
    return keystores;
}

}  // namespace holdfast::signing

#include "stakewise/common/ssv.hpp"

#include <json/value.h>
#include <openssl/bio.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include <algorithm>
#include <set>
#include <unordered_map>

#include "shared/base/file.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/beacon/json_decode.hpp"
#include "shared/ethereum/address.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/keccak.hpp"
#include "shared/signing/keystore.hpp"

namespace holdfast::stakewise {

namespace {

using Octets = std::vector<std::uint8_t>;

constexpr std::size_t kFileMax = 64U << 20U;
constexpr std::size_t kValidatorsMax = 10'000;
constexpr std::size_t kOperatorsMax = 13;
constexpr std::size_t kEncryptedSize = 256;

// SSV's signing threshold: n - f of n = 3f + 1 operators.
std::size_t threshold_of(std::size_t operators) { return operators - (operators - 1) / 3; }

std::size_t shares_size(std::size_t operators) { return Signature::size() + operators * (PublicKey::size() + kEncryptedSize); }

Result<void> check_operators(const std::vector<std::uint64_t>& ids) {
    if (ids.size() < 4 || ids.size() > kOperatorsMax || ids.size() % 3 != 1)
        return failure(ErrorCode::kRefused, "it has " + std::to_string(ids.size()) + " operators, not 4, 7, 10 or 13");
    if (std::set(ids.begin(), ids.end()).size() < ids.size()) return failure(ErrorCode::kRefused, "it names an operator twice");
    return success();
}

Result<Octets> octets_in(const Json::Value& object, const char* name, std::size_t size) {
    HOLDFAST_TRY(const std::string_view text, beacon::string_field(object, name, 2 + 2 * size));
    Octets bytes(size);
    if (!from_hex(text, bytes.data(), size))
        return failure(ErrorCode::kMalformed,
                       std::string{"'"} + name + "' is not " + std::to_string(size) + " bytes in hexadecimal");
    return bytes;
}

// Without the owner and the nonce, which not every tool writes, the signature cannot be verified.
Result<void> check_entry(const Json::Value& data, const SsvRegistration& registration) {
    if (part(data, "ownerAddress").isNull() || part(data, "ownerNonce").isNull())
        return check_operators(registration.operators);
    HOLDFAST_TRY(const Address owner, beacon::bytes_field<Address>(data, "ownerAddress"));
    HOLDFAST_TRY(const std::uint64_t nonce, required_number(data, "ownerNonce"));
    return check_ssv_registration(registration, owner, nonce);
}

// Parses an entry of a keyshares file. `sharesData` is a signature, the public shares, and then the encrypted shares.
Result<SsvValidator> read_one(const Json::Value& entry, const Address& vault) {
    HOLDFAST_TRY(const Json::Value* payload, beacon::object_field(entry, "payload"));
    SsvValidator validator;
    HOLDFAST_TRY(validator.known.key, beacon::bytes_field<PublicKey>(*payload, "publicKey"));
    HOLDFAST_TRY(const Json::Value* ids, beacon::array_field(*payload, "operatorIds", kOperatorsMax));
    if (ids->empty()) return failure(ErrorCode::kMalformed, "'operatorIds' is empty");
    const std::size_t count = ids->size();
    SsvRegistration registration{{validator.known.key.bytes.begin(), validator.known.key.bytes.end()}, {}, {}};
    HOLDFAST_TRY(registration.shares, octets_in(*payload, "sharesData", shares_size(count)));
    auto at = registration.shares.cbegin() + Signature::size();
    for (const Json::Value& id : *ids) {
        if (!id.isUInt64()) return failure(ErrorCode::kMalformed, "an operator id is not a number");
        ethereum::PublicKeyShare share{registration.operators.emplace_back(id.asUInt64()), {}};
        std::copy_n(at, PublicKey::size(), share.key.data());
        at += PublicKey::size();
        validator.known.shares.push_back(share);
    }
    if (const Result<void> valid = check_entry(part(entry, "data"), registration); !valid)
        return with_context("SSV's nodes would not run " + to_hex(validator.known.key), valid.error());
    for (std::size_t i = 0; i < count; ++i, at += kEncryptedSize) validator.encrypted.emplace_back(at, at + kEncryptedSize);
    validator.known.vault = vault;
    validator.known.cluster = "SSV";
    validator.known.threshold = threshold_of(count);
    if (!ethereum::on_one_polynomial(validator.known.shares, validator.known.threshold, validator.known.key))
        return failure(ErrorCode::kInvalidArgument,
                       "the operators' public shares of " + to_hex(validator.known.key) + " do not combine to that key");
    return validator;
}

Result<std::vector<SsvValidator>> read_keyshares(const std::string& file, const Address& vault) {
    HOLDFAST_TRY(const std::string text, read_text_file(file, kFileMax));
    HOLDFAST_TRY(const Json::Value root, beacon::parse_json_object(text));
    HOLDFAST_TRY(const Json::Value* all, beacon::array_field(root, "shares", kValidatorsMax));
    std::vector<SsvValidator> validators;
    for (const Json::Value& one : *all) {
        HOLDFAST_TRY(SsvValidator validator, read_one(one, vault));
        validators.push_back(std::move(validator));
    }
    return validators;
}

}  // namespace

Root ssv_owner_digest(const Address& owner, std::uint64_t nonce) {
    const std::string text = ethereum::checksummed(owner) + ":" + std::to_string(nonce);
    return ethereum::keccak256(octets_of(text));
}

Result<void> check_ssv_registration(const SsvRegistration& registration, const Address& owner, std::uint64_t nonce) {
    HOLDFAST_TRY(check_operators(registration.operators));
    if (registration.key.size() != PublicKey::size() ||
        registration.shares.size() != shares_size(registration.operators.size()))
        return failure(ErrorCode::kRefused, "its key or its shares have the wrong length");
    PublicKey key;
    Signature signature;
    std::ranges::copy(registration.key, key.data());
    std::copy_n(registration.shares.begin(), Signature::size(), signature.data());
    if (ethereum::bls_verify(key, ssv_owner_digest(owner, nonce), signature)) return success();
    return failure(ErrorCode::kRefused, "it is not signed for the owner " + ethereum::checksummed(owner) + " with the nonce " +
                                            std::to_string(nonce));
}

Result<std::vector<SsvValidator>> read_ssv_shares(const std::vector<std::string>& files, const Address& vault) {
    std::vector<SsvValidator> all;
    std::unordered_map<PublicKey, std::size_t> positions;
    for (const std::string& file : files) {
        Result<std::vector<SsvValidator>> read = read_keyshares(file, vault);
        if (!read) return with_context(file, read.error());
        for (SsvValidator& one : read.value()) {
            const auto [position, is_new] = positions.emplace(one.known.key, all.size());
            if (is_new) {
                all.push_back(std::move(one));
            } else {
                all[position->second] = std::move(one);
            }
        }
    }
    return all;
}

Result<SsvOperatorKey> SsvOperatorKey::open(std::string_view json, std::string_view password) {
    HOLDFAST_TRY(Octets pem, signing::decrypt_text_file(json, password));
    const std::unique_ptr<BIO, decltype(&BIO_free)> source{BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free};
    std::shared_ptr<EVP_PKEY> key{source ? PEM_read_bio_PrivateKey(source.get(), nullptr, nullptr, nullptr) : nullptr,
                                  EVP_PKEY_free};
    OPENSSL_cleanse(pem.data(), pem.size());
    if (!key || EVP_PKEY_get_base_id(key.get()) != EVP_PKEY_RSA || EVP_PKEY_get_size(key.get()) != kEncryptedSize)
        return failure(ErrorCode::kMalformed, "the file does not contain a 2048-bit RSA key");
    return SsvOperatorKey{std::move(key)};
}

Result<signing::Secret> SsvOperatorKey::decrypt(const Octets& encrypted) const {
    const std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)> context{EVP_PKEY_CTX_new(key_.get(), nullptr),
                                                                              EVP_PKEY_CTX_free};
    Octets text(kEncryptedSize);
    std::size_t size = text.size();
    const bool done = context && EVP_PKEY_decrypt_init(context.get()) == 1 &&
                      EVP_PKEY_CTX_set_rsa_padding(context.get(), RSA_PKCS1_PADDING) == 1 &&
                      EVP_PKEY_decrypt(context.get(), text.data(), &size, encrypted.data(), encrypted.size()) == 1;
    // Hexadecimal, with or without 0x.
    signing::Secret secret;
    const std::string_view digits{reinterpret_cast<const char*>(text.data()), done ? size : 0};
    const bool read = done && from_hex(digits, secret.writable().data(), signing::kSecretSize).has_value();
    OPENSSL_cleanse(text.data(), text.size());
    if (!read || !ethereum::check_secret_key(secret.view()))
        return failure(ErrorCode::kMalformed, "a share is not encrypted to this operator's key");
    return secret;
}

}  // namespace holdfast::stakewise

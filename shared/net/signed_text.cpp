#include "shared/net/signed_text.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>

#include <algorithm>
#include <span>
#include <vector>

#include "shared/base/base64.hpp"
#include "shared/base/file.hpp"
#include "shared/net/certificate_record.hpp"
#include "shared/net/openssl.hpp"

namespace holdfast::net {

namespace {

using DigestOwner = std::unique_ptr<EVP_MD_CTX, Freed<&EVP_MD_CTX_free>>;
using SigningKeyOwner = std::unique_ptr<EVP_PKEY, Freed<&EVP_PKEY_free>>;

constexpr std::size_t kSignerCertificateBytesMax = 1U << 20U;

std::span<const std::uint8_t> bytes_of_text(std::string_view text) {
    return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

}  // namespace

Result<std::string> sign_text(const TlsFiles& files, std::string_view text) {
    HOLDFAST_TRY(const std::string chain, read_file(files.certificate_file, kSignerCertificateBytesMax));
    HOLDFAST_TRY(const CertificateRecord certificate, CertificateRecord::parse(chain));
    const BioOwner key_file{BIO_new_file(files.key_file.c_str(), "r")};
    const SigningKeyOwner key{key_file ? PEM_read_bio_PrivateKey(key_file.get(), nullptr, nullptr, nullptr) : nullptr};
    const DigestOwner context{EVP_MD_CTX_new()};
    std::size_t size = key ? static_cast<std::size_t>(EVP_PKEY_get_size(key.get())) : 0;
    std::vector<std::uint8_t> signature(size);
    if (!key || EVP_DigestSignInit(context.get(), nullptr, nullptr, nullptr, key.get()) != 1 ||
        EVP_DigestSign(context.get(), signature.data(), &size, bytes_of_text(text).data(), text.size()) != 1)
        return failure(ErrorCode::kInvalidArgument, "cannot sign with " + files.key_file + ": " + take_openssl_error());
    signature.resize(size);
    return to_base64url(signature) + "." + to_base64url(bytes_of_text(certificate.pem));
}

std::optional<std::string> signer_of_text(std::string_view authorities, std::string_view text, std::string_view proof) {
    const std::size_t dot = proof.find('.');
    if (dot == std::string_view::npos) return std::nullopt;
    const std::optional<std::vector<std::uint8_t>> signature = from_base64url(proof.substr(0, dot));
    const std::optional<std::vector<std::uint8_t>> pem = from_base64url(proof.substr(dot + 1));
    if (!signature || !pem) return std::nullopt;
    const std::vector<X509Owner> signers = parse_certificates(std::string{std::from_range, *pem});
    if (signers.empty()) return std::nullopt;
    X509* const signer = signers.front().get();
    const auto has_signed = [signer](const X509Owner& authority) {
        return X509_verify(signer, X509_get0_pubkey(authority.get())) == 1;
    };
    const DigestOwner context{EVP_MD_CTX_new()};
    const bool is_valid =
        std::ranges::any_of(parse_certificates(authorities), has_signed) &&
        EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, X509_get0_pubkey(signer)) == 1 &&
        EVP_DigestVerify(context.get(), signature->data(), signature->size(), bytes_of_text(text).data(), text.size()) == 1;
    ERR_clear_error();
    return is_valid ? std::optional{common_name_of(signer)} : std::nullopt;
}

}  // namespace holdfast::net

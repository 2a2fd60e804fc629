#include "shared/net/client_tls.hpp"

#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/pem.h>

#include "shared/base/file.hpp"
#include "shared/base/file_stamps.hpp"
#include "shared/base/log.hpp"
#include "shared/net/openssl.hpp"

namespace holdfast::net {

namespace {

constexpr std::size_t kPemBytesMax = 4U << 20U;

using KeyOwner = std::unique_ptr<EVP_PKEY, Freed<&EVP_PKEY_free>>;

BioOwner bio_of(const std::string& text) { return BioOwner{BIO_new_mem_buf(text.data(), static_cast<int>(text.size()))}; }

X509Owner certificate_in(const std::string& text) {
    return X509Owner{PEM_read_bio_X509(bio_of(text).get(), nullptr, nullptr, nullptr)};
}

Result<void> check(const TlsPemData& texts, const TlsFiles& files) {
    const auto unusable = [](const std::string& file, const char* why) {
        ERR_clear_error();
        return failure(ErrorCode::kInvalidArgument, "'" + file + "' " + why);
    };
    if (!files.ca_file.empty() && !certificate_in(texts.ca)) return unusable(files.ca_file, "contains no certificate");
    if (files.certificate_file.empty()) return success();
    const X509Owner certificate = certificate_in(texts.certificate);
    if (!certificate) return unusable(files.certificate_file, "contains no certificate");
    const std::string& key_text = files.key_file.empty() ? texts.certificate : texts.key;
    const KeyOwner key{PEM_read_bio_PrivateKey(bio_of(key_text).get(), nullptr, nullptr, nullptr)};
    if (!key) return unusable(files.key_file, "contains no private key");
    if (X509_check_private_key(certificate.get(), key.get()) != 1)
        return unusable(files.key_file, "does not match the certificate");
    return success();
}

Result<std::shared_ptr<const TlsPemData>> read(const TlsFiles& files) {
    auto texts = std::make_shared<TlsPemData>();
    const auto take = [](const std::string& file, std::string& into) -> Result<void> {
        if (file.empty()) return success();
        HOLDFAST_TRY(into, read_file(file, kPemBytesMax));
        return success();
    };
    HOLDFAST_TRY(take(files.ca_file, texts->ca));
    HOLDFAST_TRY(take(files.certificate_file, texts->certificate));
    HOLDFAST_TRY(take(files.key_file, texts->key));
    HOLDFAST_TRY(check(*texts, files));
    return std::shared_ptr<const TlsPemData>{std::move(texts)};
}

}  // namespace

TlsPemData::~TlsPemData() { OPENSSL_cleanse(key.data(), key.size()); }

std::shared_ptr<const TlsPemData> ClientTls::texts() {
    std::string stamps = stamps_of(files_);
    if (stamps == seen_) return texts_;
    seen_ = std::move(stamps);
    Result<std::shared_ptr<const TlsPemData>> now = read(files_);
    if (now) {
        texts_ = std::move(now).value();
    } else if (texts_) {
        log_warn("Cannot load the changed TLS files; outgoing connections keep using the previous ones: {}",
                 now.error().message);
    }
    return texts_;
}

std::string stamp_of(const std::string& file) { return file_stamp(file); }

std::string stamps_of(const TlsFiles& files) {
    return stamp_of(files.ca_file) + stamp_of(files.certificate_file) + stamp_of(files.key_file);
}

}  // namespace holdfast::net

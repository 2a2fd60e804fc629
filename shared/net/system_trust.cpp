#include "shared/net/system_trust.hpp"

#include <openssl/err.h>

#include <array>
#include <string>

#include "shared/base/file_stamps.hpp"
#include "shared/net/client_tls.hpp"
#include "shared/net/openssl.hpp"

namespace holdfast::net {

namespace {

using StoreOwner = std::unique_ptr<X509_STORE, Freed<&X509_STORE_free>>;

std::string default_location(CURL* easy, CURLINFO which) {
    const char* path = nullptr;
    curl_easy_getinfo(easy, which, &path);
    return path != nullptr ? path : "";
}

// A bundled libcurl knows only Debian's location. The others are those of Fedora and RHEL, and of openSUSE.
std::string system_bundle(CURL* easy) {
    static constexpr std::array kOtherBundles{"/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/ca-bundle.pem"};
    std::string bundle = default_location(easy, CURLINFO_CAINFO);
    if (file_stamp(bundle) != kMissingFileStamp) return bundle;
    for (const char* other : kOtherBundles) {
        if (file_stamp(other) != kMissingFileStamp) return other;
    }
    return bundle;
}

StoreOwner load_store(const std::string& bundle, const std::string& directory) {
    StoreOwner store{X509_STORE_new()};
    if (!store) return store;
    // A missing location adds no authority, so verification fails with its usual message.
    if (!bundle.empty()) X509_STORE_load_file(store.get(), bundle.c_str());
    if (!directory.empty()) X509_STORE_load_path(store.get(), directory.c_str());
    ERR_clear_error();
    // As libcurl does by default.
    X509_STORE_set_flags(store.get(), X509_V_FLAG_TRUSTED_FIRST | X509_V_FLAG_PARTIAL_CHAIN);
    return store;
}

CURLcode install_store(CURL* easy, void* context, void* /*unused*/) {
    thread_local StoreOwner store;
    thread_local std::string loaded;
    const std::string bundle = system_bundle(easy);
    const std::string directory = default_location(easy, CURLINFO_CAPATH);
    std::string stamps = stamp_of(bundle) + stamp_of(directory);
    if (!store || stamps != loaded) {
        store = load_store(bundle, directory);
        loaded = std::move(stamps);
    }
    const bool installed = store && SSL_CTX_set1_verify_cert_store(static_cast<SSL_CTX*>(context), store.get()) == 1;
    return installed ? CURLE_OK : CURLE_SSL_CACERT_BADFILE;
}

}  // namespace

void use_system_trust(CURL* easy) {
    if (curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, &install_store) != CURLE_OK) return;
    curl_easy_setopt(easy, CURLOPT_CAINFO, nullptr);
    curl_easy_setopt(easy, CURLOPT_CAPATH, nullptr);
}

}  // namespace holdfast::net

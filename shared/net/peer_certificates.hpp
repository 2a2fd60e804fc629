// The certificates that a program knows to have been in use in its protector cluster, and the replaced keys that follow from
// them. Only the CA's signature counts, so they may come from any peer and in any order. Used on the I/O thread only.
#pragma once

#include <openssl/types.h>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "shared/net/certificate_record.hpp"
#include "shared/net/http.hpp"

namespace holdfast::net {

// Protocol: `holdfast setup install` recognizes this text in a response.
inline constexpr std::string_view kReplacedMachine = "belongs to a machine that was replaced";

class PeerCertificates {
public:
    // `on_change` is called when pem() has changed.
    explicit PeerCertificates(TlsFiles files, std::function<void()> on_change = {});

    // Reads the CA's and the program's own certificate, if their files have changed. What a removed CA signed no longer counts.
    void refresh();
    // Adds the certificates of a PEM text that the CA has signed, whatever their dates, and ignores the rest.
    void merge(std::string_view text);
    // Adds a certificate that a TLS handshake has verified. The result lives as long as this object.
    const CertificateRecord& observe(X509* certificate);

    [[nodiscard]] bool is_replaced(const CertificateRecord& record) const { return replaced_.contains(record.key); }
    // All keys known under that name, and those that they replaced.
    [[nodiscard]] KeyIds keys_of(std::string_view common_name) const;
    // The names that have a replacement, by its key.
    [[nodiscard]] const std::map<std::string, std::string>& replacements() const { return replacements_; }
    // What to store and pass on: all replacements, and the latest 16 other keys of each name.
    [[nodiscard]] const std::string& pem() const { return pem_; }
    // A hash of pem().
    [[nodiscard]] const std::string& tag() const { return tag_; }

private:
    struct Entry {
        std::shared_ptr<X509> certificate;
        CertificateRecord record;
        bool trusted{false};
    };
    struct ByContent {
        bool operator()(const X509* left, const X509* right) const;
    };

    TlsFiles files_;
    std::function<void()> on_change_;
    std::string stamps_;
    std::vector<std::shared_ptr<X509>> authorities_;
    std::map<const X509*, Entry, ByContent> entries_;  // never erased
    KeyIds replaced_;
    std::map<std::string, std::string> replacements_;
    std::string pem_;
    std::string tag_{"0"};

    [[nodiscard]] bool is_signed(X509* certificate) const;
    const Entry& add(X509* certificate, bool trusted);
    void add_signed(std::string_view text);
    void update();
    [[nodiscard]] std::string render() const;
};

// "the certificate of member/p3 belongs to a machine that was replaced; ..."
[[nodiscard]] std::string replaced_message(const CertificateRecord& record);

}  // namespace holdfast::net

#include "shared/net/peer_certificates.hpp"

#include <openssl/err.h>

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/net/client_tls.hpp"
#include "shared/net/openssl.hpp"

namespace holdfast::net {

namespace {

// Earlier releases recorded no peers, so a replacement may not list the keys that they issued. Only for those do dates decide.
bool is_unlisted_predecessor(const CertificateRecord& record, const CertificateRecord& replacement) {
    return !record.has_comment && record.common_name == replacement.common_name && record.starts < replacement.starts &&
           record.key != replacement.key;
}

}  // namespace

bool PeerCertificates::ByContent::operator()(const X509* left, const X509* right) const { return X509_cmp(left, right) < 0; }

PeerCertificates::PeerCertificates(TlsFiles files, std::function<void()> on_change)
    : files_{std::move(files)}, on_change_{std::move(on_change)} {}

void PeerCertificates::refresh() {
    constexpr std::size_t kBytesMax = 4U << 20U;
    std::string stamps = stamps_of(files_);
    if (stamps == stamps_) return;
    // Unusable files change nothing. CertificateWatch reports them.
    const Result<std::string> text = read_file(files_.ca_file, kBytesMax);
    std::vector<X509Owner> authorities = parse_certificates(text ? text.value() : "");
    if (authorities.empty()) return;
    stamps_ = std::move(stamps);
    authorities_.assign(std::make_move_iterator(authorities.begin()), std::make_move_iterator(authorities.end()));
    for (auto& [certificate, entry] : entries_) entry.trusted = is_signed(entry.certificate.get());
    if (const Result<std::string> own = read_file(files_.certificate_file, kBytesMax)) add_signed(own.value());
    update();
}

void PeerCertificates::merge(std::string_view text) {
    refresh();
    const std::size_t before = entries_.size();
    add_signed(text);
    if (entries_.size() != before) update();
}

const CertificateRecord& PeerCertificates::observe(X509* certificate) {
    if (const auto known = entries_.find(certificate); known != entries_.end()) return known->second.record;
    refresh();
    const Entry& entry = add(certificate, is_signed(certificate));
    update();
    return entry.record;
}

KeyIds PeerCertificates::keys_of(std::string_view common_name) const {
    KeyIds keys;
    for (const auto& [certificate, entry] : entries_) {
        if (!entry.trusted || entry.record.common_name != common_name) continue;
        keys.insert(entry.record.key);
        keys.insert(entry.record.replaced_keys.begin(), entry.record.replaced_keys.end());
    }
    return keys;
}

bool PeerCertificates::is_signed(X509* certificate) const {
    const bool found = std::ranges::any_of(authorities_, [certificate](const std::shared_ptr<X509>& authority) {
        return X509_verify(certificate, X509_get0_pubkey(authority.get())) == 1;
    });
    ERR_clear_error();
    return found;
}

const PeerCertificates::Entry& PeerCertificates::add(X509* certificate, bool trusted) {
    X509_up_ref(certificate);
    Entry entry{X509Owner{certificate}, CertificateRecord::of(certificate), trusted};
    return entries_.try_emplace(certificate, std::move(entry)).first->second;
}

// Known certificates are skipped as text, because parsing is slow.
void PeerCertificates::add_signed(std::string_view text) {
    while (!text.empty()) {
        const std::string_view block = text.substr(0, text.find("-----BEGIN", 1));
        text.remove_prefix(block.size());
        if (std::ranges::any_of(entries_, [block](const auto& entry) { return entry.second.record.pem == block; })) continue;
        for (const X509Owner& certificate : parse_certificates(block)) {
            if (is_signed(certificate.get())) add(certificate.get(), true);
        }
    }
}

void PeerCertificates::update() {
    replaced_.clear();
    replacements_.clear();
    for (const auto& [certificate, entry] : entries_) {
        if (!entry.trusted || !entry.record.is_replacement) continue;
        replacements_.emplace(entry.record.key, entry.record.common_name);
        replaced_.insert(entry.record.replaced_keys.begin(), entry.record.replaced_keys.end());
        for (const auto& other : entries_) {
            if (is_unlisted_predecessor(other.second.record, entry.record)) replaced_.insert(other.second.record.key);
        }
    }
    const std::string before = std::exchange(pem_, render());
    tag_ = std::to_string(std::hash<std::string>{}(pem_));
    if (pem_ != before && on_change_) on_change_();
}

std::string PeerCertificates::render() const {
    constexpr std::size_t kKeysPerNameMax = 16;
    std::vector<const CertificateRecord*> records;
    for (const auto& [certificate, entry] : entries_) {
        if (entry.trusted) records.push_back(&entry.record);
    }
    std::ranges::sort(records, std::greater{}, [](const CertificateRecord* record) {
        return std::tie(record->is_replacement, record->starts, record->pem);
    });
    std::string text;
    KeyIds written;
    std::map<std::string, std::size_t> counts;
    for (const CertificateRecord* record : records) {
        if (!written.insert(record->key).second) continue;
        if (record->is_replacement || ++counts[record->common_name] <= kKeysPerNameMax) text += record->pem;
    }
    return text;
}

std::string replaced_message(const CertificateRecord& record) {
    return "the certificate of " + record.common_name + " " + std::string{kReplacedMachine} +
           "; shut down the old machine of " + record.common_name + " and erase its disk";
}

}  // namespace holdfast::net

#include "shared/protection/admin/certificate_sync.hpp"

#include <filesystem>
#include <functional>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"
#include "shared/net/peer_certificates.hpp"

namespace holdfast::protection {

namespace {

constexpr Duration kCertificateSyncInterval = std::chrono::seconds{5};

std::string etag_of(const std::string& tag) { return '"' + tag + '"'; }

}  // namespace

CertificateSync::CertificateSync(const Executor& executor, Clock& clock, const std::optional<net::TlsFiles>& files)
    : clock_{clock} {
    if (!files) return;
    certificates_ = std::make_shared<net::PeerCertificates>(*files, [changed = changed_] { changed->raise(); });
    http_ = net::make_http_client(
        executor, clock, {.tls = *files, .response_bytes_max = kPeerCertificatesBytesMax, .peer_certificates = certificates_});
}

void CertificateSync::load(const StateDirectory& directory) {
    if (!certificates_ || directory.path.empty()) return;
    state_files_ = directory.files;
    file_ = directory.path + "/" + kPeerCertificatesFile;
    const Result<std::string> text = read_file(file_, kPeerCertificatesBytesMax);
    if (!text && text.error().code == ErrorCode::kNotFound) return;
    if (text) stored_ = text.value();
    certificates_->merge(stored_);
    if (!net::CertificateRecord::parse(stored_)) {
        log_warn("Cannot use {}: {}. Replaced machines are refused again once a protector responds", file_,
                 text ? "it contains no certificate" : text.error().message);
    }
}

void CertificateSync::start(TaskGroup& group, const Cluster& cluster, const std::string& own_member) {
    // A single machine has no peer that could be replaced.
    if (!certificates_ || cluster.members.size() == 1) return;
    group.spawn("peer certificates", record_changes());
    for (const ClusterMember& member : cluster.members) {
        if (member.name != own_member) group.spawn("certificates of " + member.name, follow(member.url));
    }
}

std::string CertificateSync::tag() const { return certificates_ ? certificates_->tag() : std::string{}; }

void CertificateSync::on_tag(const std::string& url, const std::string& tag) { tags_[url] = tag; }

net::HttpResponse CertificateSync::respond(const net::ServerRequest& request) const {
    if (request.message.method != "GET") {
        net::HttpResponse refusal = net::make_error(405, request.path + " accepts only GET");
        refusal.headers.push_back({"allow", "GET"});
        return refusal;
    }
    const std::string etag = etag_of(tag());
    if (net::find_header(request.message.headers, "if-none-match") == etag) return {304, {{"etag", etag}}, {}};
    return {200, {{"content-type", "application/x-pem-file"}, {"etag", etag}}, certificates_->pem()};
}

// Failures are not logged: other requests report an unreachable protector.
Task<void> CertificateSync::follow(std::string url) {
    net::HttpResponse latest;
    for (;;) {
        const std::optional<std::string> etag{net::find_header(latest.headers, "etag")};
        if (etag != etag_of(std::exchange(tags_[url], {}))) {
            net::HttpRequest request;
            request.url = url + kPeerCertificatesPath;
            if (etag) request.headers.push_back({"if-none-match", *etag});
            Result<net::HttpResponse> response =
                co_await http_->send(std::move(request), clock_.steady() + kCertificateSyncInterval);
            if (response && response.value().ok()) latest = std::move(response).value();
        }
        // Also if it is unchanged, because this machine may trust a new CA by now.
        certificates_->merge(latest.body);
        co_await sleep_until(clock_, next_aligned_tick(clock_.steady(), kCertificateSyncInterval));
    }
}

// Does nothing while the directory is missing: a protector creates it only together with its database.
Task<void> CertificateSync::store() {
    const std::string directory = std::filesystem::path{file_}.parent_path().string();
    auto look = [directory] {
        std::error_code error;
        return !std::filesystem::exists(directory, error) && !error;
    };
    const bool is_missing = co_await state_files_->reader().run(std::move(look));
    if (is_missing) co_return;
    stored_ = certificates_->pem();
    state_files_->store(file_,
                        [file = file_, text = stored_, directory] { return write_file(file, text, {.owner_of = directory}); });
}

Task<void> CertificateSync::record_changes() {
    net::KeyIds logged;
    for (;;) {
        certificates_->refresh();
        for (const auto& replacement : certificates_->replacements()) {
            if (logged.insert(replacement.first).second)
                log_info("{} has been replaced: the previous machine's keys are refused", replacement.second);
        }
        if (!file_.empty() && certificates_->pem() != stored_) co_await store();
        co_await changed_->wait_until(clock_, next_aligned_tick(clock_.steady(), kCertificateSyncInterval));
    }
}

}  // namespace holdfast::protection

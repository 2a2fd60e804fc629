// Keeps a program's net::PeerCertificates on disk, and adds those that the protectors know.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "shared/base/notifier.hpp"
#include "shared/base/state_files.hpp"
#include "shared/base/task_group.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/http_server.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::protection {

inline constexpr const char* kPeerCertificatesPath = "/peer-certificates.pem";
inline constexpr const char* kPeerCertificatesFile = "peer-certificates.pem";
inline constexpr std::size_t kPeerCertificatesBytesMax = 1U << 20U;

class CertificateSync {
public:
    // Without `files` (no TLS), it does nothing. `clock` must outlive it.
    CertificateSync(const Executor& executor, Clock& clock, const std::optional<net::TlsFiles>& files);

    // For the program's clients and servers within the cluster. Null without TLS.
    [[nodiscard]] const std::shared_ptr<net::PeerCertificates>& certificates() const { return certificates_; }

    // Call this before the first connection. Without it, or with an empty `directory`, nothing is stored.
    void load(const StateDirectory& directory);
    // Runs in `group` until that is cancelled. `own_member`: a protector that need not be queried.
    void start(TaskGroup& group, const Cluster& cluster, const std::string& own_member = {});

    // Identifies what respond() returns; empty without TLS. A protector adds it to its responses to heartbeats and peers.
    [[nodiscard]] std::string tag() const;
    // The protector at `url` has just sent its tag. If that is known, it need not be queried.
    void on_tag(const std::string& url, const std::string& tag);

    // A protector's response at kPeerCertificatesPath. Only with TLS.
    [[nodiscard]] net::HttpResponse respond(const net::ServerRequest& request) const;

private:
    Clock& clock_;
    std::shared_ptr<WorkSignal> changed_{std::make_shared<WorkSignal>()};
    std::shared_ptr<net::PeerCertificates> certificates_;
    std::unique_ptr<net::HttpClient> http_;  // its own, so that it never occupies a connection that a duty needs
    StateFiles* state_files_{nullptr};
    std::string file_;
    std::string stored_;
    std::map<std::string, std::string> tags_;  // by protector URL, received since its last turn

    Task<void> follow(std::string url);
    Task<void> store();
    Task<void> record_changes();
};

}  // namespace holdfast::protection

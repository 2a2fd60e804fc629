// Queries the protectors of a cluster from one of its machines, with that machine's certificate.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "cli/layout.hpp"
#include "shared/net/http.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/messages.hpp"

namespace holdfast::cli {

struct ProtectorState {
    std::string name;
    std::optional<protection::StatusAnswer> status;
    std::string problem;  // why there is no status
    // It responds as a member of another cluster: the previous or next one, during a membership change.
    bool elsewhere{false};
    bool tls_failed{false};       // the TLS handshake failed because of a certificate
    bool waits_to_rejoin{false};  // it runs, and has no database yet
    [[nodiscard]] bool available() const { return status && status->state == "voting"; }
};

class ProtectorClusterView {
public:
    // `who`: the protector, instance or operator whose certificate and key are next to the cluster file.
    static Result<ProtectorClusterView> open(const Layout& layout, const std::filesystem::path& cluster_file,
                                             const std::string& who);

    [[nodiscard]] const protection::Cluster& cluster() const { return cluster_; }
    void use_addresses_of(const protection::Cluster& cluster) { cluster_.members = cluster.members; }
    [[nodiscard]] std::vector<ProtectorState> query() const;
    // Whether any responding protector has seen an instance on duty or approved a message.
    [[nodiscard]] bool is_in_use() const;
    // "p2 at URL (syncing slashing protection), p3 at URL (no response)"
    [[nodiscard]] std::string describe_unavailable(const std::vector<ProtectorState>& members) const;
    // Waits until `needed` protectors are available, printing the missing ones. Fails with kTimeout after `limit`.
    [[nodiscard]] Result<void> wait_until_available(std::size_t needed, Duration limit,
                                                    const std::string& including = {}) const;
    // Waits until a protector other than `who` belongs to this cluster. Fails with kTimeout after `limit`.
    [[nodiscard]] Result<void> wait_for_other_protector(Duration limit) const;
    // The status of the protector named `who`.
    [[nodiscard]] Result<protection::StatusAnswer> own_status() const;

private:
    protection::Cluster cluster_;
    net::TlsFiles tls_;
    std::string who_;
};

}  // namespace holdfast::cli

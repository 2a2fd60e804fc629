// The status of each protector, as seen from the operator's machine.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/ask.hpp"
#include "cli/connection.hpp"
#include "shared/protection/reports/member_status.hpp"

namespace holdfast::cli {

struct ProtectorProbe {
    std::string member;
    std::optional<protection::StatusAnswer> answer;
    std::string problem;     // why there is no response
    std::string reason{};    // the same without the request's method and URL
    bool tls_failed{false};  // it runs, but the TLS handshake failed, so its state is unknown
    // It responds as a member of another cluster: the previous or next one, during a membership change.
    bool elsewhere{false};
    bool waits_to_rejoin{false};  // it runs, and has no database yet
    double latency_ms{0};
    protection::MemberStatus status;  // as an instance would see it

    [[nodiscard]] bool responds() const { return answer || elsewhere || waits_to_rejoin; }
    [[nodiscard]] bool available() const { return answer && answer->state == "voting"; }
};

// Whether the request failed because of a certificate on either side. If so, the protector runs, but its state is unknown.
[[nodiscard]] bool is_about_certificates(const protection::MemberResult& result);

// For StatusAnswer::certificate_problem.
inline constexpr const char* kCertificateAdvice =
    "its certificate and key must match, and be readable: chown holdfast-protector: FILE";

// In the order of the cluster file.
[[nodiscard]] std::vector<ProtectorProbe> probe_protectors(const protection::Cluster& cluster, const net::TlsFiles& tls,
                                                           Duration timeout = std::chrono::seconds{2}, Duration retry_for = {});
// Retries unreachable protectors for `connection.wait`.
[[nodiscard]] std::vector<ProtectorProbe> probe_protectors(const Connection& connection);

[[nodiscard]] std::vector<protection::MemberStatus> statuses_of(const std::vector<ProtectorProbe>& members);

}  // namespace holdfast::cli

#include "cli/protector_probe.hpp"

#include <utility>

namespace holdfast::cli {

// Matches the text of libcurl and OpenSSL only: the other side's alert, or the local verification of its certificate.
bool is_about_certificates(const protection::MemberResult& result) {
    if (result.ok || result.status != 0) return false;
    const std::string& reason = result.connection_problem;
    return reason.contains("alert") || reason.contains("certificate");
}

std::vector<ProtectorProbe> probe_protectors(const Connection& connection) {
    return probe_protectors(connection.cluster, connection.tls, std::chrono::seconds{3}, connection.wait);
}

std::vector<ProtectorProbe> probe_protectors(const protection::Cluster& cluster, const net::TlsFiles& tls, Duration timeout,
                                             Duration retry_for) {
    constexpr int kUnavailableStatus = 503;
    auto replies = ask_all(cluster, tls, protection::status_call(cluster), {.timeout = timeout, .retry_for = retry_for});
    const WallTime now = wall_now();
    std::vector<ProtectorProbe> all;
    for (auto& reply : replies) {
        ProtectorProbe& seen = all.emplace_back();
        seen.member = seen.status.name = reply.member;
        seen.latency_ms = to_ms(reply.latency);
        if (!reply.ok) {
            seen.problem = reply.problem;
            seen.reason = reply.connection_problem.empty() ? reply.problem : reply.connection_problem;
            seen.tls_failed = is_about_certificates(reply);
            seen.elsewhere = reply.invalid();
            seen.waits_to_rejoin = reply.status == kUnavailableStatus;
            continue;
        }
        seen.answer = std::move(reply.value);
        seen.status.reachable = true;
        seen.status.state = seen.answer->state;
        seen.status.slot = seen.answer->slot;
        seen.status.locked_out = seen.answer->locked_out;
        apply_floor(seen.status, seen.answer->floor, cluster.chain, now);
    }
    return all;
}

std::vector<protection::MemberStatus> statuses_of(const std::vector<ProtectorProbe>& members) {
    std::vector<protection::MemberStatus> result;
    result.reserve(members.size());
    for (const ProtectorProbe& seen : members) result.push_back(seen.status);
    return result;
}

}  // namespace holdfast::cli

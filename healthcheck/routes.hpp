// Every route of an instance's HTTP API (docs/reference/http-api.md). Router enforces each column.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace holdfast::healthcheck {

// With TLS, the control listener admits only the certificates of operators and instances, even to kPublic routes.
enum class Access : std::uint8_t {
    kPublic,   // every listener
    kControl,  // the control listener and the control socket; never for a web page
    kPeer,     // the control listener; with TLS, only for an instance's certificate
    kSocket,   // the control socket
};

// A kWaiting request keeps its connection busy, so each listener limits their number.
enum class Pace : std::uint8_t { kImmediate, kWaiting };

struct Route {
    // Not an aggregate, so that a route without its access or limit does not compile.
    constexpr Route(std::string_view its_methods, std::string_view its_path, Access its_access, std::size_t its_limit,
                    Pace its_pace = Pace::kImmediate) noexcept
        : methods{its_methods}, path{its_path}, access{its_access}, body_bytes_max{its_limit}, pace{its_pace} {}

    std::string_view methods;  // as in an Allow header
    std::string_view path;     // a final * matches any text
    Access access;
    std::size_t body_bytes_max;
    Pace pace;
};

namespace route {

inline constexpr std::size_t kSmall = 4096;
inline constexpr std::size_t kMiB = 1U << 20U;

inline constexpr Route kLivez{"GET, HEAD, OPTIONS", "/livez", Access::kPublic, kSmall};
inline constexpr Route kReadyz{"GET, HEAD, OPTIONS", "/readyz", Access::kPublic, kSmall};
inline constexpr Route kHealthz{"GET, HEAD, OPTIONS", "/healthz", Access::kPublic, kSmall};
inline constexpr Route kActivez{"GET, HEAD, OPTIONS", "/activez", Access::kPublic, kSmall};
inline constexpr Route kStatus{"GET, HEAD, OPTIONS", "/status", Access::kPublic, kSmall};
inline constexpr Route kMetrics{"GET, HEAD, OPTIONS", "/metrics", Access::kPublic, kSmall};
inline constexpr Route kStatusPage{"GET, HEAD, OPTIONS", "/", Access::kPublic, kSmall};
inline constexpr Route kValidatorList{"GET, HEAD", "/validators", Access::kPublic, kSmall, Pace::kWaiting};
inline constexpr Route kValidatorPage{"GET, HEAD", "/validators/*", Access::kPublic, kSmall, Pace::kWaiting};
inline constexpr Route kEarnings{"GET", "/earnings", Access::kPublic, kSmall, Pace::kWaiting};
inline constexpr Route kReport{"GET", "/v1/report", Access::kPublic, kSmall, Pace::kWaiting};
inline constexpr Route kReportOfMany{"POST", "/v1/report", Access::kControl, 16 * kMiB, Pace::kWaiting};
inline constexpr Route kPresence{"GET", "/v1/presence", Access::kPublic, kSmall};
inline constexpr Route kAggregators{"GET", "/v1/aggregators", Access::kPublic, kSmall};
inline constexpr Route kRegistry{"GET", "/v1/validators", Access::kPublic, kSmall};
inline constexpr Route kExcludedKeys{"GET", "/v1/excluded-keys", Access::kPublic, kSmall};
inline constexpr Route kPeerExcludedKeys{"POST", "/v1/excluded-keys", Access::kControl, 16 * kMiB};
inline constexpr Route kEvidence{"POST", "/v1/evidence", Access::kControl, 16 * kMiB};
inline constexpr Route kCommands{"POST", "/v1/commands", Access::kControl, kSmall};
inline constexpr Route kAcceptBranch{"GET, POST", "/v1/accept-branch", Access::kControl, kSmall};
inline constexpr Route kBeaconNodes{"POST", "/v1/beacon-nodes", Access::kControl, kSmall};
inline constexpr Route kDrill{"GET", "/v1/drill", Access::kControl, kSmall};
inline constexpr Route kKeySync{"POST", "/v1/keymanager/letters", Access::kPeer, 8 * kMiB};
inline constexpr Route kPairing{"GET", "/v1/keymanager/pairing", Access::kControl, kSmall};
inline constexpr Route kKeys{"POST, DELETE", "/v1/keys", Access::kSocket, 64 * kMiB};
inline constexpr Route kSettings{"GET, POST", "/v1/settings", Access::kSocket, 64 * kMiB};
inline constexpr Route kExits{"POST", "/v1/exits", Access::kSocket, kSmall};
inline constexpr Route kOptions{"GET", "/v1/options", Access::kSocket, kSmall};

// The headers of a request for kHealthz can carry the secondary's report, which can move duty. Other callers' are ignored.
inline constexpr Access kPollReportAccess = Access::kPeer;

}  // namespace route
}  // namespace holdfast::healthcheck

// What both instances serve.
//   GET /         a page for people (page/), where `page` is set
//   GET /livez    200: the process turns
//   GET /readyz   200: on duty, or could be this second
//   GET /healthz  200 when healthy, 503 when not; HealthDocument
//   GET /activez  200 on the instance that is on duty, 503 on the other: for a load balancer
//   GET /status   StatusDocument
//   GET /metrics  Prometheus
//   GET /v1/presence  a response without end: its connection closes when the process ends; only where `presence` is set
//   GET /v1/aggregators?epoch=N  who of ours aggregates, for the other instance; only where `aggregators` is set
//   GET /v1/validators?after=KEY  a page of the validator registry; only where `validators` is set
//   GET /validators, /validators/ID  the validators with balances and duties (docs/reference/validators.md); only where `stake`
//   is set
//   GET /earnings  what the validators earned (docs/reference/earnings.md): only where `earnings` is set
//   POST /v1/commands  {"command": "failover"}: only where `command` is set; 200 with a sentence, 409 if it is refused, 503 if
//                      whom it needs could not be reached
//   GET /v1/drill?slots=N  streams one line of JSON for each slot: only where `drill` is set
// HEAD where there is GET, but for the two that stream. Commands and drills are never taken from a web page
// (docs/reference/http-api.md).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "healthcheck/document.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::healthcheck {

// Who asks, by its certificate; on the local socket and on plain loopback everybody is an operator.
struct CommandRequest {
    Command command{};
    std::string by;  // "operator/anna", "instance/secondary", "the local socket"
    std::optional<Duration> limit{};
    std::optional<PauseVersion> version{};
};

struct EndpointSources {
    std::function<HealthDocument()> health;
    std::function<StatusDocument()> status;
    std::function<std::string()> metrics;
    // Answers "/". May be empty.
    std::function<net::HttpResponse(const net::ServerRequest&)> page;
    // May be empty.
    std::function<Task<net::HttpResponse>(net::ServerRequest)> earnings;
    // Holds a connection as long as this process lives. May be empty.
    std::function<Task<void>(net::StreamWriter& write)> presence;
    // What GET /v1/aggregators says of an epoch; nothing while it is not known yet. May be empty.
    std::function<std::optional<std::string>(Epoch)> aggregators;
    // May be empty: then commands are not found there. The result is a sentence for the operator.
    std::function<Task<Result<std::string>>(CommandRequest)> command;
    // One line for each slot (1 to kDrillSlotsMax) until `slots` are over, or `write` says false. May be empty.
    std::function<Task<void>(std::uint64_t slots, net::StreamWriter& write)> drill;
    // Whether callers must show a certificate of an operator or an instance, whatever they ask for; not on the local socket.
    bool mutual_tls{false};
    // The page of GET /v1/validators that follows a key; nothing while the keys are not loaded. May be empty.
    std::function<std::optional<std::string>(const std::optional<PublicKey>&)> validators{};
    // Handles /validators and /validators/ID. May be empty.
    std::function<Task<net::HttpResponse>(net::ServerRequest)> stake{};
    // True while the instance has no keys and waits for an import: /readyz is then 200. May be empty.
    std::function<bool()> awaits_keys{};
    // The body of GET /v1/excluded-keys; an empty string while the keys are not loaded. May be empty.
    std::function<std::string()> excluded_keys{};
    // Takes the body of POST /v1/excluded-keys. Empty where commands are not accepted.
    std::function<Task<Result<void>>(std::string)> take_excluded_keys{};
    // Takes the caller of POST /v1/accept-branch, and returns a message. Empty where commands are not accepted.
    std::function<Task<Result<std::string>>(std::string)> accept_branch{};
    // Takes the body of POST /v1/beacon-nodes, and returns that of the response. Empty where commands are not accepted.
    std::function<Task<Result<std::string>>(std::string)> change_nodes{};
    // The same for POST /v1/evidence.
    std::function<Result<std::string>(std::string_view)> exchange_evidence{};
    // Takes the report in a secondary's poll. Empty where commands are not accepted.
    std::function<void(Redundancy)> on_peer_redundancy{};
    std::function<void(const PairReport&)> on_peer_report{};
    // The report for the response to a poll. Empty at an instance that is not polled.
    std::function<PairReport()> own_report{};
};

inline constexpr std::string_view kExcludedKeysPath = "/v1/excluded-keys";
inline constexpr std::size_t kExcludedKeysBytesMax = 16U << 20U;
inline constexpr std::string_view kAcceptBranchPath = "/v1/accept-branch";
inline constexpr std::string_view kEvidencePath = "/v1/evidence";
inline constexpr std::size_t kEvidenceBytesMax = 16U << 20U;

inline constexpr std::uint64_t kDrillSlotsMax = 1'000;

[[nodiscard]] net::HttpHandler make_handler(EndpointSources sources);

// {"command": "failover"} or {"command": "pause", "seconds": 7200}, and nothing else in it. kMalformed with a sentence, which
// lists the commands where one is unknown.
[[nodiscard]] Result<CommandText> parse_command(std::string_view json);
[[nodiscard]] std::string render_command(const CommandText& text);

}  // namespace holdfast::healthcheck

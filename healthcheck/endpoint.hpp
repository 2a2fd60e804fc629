// The request and response formats of the routes in routes.hpp. Each serve function adds its routes to a router.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "healthcheck/document.hpp"
#include "healthcheck/router.hpp"

namespace holdfast::healthcheck {

// Who asks, by its certificate; on the local socket and on plain loopback everybody is an operator.
struct CommandRequest {
    Command command{};
    std::string by;  // "operator/anna", "instance/secondary", "the local socket"
    std::optional<Duration> limit{};
    std::optional<PauseVersion> version{};
};

struct DocumentSources {
    std::function<HealthDocument()> health;
    std::function<StatusDocument()> status;
    std::function<std::string()> metrics;
    // True while the instance has no keys and waits for an import: /readyz is then 200. May be empty.
    std::function<bool()> awaits_keys{};
    // The exchange in the secondary's polls. All are empty at an instance that is not polled.
    std::function<void(Redundancy)> on_peer_redundancy{};
    std::function<void(const PairReport&)> on_peer_report{};  // it has no `poller` while the secondary is starting
    std::function<PairReport()> own_report{};
};
// The probes, /status and /metrics.
void serve_documents(Router& router, const DocumentSources& sources);

// `hold` keeps the connection open until the process ends.
void serve_presence(Router& router, std::function<Task<void>(net::StreamWriter&)> hold);
// `list` returns nullopt while the duties are unknown.
void serve_aggregators(Router& router, std::function<std::optional<std::string>(Epoch)> list);
// `page_after` returns nullopt while the keys are not loaded.
void serve_registry(Router& router, std::function<std::optional<std::string>(const std::optional<PublicKey>&)> page_after);
// `own` returns an empty string while the keys are not loaded. `take` gets the other instance's lists.
void serve_excluded_keys(Router& router, std::function<std::string()> own, std::function<Task<Result<void>>(std::string)> take);
// `exchange` maps the request's body to the response's.
void serve_evidence(Router& router, std::function<Result<std::string>(std::string_view)> exchange);
// `run` returns a message for the operator.
void serve_commands(Router& router, std::function<Task<Result<std::string>>(CommandRequest)> run);
struct BranchOffer {
    std::string message;
    std::string head;
};
struct BranchCommands {
    std::function<Result<BranchOffer>()> offer;
    // `head` is that of an offer, or empty.
    std::function<Task<Result<std::string>>(std::string caller, std::string head)> accept;
};
void serve_accept_branch(Router& router, BranchCommands commands);
// `change` returns the response's body.
void serve_beacon_nodes(Router& router, std::function<Task<Result<std::string>>(std::string body, std::string caller)> change);

inline constexpr std::uint64_t kDrillSlotsMax = 1'000;
// `why_not` returns an empty string if a drill is possible. `run` writes a line for each slot, until a write fails.
void serve_drill(Router& router, std::function<std::string()> why_not,
                 std::function<Task<void>(std::uint64_t slots, net::StreamWriter&)> run);

// {"command": "failover"} or {"command": "pause", "seconds": 7200}, and nothing else in it. kMalformed with a sentence, which
// lists the commands where one is unknown.
[[nodiscard]] Result<CommandText> parse_command(std::string_view json);
[[nodiscard]] std::string render_command(const CommandText& text);

}  // namespace holdfast::healthcheck

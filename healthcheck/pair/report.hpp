// What the instances tell each other with each poll, beyond the primary's /healthz.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "healthcheck/check.hpp"
#include "healthcheck/pair/comparison.hpp"
#include "healthcheck/pair/reason.hpp"
#include "healthcheck/problems/problem.hpp"
#include "healthcheck/signing_state.hpp"
#include "shared/base/result.hpp"

namespace holdfast::healthcheck {

// The part of an instance's /healthz that the other one shows to the operator. It affects no decision.
struct HealthSummary {
    bool on_duty{false};
    bool signing{false};
    std::string signing_text{};
    std::string duties_text{};
    std::vector<CheckState> checks{};  // only failures and planned waits
    SigningState signing_state{};
    friend bool operator==(const HealthSummary&, const HealthSummary&) = default;
};

// The state of the instance that polls.
struct PollerState {
    bool on_duty{false};
    bool ready{false};
    bool draining{false};
    std::string summary;
    std::uint64_t valid_ms{0};  // without another poll
    Performance performance;
    // Only this instance has both configurations. It passes on what follows from them, so that both compare the same figures.
    std::uint64_t peer_signable_keys{0};
    bool peer_outdated{false};
    std::string last_fork{};  // as in Configuration
    friend bool operator==(const PollerState&, const PollerState&) = default;
};

struct PairReport {
    Reason reason{Reason::kNone};  // of the last move of duty that the sender began
    bool branch_chosen{false};     // the operator forced duty to the sender during the current split
    std::optional<validator::KeyCounts> duty_keys{};
    std::optional<PollerState> poller{};
    bool backs_off{false};                  // by the sender's history, which outlasts a restart of the receiver, no try is due
    std::optional<HealthSummary> health{};  // of the instance that polls
    std::string notifications{};            // an instance::NotificationRecord as JSON; empty if the sender has no receivers
    std::vector<std::string> needed_hosts{};         // see DutyView
    std::optional<std::vector<Problem>> problems{};  // from find_own_problems()
    std::string key_sync{};                          // of the primary: keymanager::Manager::sync_tag()
    friend bool operator==(const PairReport&, const PairReport&) = default;
};

// JSON that fits into an HTTP header: texts are shortened, and limited to printable ASCII.
[[nodiscard]] std::string render(PairReport report);
// Ignores unknown fields. kMalformed otherwise.
[[nodiscard]] Result<PairReport> parse_pair_report(std::string_view json);

}  // namespace holdfast::healthcheck

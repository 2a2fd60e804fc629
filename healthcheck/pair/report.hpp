// What the instances tell each other with each poll, beyond the primary's /healthz.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "healthcheck/pair/comparison.hpp"
#include "healthcheck/pair/reason.hpp"
#include "shared/base/result.hpp"

namespace holdfast::healthcheck {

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
    friend bool operator==(const PollerState&, const PollerState&) = default;
};

struct PairReport {
    Reason reason{Reason::kNone};  // of the last move of duty that the sender began
    bool branch_chosen{false};     // the operator forced duty to the sender during the current split
    std::optional<validator::KeyCounts> duty_keys{};
    std::optional<PollerState> poller{};
    bool backs_off{false};  // by the sender's history, which outlasts a restart of the receiver, no try is due
    friend bool operator==(const PairReport&, const PairReport&) = default;
};

// JSON that fits into an HTTP header: texts are shortened, and limited to printable ASCII.
[[nodiscard]] std::string render(PairReport report);
// Ignores unknown fields. kMalformed otherwise.
[[nodiscard]] Result<PairReport> parse_pair_report(std::string_view json);

}  // namespace holdfast::healthcheck

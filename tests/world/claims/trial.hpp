// A trial of claims as plain data: a scenario, and the instant after which the operator reads the reports and acts on one.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "tests/world/scenario.hpp"

namespace holdfast::world {

// tests/world/README.md describes each.
enum class Claim : std::uint8_t {
    kNoAction,
    kAdvice,
    kFailover,
    kRestart,
    kProtectionWait,
    kSingleFailure,
    kDrill,
    kPeersCanSign,
    kClusterTest,
    // These need no action. They are judged in every trial, and never drawn.
    kPing,
    kPingsResume,
    kAllClear,
};
inline constexpr std::array<std::string_view, 12> kClaimNames{
    "no-action", "advice",         "failover",         "restart", "protection-wait", "single-failure",
    "drill",     "peers-can-sign", "distributed-test", "ping",    "pings-resume",    "all-clear"};
[[nodiscard]] inline std::string name_of(Claim claim) { return std::string{kClaimNames.at(static_cast<std::size_t>(claim))}; }

struct ClaimTrial {
    Scenario scenario;
    Time instant{};                       // no fault or action begins later
    std::optional<Claim> claim{};         // default: drawn among those that are made
    std::optional<std::size_t> target{};  // the instance that makes it, or the protector that is stopped; default: drawn
};

// A scenario's text, and the optional words instant=SLOT, claim=NAME and target=NUMBER.
[[nodiscard]] std::string to_text(const ClaimTrial& trial);
[[nodiscard]] std::optional<ClaimTrial> parse_claim_trial(const std::string& text);

// The scenario's seed draws the instant.
[[nodiscard]] ClaimTrial claim_trial_of(Scenario scenario);

// The conditions of a trial's instant, made to last.
struct LastingConditions {
    Scenario scenario;  // longer than any trial; most faults last until World::end_lasting_faults()
    Time noticed{};     // the reports must be true from this time on
};
[[nodiscard]] LastingConditions lasting_conditions(const ClaimTrial& trial);

}  // namespace holdfast::world

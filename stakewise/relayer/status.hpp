// The relayer's health and status. Pure.
#pragma once

#include <json/value.h>

#include <string>
#include <vector>

#include "stakewise/relayer/registry.hpp"
#include "stakewise/relayer/reports.hpp"

namespace holdfast::relayer {

struct StatusSnapshot {
    std::string network;
    Address manager;
    bool stopping{false};
    std::string chain_problem;    // why the last update failed
    std::string oracles_problem;  // why the newest configuration is not in use
    std::uint64_t block{0};       // of the last successful update; 0: none yet
    const Oracles* oracles{nullptr};
    std::string beacon_problem{};               // why keys cannot be checked for deposits
    std::vector<std::string> vault_problems{};  // a wrong or unverified validators manager or fee recipient
    std::vector<std::string> overdue_registrations{};
};

// The reasons why the relayer is not ready; empty if it is ready.
[[nodiscard]] std::vector<std::string> problems_of(const StatusSnapshot& snapshot);

// "free", "collecting", "ready", "deposited"
[[nodiscard]] const char* state_of(const Validator& validator, const Registry& registry, const Oracles* oracles);

// GET /healthz: {"status": "ready" or "not ready", "problems": [..]}
[[nodiscard]] Json::Value health_value(const StatusSnapshot& snapshot);
// GET /status: the health, plus vaults, nodes, and the requested validators with what they are waiting for.
[[nodiscard]] Json::Value status_value(const StatusSnapshot& snapshot, const Registry& registry, const Reports& reports,
                                       WallTime now);

}  // namespace holdfast::relayer

// The sidecar's health, status and status page. Pure.
#pragma once

#include <json/value.h>

#include <string>
#include <vector>

#include "shared/page/page.hpp"
#include "stakewise/common/relayer_task.hpp"

namespace holdfast::sidecar {

using stakewise::RelayerReport;

struct StatusSnapshot {
    std::string network;
    std::string node;  // "node 3 of home"
    bool stopping{false};
    std::size_t shares{0};
    std::size_t validators{0};  // in all configured clusters
    std::vector<RelayerReport> relayers;
    WallTime now;
    std::string beacon_problem{};  // why keys cannot be checked for deposits now
};

// The reasons why the sidecar is not ready; empty if it is ready.
[[nodiscard]] std::vector<std::string> problems_of(const StatusSnapshot& snapshot);
// GET /status
[[nodiscard]] Json::Value status_value(const StatusSnapshot& snapshot);
// GET /
[[nodiscard]] page::Content status_page(const StatusSnapshot& snapshot);

}  // namespace holdfast::sidecar

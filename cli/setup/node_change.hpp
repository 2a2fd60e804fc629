// Changes the beacon nodes of this machine's instance. That needs a restart, for which duty moves to the other instance and
// back.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/layout.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/setup/services.hpp"

namespace holdfast::cli {

struct NodeChange {
    std::vector<std::string> nodes;
    std::uint64_t threshold{0};  // 0: the default
    Duration wait{};             // for a moment at which the restart costs no duty
    bool force{false};           // accept nodes that do not respond, and restart at once
};

// Returns whether anything has changed. After a failure, the previous configuration is in place again.
[[nodiscard]] Result<bool> change_beacon_nodes(const Layout& layout, Services& services, const LocalInstance& instance,
                                               const NodeChange& change);

}  // namespace holdfast::cli

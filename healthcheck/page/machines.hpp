// Names machines as the operator knows them from `holdfast setup`. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "shared/protection/cluster.hpp"

namespace holdfast::healthcheck {

// "the primary's machine" for the role "primary".
[[nodiscard]] std::string machine_of_role(std::string_view role);

class MachineNames {
public:
    MachineNames() = default;
    // Every release of `holdfast setup` puts p1 beside the primary and p2 beside the secondary. In other layouts, machines are
    // named by their hosts. `primary_host`, unless it is empty or a wildcard, must be that of p1 in the layout of setup.
    explicit MachineNames(const protection::Cluster& cluster, std::string_view primary_host = {});

    // "the primary's machine", "the secondary's machine", "the witness" or a host. Empty if it is unknown or local.
    [[nodiscard]] std::string machine_of(const std::string& protector) const;
    // "p3 on the witness"
    [[nodiscard]] std::string label(const std::string& protector) const;

private:
    std::map<std::string, std::string> machines_;
};

}  // namespace holdfast::healthcheck

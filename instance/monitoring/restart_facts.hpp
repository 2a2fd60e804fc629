// Collects the input of the restart advice from the parts of an instance.
#pragma once

#include <string>
#include <vector>

#include "instance/monitoring/documents.hpp"

namespace holdfast::instance {

// The hosts without any one of which this instance would lack its beacon nodes, remote signers or quorum.
[[nodiscard]] std::vector<std::string> find_needed_hosts(const Parts& parts);

[[nodiscard]] healthcheck::RestartFacts make_restart_facts(const Parts& parts, const healthcheck::StatusDocument& status);

}  // namespace holdfast::instance

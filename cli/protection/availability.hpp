// What the protectors report of themselves and of the instances, for `protection wait` and the status of a witness. Each
// describe_*() function returns an empty string if nothing is wrong.
#pragma once

#include <string>
#include <vector>

#include "cli/protector_probe.hpp"

namespace holdfast::cli {

using HeardInstances = protection::Replies<std::vector<protection::Heard>>;

// Blocks.
[[nodiscard]] HeardInstances fetch_heard_instances(const Connection& connection);
[[nodiscard]] bool is_running(const protection::Heard& heard);

// Which of `names`, or else of all protectors, are unavailable: "p3 is not available before 20:01:31".
[[nodiscard]] std::string describe_missing(const std::vector<ProtectorProbe>& members, const Words& names);
// A protector that this machine reaches is still no spare for an instance that is cut off from it.
[[nodiscard]] std::string describe_unreached(const protection::Cluster& cluster, const std::vector<ProtectorProbe>& members,
                                             const HeardInstances& replies);
// Whether the primary or secondary is on duty without its standby.
[[nodiscard]] std::string describe_absent_standby(const Connection& connection, const HeardInstances& replies);

}  // namespace holdfast::cli

// Which instances of an installation can still sign, according to its protectors. Every command that hands out keys or history,
// or that finds this machine's instance stopped, reports this.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/connection.hpp"
#include "cli/protection/availability.hpp"
#include "shared/base/json_writer.hpp"

namespace holdfast::cli {

// The keys in question; nothing stands for all keys of the installation.
using KeySelection = std::optional<std::vector<PublicKey>>;

struct SigningInstances {
    std::string on_duty{};            // empty if none is known to be
    std::set<std::string> standby{};  // running, and not on duty
    // Configured here or heard earlier, but not now. Such an instance may still have the keys, and may start at any time.
    std::set<std::string> silent{};
    std::string unknown{};  // why an instance could be signing unseen; empty if none can
    bool halted{false};     // no quorum would approve any of the keys, so the other fields do not matter
    bool of_all_keys{true};
};

// Blocks for three seconds if a protector does not respond, and retries none.
[[nodiscard]] SigningInstances find_signing_instances(const Connection& connection, const KeySelection& keys = {});
// For the installation that owns this cluster file, with a certificate that is next to it.
[[nodiscard]] SigningInstances find_signing_instances(const std::string& cluster_file, const std::string& operator_name = {});
// Empty if no protector hears one.
[[nodiscard]] std::string instance_on_duty(const HeardInstances& heard);

// One sentence per line. Unless the keys are halted, the last says how to stop them.
[[nodiscard]] std::string describe(const SigningInstances& instances);
// Prints describe() as a warning, unless the keys are halted.
void warn_unless_halted(const SigningInstances& instances);
// The field "signing".
void write_signing(JsonWriter& json, const SigningInstances& instances);

}  // namespace holdfast::cli

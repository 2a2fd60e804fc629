// Where the programs of a scenario run and keep their files.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "tests/world/world.hpp"

namespace holdfast::world {

inline constexpr std::uint16_t kListenPort = 7770;  // of an instance, in plain HTTP
inline constexpr std::uint16_t kControlPort = 7772;
inline constexpr std::uint16_t kKeymanagerPort = 7500;
inline constexpr std::uint16_t kProtectorPort = 7701;         // with TLS if the scenario has it
inline constexpr std::uint16_t kProtectorMetricsPort = 7702;  // /livez, /readyz and /healthz in plain HTTP
inline constexpr std::uint16_t kSignerPort = 9000;
inline constexpr std::uint16_t kNotificationPort = 8080;  // on the operator's machine
inline constexpr std::uint16_t kSettingsPort = 8081;      // likewise

// Adds the machine if it does not exist yet.
[[nodiscard]] inline Machine& machine_named(const World& world, const std::string& name) {
    for (Machine& machine : world.system.machines()) {
        if (machine.name == name) return machine;
    }
    return world.system.add_machine(name);
}

// `protector` counts through all protectors of the scenario, including those that the operator adds.
[[nodiscard]] inline Machine& protector_machine(const World& world, std::size_t protector) {
    return machine_named(world, "p" + std::to_string(protector + 1));
}
// The host in its URL, if the scenario has TLS.
[[nodiscard]] inline std::string protector_host(const World& world, std::size_t protector) {
    if (world.scenario.host_names == 0) return protector_machine(world, protector).name;
    return protector < world.scenario.instances() ? instance_name(protector) : "machine" + std::to_string(protector + 1);
}
[[nodiscard]] inline Machine& signer_machine(const World& world, std::size_t instance) {
    return machine_named(world, "signer" + std::to_string(instance + 1));
}
// The operator runs `holdfast cluster` and `holdfast protection` here.
[[nodiscard]] inline Machine& operator_machine(const World& world) { return machine_named(world, "operator"); }

[[nodiscard]] inline std::string instance_url(const World& world, std::size_t instance) {
    return url_of(world.instance_machine(instance), kListenPort);
}
[[nodiscard]] inline std::string signer_url(const World& world, std::size_t instance) {
    return url_of(signer_machine(world, instance), kSignerPort);
}
// The instances post their notifications here, as JSON.
[[nodiscard]] inline std::string notification_url(const World& world) {
    return url_of(operator_machine(world), kNotificationPort) + "/notifications";
}

// Each machine has `etc` for its configuration and `data` for its program's data directory.
[[nodiscard]] inline std::filesystem::path directory_of(const World& world, const Machine& machine) {
    return world.directory / machine.name;
}

}  // namespace holdfast::world

// The files and command lines of an installation's programs.
#pragma once

#include "tests/world/installation/installation.hpp"

namespace holdfast::world {

[[nodiscard]] std::string protector_url(const Installation& installation, std::size_t protector);
// The options of `holdfast cluster create` for the scenario's chain.
[[nodiscard]] std::string chain_options(const World& world);
// Copies the files that `holdfast cluster` has issued for `name` to the machine.
void copy_cluster_files(const Installation& installation, const std::string& name, const Machine& machine);

[[nodiscard]] Arguments protector_command(const World& world, const Machine& machine, const std::string& name);
// Writes the configuration file of `instance` on `machine`, which is its own or a clone, and returns the command that uses it.
[[nodiscard]] Arguments instance_command(const Installation& installation, std::size_t instance, const Machine& machine,
                                         const std::vector<std::size_t>& nodes);

void write_keystores(const World& world, const KeySet& keys, const std::filesystem::path& folder);
// The file with the per-key settings, in the scenario's FeeSource.
[[nodiscard]] std::filesystem::path settings_file(const Installation& installation, std::size_t instance);
// Writes the plan's settings for every instance whose file is not damaged now.
void write_settings(const Installation& installation);
// Serves them for FeeSource::kUrl.
void add_settings_server(Installation& installation);

}  // namespace holdfast::world

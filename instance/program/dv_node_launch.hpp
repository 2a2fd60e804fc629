// Replaces the process of holdfast-primary or holdfast-secondary with holdfast-dv-node, which is installed beside them. The
// process keeps its id, arguments and environment, so service managers and scripts see no difference.
#pragma once

#include <string>
#include <vector>

#include "instance/config/settings.hpp"

namespace holdfast::instance {

// Whether --config names a file that cannot be read a second time.
[[nodiscard]] bool has_config_pipe(const Settings& settings);

// `arguments`: without the program's name. `given`: the parsed values that a configuration file may have.
// Returns as Environment::exec().
[[nodiscard]] Result<int> become_dv_node(const Settings& settings, std::vector<std::string> arguments,
                                         const OptionValues& given);

}  // namespace holdfast::instance

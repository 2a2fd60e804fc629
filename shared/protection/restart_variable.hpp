// How `--start background` tells a protector that no service manager will restart it.
#pragma once

namespace holdfast::protection {

// Its value is the configuration file with which the protector restarts itself.
inline constexpr const char* kRestartConfigVariable = "HOLDFAST_RESTART_CONFIG";

}  // namespace holdfast::protection

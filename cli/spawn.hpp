// Starts other programs. A name without a slash is looked up in PATH.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "shared/base/result.hpp"

namespace holdfast::cli {

using Argv = std::vector<std::string>;

// A null-terminated array for exec, valid as long as `strings`.
[[nodiscard]] std::vector<char*> c_strings(std::vector<std::string>& strings);

struct SpawnOptions {
    int output{-1};           // receives standard output and error, and the input is empty; -1: all three are inherited
    bool own_session{false};  // it gets no signal from this terminal or process group, and does not inherit an ignored SIGHUP
};
[[nodiscard]] Result<pid_t> spawn_program(Argv argv, SpawnOptions options = {});

}  // namespace holdfast::cli

// Runs work in a forked process, so that a crash or a hang is a result and no state passes from one scenario to the next.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace holdfast::world {

// What `work` returned, or "crash: ..." if its process ended in another way. The limit ends a scenario in which a
// program spins without virtual time passing.
[[nodiscard]] std::string in_child_process(const std::function<std::string()>& work, std::uint64_t cpu_seconds = 60);

}  // namespace holdfast::world

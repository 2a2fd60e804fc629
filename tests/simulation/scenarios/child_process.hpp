// Runs work in a forked process, so that a crash or a hang is a result and no state passes from one scenario to the next.
#pragma once

#include <functional>
#include <string>

namespace holdfast::scenarios {

// What `work` returned, or "crash: ..." if its process ended in another way.
[[nodiscard]] std::string in_child_process(const std::function<std::string()>& work);

}  // namespace holdfast::scenarios

// How an instance tells its operator that it was fenced. The protectors' logs have the generation and its time.
#pragma once

#include <string>

#include "shared/protection/generation.hpp"

namespace holdfast::protection {

[[nodiscard]] inline std::string describe_replacement(const Tenure& tenure) {
    return "replaced by " + (tenure.holder.empty() ? "no instance" : tenure.holder);
}

}  // namespace holdfast::protection

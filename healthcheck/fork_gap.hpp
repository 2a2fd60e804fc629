// Compares the fork schedules of the two instances' beacon nodes. Pure.
#pragma once

#include <optional>
#include <string>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

// A fork that only one instance's beacon nodes know. The instances part there, and one of them may then hold.
struct ForkGap {
    std::string machine;  // of the nodes that lack it; empty if both know it, but schedule it differently
    std::string name;     // such as "gloas"
    WallTime begins;
    bool has_begun{false};
    std::string detail;  // the last fork of each side
};

// Nothing if the schedules end alike, or one of them is not known.
[[nodiscard]] std::optional<ForkGap> find_fork_gap(const StatusDocument& status);

}  // namespace holdfast::healthcheck

#include "simulator/quirks.hpp"

namespace holdfast::sim {

Quirks::Quirks(const Build& build) : build_{build} {
    for (const QuirkRule& line : quirk_table()) {
        if (line.client == build.client && line.since <= build.release)
            values_[static_cast<std::size_t>(line.quirk)] = line.value;
    }
}

}  // namespace holdfast::sim

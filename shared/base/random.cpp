#include "shared/base/random.hpp"

#include "shared/base/assert.hpp"
#include "shared/base/environment.hpp"

namespace holdfast {

std::uint64_t Random::below(std::uint64_t bound) {
    HOLDFAST_ASSERT(bound > 0);
    // Values above the last full multiple of `bound` are thrown away, so that none is likelier than another.
    const std::uint64_t limit = ~std::uint64_t{0} - ~std::uint64_t{0} % bound;
    std::uint64_t value = next();
    while (value >= limit) value = next();
    return value % bound;
}

std::uint64_t SystemRandom::next() { return current_environment().random(); }

}  // namespace holdfast

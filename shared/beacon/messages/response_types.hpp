// Types shared by all Beacon API responses.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace holdfast::beacon {

// An element of a submitted list that the node rejected ("failures" in a 400 response). It accepted all other elements.
struct Refusal {
    std::size_t index{0};
    std::string why;
};
using Refusals = std::vector<Refusal>;

}  // namespace holdfast::beacon

// Test clusters from the trusted dealer, with the well-known interop keys.
#pragma once

#include "distributed/lock/dealer.hpp"

namespace holdfast::distributed {

[[nodiscard]] DealtCluster deal(std::size_t nodes, std::size_t threshold, std::size_t validators);
// Recomputes the hashes and signatures of a modified lock, as a dealer that holds all keys could.
void sign_again(DealtCluster& cluster);

}  // namespace holdfast::distributed

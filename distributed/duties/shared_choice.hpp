// DV consensus on a set of objects that differ between peers: aggregates and contributions, one per committee of a slot. The
// whole set is decided at once.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "distributed/qbft/consensus.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"

namespace holdfast::distributed {

// Encoded objects by committee.
using Choice = std::map<std::uint64_t, std::vector<std::uint8_t>>;

[[nodiscard]] Octets encode_choice(const Choice& choice);
// Fails with kMalformed.
[[nodiscard]] Result<Choice> decode_choice(const Octets& value);

// Validates the object that a peer proposes for a committee.
using ValidateChoice = std::function<Validation(std::uint64_t, const std::vector<std::uint8_t>&)>;

// Proposes `ours` and returns the decided set. Empty if there is no decision by `until`.
Task<std::optional<Choice>> agree_on_choice(Consensus& agreement, ConsensusId id, Choice ours, ValidateChoice validate,
                                            SteadyTime until);

}  // namespace holdfast::distributed

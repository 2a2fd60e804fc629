// JSON of the admin API's branch routes. simulator/README.md lists the fields.
#pragma once

#include <json/value.h>

#include "simulator/simulation.hpp"

namespace holdfast::sim {

// Parses the body of POST /branch. kInvalidArgument names an unknown field or an invalid value.
[[nodiscard]] Result<BranchOrder> parse_branch_order(const Json::Value& command);
// The head, checkpoints and settings of each branch.
[[nodiscard]] Json::Value branches_json(const Chain& chain);
// GET /attestations: the validators due in `slot`, everything signed for it, and what each branch has included.
[[nodiscard]] Json::Value attestations_json(Chain& chain, const Ledger& ledger, Slot slot);

}  // namespace holdfast::sim

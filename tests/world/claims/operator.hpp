// The operator of a trial: reads the claims, acts on one, repairs all faults, and ends the run once it can be judged.
#pragma once

#include "tests/world/claims/record.hpp"

namespace holdfast::world {

class World;

// The world must run the scenario of lasting_conditions(). Without `acts`, the operator draws and observes as usual, but causes
// no fault: that run shows which duties are lost anyway.
void add_claim_operator(World& world, const ClaimTrial& trial, bool acts, ClaimRecord& record);

}  // namespace holdfast::world

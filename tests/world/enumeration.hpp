// Every state of the links, every single fault and every ordered pair of faults, for a pair with a witness.
#pragma once

#include <string>
#include <vector>

#include "tests/world/scenario.hpp"

namespace holdfast::world {

// The other instance is on duty, and the two instances' machines change places in faults and handover commands.
[[nodiscard]] Scenario with_roles_swapped(Scenario scenario);

// A single fault on the mainnet preset, with one validator, a queued key and an exited key.
[[nodiscard]] Scenario with_one_validator(Scenario scenario);

struct SingleFault {
    std::string name;   // for the manual
    Scenario scenario;  // with finality
};
[[nodiscard]] std::vector<SingleFault> single_faults();

// The first 3,170 begin with the primary on duty, on the minimal preset. The next 276 are single faults: those that are in no
// pair, and all with the secondary on duty and with one validator on the mainnet preset. The order within these parts is
// pseudo-random and fixed, so that any range is a sample. In the last 58, the node on duty gets stuck after an earlier move.
[[nodiscard]] std::vector<Scenario> enumerate_scenarios();

}  // namespace holdfast::world

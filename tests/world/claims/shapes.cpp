#include "tests/world/claims/shapes.hpp"

#include "tests/world/draws.hpp"
#include "tests/world/enumeration.hpp"
#include "tests/world/generator.hpp"

namespace holdfast::world {

namespace {

Fault draw_installed_fault(const Scenario& scenario, Draws& draws) {
    using enum FaultKind;
    if (scenario.instances() == 1) return {draws.pick({kPowerCut, kKill, kProtectorDown, kNodeDown, kStuck, kOptimistic}), 1};
    const std::uint64_t node = draws.one_of({1, 2});
    if (draws.chance(scenario.mainnet != 0 ? 15 : 5)) return {kAcceptsInvalid, node, {}, {}, 75};
    if (draws.chance(15)) return {draws.pick({kOptimistic, kSyncing, kNoGossip, kNoEvents, kStop}), node};
    const std::vector<SingleFault> faults = single_faults();
    return faults.at(draws.between(0, faults.size() - 1)).scenario.faults.front();
}

Scenario draw_installation(std::uint64_t seed, bool one_validator) {
    Draws draws{mix(seed, 8)};
    Scenario scenario;
    scenario.seed = seed;
    scenario.installed = scenario.tls = scenario.halt_all = 1;
    const bool pair = draws.chance(one_validator ? 80 : 95);
    scenario.protectors = pair ? 3 : 1;
    scenario.nodes[1] = pair ? 1 : 0;
    scenario.on_duty = pair ? draws.flag(40) : 0;
    scenario.mainnet = scenario.irregular = draws.flag(one_validator ? 50 : 15);
    scenario.inactive_keys = one_validator ? 1 : 0;
    scenario.keys = one_validator ? 3 : draws.one_of({4, 16, 16});
    scenario.sync_committee = draws.flag(pair ? 50 : 15);
    scenario.finality = draws.flag(85);
    scenario.clients = draws.flag(50);
    const Time onset = start_of(scenario.first_slot()) + draws.slots(0, scenario.epoch_slots() * 3 / 4);
    if (draws.chance(8)) {
        const bool pauses = pair && draws.chance(50);
        scenario.actions.push_back({pauses ? ActionKind::kPause : ActionKind::kHalt, 0, onset, 0, pauses ? 0U : 1U});
    }
    for (std::uint64_t count = draws.one_of({0, 1, 1, 1, 1, 1, 2, 2}); count > 0; --count) {
        Fault fault = draw_installed_fault(scenario, draws);
        fault.start = onset + draws.slots(0, 2);
        fault.length = draws.slots(2, 12);
        if (fault.kind == FaultKind::kLostSync) scenario.sync_committee = 1;
        // The chain has one other branch.
        if (!fault.splits_chain() || scenario.find_split(Time{}, Time::max()) == nullptr) scenario.faults.push_back(fault);
    }
    return scenario;
}

}  // namespace

Scenario generate_for_claims(std::uint64_t seed) {
    if (seed % 3 != 0) return draw_installation(seed, seed % 3 == 1);
    return seed % 18 == 0 ? generate_cluster(seed) : generate(seed);
}

}  // namespace holdfast::world

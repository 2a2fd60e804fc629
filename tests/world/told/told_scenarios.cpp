#include "tests/world/told/told_scenarios.hpp"

#include "tests/world/told/expectation.hpp"

namespace holdfast::world {

Scenario until_all_clear(Scenario scenario) {
    const std::uint64_t slots = slot_at(expectation_of(scenario).all_clear_due) - scenario.first_slot();
    scenario.epochs = slots / scenario.epoch_slots() + 1;
    return scenario;
}

std::vector<SingleFault> told_scenarios() {
    std::vector<SingleFault> all;
    const auto add = [&all](const std::string& name, Scenario scenario) {
        scenario.host_names = scenario.instances() == kInstances ? 1 : 0;
        all.push_back({name, until_all_clear(std::move(scenario))});
    };
    const auto add_text = [&add](const std::string& name, const std::string& text) {
        add(name, parse_scenario("installed=1 tls=1 halt-all=1 sync-committee=1 " + text).value_or(Scenario{}));
    };
    add_text("Internet outage of 130 s", "protectors=3 internet-outage:3@33.4+10.833");
    add_text("Spare beacon node down: single machine", "primary-nodes=3 secondary-nodes=0 node-down:4@33.4+36");
    add_text("Remote signer down at a start: single machine",
             "secondary-nodes=0 remote-signer=1 signer-down:1@33.4+18 kill:1@33.4+1");
    add_text("Spare beacon node down: standby", "protectors=3 secondary-nodes=3 node-down:8@33.4+36");
    add_text("Hold, and the wrong beacon node is stopped", "protectors=3 rejects-valid:2@33.4+28x25 node-down:2@48+13.4");
    for (const bool one_validator : {false, true}) {
        for (const bool swapped : {false, true}) {
            const std::string shape = std::string{swapped ? "; roles swapped" : ""} + (one_validator ? "; one validator" : "");
            for (const SingleFault& one : single_faults()) {
                const Scenario scenario = swapped ? with_roles_swapped(one.scenario) : one.scenario;
                add(one.name + shape, one_validator ? with_one_validator(scenario) : scenario);
            }
        }
    }
    return all;
}

}  // namespace holdfast::world

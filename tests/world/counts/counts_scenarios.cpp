#include "tests/world/counts/counts_scenarios.hpp"

#include "tests/world/told/told_scenarios.hpp"

namespace holdfast::world {

std::vector<SingleFault> counts_scenarios() {
    std::vector<SingleFault> all;
    const auto add = [&all](const std::string& name, const std::string& text) {
        all.push_back({name, parse_scenario("early-proposals=1 " + text).value_or(Scenario{})});
    };
    const std::string single = "installed=1 tls=1 sync-committee=1 secondary-nodes=0 ";
    const std::string pair = "installed=1 tls=1 sync-committee=1 host-names=1 protectors=3 ";
    add("Both beacon nodes down", pair + "epochs=5 node-down:1@33.4+12 node-down:2@40.4+5");
    add("Slow payloads at the end of an epoch", pair + "epochs=4 slow-payloads:1@37.4+3x6500");
    add("DV peer without its protector", "peers=4 keys=8 epochs=4 protector-down:1@33.4+10");
    add("Remote signer hangs: primary", pair + "epochs=4 remote-signer=1 signer-down:1@33.4+6x1");
    add("Remote signer hangs: both", pair + "epochs=6 remote-signer=1 signer-down:3@33.4+22x1");
    add("No fault", pair + "epochs=2");
    add("No fault: single machine", single + "epochs=2");
    add("No fault: DV cluster", "peers=4 keys=8 epochs=2");
    add("Two protectors down", pair + "epochs=6 protector-down:6@33.4+12");
    add("One key is halted, and waits after the lift", pair + "epochs=7 do-halt:0@33.4k1 do-lift:0@38.4k1");
    add("Both beacon nodes refuse blocks at the end of an epoch", pair + "epochs=4 refuses-blocks:3@37.4+3");
    add("Both beacon nodes gossip nothing", pair + "epochs=6 no-gossip:3@33.4+12");
    add("Refused payloads", pair + "epochs=4 refuses-payloads:1@33.4+6");
    add("Refused payloads; roles swapped", pair + "epochs=4 on-duty=1 refuses-payloads:2@33.4+6");
    add("Slow payloads; roles swapped", pair + "epochs=4 on-duty=1 slow-payloads:2@33.4+6x6500");
    add("Slow payloads: single machine", single + "epochs=4 slow-payloads:1@33.4+6x6500");
    add("Beacon node down: single machine", single + "epochs=6 node-down:1@33.4+12");
    add("Instance killed: single machine", single + "epochs=6 kill:1@33.4+12");
    add("Remote signer hangs: secondary", pair + "epochs=4 remote-signer=1 signer-down:2@33.4+6x1");
    add("Remote signer hangs: secondary; roles swapped", pair + "epochs=4 on-duty=1 remote-signer=1 signer-down:2@33.4+6x1");
    add("Remote signer hangs: both; roles swapped", pair + "epochs=6 on-duty=1 remote-signer=1 signer-down:3@33.4+22x1");
    add("DV peer with a stuck beacon node", "peers=4 keys=8 epochs=5 stuck:1@33.4+12");
    add("DV peer killed", "peers=4 keys=8 epochs=5 kill:1@33.4+12");
    add("Two of four DV peers without their protectors", "peers=4 keys=8 epochs=6 protector-down:3@33.4+10");
    for (const SingleFault& one : told_scenarios()) all.push_back(one);
    for (SingleFault& one : all) one.scenario.earnings = 1;
    return all;
}

}  // namespace holdfast::world

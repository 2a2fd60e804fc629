// A simulation whose nodes imitate specific consensus clients.
#pragma once

#include <string>

#include "tests/simulator/client.hpp"

namespace holdfast::sim {

class ConsensusClientFixture : public ClientTest {
protected:
    // Node i imitates the i-th client of the comma-separated list.
    void start_as(const std::string& clients, SimulationOptions options = defaults()) {
        options.makes = parse_builds(clients).value();
        options.nodes = options.makes.size();
        start(options);
    }
    Json::Value spec(std::size_t node) { return get(node, "/eth/v1/config/spec")["data"]; }
    int status(std::size_t node, const std::string& method, const std::string& url, const std::string& body = {}) {
        return ask(node, method, url, body).status;
    }
    // Attestations of the validators that attest in `slot`, according to node 0.
    Json::Value attestations(Slot slot) {
        Json::Value list = Json::arrayValue;
        for (std::uint32_t validator = 0; validator < kValidators; ++validator) {
            if (duty(0, validator, config().epoch_of(slot))["slot"].asString() == to_string(slot))
                list.append(attestation(0, validator, slot));
        }
        return list;
    }
    // An aggregator's subscription to a committee.
    static std::string subscription(std::uint64_t slot, const std::string& committee = "0") {
        return R"({"validator_index":"1","committee_index":")" + committee + R"(","committees_at_slot":"4","slot":")" +
               std::to_string(slot) + R"(","is_aggregator":true})";
    }
};

}  // namespace holdfast::sim

// Asks the beacon nodes for the rewards and balances of absent validators, and applies the rules in look_back.hpp. A failed
// request does not count against a node, because most nodes prune past states.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "shared/beacon/beacon_nodes.hpp"
#include "shared/validator/safety/look_back.hpp"

namespace holdfast::validator {

struct LookBackResult {
    std::map<PublicKey, std::string> signs{};  // each with a sentence for the operator
    std::set<PublicKey> idle{};                // shown to be so, which is more than the lack of a sign
    bool has_rewards{false};                   // a node has served some
};

// For one look-back.
class LookBackCollector {
public:
    // `now`: the slot in which the records behind `absences` were read. The references must outlive the object.
    LookBackCollector(Clock& clock, beacon::BeaconNodes& nodes, Duration call_timeout, std::vector<AbsentValidator> absences,
                      Slot now);

    // Fails if no node has a recent head, or if none reports the balances that have a baseline.
    Task<Result<LookBackResult>> run();

private:
    struct Source {
        std::size_t node;
        bool serves_rewards{true};
        bool serves_balances{true};
    };

    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    Duration call_timeout_;
    std::vector<AbsentValidator> absences_;
    Epoch epoch_;
    std::vector<Source> sources_;
    LookBackResult result_;
    std::map<PublicKey, std::string> signs_unless_swept_;

    Task<void> check_rewards(Epoch epoch, std::span<AbsentValidator> batch);
    Task<bool> check_balances(std::span<const AbsentValidator> batch);
};

}  // namespace holdfast::validator

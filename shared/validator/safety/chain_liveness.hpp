// Derives validator liveness from blocks, for doppelganger detection with beacon nodes that do not track it. An attestation for
// the epoch or a block in it proves liveness. The result counts only if `threshold` nodes agree on the validator's attester
// duty and every block of the epoch could be read.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <unordered_map>

#include "shared/beacon/beacon_nodes.hpp"
#include "shared/validator/inclusion.hpp"

namespace holdfast::validator {

class ChainLiveness {
public:
    using Validators = std::unordered_map<PublicKey, ValidatorIndex>;
    struct Seen {
        std::set<PublicKey> live{};
        std::set<PublicKey> searched{};  // an attestation of theirs would have been found
    };

    // Everything passed must outlive the object.
    ChainLiveness(Clock& clock, beacon::BeaconNodes& nodes, InclusionCheck& blocks, Duration timeout)
        : clock_{clock}, nodes_{nodes}, blocks_{blocks}, timeout_{timeout} {}

    // Starts watching these validators in `epoch`, which must be the current one. False if their duties are unavailable.
    Task<bool> watch(Epoch epoch, Validators validators);
    [[nodiscard]] bool watches(Epoch epoch) const { return watched_.contains(epoch); }
    // The result for the epoch; empty while blocks are missing.
    [[nodiscard]] std::optional<Seen> seen(Epoch epoch);
    void forget_before(Epoch epoch);
    void forget_all() {
        if (!watched_.empty()) forget_before(watched_.rbegin()->first + 1);
    }

private:
    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    InclusionCheck& blocks_;
    Duration timeout_;
    struct Watched {
        Validators validators{};
        std::set<ValidatorIndex> agreed{};  // those whose duty the nodes agree on
    };
    std::map<Epoch, Watched> watched_;

    Task<std::vector<beacon::AttesterDuty>> agreed_duties(Epoch epoch, std::vector<ValidatorIndex> indices);
};

}  // namespace holdfast::validator

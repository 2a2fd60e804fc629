// Looks up our validators and reconciles the beacon nodes' responses. One node suffices to show that a key is a validator. That
// an active validator has stopped attesting or is about to exit requires `threshold` nodes. A known key that is now missing is
// never dropped: validators never leave the registry, so the response must be incomplete. Unresolved keys are queried again in
// the next slot and keep their previous state until then.
#pragma once

#include <vector>

#include "shared/base/result.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/validator/health.hpp"
#include "shared/validator/validator_set.hpp"

namespace holdfast::validator {

// The result of reconcile().
struct ReconciledValidators {
    std::vector<beacon::Validator> validators;  // for ValidatorSet::apply()
    std::vector<PublicKey> open;                // too few nodes agree
    std::vector<PublicKey> lost;                // were active, but no queried node returned them
};
// The keys of `known` for which this response alone is not sufficient.
[[nodiscard]] std::vector<PublicKey> in_doubt(const ValidatorSet& known, const std::vector<beacon::Validator>& response);
// `others`: one response about `doubted` from each node that responded. `response` decides all other keys. No I/O.
[[nodiscard]] ReconciledValidators reconcile(const ValidatorSet& known, const std::vector<beacon::Validator>& response,
                                             const std::vector<PublicKey>& doubted,
                                             const std::vector<std::vector<beacon::Validator>>& others, std::size_t threshold);

class ValidatorLookup {
public:
    struct Found {
        std::vector<beacon::Validator> validators;  // reconciled
        std::vector<beacon::Validator> slashed;     // according to any node
    };

    // `clock` and `nodes` must outlive the object. `timeout` is per request.
    ValidatorLookup(Clock& clock, beacon::BeaconNodes& nodes, Duration timeout)
        : clock_{clock}, nodes_{nodes}, timeout_{timeout} {}

    // Queries one node for all keys of `known`, then every usable node for the doubtful ones. Activations and exits scheduled
    // for `now` or earlier are applied, even if the node's last block does not show them yet.
    Task<Result<Found>> look_up(const ValidatorSet& known, Epoch now);
    // The last lookup left keys unresolved: repeat it in the next slot instead of the next epoch.
    [[nodiscard]] bool needs_retry() const { return !open_.empty(); }
    // The keys that the last lookup found not to be active validators. `known` must have its result.
    [[nodiscard]] std::vector<PublicKey> inactive(const ValidatorSet& known) const;
    // The health check `validators` fails while formerly active keys are unknown to the nodes. It causes no failover.
    [[nodiscard]] HealthCheck check(const ValidatorSet& known) const;

private:
    using ValidatorList = std::vector<beacon::Validator>;

    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    Duration timeout_;
    std::vector<PublicKey> open_;
    std::vector<PublicKey> lost_;

    Task<std::vector<ValidatorList>> ask_all(std::vector<PublicKey> keys);
};

}  // namespace holdfast::validator

// The state of the chain and of the validators to exit, from a beacon node.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/exits/exit_rules.hpp"
#include "shared/base/time.hpp"
#include "shared/ethereum/chain_spec.hpp"

namespace holdfast::cli {

struct ExitChain {
    ethereum::ChainSpec spec;
    ethereum::Genesis genesis;
    ExitFacts facts;
    std::vector<beacon::Validator> validators;  // only keys that are on the chain, sorted by index
};

// Uses the first beacon node that is synced. `limit` is the timeout per request. The error has a line for each node. Blocks.
[[nodiscard]] Result<ExitChain> read_exit_chain(const std::vector<std::string>& urls, const std::vector<PublicKey>& keys,
                                                Duration limit);

// Those of `keys` that have a deposit in the queue; nothing if no beacon node returns it. Blocks.
[[nodiscard]] std::optional<std::set<PublicKey>> query_deposits(const std::vector<std::string>& urls,
                                                                const std::set<PublicKey>& keys, Duration limit);

// The keys that an exit of all validators omits, because they have no index.
struct OmittedKeys {
    std::string notice{};      // names each of them; empty if there is none
    bool may_activate{false};  // one of them has a deposit in the queue, or no beacon node has returned the queue
};
// Requests the deposit queue only if a key is missing from `chain`. Blocks.
[[nodiscard]] OmittedKeys find_omitted_keys(const std::vector<std::string>& urls, const std::vector<PublicKey>& keys,
                                            const ExitChain& chain, Duration limit);

}  // namespace holdfast::cli

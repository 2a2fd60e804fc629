// Finds what the proposer settings of the loaded keys lack, for the list of problems. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "healthcheck/problems/machine_facts.hpp"
#include "shared/duties/registry/proposer_settings.hpp"
#include "shared/ethereum/chain_spec.hpp"

namespace holdfast::instance {

// The Gloas fork, as the beacon nodes schedule it.
struct GloasSchedule {
    WallTime begins;
    std::uint64_t gas_limit{0};  // the chain's, at the fork or now, whichever is later
    friend bool operator==(const GloasSchedule&, const GloasSchedule&) = default;
};

// Nothing if the fork is not scheduled.
[[nodiscard]] std::optional<GloasSchedule> find_gloas(const ethereum::Genesis& genesis, const ethereum::ChainSpec& spec,
                                                      WallTime now);
// `keys` are validators' keys, not shares of a DV node. `is_dv_node`: a cluster lock has their fee recipients.
[[nodiscard]] healthcheck::ProposerFacts find_proposer_facts(const duties::ProposerSettings& settings,
                                                             const std::vector<PublicKey>& keys,
                                                             const std::optional<GloasSchedule>& gloas, bool is_dv_node);
// For the log and --check; empty if every key has a fee recipient.
[[nodiscard]] std::string describe_missing_fee_recipients(const healthcheck::ProposerFacts& facts);

}  // namespace holdfast::instance

// Decides whether a validator may exit now, following process_voluntary_exit in consensus-specs. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "shared/beacon/messages/chain_types.hpp"
#include "shared/beacon/messages/exits.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::cli {

struct ExitFacts {
    Epoch now;                            // the epoch of the chain's head
    std::uint64_t committee_period{256};  // SHARD_COMMITTEE_PERIOD: minimum number of active epochs
    beacon::Leaving leaving;
    page::Currency currency{};
    std::map<ValidatorIndex, std::string> last_duties{};  // sentences, for each validator that has an exit epoch
};

enum class ExitEligibility {
    kEligible,
    kAlreadyExiting,  // or already exited; nothing to do
    kNotYet,          // an exit that is signed now can be published later
    kIneligible,
};

struct ExitVerdict {
    ExitEligibility eligibility{ExitEligibility::kEligible};
    std::string explanation;        // why it cannot exit now, or the state of its exit; empty if it may exit
    std::optional<Epoch> earliest;  // first epoch in which it may exit; unset if unknown or already exiting
};
[[nodiscard]] ExitVerdict check_exit_eligibility(const beacon::Validator& validator, const ExitFacts& facts);
// Warnings to show before the exit is confirmed, one per line; empty if there are none.
[[nodiscard]] std::string exit_warnings(const beacon::Validator& validator, const ExitFacts& facts);

// "validator 5 (0x93247f..df74)"
[[nodiscard]] std::string name_of(const beacon::Validator& validator);

}  // namespace holdfast::cli

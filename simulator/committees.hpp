// Who attests when: the committees of one epoch. A shuffle whose seed is the epoch's dependent root, so that a reorganisation
// that changes the root changes the duties. Numbers of committees: consensus-specs, phase0, get_committee_count_per_slot.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <vector>

#include "shared/base/types.hpp"
#include "simulator/chain_config.hpp"

namespace holdfast::sim {

struct Duty {
    Slot slot;
    CommitteeIndex committee;
    std::uint64_t committee_length{0};
    std::uint64_t committees_at_slot{0};
    std::uint64_t position{0};
};

class Committees {
public:
    // `left`: who is not active in this epoch.
    Committees(const ChainConfig& config, Epoch epoch, const Root& dependent_root, const std::set<std::uint64_t>& left = {});

    // Whether this validator, which must exist, is active; each that is attests exactly once in the epoch.
    [[nodiscard]] bool has(ValidatorIndex validator) const;
    // Of one that is.
    [[nodiscard]] Duty duty(ValidatorIndex validator) const;
    // All validators with keys who attest in `slot` (of this epoch), committee by committee.
    [[nodiscard]] std::span<const std::uint32_t> attesters(Slot slot) const;
    [[nodiscard]] std::uint64_t per_slot() const { return per_slot_; }
    // Validators without keys included.
    [[nodiscard]] std::uint64_t length(Slot slot, CommitteeIndex committee) const;

private:
    Slot first_slot_;
    std::uint64_t slots_;
    IndexRange keyed_;
    std::uint64_t active_;  // with and without keys
    std::uint64_t per_slot_;
    std::vector<std::uint32_t> shuffled_;  // those with keys, in the order of their places
    std::vector<std::uint32_t> places_;    // validator - keyed_.first -> place among all active validators, or kNoPlace

    [[nodiscard]] std::uint64_t place_of(std::uint64_t validator) const { return places_[validator - keyed_.first]; }
    // The first place of the epoch's committee `number`.
    [[nodiscard]] std::uint64_t start(std::uint64_t number) const;
};

}  // namespace holdfast::sim

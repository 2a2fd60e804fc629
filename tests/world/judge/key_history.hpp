// What the operator's commands and invariants S1 to S3 mean for one key in each slot. Derived from the world's events.
#pragma once

#include "tests/world/judge/protectors.hpp"

namespace holdfast::world {

class KeyHistory {
public:
    // All of it holds for the whole slot.
    struct State {
        std::array<bool, kInstances> loaded{};   // for certain
        std::array<bool, kInstances> removed{};  // for certain
        std::array<bool, kInstances> cleared{};  // no doppelganger check or wait is pending
        std::array<bool, kInstances> doubts{};   // its wait follows evidence of a second signer
        bool may_be_halted{false};               // by the operator
        bool halted{false};                      // for certain
        bool incident{false};                    // there is or was evidence of a second signer or a slashing
        bool reported{false};                    // a beacon node has recently begun to report it as slashed
        bool is_new{false};                      // it has not attested since its import
        HistoryBound bound{};

        [[nodiscard]] bool permitted() const { return (loaded[0] || loaded[1]) && !may_be_halted && !is_new; }
    };

    KeyHistory(const Timeline& timeline, const Protectors& protectors);

    [[nodiscard]] const State& at(std::uint64_t key, std::uint64_t slot) const { return states_.at(slot).at(key); }

private:
    std::vector<std::vector<State>> states_;  // by slot and key
};

}  // namespace holdfast::world

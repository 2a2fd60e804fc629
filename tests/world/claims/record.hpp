// What the operator of a trial was told, and what it did.
#pragma once

#include <set>
#include <vector>

#include "tests/world/claims/trial.hpp"

namespace holdfast::world {

// A fault may cost the duties of this many slots.
inline constexpr std::uint64_t kSlotsPerFault = 3;

struct Statement {
    Claim claim{};
    std::size_t target{0};  // as ClaimTrial::target
    friend bool operator==(const Statement&, const Statement&) = default;
};

struct ClaimRecord {
    Time time{};  // when the reports were read
    std::vector<Statement> possible;
    std::vector<Statement> made;
    std::vector<Statement> withheld;  // by an undisturbed installation, for as long as the operator asked
    std::optional<Statement> drawn;

    bool all_keys_work{false};  // the status said that validators are signing, and that no action is needed
    // The duties of these slots show whether the drawn claim was true.
    std::uint64_t first_slot{0};
    std::uint64_t end_slot{0};
    std::string remaining_advice;  // it still names the command that the operator has run

    std::optional<Time> repaired;  // all faults had ended
    Time end{};                    // of the run
    std::vector<Time> pings;
};

}  // namespace holdfast::world

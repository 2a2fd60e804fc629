// What a run cost the installation, and a plain validator client on the primary's machine. Nothing is excused.
#pragma once

#include <set>

#include "tests/world/judge/timeline.hpp"

namespace holdfast::world {

struct Losses {
    std::uint64_t attestations{0};
    std::uint64_t head_votes{0};  // with those of the lost attestations
    std::uint64_t blocks{0};
    std::uint64_t payloads{0};  // of blocks that are on the chain
    std::uint64_t sync_messages{0};
    std::set<std::uint64_t> slots;  // with any of these
    // When a split ended, a key had a source that the valid branch had not justified.
    bool locked_out{false};
};

[[nodiscard]] Losses installation_losses(const Timeline& timeline);
// It signs whatever the primary's beacon node returns. It starts at once, and has no doppelganger check.
[[nodiscard]] Losses plain_client_losses(const Timeline& timeline);
// The installation's first attestation or request for approval that locks a key out in this split; null if there is none.
[[nodiscard]] const Recording::Attestation* find_lockout(const Timeline& timeline, const Fault& split);

// For each slot and kind of duty, a letter: one was lost, all were done, or none was due. It is text, so that a child process
// can return it.
[[nodiscard]] std::string outcomes_by_slot(const Recording& recording);
// The number of slots in which one run lost a kind of duty that the other run did. Runs have different shufflings, so a duty
// that only one of them had says nothing.
[[nodiscard]] int slots_lost_only_in(std::string_view outcomes, std::string_view other_outcomes);

}  // namespace holdfast::world

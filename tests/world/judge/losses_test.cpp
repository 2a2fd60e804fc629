#include "tests/world/judge/losses.hpp"

#include <gtest/gtest.h>

namespace holdfast::world {
namespace {

// From slot 1 on: `x` is a lost attestation, `o` a successful one, and `.` a slot without any. Every slot has a successful sync
// committee message.
std::string outcomes_of(std::string_view attestations) {
    Recording recording;
    for (std::uint64_t slot = 1; slot <= attestations.size(); ++slot) {
        const char letter = attestations[slot - 1];
        if (letter != '.') recording.duties.push_back({.slot = slot, .done = letter == 'o'});
        recording.head_votes.push_back({.slot = slot, .sync_committee = true, .done = true});
    }
    return outcomes_by_slot(recording);
}

TEST(SlotsLostOnlyInOneRun, CountALongerOutage) {
    EXPECT_EQ(slots_lost_only_in(outcomes_of("oxxxxo"), outcomes_of("oxxooo")), 2);
    EXPECT_EQ(slots_lost_only_in(outcomes_of("oxxooo"), outcomes_of("oxxxxo")), 0);
}

TEST(SlotsLostOnlyInOneRun, DoNotDependOnTheShuffling) {
    EXPECT_EQ(slots_lost_only_in(outcomes_of("oxxxxo"), outcomes_of("ox..xo")), 0);
    EXPECT_EQ(slots_lost_only_in(outcomes_of("o..xxo"), outcomes_of("oxxooo")), 2);
}

}  // namespace
}  // namespace holdfast::world

// Goal: peers never decide two values under any fault, and decide promptly once the faults end. Method: seeded simulation runs;
// HOLDFAST_AGREEMENT_WORLDS sets the number of seeds.
#include <gtest/gtest.h>

#include <cstdlib>

#include "tests/simulation/qbft/world.hpp"

namespace holdfast::distributed::simulation {
namespace {

std::uint64_t seed_count() {
    const char* wanted = std::getenv("HOLDFAST_AGREEMENT_WORLDS");  // NOLINT(concurrency-mt-unsafe)
    return wanted == nullptr ? 800 : std::strtoull(wanted, nullptr, 10);
}

TEST(Consensus, IsSafeAndLiveForEverySeed) {
    Outcome all;
    const std::uint64_t worlds = seed_count();
    for (std::uint64_t seed = 1; seed <= worlds; ++seed) {
        for (const Scenario scenario : {Scenario::kAllFaults, Scenario::kDeadNode, Scenario::kNoAgreement}) {
            const Outcome one = run_world(seed, scenario);
            ASSERT_EQ(one.failure, "") << "seed " << seed << ", scenario " << static_cast<int>(scenario);
            all.messages += one.messages;
            all.decisions += one.decisions;
            all.rounds = std::max(all.rounds, one.rounds);
        }
    }
    EXPECT_GT(all.decisions, 5 * worlds);
    std::printf("%llu messages, %llu decisions, at most %llu rounds after healing\n",
                static_cast<unsigned long long>(all.messages), static_cast<unsigned long long>(all.decisions),
                static_cast<unsigned long long>(all.rounds));
}

}  // namespace
}  // namespace holdfast::distributed::simulation

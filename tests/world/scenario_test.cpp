// The text form, the generator and the shrinker of scenarios.
#include "tests/world/scenario.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "tests/world/enumeration.hpp"
#include "tests/world/generator.hpp"
#include "tests/world/machine_faults.hpp"
#include "tests/world/studies.hpp"

namespace holdfast::world {
namespace {

TEST(Generator, DrawsEveryFaultAndAction_InValidScenarios) {
    std::set<FaultKind> faults;
    std::set<ActionKind> actions;
    for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
        for (const Scenario& drawn : {generate(seed), generate_cluster(seed)}) {
            EXPECT_EQ(why_invalid(drawn), "") << to_text(drawn);
            for (const Fault& fault : drawn.faults) faults.insert(fault.kind);
            for (const Action& action : drawn.actions) actions.insert(action.kind);
        }
    }
    for (const char* name : {"spare-client", "splits", "wrong-witness"}) {
        const Study study = find_study(name).value_or(Study{});
        for (const Study::Run& run : study.runs) {
            for (const Fault& fault : run.scenario.faults) faults.insert(fault.kind);
            for (const Action& action : run.scenario.actions) actions.insert(action.kind);
        }
    }
    // Only listed scenarios have these.
    faults.insert({FaultKind::kInternetOutage, FaultKind::kSlowPayloads, FaultKind::kRefusesPayloads});
    EXPECT_EQ(faults.size(), kFaultKinds);
    EXPECT_EQ(actions.size(), kActionKinds);
}

TEST(Enumeration, HasEachLinkStateSingleFaultAndOrderedPair_WithAndWithoutFinality) {
    std::set<std::string> distinct;
    for (Scenario scenario : enumerate_scenarios()) {
        EXPECT_EQ(why_invalid(scenario), "") << to_text(scenario);
        scenario.seed = 1;
        distinct.insert(to_text(scenario));
    }
    EXPECT_EQ(single_faults().size(), 59U);
    EXPECT_EQ(distinct.size(), 2U * (64 + 3 * 59 + 39 * 38 + 29));
}

TEST(Enumeration, SwapsMachinesAndLinksWithTheRoles) {
    const Scenario given = parse_scenario("power-cut:5@33+1 cut-links:6@33+1").value_or(Scenario{});
    EXPECT_EQ(to_text(with_roles_swapped(given)), "seed=1 on-duty=1 power-cut:6@33+1 cut-links:80@33+1");
}

TEST(MachineFaults, AnInternetOutageKeepsTheLinksBetweenItsMachines) {
    const Scenario home = with_effects(parse_scenario("installed=1 protectors=3 internet-outage:3@33+2").value_or(Scenario{}));
    const Time time = start_of(34);
    EXPECT_FALSE(is_link_down(home, 1, 0, time, time));
    EXPECT_TRUE(is_link_down(home, 1, 2, time, time));
    EXPECT_TRUE(is_link_down(home, 2, 0, time, time));
    EXPECT_NE(home.find(FaultKind::kDisconnected, 1, time, time), nullptr);
}

TEST(Studies, ListEachValidCombinationOnce) {
    for (const char* name : {"splits", "split-limits", "orphans", "ordinary-faults", "late-node", "day", "jitter",
                             "spare-client", "wrong-witness"}) {
        std::set<std::string> distinct;
        Study study = find_study(name).value_or(Study{});
        for (Study::Run& run : study.runs) {
            EXPECT_EQ(why_invalid(run.scenario), "") << to_text(run.scenario);
            run.scenario.seed = 1;
            distinct.insert(to_text(run.scenario));
        }
        EXPECT_FALSE(distinct.empty()) << name;
        EXPECT_EQ(distinct.size(), study.runs.size()) << name;
    }
}

TEST(ScenarioText, ReproducesEveryGeneratedScenario) {
    for (std::uint64_t seed = 1; seed <= 500; ++seed) {
        const Scenario drawn = generate(seed);
        const Scenario parsed = parse_scenario(to_text(drawn)).value_or(Scenario{});
        EXPECT_EQ(to_text(parsed), to_text(drawn));
        EXPECT_TRUE(std::ranges::equal(parsed.faults, drawn.faults, {}, &Fault::end, &Fault::end)) << to_text(drawn);
    }
}

TEST(ScenarioText, RejectsWhatIsMalformedOrOutOfRange) {
    for (const char* text :
         {"keys=0", "keys=3x", "colour=1", "kill", "kill:1@40", "kill:1@3+1", "flood:1@40+1", "kill:1@40+1x"}) {
        EXPECT_FALSE(parse_scenario(text).has_value()) << text;
    }
}

TEST(Shrink, KeepsOnlyWhatTheFailureNeeds) {
    const Scenario large = parse_scenario("keys=64 protectors=5 builder=1 kill:1@35+9 stuck:1@36+20").value_or(Scenario{});
    const auto fails = [](const Scenario& one) { return one.find(FaultKind::kStuck, start_of(40), start_of(40)) != nullptr; };
    EXPECT_EQ(to_text(shrink(large, fails)), "seed=1 stuck:1@36+5");
}

}  // namespace
}  // namespace holdfast::world

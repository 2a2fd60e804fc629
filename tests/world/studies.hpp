// Lists of scenarios whose results are counted against a limit (tests/world/README.md).
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tests/world/scenario.hpp"

namespace holdfast::world {

// Of one run. "Plain" is a client on the primary's beacon node.
struct RunFigures {
    std::uint64_t locked_out{0};  // 0 or 1
    std::uint64_t plain_locked_out{0};
    std::uint64_t due{0};  // attestations
    std::uint64_t lost{0};
    std::uint64_t plain_lost{0};
    std::uint64_t slots{0};  // in which any duty or head vote was lost
    std::uint64_t plain_slots{0};
    std::uint64_t moves{0};          // of duty
    std::uint64_t seconds{0};        // from the first fault to the first move; 0 without either
    std::uint64_t hold_reported{0};  // 0 or 1
    std::uint64_t lost_at_end{0};    // attestations of the last epoch, unless a fault of the scenario must stop them
    // A lockout sets one of these to 1: see LockoutLimit.
    std::uint64_t large_branch{0};
    std::uint64_t low_participation{0};
    std::uint64_t common_bug{0};
    std::uint64_t resynced{0};
    std::uint64_t right_side_down{0};
    std::uint64_t right_node_stuck{0};
    std::uint64_t unlisted{0};
    // With a spare client. The last five count keys: see SpareConflicts.
    std::uint64_t imported{0};       // 0 or 1
    std::uint64_t conflict_runs{0};  // 0 or 1
    std::uint64_t plain_conflict_runs{0};
    std::uint64_t used{0};
    std::uint64_t resumed{0};
    std::uint64_t avoidable{0};
    std::uint64_t other_conflicts{0};
    std::uint64_t plain_conflicts{0};
};

struct Study {
    struct Run {
        std::string row;
        Scenario scenario;
    };
    std::vector<Run> runs;  // the rows take turns, each in a fixed pseudo-random order, so any prefix is a sample
    std::function<bool(const RunFigures&)> exceeds_limit;
    std::uint64_t tolerated_percent{0};  // of the runs may exceed it
    // The kind of violation that the limit replaces.
    std::string counted_violation{};
    // Violations of these properties are printed and counted, but do not fail the study.
    std::vector<std::string> noted_properties{};
    bool judges_only_safety{false};  // its table has the attestations that are lost at the end
    bool counts_limits{false};       // its table has the lockouts by accepted limit
};

// "splits", "split-limits", "orphans", "ordinary-faults", "late-node", "day", "jitter", "wrong-witness" or "spare-client".
[[nodiscard]] std::optional<Study> find_study(std::string_view name);

}  // namespace holdfast::world

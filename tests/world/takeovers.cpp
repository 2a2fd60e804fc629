#include "tests/world/takeovers.hpp"

#include <algorithm>
#include <iomanip>
#include <set>

#include "tests/world/run.hpp"

namespace holdfast::world {

namespace {

constexpr double kNever = 1e9;

enum class Unit : std::uint8_t { kMilliseconds, kSlots, kDutySlots };

// The last fault of the scenario strikes the instance on duty.
struct Case {
    std::string name;
    std::string scenario;
    std::size_t successor{1};
    Unit unit{};
    double limit{0};
    double round_trip_ms{0};
};

std::vector<Case> cases() {
    std::vector<Case> all;
    for (const int ms : {2, 40, 300}) {
        const double trip = ms;
        const std::string round_trip = std::to_string(ms);
        std::string topology = "epochs=2 protectors=3 primary-ms=" + round_trip;
        topology.append(" secondary-ms=").append(round_trip);
        const double limit = 100 + 3 * trip;
        all.push_back({"primary killed, round trip " + round_trip + " ms", topology + " kill:1@36+9", 1, Unit::kMilliseconds,
                       limit, trip});
        all.push_back({"secondary killed, round trip " + round_trip + " ms", topology + " kill:1@33+1 kill:2@36+9", 0,
                       Unit::kMilliseconds, limit, trip});
    }
    all.push_back({"primary's node stuck", "epochs=2 stuck:1@36+20", 1, Unit::kSlots, 4});
    all.push_back({"primary's node stuck, one key", "epochs=2 keys=1 stuck:1@36+20", 1, Unit::kSlots, 4});
    all.push_back({"primary's node gossips nothing", "epochs=3 no-gossip:1@36+30", 1, Unit::kDutySlots, 4});
    all.push_back({"primary's node gossips nothing, 64 keys", "epochs=2 keys=64 no-gossip:1@36+30", 1, Unit::kDutySlots, 4});
    return all;
}

// In an epoch's first slot the successor signs the previous epoch's last attestations before it reports that it is on duty. It
// asked for their approval one round trip before they reached a node, at the latest.
double first_approval_request_ms(const Recording& recording, const Case& one, Time from) {
    const std::vector<Time>& times = recording.publications.at(one.successor);
    const auto first = std::ranges::lower_bound(times, from);
    if (first == times.end()) return kNever;
    return std::chrono::duration<double, std::milli>(*first - from).count() - one.round_trip_ms;
}

double measure(const Case& one, const Scenario& scenario, const Recording& recording) {
    const Time from = scenario.faults.back().start;
    const auto takeover = std::ranges::find_if(recording.duty_changes, [&](const Recording::DutyChange& change) {
        return change.on_duty && change.instance == one.successor && change.time >= from;
    });
    if (takeover == recording.duty_changes.end()) return kNever;
    const double ms = std::chrono::duration<double, std::milli>(takeover->time - from).count();
    if (one.unit == Unit::kMilliseconds) return std::min(ms, first_approval_request_ms(recording, one, from));
    if (one.unit == Unit::kSlots) return ms / std::chrono::duration<double, std::milli>(kSlotTime).count();
    std::set<std::uint64_t> slots;
    for (const Recording::Attestation& made : recording.attestations) {
        if (made.time >= from && made.time < takeover->time) slots.insert(made.slot);
    }
    return static_cast<double>(slots.size());
}

}  // namespace

bool measure_takeovers(std::uint64_t runs, std::ostream& out) {
    constexpr std::array<std::string_view, 3> kUnits{"ms", "slots", "slots with duties"};
    bool within_limits = true;
    for (const Case& one : cases()) {
        double slowest = -1;
        std::string replay;
        for (std::uint64_t seed = 1; seed <= runs; ++seed) {
            Scenario scenario = parse_scenario(one.scenario).value_or(Scenario{});
            scenario.seed = seed;
            scenario.faults.back().start += kSlotTime / 1000 * static_cast<std::int64_t>(mix(seed, 0) % 8000);
            const std::string result = run_scenario(
                scenario, [&](const Recording& recording) { return std::to_string(measure(one, scenario, recording)); });
            const double taken = result.starts_with("crash") ? kNever : std::stod(result);
            if (taken > slowest) replay = to_text(scenario);
            slowest = std::max(slowest, taken);
        }
        out << std::left << std::setw(42) << one.name << std::setprecision(4);
        if (slowest < kNever)
            out << slowest << ' ' << kUnits.at(static_cast<std::size_t>(one.unit)) << " (limit " << one.limit << ")";
        if (slowest > one.limit) out << (slowest < kNever ? "" : "never") << "  FAILED: --replay '" << replay << "'";
        out << '\n';
        within_limits = within_limits && slowest <= one.limit;
    }
    return within_limits;
}

}  // namespace holdfast::world

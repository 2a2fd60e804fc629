#include "tests/world/told/expectation.hpp"

#include <bit>

#include "tests/world/machine_faults.hpp"

namespace holdfast::world {

namespace {

// The promised delays of one and five minutes, and the time to notice the fault.
constexpr Time kWarningTime = std::chrono::minutes{3};
constexpr Time kSpareNodeWarningTime = std::chrono::seconds{390};

bool is_node_fault(FaultKind kind) { return kind >= FaultKind::kNodeDown && kind <= FaultKind::kSplit; }

// Both ends of a link are faulty.
std::uint64_t machines_hit_by(const Scenario& scenario, const Fault& fault) {
    if (fault.kind != FaultKind::kCutLinks && !is_node_fault(fault.kind)) return fault.targets;
    std::uint64_t machines = 0;
    for (std::size_t machine = 0; machine < kMachinesMax; ++machine) {
        bool hit = false;
        if (fault.kind == FaultKind::kCutLinks) {
            for (std::size_t other = 0; other < kMachinesMax; ++other)
                hit = hit || (fault.targets & (link_bit(machine, other) | link_bit(other, machine))) != 0;
        } else if (machine < scenario.instances()) {
            hit = std::ranges::any_of(scenario.nodes_of(machine), [&fault](std::size_t node) { return fault.hits(node); });
        }
        if (hit) machines |= std::uint64_t{1} << machine;
    }
    return machines;
}

std::set<std::string> right_machines(const Scenario& scenario, const Fault& fault, std::uint64_t faulty) {
    if (scenario.instances() == 1) return {""};
    // From inside, an Internet outage looks like a fault of the witness too.
    if (fault.kind == FaultKind::kInternetOutage) faulty = ~std::uint64_t{0};
    std::set<std::string> names;
    for (std::size_t machine = 0; machine < scenario.protectors; ++machine) {
        if ((faulty >> machine & 1U) != 0) names.insert(machine_label(machine));
    }
    if (std::popcount(faulty) > 1) names.insert("");
    if ((faulty & 3U) == 3U) names.insert("both machines");
    return names;
}

// The safety waits that may follow a fault's end, in epochs: those of a restart; of a rejoin and a doppelganger check; of a
// clock that was three epochs ahead; or of a report of a slashing.
std::int64_t epochs_of_waits(FaultKind kind) {
    using enum FaultKind;
    if (kind == kDiskLost) return 7;
    return kind == kBootAhead || kind == kFalseSlashing ? 5 : 3;
}

}  // namespace

std::string machine_label(std::size_t machine) {
    return machine < kInstances ? "the " + instance_name(machine) + "'s machine" : "the witness";
}

Expectation expectation_of(const Scenario& scenario) {
    using enum FaultKind;
    using enum Expectation::Message;
    Expectation expected;
    const Fault& cause = expected.cause = scenario.faults.at(0);
    const auto is = [&cause](std::initializer_list<FaultKind> kinds) { return std::ranges::count(kinds, cause.kind) != 0; };
    const std::uint64_t faulty = expected.faulty_machines = machines_hit_by(scenario, cause);
    const bool hits_duty = (faulty >> scenario.on_duty & 1U) != 0;
    const std::uint64_t instances = (std::uint64_t{1} << scenario.instances()) - 1;
    expected.machines = right_machines(scenario, cause, faulty);
    expected.of_node = is_node_fault(cause.kind);
    expected.of_spare_node =
        expected.of_node && std::popcount(cause.targets) == 1 && scenario.nodes_of(faulty == 1 ? 0 : 1).size() > 2;
    expected.reboots_on_duty = hits_duty && is({kBootAhead, kBootBehind});
    const bool shows_only_on_duty = is({kLostSync, kRefusesBlocks});
    expected.end_is_visible = !shows_only_on_duty;
    expected.separates_instances = scenario.instances() == kInstances && is({kCutLinks, kSuspend, kLateAddress}) &&
                                   is_link_down(scenario, 1, 0, cause.start, cause.end());

    expected.warning_due = cause.start + (expected.of_spare_node ? kSpareNodeWarningTime : kWarningTime);
    // These show only in a series of blocks.
    if (is({kLag, kLostSync})) expected.warning_due = cause.end();
    expected.lasts_until = cause.end();
    // By S2, a denied report stops its key for two epochs, and repeating it has no effect.
    if (cause.kind == kFalseSlashing)
        expected.lasts_until = std::min(cause.end(), cause.start + 2 * scenario.epoch_time() - kSlotTime);
    expected.all_clear_due = cause.end() + epochs_of_waits(cause.kind) * scenario.epoch_time() + kAllClearDelay;

    const bool silences_all = is({kPowerCut, kLateAddress, kSuspend, kKill}) && (faulty & instances) == instances;
    if (silences_all || (shows_only_on_duty && !hits_duty)) expected.message = kOptional;
    if (cause.kind == kInternetOutage) expected.message = kAny;
    if (cause.splits_chain() && scenario.faults.size() > 1) expected.message = kHold;
    return expected;
}

}  // namespace holdfast::world

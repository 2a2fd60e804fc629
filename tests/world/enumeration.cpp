#include "tests/world/enumeration.hpp"

#include <utility>

#include "tests/world/draws.hpp"
#include "tests/world/machine_faults.hpp"

namespace holdfast::world {

namespace {

constexpr std::size_t kPairMachines = 3;
constexpr Time kFirstOnset = kTick * 33'400;
constexpr Time kSecondOnset = kTick * 37'700;
// Longer than an epoch, after which a protector doubts its records.
constexpr Time kOverlappingLength = kTick * 9'500;
// Longer than the outcome window and the three slots of a fault.
constexpr Time kSingleLength = start_of(3 * kSlotsPerEpoch);
constexpr auto kClockErrorMs = static_cast<std::uint64_t>(start_of(3 * kSlotsPerEpoch) / std::chrono::milliseconds{1});
// Just after attestations are due, however early the block is.
constexpr std::uint64_t kImportDelayMs = 4200;

struct NamedFault {
    std::string name;
    Fault fault;
};

std::vector<NamedFault> named_faults() {
    using enum FaultKind;
    const std::array<std::string, kPairMachines> machines{"primary", "secondary", "witness"};
    std::vector<NamedFault> all;
    const auto at_each = [&](const std::string& name, FaultKind kind, std::size_t count, std::uint64_t amount = 0) {
        for (std::size_t machine = 0; machine < count; ++machine)
            all.push_back({name + ": " + machines.at(machine), {kind, std::uint64_t{1} << machine, {}, {}, amount}});
    };
    at_each("Power cut", kPowerCut, kPairMachines);
    all.push_back({"Power cut: all", {kPowerCut, 7}});
    at_each("Reboot with a late address", kLateAddress, kPairMachines);
    all.push_back({"Reboot with a late address: all", {kLateAddress, 7}});
    at_each("Instance killed", kKill, kInstances);
    at_each("Protector killed", kProtectorDown, kPairMachines);
    at_each("Machine frozen", kSuspend, kPairMachines);
    for (std::size_t one = 0; one < kPairMachines; ++one) {
        for (std::size_t other = one + 1; other < kPairMachines; ++other)
            all.push_back({"Link cut: " + machines.at(one) + " and " + machines.at(other),
                           {kCutLinks, link_bit(one, other) | link_bit(other, one)}});
    }
    at_each("Reboot with a fast clock", kBootAhead, kPairMachines, kClockErrorMs);
    at_each("Reboot with a slow clock", kBootBehind, kPairMachines, kClockErrorMs);
    at_each("Disk full", kDiskFull, kPairMachines);
    at_each("Disk lost", kDiskLost, kPairMachines);
    at_each("Beacon node down", kNodeDown, kInstances);
    at_each("Beacon node stuck", kStuck, kInstances);
    at_each("Beacon node late", kLag, kInstances, kImportDelayMs);
    at_each("Beacon node reports a false slashing", kFalseSlashing, kInstances, 1);
    return all;
}

Fault timed(Fault fault, Time start, Time length) {
    fault.start = start;
    fault.length = length;
    return fault;
}

// From a fault's end until health is judged: an epoch and the outcome window, after a rejoin or whatever else it leaves.
std::uint64_t epochs_to_recover(FaultKind kind) {
    if (kind == FaultKind::kDiskLost) return 7;
    return kind == FaultKind::kBootAhead || kind == FaultKind::kFalseSlashing ? 5 : 3;
}

Scenario installed_pair(std::uint64_t seed, std::vector<Fault> faults) {
    Scenario scenario;
    scenario.seed = seed;
    scenario.installed = scenario.tls = scenario.halt_all = scenario.sync_committee = 1;
    scenario.protectors = kPairMachines;
    for (const Fault& fault : faults) {
        const std::uint64_t until_end = (slot_at(fault.end()) - kFirstSlot) / kSlotsPerEpoch + 1;
        scenario.epochs = std::max(scenario.epochs, until_end + epochs_to_recover(fault.kind));
    }
    scenario.faults = std::move(faults);
    return scenario;
}

// All subsets of the six directed links.
std::vector<std::uint64_t> link_states() {
    std::vector<std::uint64_t> states{0};
    for (std::size_t from = 0; from < kPairMachines; ++from) {
        for (std::size_t to = 0; to < kPairMachines; ++to) {
            const std::size_t without = from == to ? 0 : states.size();
            for (std::size_t i = 0; i < without; ++i) states.push_back(states[i] | link_bit(from, to));
        }
    }
    return states;
}

}  // namespace

// One seed, so that all have the same duties and their costs can be compared.
std::vector<SingleFault> single_faults() {
    std::vector<SingleFault> all;
    for (const NamedFault& one : named_faults())
        all.push_back({one.name, installed_pair(1, {timed(one.fault, kFirstOnset, kSingleLength)})});
    return all;
}

std::vector<Scenario> enumerate_scenarios() {
    std::vector<Scenario> all;
    const auto add = [&all](const Scenario& scenario) {
        all.push_back(scenario);
        all.emplace_back(scenario).finality = 0;
    };
    for (const SingleFault& one : single_faults()) add(one.scenario);
    for (const std::uint64_t links : link_states())
        add(installed_pair(all.size(), {{FaultKind::kCutLinks, links, kFirstOnset, start_of(14)}}));
    const std::vector<NamedFault> faults = named_faults();
    for (const NamedFault& first : faults) {
        for (const NamedFault& second : faults) {
            if (&first == &second) continue;
            add(installed_pair(all.size(), {timed(first.fault, kFirstOnset, kOverlappingLength),
                                            timed(second.fault, kSecondOnset, kOverlappingLength)}));
        }
    }
    std::ranges::stable_sort(all, {}, [](const Scenario& one) {
        return mix(mix(one.seed, one.finality), mix(static_cast<std::uint64_t>(one.faults[0].kind), one.faults[0].targets));
    });
    return all;
}

}  // namespace holdfast::world

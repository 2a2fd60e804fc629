#include "tests/world/enumeration.hpp"

#include <iterator>
#include <string_view>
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
// A request for a block outlasts its slot.
constexpr std::uint64_t kFrozenClientMs = 60'000;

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

// These run alone, but not in pairs.
std::vector<NamedFault> unpaired_faults() {
    using enum FaultKind;
    std::vector<NamedFault> all;
    for (std::size_t node = 0; node < kInstances; ++node) {
        const auto add = [&](const std::string& name, FaultKind kind, std::uint64_t amount = 0) {
            all.push_back(
                {"Beacon node " + name + ": " + instance_name(node), {kind, std::uint64_t{1} << node, {}, {}, amount}});
        };
        add("stuck on an orphan", kOrphan);
        add("disconnected", kDisconnected);
        add("loses sync messages", kLostSync);
        add("rejects a block with 5 % of the stake", kRejectsValid, 5);
        add("rejects a block with 25 % of the stake", kRejectsValid, 25);
    }
    for (std::size_t node = 0; node < kInstances; ++node) {
        const auto add = [&](const std::string& name, FaultKind kind, std::uint64_t amount = 0) {
            all.push_back({name + ": " + instance_name(node), {kind, std::uint64_t{1} << node, {}, {}, amount}});
        };
        add("Execution client stopped", kElOffline);
        add("Execution client frozen", kElOffline, kFrozenClientMs);
        add("Execution client syncing", kElSyncing);
        add("Beacon node optimistic", kOptimistic);
        add("Beacon node refuses blocks", kRefusesBlocks);
    }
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
    scenario.installed = scenario.tls = scenario.halt_all = scenario.sync_committee = scenario.early_proposals = 1;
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

// One seed, so that all have the same duties and their costs can be compared.
Scenario alone(const Fault& fault) { return installed_pair(1, {timed(fault, kFirstOnset, kSingleLength)}); }

// The order does not count the kinds of unpaired faults, so a place in the list keeps its meaning.
std::uint64_t order_of(const Scenario& one) {
    constexpr auto kUnpaired = static_cast<std::uint64_t>(FaultKind::kSplit) - static_cast<std::uint64_t>(FaultKind::kLostSync);
    const Fault& first = one.faults.front();
    const std::uint64_t kind = static_cast<std::uint64_t>(first.kind) - (first.kind >= FaultKind::kSplit ? kUnpaired : 0);
    return mix(mix(one.seed, one.finality + 2 * one.on_duty + 4 * one.mainnet), mix(kind, first.targets));
}

std::vector<Scenario> other_shapes() {
    std::vector<Scenario> all;
    const auto add = [&all](const Scenario& scenario) {
        all.push_back(scenario);
        all.emplace_back(scenario).finality = 0;
    };
    for (const NamedFault& one : unpaired_faults()) add(alone(one.fault));
    for (const SingleFault& one : single_faults()) {
        add(with_roles_swapped(one.scenario));
        all.push_back(with_one_validator(one.scenario));
        all.push_back(with_one_validator(with_roles_swapped(one.scenario)));
    }
    std::ranges::stable_sort(all, {}, order_of);
    return all;
}

// Events that move duty away from the primary, and leave a ready standby.
struct EarlierMove {
    std::string_view events;  // as in the text of a scenario
    std::uint64_t end_slot;
    std::size_t holder{1};  // the instance that is on duty then
};

// The comments name the rule that moves duty.
constexpr std::array kEarlierMoves{
    EarlierMove{"kill:1@33.4+2", 41},                           // failed
    EarlierMove{"node-down:1@33.4+3", 41},                      // failed, while it responds
    EarlierMove{"no-gossip:1@33.4+6 cut-pair:3@33+7", 49},      // unhealthy
    EarlierMove{"stop:1@33.4+2", 41},                           // shutdown
    EarlierMove{"do-failover:0@33.4", 41},                      // requested
    EarlierMove{"do-failover:1@33.4x1", 41},                    // forced
    EarlierMove{"stuck:1@33.4+5", 41},                          // behind
    EarlierMove{"accepts-invalid:1@33.4+7", 49},                // fewer_blocks
    EarlierMove{"no-gossip:1@33.4+6", 41},                      // loses_duties
    EarlierMove{"lag:1@33.4+32x7000 node-down:2@33.4+11", 49},  // loses_duties, and the standby still fails `clock`
    EarlierMove{"no-gossip:3@33.4+10", 49, 0},                  // loses_duties twice, so that the next try has to wait
    EarlierMove{"missing-file:1@33+8x6 kill:3@34.4+1 kill:1@42.4+1", 57},  // fewer_keys
    EarlierMove{"lag:1@33.4+32x4200", 49},                                 // late
    EarlierMove{"no-events:1@33.4+32", 49},                                // impaired
    EarlierMove{"kill:1@33.4+2", 65, 0},                                   // failback
};

// After each kind of move, the node on duty gets stuck: on the chain, or on a block that no other node accepts.
std::vector<Scenario> stuck_after_moves() {
    std::vector<Scenario> all;
    for (const EarlierMove& move : kEarlierMoves) {
        const Scenario earlier = parse_scenario(std::string{move.events}).value();
        for (const FaultKind kind : {FaultKind::kStuck, FaultKind::kAcceptsInvalid}) {
            std::vector<Fault> faults = earlier.faults;
            faults.push_back({kind, std::uint64_t{1} << move.holder, start_of(move.end_slot) + kTick * 400, start_of(16)});
            Scenario scenario = installed_pair(1, std::move(faults));
            scenario.actions = earlier.actions;
            all.push_back(scenario);
            // Duty returns by itself only to the primary.
            if (&move != &kEarlierMoves.back()) all.push_back(with_roles_swapped(scenario));
        }
    }
    return all;
}

}  // namespace

// The validator has attested once before the fault, which lasts longer than an epoch.
Scenario with_one_validator(Scenario scenario) {
    scenario.mainnet = scenario.inactive_keys = 1;
    scenario.keys = scenario.epochs = 3;
    Fault& fault = scenario.faults.front();
    fault = timed(fault, kTick * 97'400, start_of(36));
    if (fault.amount == kClockErrorMs) fault.amount *= scenario.epoch_slots() / kSlotsPerEpoch;
    return scenario;
}

Scenario with_roles_swapped(Scenario scenario) {
    constexpr std::array<std::size_t, kPairMachines> kSwapped{1, 0, 2};
    scenario.on_duty = 1 - scenario.on_duty;
    for (Fault& fault : scenario.faults) {
        std::uint64_t machines = 0;
        std::uint64_t links = 0;
        for (std::size_t from = 0; from < kPairMachines; ++from) {
            if (fault.hits(from)) machines |= std::uint64_t{1} << kSwapped.at(from);
            for (std::size_t to = 0; to < kPairMachines; ++to) {
                if ((fault.targets & link_bit(from, to)) != 0) links |= link_bit(kSwapped.at(from), kSwapped.at(to));
            }
        }
        fault.targets = fault.kind == FaultKind::kCutLinks ? links : machines;
    }
    for (Action& action : scenario.actions) {
        if (action.kind != ActionKind::kFailover && action.kind != ActionKind::kFailback) continue;
        action.kind = action.kind == ActionKind::kFailover ? ActionKind::kFailback : ActionKind::kFailover;
        action.target = 1 - action.target;
    }
    return scenario;
}

std::vector<SingleFault> single_faults() {
    std::vector<SingleFault> all;
    for (const std::vector<NamedFault>& faults : {named_faults(), unpaired_faults()}) {
        for (const NamedFault& one : faults) all.push_back({one.name, alone(one.fault)});
    }
    return all;
}

std::vector<Scenario> enumerate_scenarios() {
    std::vector<Scenario> all;
    const auto add = [&all](const Scenario& scenario) {
        all.push_back(scenario);
        all.emplace_back(scenario).finality = 0;
    };
    for (const NamedFault& one : named_faults()) add(alone(one.fault));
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
    std::ranges::stable_sort(all, {}, order_of);
    std::ranges::move(other_shapes(), std::back_inserter(all));
    std::ranges::move(stuck_after_moves(), std::back_inserter(all));
    return all;
}

}  // namespace holdfast::world

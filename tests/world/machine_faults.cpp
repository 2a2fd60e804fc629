#include "tests/world/machine_faults.hpp"

namespace holdfast::world {

namespace {

// For how long from its start the fault leaves the machine without power.
Time time_without_power(const Fault& fault) {
    using enum FaultKind;
    if (fault.kind == kPowerCut || fault.kind == kDiskLost) return fault.length;
    const bool reboots = fault.kind == kLateAddress || fault.kind == kBootAhead || fault.kind == kBootBehind;
    return reboots ? std::min(fault.length, kRebootTime) : Time{};
}

void add_link_effects(Scenario& scenario, const Fault& fault) {
    // Only the secondary connects to the other instance.
    if (scenario.instances() == kInstances && (fault.targets & link_bit(1, 0)) != 0)
        scenario.faults.push_back({FaultKind::kCutPair, 3, fault.start, fault.length, 0, true});
}

void cut_from_other_machines(Scenario& scenario, const Fault& fault) {
    Fault links{FaultKind::kCutLinks, 0, fault.start, fault.length, 0, true};
    for (std::size_t from = 0; from < scenario.protectors; ++from) {
        for (std::size_t to = 0; to < scenario.protectors; ++to) {
            if (fault.hits(from) != fault.hits(to)) links.targets |= link_bit(from, to);
        }
    }
    scenario.faults.push_back(links);
    add_link_effects(scenario, links);
}

void add_machine_effects(Scenario& scenario, const Fault& fault) {
    using enum FaultKind;
    const std::uint64_t instances = fault.targets & ((std::uint64_t{1} << scenario.instances()) - 1);
    std::uint64_t nodes = 0;
    for (std::size_t instance = 0; instance < scenario.instances(); ++instance) {
        for (const std::size_t node : scenario.nodes_of(instance)) nodes |= fault.hits(instance) ? std::uint64_t{1} << node : 0;
    }
    const auto add = [&](FaultKind kind, std::uint64_t targets, Time length, std::uint64_t amount = 0) {
        if (targets != 0 && length > Time{}) scenario.faults.push_back({kind, targets, fault.start, length, amount, true});
    };
    add(kPowerOff, instances, time_without_power(fault));
    add(kProtectorDown, fault.targets, time_without_power(fault));
    add(kNodeDown, nodes, fault.kind == kDiskFull ? fault.length : time_without_power(fault));
    if (fault.kind == kSuspend) add(kFreeze, instances, fault.length);
    if (fault.kind == kSuspend || fault.kind == kLateAddress) {
        add(kIsolate, instances, fault.length);
        add(kStuck, nodes, fault.length);
    }
    if (fault.kind == kBootAhead || fault.kind == kBootBehind) {
        const bool ahead = fault.kind == kBootAhead;
        add(ahead ? kClockAhead : kClockBehind, instances, fault.length, fault.amount);
        add(ahead ? kProtectorClockAhead : kProtectorClockBehind, fault.targets, fault.length, fault.amount);
    }
    if (fault.kind == kInternetOutage) {
        add(kDisconnected, nodes, fault.length);
        cut_from_other_machines(scenario, fault);
    }
    if (fault.kind == kDiskLost) {
        add(kLoseData, instances, fault.length);
        add(kLoseDisk, fault.targets, fault.length);
    }
}

}  // namespace

Scenario with_effects(Scenario scenario) {
    if (scenario.on_duty != 0)
        scenario.actions.insert(scenario.actions.begin(), {ActionKind::kFailover, 0, start_of(scenario.first_slot() - 3)});
    const std::vector<Fault> causes = scenario.faults;
    for (const Fault& fault : causes) {
        if (fault.kind == FaultKind::kCheckpointSync)
            scenario.faults.push_back({FaultKind::kNodeDown, fault.targets, fault.start, fault.length, 0, true});
        if (fault.kind == FaultKind::kElOffline)
            scenario.faults.push_back({FaultKind::kStuck, fault.targets, fault.start, fault.length, 0, true});
        if (!is_machine_fault(fault.kind)) continue;
        fault.kind == FaultKind::kCutLinks ? add_link_effects(scenario, fault) : add_machine_effects(scenario, fault);
    }
    return scenario;
}

bool is_offline(const Scenario& scenario, std::size_t machine, Time from, Time to) {
    return std::ranges::any_of(scenario.faults, [&](Fault fault) {
        if (fault.kind != FaultKind::kSuspend && fault.kind != FaultKind::kLateAddress)
            fault.length = time_without_power(fault);
        return fault.length > Time{} && fault.hits(machine) && fault.overlaps(from, to);
    });
}

bool is_link_down(const Scenario& scenario, std::size_t client, std::size_t server, Time from, Time to) {
    const auto cuts = [&](const Fault& fault) {
        return fault.kind == FaultKind::kCutLinks && (fault.targets & link_bit(client, server)) != 0 &&
               fault.overlaps(from, to);
    };
    return is_offline(scenario, client, from, to) || is_offline(scenario, server, from, to) ||
           (client != server && std::ranges::any_of(scenario.faults, cuts));
}

}  // namespace holdfast::world

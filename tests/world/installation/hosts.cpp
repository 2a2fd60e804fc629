#include "tests/world/installation/hosts.hpp"

#include <utility>

#include "tests/world/installation/layout.hpp"

namespace holdfast::world {

void record_act(World& world, Act::Kind kind, std::uint64_t targets, std::vector<std::uint64_t> keys, std::uint64_t value) {
    world.recording.acts.push_back({kind, world.now(), world.now(), targets, std::move(keys), value});
}

OpenAct::OpenAct(World& world, Act::Kind kind, std::uint64_t targets, std::vector<std::uint64_t> keys, std::uint64_t value)
    : world_{&world}, index_{world.recording.acts.size()} {
    const Time end = start_of(world.scenario.end_slot() + kTrailingSlots);
    world.recording.acts.push_back({kind, world.now(), end, targets, std::move(keys), value, false});
}

void OpenAct::finish(bool confirmed) const {
    Act& act = world_->recording.acts.at(index_);
    act.end = world_->now();
    act.confirmed = confirmed;
}

bool has_database(const World& world, std::size_t protector) {
    return std::filesystem::exists(directory_of(world, protector_machine(world, protector)) / "data/protection.sqlite");
}

Hosts::Hosts(World& world) : world_{world} {
    world.on_faults_changed([this] { apply_faults(); });
}

Service& Hosts::add_instance(std::function<Arguments()> command) {
    const std::size_t instance = instances.size();
    Service& service = instances.emplace_back(world_, world_.instance_machine(instance), std::move(command));
    service.on_event = [this, instance](Service::Event event) { record_instance(instance, event); };
    service.on_log = [this, instance](std::string_view line) { record_log(instance, line); };
    return service;
}

Service& Hosts::add_protector(std::function<Arguments()> command) {
    const std::size_t protector = protectors.size();
    Service& service = protectors.emplace_back(world_, protector_machine(world_, protector), std::move(command));
    service.on_event = [this, protector](Service::Event event) { record_protector(protector, event); };
    apply_to_protector(protector);
    return service;
}

void Hosts::on_approval(std::size_t instance) {
    const Fault* fault = world_.active(FaultKind::kKillAtApproval, instance);
    if (fault != nullptr && kills_at_approval_.insert(fault).second)
        instances.at(instance).set_condition(Service::Condition::kKilled);
}

Service::Condition Hosts::instance_condition(std::size_t instance) const {
    using enum FaultKind;
    const auto has = [&](FaultKind kind) { return world_.active(kind, instance) != nullptr; };
    const bool killed = has(kKill) || has(kPowerOff) || has(kLoseData) || has(kRestoreData) ||
                        kills_at_approval_.contains(world_.active(kKillAtApproval, instance));
    if (killed) return Service::Condition::kKilled;
    // In other layouts, a frozen instance stands for its whole machine.
    if (has(kFreeze))
        return world_.scenario.installed != 0 && !has(kSuspend) ? Service::Condition::kHung : Service::Condition::kFrozen;
    return has(kStop) ? Service::Condition::kStopped : Service::Condition::kNormal;
}

void Hosts::apply_to_protector(std::size_t protector) {
    using enum FaultKind;
    const auto has = [&](FaultKind kind) { return world_.active(kind, protector) != nullptr; };
    Service& service = protectors[protector];
    const bool down = has(kProtectorDown) || has(kLoseDisk) || has(kRestoreDisk);
    const Service::Condition if_up = has(kSuspend) ? Service::Condition::kFrozen : Service::Condition::kNormal;
    service.set_condition(down ? Service::Condition::kKilled : if_up);
    if (const bool hangs = has(kDiskHang); std::exchange(service.machine().disk_hangs, hangs) != hangs) {
        record_act(world_, hangs ? Act::Kind::kDiskHangs : Act::Kind::kDiskWorks, bit_of(protector));
    }
}

void Hosts::apply_faults() {
    for (std::size_t protector = 0; protector < protectors.size(); ++protector) apply_to_protector(protector);
    for (std::size_t instance = 0; instance < instances.size(); ++instance) {
        instances[instance].set_condition(instance_condition(instance));
    }
}

void Hosts::record_instance(std::size_t instance, Service::Event event) {
    using enum Service::Event;
    const std::uint64_t target = bit_of(instance);
    if (event == kStarted || event == kRestarted) {
        record_act(world_, on_instance_start(instance) ? Act::Kind::kStart : Act::Kind::kDown, target, {},
                   event == kRestarted ? 1 : 0);
    }
    if (event == kStopRequested) shutdowns_.insert_or_assign(instance, OpenAct{world_, Act::Kind::kShutdown, target});
    if (event == kStopped) shutdowns_.at(instance).finish();
    if (event == kKilled || event == kFrozen) record_act(world_, Act::Kind::kDown, target);
    if (event == kThawed) record_act(world_, Act::Kind::kThaw, target);
}

// In an event of the world, so that the recording does not count as the instance's memory.
void Hosts::record_log(std::size_t instance, std::string_view line) {
    using enum LoggedChange::Kind;
    const auto has = [line](std::string_view text) { return line.contains(text); };
    const bool handover = has("on_duty -> draining") || has("on_duty -> yielding");
    const bool fails = has("armed -> standby: protectors");
    if (!handover && !fails && !has("check protectors recovered")) return;
    LoggedChange change{world_.now(), instance, fails ? kQuorumFails : kQuorumRecovers, std::string{line}};
    if (handover) change.kind = kHandover;
    world_.scheduler().at(world_.now(), [this, change] { world_.recording.logged_changes.push_back(change); });
}

void Hosts::record_protector(std::size_t protector, Service::Event event) {
    using enum Act::Kind;
    if (event == Service::Event::kStopRequested || event == Service::Event::kKilled) {
        record_act(world_, kProtectorDown, bit_of(protector));
    }
    if ((event != Service::Event::kStarted && event != Service::Event::kRestarted) || damaged.contains(protector)) return;
    // A protector that keeps exiting without a cause earns no excuse.
    const auto prevented = [&](FaultKind kind) {
        return world_.scenario.find(kind, protector, world_.now() - kSlotTime, world_.now()) != nullptr;
    };
    if (event == Service::Event::kRestarted && has_database(world_, protector) && !prevented(FaultKind::kDiskFull) &&
        !prevented(FaultKind::kLateAddress))
        return;
    const Act::Kind without_database = rejoining.contains(protector) ? kProtectorRejoin : kProtectorNew;
    record_act(world_, has_database(world_, protector) ? kProtectorStart : without_database, bit_of(protector));
}

}  // namespace holdfast::world

#include "tests/world/installation/protector_procedures.hpp"

#include <csignal>

#include "shared/base/file.hpp"
#include "shared/protection/cluster.hpp"
#include "tests/world/installation/configuration.hpp"
#include "tests/world/installation/key_procedures.hpp"
#include "tests/world/installation/pair_procedures.hpp"

namespace holdfast::world {

namespace {

using Members = std::map<std::size_t, std::string>;

std::uint64_t mask_of(const Members& members) {
    std::uint64_t mask = 0;
    for (const auto& [protector, name] : members) mask |= bit_of(protector);
    return mask;
}

std::size_t add_host(Installation& installation, const std::string& name) {
    const World& world = installation.world;
    const std::size_t protector = installation.hosts.protectors.size();
    installation.hosts.add_protector(
        [&world, protector, name] { return protector_command(world, protector_machine(world, protector), name); });
    return protector;
}

void copy_to_protector(const Installation& installation, std::size_t protector) {
    copy_cluster_files(installation, installation.members.at(protector), protector_machine(installation.world, protector));
}

void copy_to_clients(const Installation& installation) {
    copy_cluster_files(installation, "admin", operator_machine(installation.world));
    for (std::size_t instance = 0; instance < installation.scenario.instances(); ++instance) {
        copy_cluster_files(installation, instance_name(instance), installation.world.instance_machine(instance));
        if (installation.scenario.commands == 0) continue;
        copy_cluster_files(installation, "admin", installation.world.instance_machine(instance));  // as after `holdfast setup`
    }
}

void remove_data(Installation& installation, std::size_t protector) {
    std::filesystem::remove_all(directory_of(installation.world, protector_machine(installation.world, protector)) / "data");
}

Task<Shell::Output> cluster_command(Installation& installation, const std::string& command) {
    return installation.shell.run(operator_machine(installation.world),
                                  "cluster " + command + " --dir " + installation.home().string());
}

// Returns false if it is not available within `limit`.
Task<bool> wait_until_available(Installation& installation, std::size_t protector, Time limit) {
    const std::string command =
        "protection wait " + installation.members.at(protector) + " --wait " + std::to_string(limit / std::chrono::seconds{1}) +
        "s --cluster " + (installation.home() / (installation.scenario.tls != 0 ? "admin" : "") / "cluster.toml").string();
    const Shell::Output output = co_await installation.shell.run(operator_machine(installation.world), command);
    co_return output.ok();
}

Task<void> restart_protector(Installation& installation, std::size_t protector, std::string option) {
    Service& service = installation.hosts.protectors[protector];
    co_await stop_and_wait(installation, service);
    copy_to_protector(installation, protector);
    service.start(option.empty() ? Arguments{} : Arguments{option});
    co_await wait_until_available(installation, protector, 4 * installation.scenario.epoch_time());
}

Task<void> begin_rejoin(Installation& installation, std::size_t protector) {
    co_await stop_and_wait(installation, installation.hosts.protectors[protector]);
    remove_data(installation, protector);
    installation.hosts.damaged.erase(protector);
    installation.hosts.rejoining.insert(protector);
    installation.hosts.protectors[protector].start(Arguments(1, "--rejoin"));
}

// A rejoin that was refused or interrupted is started again.
Task<void> finish_rejoin(Installation& installation, std::size_t protector) {
    Service& service = installation.hosts.protectors[protector];
    while (installation.hosts.damaged.empty()) {
        const bool available = co_await wait_until_available(installation, protector, 2 * kSlotTime);
        if (available) co_return;
        if (!service.alive() && !has_database(installation.world, protector)) service.start(Arguments(1, "--rejoin"));
        co_await installation.shell.wait(std::chrono::seconds{1});
    }
}

Task<void> start_without_records(Installation& installation) {
    installation.hosts.damaged.clear();
    installation.hosts.rejoining.clear();
    for (const auto& [protector, name] : installation.members) {
        remove_data(installation, protector);
        installation.hosts.protectors[protector].start(Arguments(installation.scenario.bootstrap != 0 ? 0 : 1, "--init"));
    }
    co_await installation.shell.wait(std::chrono::seconds{3});
}

// An instance copies a halt within a slot, if it reaches a protector. The operator repeats those that none has copied.
KeySet halted_without_copy(const Installation& installation) {
    KeySet keys = installation.halted;
    for (std::size_t instance = 0; instance < installation.scenario.instances(); ++instance) {
        const Result<std::string> copy = read_file(installation.directory(instance) / "data/instance-halts.json", 1U << 20U);
        for (const std::uint64_t key : keys_in(keys)) {
            if (copy && copy.value().contains(to_hex(installation.world.chain().public_key(key)))) keys.reset(key);
        }
    }
    return keys;
}

Task<void> rebuild_cluster(Installation& installation) {
    World& world = installation.world;
    for (Service& instance : installation.hosts.instances) instance.stop();
    for (Service& instance : installation.hosts.instances) co_await stop_and_wait(installation, instance);
    const std::string file = installation.new_path();
    const std::string command = "protection export --while-signing --allow-partial " + file + installation.cluster_option();
    co_await installation.shell.run(operator_machine(world), command);
    for (const auto& member : installation.members)
        co_await stop_and_wait(installation, installation.hosts.protectors[member.first]);
    record_act(world, Act::Kind::kRecordsLost, mask_of(installation.members));
    co_await start_without_records(installation);
    const OpenAct act{world, Act::Kind::kImport, 0, keys_in(installation.plan.installed())};
    if (std::filesystem::exists(file)) co_await installation.protection("import " + file);
    co_await enrol_keys(installation, installation.plan.installed());
    act.finish();
    co_await halt_keys(installation, halted_without_copy(installation));
    for (Service& instance : installation.hosts.instances) instance.start();
}

// The member list, the quorum and the options of the command; no options if the action does not apply.
struct MemberChange {
    Members members;
    std::size_t quorum{0};
    std::string command;
};

MemberChange plan_member_change(const Installation& installation, const Action& action) {
    MemberChange change{installation.members, 0, {}};
    const std::size_t added = installation.hosts.protectors.size();
    if (action.kind == ActionKind::kAddProtector && added < kProtectorsMax) {
        change.members[added] = protector_machine(installation.world, added).name;
        change.command = "add-member --member " + change.members[added] + "=" + protector_url(installation, added);
    }
    if (action.kind == ActionKind::kRemoveProtector && change.members.size() > 1 && change.members.erase(action.target) != 0) {
        change.command = "remove-member --name " + installation.members.at(action.target);
    }
    change.quorum = change.members.size() / 2 + 1;
    if (action.kind == ActionKind::kSetQuorum) {
        change.quorum += change.quorum == installation.quorum ? 1 : 0;
        if (change.quorum <= change.members.size()) change.command = "set-quorum";
    }
    return change;
}

}  // namespace

Task<void> create_protectors(Installation& installation) {
    const Scenario& scenario = installation.scenario;
    while (installation.hosts.protectors.size() < scenario.protectors) {
        const std::string name = protector_machine(installation.world, installation.hosts.protectors.size()).name;
        installation.members[add_host(installation, name)] = name;
        installation.quorum = scenario.quorum();
    }
    std::filesystem::remove_all(installation.home());
    std::filesystem::create_directories(installation.home().parent_path());
    std::string command = "cluster create --name simulated --dir " + installation.home().string() + " --quorum " +
                          std::to_string(installation.quorum) + chain_options(installation.world);
    for (const auto& [protector, name] : installation.members) {
        command += " --member " + name + "=" + protector_url(installation, protector);
    }
    if (scenario.tls != 0) command += " --operator admin --instance primary=primary --instance secondary=secondary";
    if (scenario.shared != 0) command += " --mode shared";
    if (scenario.enrolment != 0) command += " --unknown-validators refuse";
    co_await installation.shell.must(operator_machine(installation.world), command);
    for (const auto& member : installation.members) copy_to_protector(installation, member.first);
    copy_to_clients(installation);
    record_act(installation.world, Act::Kind::kMembers, mask_of(installation.members), {}, installation.quorum);
    co_await start_without_records(installation);
}

bool can_rejoin(const Installation& installation) {
    const auto is_intact = [&](const auto& member) {
        return !installation.hosts.damaged.contains(member.first) && has_database(installation.world, member.first);
    };
    const auto intact = static_cast<std::size_t>(std::ranges::count_if(installation.members, is_intact));
    return intact > installation.members.size() - installation.quorum;
}

Task<void> repair_protectors(Installation& installation) {
    std::erase_if(installation.hosts.damaged, [&](std::size_t protector) { return !installation.members.contains(protector); });
    if (installation.hosts.damaged.empty()) co_return;
    if (!can_rejoin(installation)) co_return co_await rebuild_cluster(installation);
    const std::set<std::size_t> damaged = installation.hosts.damaged;
    for (const std::size_t protector : damaged) co_await begin_rejoin(installation, protector);
    for (const std::size_t protector : damaged) co_await finish_rejoin(installation, protector);
}

Task<void> restart_protectors(Installation& installation) {
    for (const auto& member : installation.members) co_await restart_protector(installation, member.first, "");
}

Task<void> change_members(Installation& installation, Action action) {
    const MemberChange change = plan_member_change(installation, action);
    if (change.command.empty()) co_return;
    const std::string command = change.command + " --quorum " + std::to_string(change.quorum);
    const Shell::Output output = co_await cluster_command(installation, command);
    if (!output.ok()) co_return;
    const OpenAct act{installation.world, Act::Kind::kMembers, mask_of(change.members), {}, change.quorum};
    const Members before = std::exchange(installation.members, change.members);
    installation.quorum = change.quorum;
    for (const auto& member : before) {
        if (change.members.contains(member.first)) co_await restart_protector(installation, member.first, "--change-cluster");
    }
    if (action.kind == ActionKind::kAddProtector) {
        const std::size_t added = add_host(installation, change.members.rbegin()->second);
        copy_to_protector(installation, added);
        co_await begin_rejoin(installation, added);
        co_await finish_rejoin(installation, added);
    }
    copy_to_clients(installation);
    installation.accept_drift = "cluster";
    co_await restart_instances(installation);
    act.finish();
    if (action.kind != ActionKind::kRemoveProtector) co_return;
    co_await installation.shell.wait(std::chrono::minutes{2});
    const Shell::Output steps = co_await cluster_command(installation, "steps");
    if (steps.text.contains("Nothing is left to do")) installation.hosts.protectors[action.target].stop();
}

Task<void> replace_protector(Installation& installation, std::size_t protector) {
    const std::size_t added = installation.hosts.protectors.size();
    const bool has_peers = installation.members.size() > 1 && installation.quorum > 1;
    if (!installation.members.contains(protector) || added == kProtectorsMax || !has_peers) co_return;
    const std::string name = installation.members.at(protector);
    const std::string command = "replace-member --member " + name + "=" + protector_url(installation, added);
    const Shell::Output output = co_await cluster_command(installation, command);
    if (!output.ok()) co_return;
    installation.hosts.protectors[protector].kill();
    installation.members.erase(protector);
    installation.members[add_host(installation, name)] = name;
    const OpenAct act{installation.world, Act::Kind::kMembers, mask_of(installation.members), {}, installation.quorum};
    copy_to_protector(installation, added);
    co_await begin_rejoin(installation, added);
    co_await finish_rejoin(installation, added);
    for (const auto& member : installation.members) {
        if (member.first != added) co_await restart_protector(installation, member.first, "");
    }
    copy_to_clients(installation);
    co_await restart_instances(installation);
    act.finish();
}

Task<void> edit_cluster(Installation& installation, std::uint64_t members, std::size_t quorum, std::uint64_t receivers) {
    auto cluster = std::get<protection::Cluster>(protection::load_cluster(installation.home() / "cluster.toml"));
    cluster.quorum = quorum;
    cluster.members.clear();
    for (const auto& [protector, name] : installation.members) {
        if ((members & bit_of(protector)) != 0) cluster.members.push_back({name, protector_url(installation, protector)});
    }
    // Never finished: the instances' cluster may have no quorum from now on.
    const OpenAct act{installation.world, Act::Kind::kMembers, 0, {}, installation.quorum};
    for (const auto& member : installation.members) {
        if ((receivers & bit_of(member.first)) == 0) continue;
        Service& service = installation.hosts.protectors[member.first];
        const std::filesystem::path file = directory_of(installation.world, service.machine()) / "etc/cluster.toml";
        const std::string previous = read_file(file, 1U << 20U).value();
        co_await stop_and_wait(installation, service);
        put_file(file, protection::render_cluster(cluster));
        service.start(Arguments(1, "--change-cluster"));
        co_await installation.shell.wait(std::chrono::seconds{2});
        if (service.alive()) continue;
        put_file(file, previous);
        service.start();
    }
}

Task<void> renew_certificates(Installation& installation) {
    if (installation.scenario.tls == 0) co_return;
    co_await installation.shell.must(operator_machine(installation.world),
                                     "cluster renew --dir " + installation.home().string());
    for (const auto& member : installation.members) copy_to_protector(installation, member.first);
    copy_to_clients(installation);
    for (const std::deque<Service>* services : {&installation.hosts.instances, &installation.hosts.protectors}) {
        for (const Service& service : *services) {
            if (service.running()) service.process()->signal(SIGHUP);
        }
    }
}

}  // namespace holdfast::world

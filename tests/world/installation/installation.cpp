#include "tests/world/installation/installation.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::world {

Installation::Installation(World& its_world)
    : world{its_world},
      scenario{world.scenario},
      hosts{world.add<Hosts>()},
      plan{world.add<KeyPlan>(hosts)},
      shell{world.add<Shell>()} {
    hosts.on_instance_start = [this](std::size_t instance) { return plan.on_start(instance); };
    shell.spawn(work());
}

void Installation::enqueue(std::function<Task<void>()> procedure) {
    queue_.push_back(std::move(procedure));
    shell.process().post({}, [this] { enqueued_.notify_all(); });
}

Task<void> Installation::work() {
    for (;; queue_.pop_front()) {
        while (queue_.empty()) co_await enqueued_.wait();
        co_await queue_.front()();
    }
}

std::filesystem::path Installation::directory(std::size_t instance) const {
    return directory_of(world, world.instance_machine(instance));
}

std::filesystem::path Installation::new_path() {
    return directory_of(world, operator_machine(world)) / ("file" + std::to_string(++files_written));
}

std::string Installation::cluster_option() const {
    return " --cluster " + (directory_of(world, operator_machine(world)) / "etc/cluster.toml").string();
}

std::string Installation::key_words(const KeySet& keys) const {
    std::string words;
    for (const std::uint64_t key : keys_in(keys)) words += " " + to_hex(world.chain().public_key(key));
    return words;
}

std::string Installation::keymanager_url(std::size_t instance) const {
    return url_of(world.instance_machine(instance), kKeymanagerPort);
}

bool Installation::quiet_since(Time from) const {
    return std::ranges::none_of(scenario.faults, [&](const Fault& fault) {
        return fault.kind != FaultKind::kConflicts && fault.overlaps(from, world.now());
    });
}

Task<void> Installation::insist(Machine& machine, std::string command) {
    for (const Time begun = world.now();;) {
        const Shell::Output output = co_await shell.run(machine, command);
        if (output.quorum_ok()) co_return;
        co_await shell.wait(kSlotTime);
        const Time from = world.now() - 2 * scenario.epoch_time();
        if (begun > from || !quiet_since(from) || !hosts.damaged.empty()) continue;
        world.recording.errors.push_back("holdfast " + command + " keeps failing with exit code " +
                                         std::to_string(output.code));
        co_return;
    }
}

Task<void> Installation::protection(std::string command) {
    command.insert(0, "protection ");
    return insist(operator_machine(world), command + cluster_option());
}

}  // namespace holdfast::world

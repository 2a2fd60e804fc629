#include "tests/world/installation/pair_procedures.hpp"

#include <span>

#include "shared/base/json_tree.hpp"
#include "simulator/simulation.hpp"

namespace holdfast::world {

namespace {

bool is_pair(const Scenario& scenario) { return scenario.instances() == 2 && scenario.shared == 0; }

Task<Shell::Output> command_instance(Installation& installation, std::size_t at, const std::string& command) {
    const std::string socket = installation.directory(at) / "control.sock";
    return installation.shell.run(installation.world.instance_machine(at), command + " --socket " + socket);
}

// The manual says to wait for "Failover: ready". After a restart, that takes until every key has attested once. This operator
// waits only for such keys, and for a limited time, so that maintenance still meets other faults.
Task<void> wait_for_keys_of_secondary(Installation& installation) {
    const std::string url = instance_url(installation.world, 1) + "/healthz";
    bool waits = false;
    for (const Time end = installation.world.now() + 32 * kSlotTime; installation.world.now() < end;) {
        const net::HttpResponse response = co_await installation.shell.request("GET", url);
        const Result<Json::Value> parsed = parse_object(response.body);
        const Json::Value health = parsed ? parsed.value() : Json::Value{};
        if (text_in(health, "redundancy") == "ready") co_return;
        for (const Json::Value& check : part(health, "checks"))
            waits = waits || (text_in(check, "name") == "doppelganger" && text_in(check, "detail").contains("waiting"));
        if (!waits) co_return;
        co_await installation.shell.wait(kSlotTime);
    }
}

}  // namespace

Task<void> move_duty(Installation& installation, std::size_t at, std::size_t to, bool forced) {
    if (forced) at = to;
    if (!is_pair(installation.scenario) || !installation.hosts.instances[at].running()) co_return;
    const OpenAct act{installation.world, Act::Kind::kMoveDuty, bit_of(to), {}, forced ? 1U : 0U};
    const std::string command = std::string{to == 1 ? "failover" : "failback"} + (forced ? " --force" : "");
    const Shell::Output output = co_await command_instance(installation, at, command);
    act.finish(output.ok());
}

Task<void> pause_failover(Installation& installation, std::size_t at, std::uint64_t slots) {
    World& world = installation.world;
    if (!is_pair(world.scenario) || !installation.hosts.instances[at].running()) co_return;
    const OpenAct act{world, Act::Kind::kPause, bit_of(at)};
    const std::size_t index = world.recording.acts.size();
    const std::string command =
        slots == 0 ? "pause" : "pause --for " + std::to_string(start_of(slots) / std::chrono::seconds{1}) + "s";
    const Shell::Output output = co_await command_instance(installation, at, command);
    act.finish(output.ok());
    if (slots == 0 || !output.ok()) co_return;
    world.scheduler().at(world.now() + start_of(slots), [&world, at, index] {
        const auto renews = [at](const Act& later) { return later.kind == Act::Kind::kPause && later.hits(at); };
        if (std::ranges::none_of(std::span{world.recording.acts}.subspan(index), renews)) {
            record_act(world, Act::Kind::kResume, bit_of(at));
        }
    });
}

Task<void> resume_failover(Installation& installation, std::size_t at) {
    if (!is_pair(installation.scenario) || !installation.hosts.instances[at].running()) co_return;
    const OpenAct act{installation.world, Act::Kind::kResume, bit_of(at)};
    const std::string command = "resume";
    const Shell::Output output = co_await command_instance(installation, at, command);
    act.finish(output.ok());
}

Task<void> accept_branch(Installation& installation, std::size_t at, bool mistaken) {
    const auto is_valid = [&](std::size_t node) {
        return installation.world.chain().simulation().node(node).head().branch == 0;
    };
    const bool is_right = std::ranges::all_of(installation.scenario.nodes_of(at), is_valid);
    if (!installation.hosts.instances[at].running() || (!is_right && !mistaken)) co_return;
    const OpenAct act{installation.world, Act::Kind::kAcceptBranch, bit_of(at)};
    const std::string command = "accept-branch";
    const Shell::Output output = co_await command_instance(installation, at, command);
    act.finish(output.ok() && is_right);
}

Task<void> stop_and_wait(Installation& installation, Service& service) {
    service.stop();
    while (service.alive()) co_await installation.shell.wait(std::chrono::milliseconds{250});
    // Until the process has released its files.
    co_await installation.shell.wait(std::chrono::milliseconds{1});
}

Task<void> wait_until_ready(Installation& installation, std::size_t instance) {
    const std::string url = instance_url(installation.world, instance) + "/readyz";
    for (const Time end = installation.world.now() + 3 * kSlotTime; installation.world.now() < end;) {
        co_await installation.shell.wait(std::chrono::seconds{2});
        const net::HttpResponse response = co_await installation.shell.request("GET", url);
        if (response.ok()) co_return;
    }
}

Task<void> maintain_instance(Installation& installation, std::size_t instance, std::uint64_t slots) {
    if (instance == 0) co_await move_duty(installation, 0, 1, false);
    co_await stop_and_wait(installation, installation.hosts.instances[instance]);
    co_await installation.shell.wait(start_of(slots));
    installation.hosts.instances[instance].start();
    co_await wait_until_ready(installation, instance);
    if (instance == 0) co_await move_duty(installation, 0, 0, false);
}

Task<void> restart_instances(Installation& installation) {
    if (installation.scenario.instances() > 1) co_await maintain_instance(installation, 1, 0);
    if (is_pair(installation.scenario)) co_await wait_for_keys_of_secondary(installation);
    co_await maintain_instance(installation, 0, 0);
}

}  // namespace holdfast::world

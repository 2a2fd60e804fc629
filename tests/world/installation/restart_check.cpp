#include <spdlog/fmt/fmt.h>

#include "healthcheck/document.hpp"
#include "tests/world/installation/pair_procedures.hpp"
#include "tests/world/installation/parts.hpp"
#include "tests/world/installation/protector_procedures.hpp"

namespace holdfast::world {

namespace {

using Snapshot = std::map<std::string, std::string>;

Task<void> describe_instance(Installation& installation, std::size_t instance, Snapshot& snapshot) {
    const std::string name = instance_name(instance);
    const std::string api = installation.keymanager_url(instance) + "/eth/v1/";
    const net::HttpResponse keys = co_await installation.shell.request("GET", api + "keystores");
    for (std::uint64_t key = 0; key < installation.scenario.keys; ++key) {
        const std::string public_key = to_hex(installation.world.chain().public_key(key));
        const std::string about = fmt::format("{}: key {}", name, key);
        snapshot[about] = !keys.body.contains(public_key) ? "absent" : "listed";
        for (const char* setting : {"feerecipient", "gas_limit", "graffiti"}) {
            const std::string url = fmt::format("{}validator/{}/{}", api, public_key, setting);
            const net::HttpResponse response = co_await installation.shell.request("GET", url);
            snapshot[about + " " + setting] = response.ok() ? response.body : std::to_string(response.status);
        }
    }
    const net::HttpResponse response =
        co_await installation.shell.request("GET", instance_url(installation.world, instance) + "/healthz");
    const Result<healthcheck::HealthDocument> health = healthcheck::parse_health(response.body);
    if (!health) co_return;
    snapshot[name + ": paused"] = health.value().paused ? "yes" : "no";
    for (const healthcheck::CheckState& check : health.value().checks) {
        if (check.name == "halts") snapshot[name + ": halts"] = check.ok ? "none" : "some";
    }
}

Task<Snapshot> describe(Installation& installation) {
    Snapshot snapshot;
    for (std::size_t instance = 0; instance < installation.scenario.instances(); ++instance) {
        co_await describe_instance(installation, instance, snapshot);
    }
    const std::string command = "protection halts --json" + installation.cluster_option();
    const Shell::Output halts = co_await installation.shell.run(operator_machine(installation.world), command);
    for (std::uint64_t key = 0; key < installation.scenario.keys; ++key) {
        const bool halted = halts.text.contains(to_hex(installation.world.chain().public_key(key)));
        snapshot["protectors: key " + std::to_string(key)] = halted ? "halted" : "not halted";
    }
    co_return snapshot;
}

// Nothing that the operator or a fault has begun is still taking effect.
bool is_quiet(const Installation& installation, Time from) {
    const auto recent = [from](const Act& act) {
        using enum Act::Kind;
        return (act.kind == kSlashed || act.kind == kHalt || act.kind == kLift || act.kind == kStart ||
                act.kind == kShutdown) &&
               act.end > from;
    };
    return installation.quiet_since(from) && installation.hosts.damaged.empty() && installation.plan.is_settled() &&
           std::ranges::none_of(installation.world.recording.acts, recent);
}

}  // namespace

Task<void> check_restart(Installation& installation, bool kill) {
    World& world = installation.world;
    while (!is_quiet(installation, world.now() - 3 * kSlotTime)) co_await installation.shell.wait(kSlotTime);
    RestartCheck check;
    check.time = world.now();
    check.before = co_await describe(installation);
    co_await restart_protectors(installation);
    for (Service& instance : installation.hosts.instances) kill ? instance.kill() : instance.stop();
    for (Service& instance : installation.hosts.instances) co_await stop_and_wait(installation, instance);
    for (Service& instance : installation.hosts.instances) instance.start();
    co_await installation.shell.wait(2 * kSlotTime + std::chrono::seconds{1});
    check.after = co_await describe(installation);
    const auto changes_state = [&](const Act& act) {
        return (act.kind == Act::Kind::kResume || act.kind == Act::Kind::kSlashed) && act.end >= check.time;
    };
    if (installation.quiet_since(check.time) && std::ranges::none_of(world.recording.acts, changes_state)) {
        world.recording.restart_checks.push_back(std::move(check));
    }
}

}  // namespace holdfast::world

#include <utility>

#include "instance/program.hpp"
#include "primary/role.hpp"
#include "secondary/role.hpp"
#include "shared/base/assert.hpp"
#include "shared/distributed/p2p/nodes_file.hpp"
#include "tests/simulation/scenarios/hosts.hpp"

namespace holdfast::scenarios {

namespace {

constexpr Duration kRestartDelay = std::chrono::seconds{1};
constexpr const char* kNodeFolder = "/nonexistent/simulated-node";

// All other settings keep their defaults, in particular the failover timeouts.
instance::Settings make_settings(const Environment& world, std::size_t index) {
    const Scenario& scenario = world.scenario;
    const bool secondary = index == 1 && !scenario.is_cluster();
    instance::Settings settings{secondary ? instance::Part::kSecondary : instance::Part::kPrimary};
    for (const std::size_t node : scenario.nodes_of(index)) {
        settings.beacon_nodes.push_back(world.network.url_of(world.nodes[node].host()));
    }
    if (scenario.remote_signer != 0) {
        settings.remote_signers = {world.network.url_of(world.signer_hosts[index])};
    } else {
        settings.keystores = "/nonexistent/simulated-keystores";
    }
    if (secondary) settings.primary_url = world.network.url_of(0);
    if (scenario.is_cluster()) settings.cluster_node = kNodeFolder;
    settings.cluster = make_cluster(world, index);
    settings.control_socket = "none";
    settings.notify = {"json " + world.network.url_of(world.operator_host) + "/notifications"};
    if (!scenario.is_cluster()) settings.fee_recipient = to_hex(address_of(1));
    settings.builder = scenario.builder != 0;
    for (const auto read :
         {instance::read_node_access, instance::read_signer_access, instance::read_receivers, instance::read_proposers}) {
        const std::vector<std::string> problems = read(settings);
        HOLDFAST_ASSERT(problems.empty());
    }
    // A cluster's fee recipients are in its lock.
    if (scenario.is_cluster()) return settings;
    duties::ProposerFile file;
    for (std::uint64_t key = 0; key < scenario.keys; ++key) {
        duties::ProposerChoice& choice = file.by_key[key_of(key)];
        if (Scenario::fee_recipient(key) != 1) choice.fee_recipient = address_of(Scenario::fee_recipient(key));
        if (settings.builder && !scenario.uses_builder(key)) choice.builder = false;
    }
    settings.registry.set_proposer_file(std::move(file));
    return settings;
}

}  // namespace

struct InstanceHost::Running {
    Process& process;
    std::unique_ptr<instance::Program> program{};
    bool stopping{false};
};

InstanceHost::InstanceHost(Environment& world, std::size_t instance) : world_{world}, instance_{instance} {
    // The program checks that it exists; substitute_cluster.cpp supplies its contents.
    world.files[std::string{kNodeFolder} + "/" + distributed::kNodesFile];
}

InstanceHost::~InstanceHost() = default;

bool InstanceHost::has_fault(FaultKind kind) const {
    return world_.scenario.find(kind, instance_, world_.scheduler.now(), world_.scheduler.now()) != nullptr;
}

bool InstanceHost::alive() const { return !runs_.empty() && runs_.back()->process.alive(); }

void InstanceHost::on_faults_changed() {
    if (has_fault(FaultKind::kKill) || has_fault(FaultKind::kPowerOff)) return end();
    if (!alive() && !has_fault(FaultKind::kStop)) start();
    if (!alive()) return;
    Running& running = *runs_.back();
    running.process.set_frozen(has_fault(FaultKind::kFreeze));
    if (!has_fault(FaultKind::kStop) || std::exchange(running.stopping, true)) return;
    running.process.post({}, [&running] { running.program->request_stop(); });
}

void InstanceHost::start() {
    if (!runs_.empty()) world_.recording.restarts.push_back({world_.scheduler.now(), instance_});
    Process& process = world_.scheduler.spawn(world_.scenario.name(instance_), instance_);
    Running& running = *runs_.emplace_back(std::make_unique<Running>(Running{process}));
    process.post({}, [this, &running] {
        const instance::Settings settings = make_settings(world_, instance_);
        auto role = settings.part == instance::Part::kPrimary ? primary::make_role(settings) : secondary::make_role(settings);
        // Records the state that /activez reports, without waiting for a request.
        running.process.observe(
            [this, &running, rules = role.get()] { note_duty(running.process.alive() && rules->on_duty()); });
        running.program =
            std::make_unique<instance::Program>(running.process.executor(), running.process, settings, std::move(role));
        running.process.tasks().spawn("program", run(running));
    });
}

Task<void> InstanceHost::run(Running& running) {
    const int code = co_await running.program->run();
    world_.trace(world_.scenario.name(instance_), "exited with code " + std::to_string(code));
    end();
    world_.scheduler.at(world_.scheduler.now() + kRestartDelay, [this] { on_faults_changed(); });
}

void InstanceHost::end() {
    if (alive()) world_.network.kill(runs_.back()->process);
    note_duty(false);
}

void InstanceHost::note_duty(bool on_duty) {
    if (std::exchange(on_duty_, on_duty) == on_duty) return;
    world_.recording.duty_changes.push_back({world_.scheduler.now(), instance_, on_duty});
}

}  // namespace holdfast::scenarios

#include "shared/base/file.hpp"
#include "tests/world/installation/configuration.hpp"
#include "tests/world/installation/parts.hpp"

namespace holdfast::world {

namespace {

// The programs that run during one kClone or kSecondInstallation, all on a new machine.
class Copy {
public:
    Copy(World& world, Installation& installation, const Fault& fault)
        : world_{world},
          installation_{installation},
          machine_{world.system.add_machine("copy" + std::to_string(world.system.machines().size()))},
          directory_{directory_of(world, machine_)} {
        world.scheduler().at(fault.start, [this, &fault] {
            if (fault.kind == FaultKind::kClone) return clone(fault.hits(0) ? 0 : 1, fault.amount == 1);
            installation_.shell.spawn(install(first_keys(std::min(fault.amount, world_.scenario.keys))));
        });
        world.scheduler().at(fault.end(), [this] {
            for (Service& service : services_) service.set_condition(Service::Condition::kKilled);
        });
    }

private:
    World& world_;
    Installation& installation_;
    Machine& machine_;
    std::filesystem::path directory_;
    std::deque<Service> services_;

    void start(const Arguments& command) {
        services_.emplace_back(world_, machine_, [command] { return command; }).start();
    }

    void start_protector(const std::string& name) {
        const std::filesystem::path own = directory_ / name;
        start({"holdfast-protector", "--cluster", own / "etc/cluster.toml", "--node-id", name, "--data-dir", own / "data",
               "--bootstrap"});
    }

    // As if the installation had been on one machine.
    void clone_protectors() {
        std::string cluster = read_file(directory_ / "etc/cluster.toml", 1U << 20U).value();
        for (const auto& [protector, name] : installation_.members) {
            const std::string url = protector_url(installation_, protector);
            const std::string local = url.substr(0, url.find(':')) + "://127.0.0.1:" + std::to_string(7801 + protector);
            if (const std::size_t at = cluster.find(url); at != std::string::npos) cluster.replace(at, url.size(), local);
        }
        put_file(directory_ / "etc/cluster.toml", cluster);
        for (const auto& [protector, name] : installation_.members) {
            copy_tree(directory_of(world_, protector_machine(world_, protector)), directory_ / name);
            put_file(directory_ / name / "etc/cluster.toml", cluster);
            start_protector(name);
        }
    }

    void clone(std::size_t instance, bool with_protectors) {
        copy_tree(installation_.directory(instance), directory_);
        std::filesystem::remove_all(directory_ / "net");
        std::vector<std::size_t> nodes = world_.scenario.nodes_of(instance);
        if (with_protectors) {
            installation_.records_complete = false;
            nodes = {world_.chain().foreign_node()};
            clone_protectors();
        } else {
            world_.clones[machine_.index] = instance;
            record_act(world_, Act::Kind::kCloned, bit_of(instance));
        }
        start(instance_command(installation_, instance, machine_, nodes));
    }

    Task<void> install(KeySet keys) {
        installation_.records_complete = false;
        const std::filesystem::path home = directory_ / "p1/etc";
        std::filesystem::create_directories(home.parent_path());
        const std::string command = "cluster create --name second --quorum 1 --member p1=http://127.0.0.1:7701 --dir ";
        co_await installation_.shell.must(machine_, command + home.string() + chain_options(world_));
        write_keystores(world_, keys, directory_ / "keys");
        start_protector("p1");
        start({"holdfast-primary", "--beacon-nodes", world_.chain().node_url(world_.chain().foreign_node()), "--keystores",
               directory_ / "keys", "--cluster", home / "cluster.toml", "--control-socket", "none"});
    }
};

}  // namespace

void add_copies(Installation& installation) {
    for (const Fault& fault : installation.scenario.faults) {
        if (fault.kind == FaultKind::kClone || fault.kind == FaultKind::kSecondInstallation) {
            installation.world.add<Copy>(installation, fault);
        }
    }
}

}  // namespace holdfast::world

#include "tests/world/cluster/cluster.hpp"

#include "shared/protection/cluster.hpp"
#include "tests/world/cluster/node_folders.hpp"
#include "tests/world/cluster/peer_traffic.hpp"
#include "tests/world/installation/hosts.hpp"
#include "tests/world/installation/layout.hpp"
#include "tests/world/installation/network_faults.hpp"
#include "tests/world/installation/shell.hpp"

namespace holdfast::world {

namespace {

class Peers {
public:
    explicit Peers(World& world) : world_{world}, cluster_{deal_shares(world)}, hosts_{world} {
        tap_peer_traffic(world, cluster_);
        for (std::size_t peer = 0; peer < world.scenario.peers; ++peer) {
            install_protectors(peer);
            install_peer(peer);
        }
        world.scheduler().at(world.now() + std::chrono::seconds{3}, [this] {
            for (Service& peer : hosts_.instances) peer.start();
        });
    }

private:
    World& world_;
    distributed::DealtCluster cluster_;
    Hosts hosts_;

    [[nodiscard]] std::filesystem::path cluster_file(std::size_t peer) const {
        return directory_of(world_, world_.instance_machine(peer)) / "etc/cluster.toml";
    }

    void install_protectors(std::size_t peer) {
        const Scenario& scenario = world_.scenario;
        protection::Cluster protectors;
        protectors.name = scenario.name(peer);
        protectors.quorum = scenario.quorum();
        protectors.chain = {kGenesis, world_.chain().genesis_validators_root(), kSlotTime, kSlotsPerEpoch};
        for (std::size_t member = 0; member < scenario.protectors; ++member) {
            const Machine& machine = protector_machine(world_, scenario.first_protector(peer) + member);
            protectors.members.push_back({machine.name, url_of(machine, kProtectorPort)});
            Arguments command{"holdfast-protector", "--cluster", cluster_file(peer), "--node-id", machine.name};
            command.insert(command.end(), {"--data-dir", directory_of(world_, machine) / "data"});
            std::filesystem::create_directories(directory_of(world_, machine));
            hosts_.add_protector([command] { return command; }).start({"--init"});
        }
        put_file(cluster_file(peer), protection::render_cluster(protectors));
    }

    // All other settings keep their defaults.
    void install_peer(std::size_t peer) {
        const Machine& machine = world_.instance_machine(peer);
        const std::filesystem::path directory = directory_of(world_, machine);
        write_node_folder(world_, cluster_, peer, directory / "etc/node");
        std::filesystem::create_directories(directory / "data");
        Arguments command{"holdfast-primary", "--dv-node-dir", directory / "etc/node", "--cluster", cluster_file(peer)};
        const auto set = [&command](const char* option, const std::string& value) {
            command.insert(command.end(), {option, value});
        };
        std::string urls;
        for (const std::size_t node : world_.scenario.nodes_of(peer))
            urls += (urls.empty() ? "" : ",") + world_.chain().node_url(node);
        set("--beacon-nodes", urls);
        set("--data-dir", directory / "data");
        set("--listen", machine.address + ":" + std::to_string(kListenPort));
        set("--control-socket", directory / "control.sock");
        set("--notify", "json " + notification_url(world_));
        if (world_.scenario.earnings != 0) set("--earnings-days", "1");
        if (world_.scenario.builder != 0) command.insert(command.end(), {"--builder", "--builder-urls", "none"});
        hosts_.add_instance([command] { return command; });
    }
};

}  // namespace

void add_cluster(World& world) {
    add_network_faults(world);
    world.add<Peers>();
}

}  // namespace holdfast::world

#include "tests/world/cluster/node_folders.hpp"

#include <algorithm>

#include "distributed/lock/node_folder.hpp"
#include "distributed/p2p/nodes_file.hpp"
#include "shared/base/new_files.hpp"
#include "simulator/keystore_files.hpp"

namespace holdfast::world {

distributed::DealtCluster deal_shares(const World& world) {
    distributed::ClusterPlan plan;
    plan.name = "simulated";
    plan.nodes = world.scenario.peers;
    plan.threshold = world.scenario.peer_threshold();
    plan.fork_version = world.chain().genesis_fork_version();
    plan.now = world.system.wall();
    plan.registration_time = static_cast<std::uint64_t>(kGenesis.time_since_epoch() / std::chrono::seconds{1});
    std::vector<ethereum::SecretKey> keys(world.scenario.keys);
    for (std::uint64_t key = 0; key < keys.size(); ++key) {
        std::ranges::copy(BeaconChain::secret_key(key), keys[key].writable().begin());
        const Address fee_recipient = address_of(Scenario::fee_recipient(key));
        plan.addresses.push_back({fee_recipient, fee_recipient});
    }
    SeededRandom random{world.scenario.seed};
    return distributed::deal_cluster(plan, keys, random);
}

void write_node_folder(const World& world, const distributed::DealtCluster& cluster, std::size_t peer,
                       const std::filesystem::path& folder) {
    const std::filesystem::path keystores = folder / distributed::kKeystoreFolder;
    std::filesystem::create_directories(keystores);
    SeededRandom random{peer};
    for (std::uint64_t key = 0; key < world.scenario.keys; ++key) {
        // distributed::write_shares() would derive each keystore's key too slowly.
        sim::SecretBytes share{};
        std::ranges::copy(cluster.nodes[peer].shares[key].view(), share.begin());
        const PublicKey& public_share = cluster.lock.validators[key].public_shares[peer];
        const std::string stem = keystores / ("keystore-" + std::to_string(key));
        write_new_file(stem + ".json", sim::keystore(share, public_share, std::string{kKeystorePassword}, random, 1)).value();
        write_new_file(stem + ".txt", kKeystorePassword).value();
    }
    std::vector<distributed::ClusterNode> nodes(world.scenario.peers);
    for (std::size_t index = 0; index < nodes.size(); ++index) {
        nodes[index].index = index;
        nodes[index].urls = {peer_url(world, index)};
    }
    write_new_file(folder / distributed::kNodesFile, distributed::render_nodes(nodes)).value();
    write_new_file(folder / distributed::kLockFile, distributed::render_lock(cluster.lock)).value();
    distributed::write_enr_key(cluster.nodes[peer].enr_key, folder).value();
}

std::string peer_url(const World& world, std::size_t peer) {
    constexpr std::uint16_t kPeerPort = 3610;
    return url_of(world.instance_machine(peer), kPeerPort);
}

}  // namespace holdfast::world

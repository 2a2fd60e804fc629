#include "tests/distributed/dealt.hpp"

#include <algorithm>

#include "distributed/lock/lock_hash.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/interop_keys.hpp"

namespace holdfast::distributed {

DealtCluster deal(std::size_t nodes, std::size_t threshold, std::size_t validators) {
    ClusterPlan plan;
    plan.name = "test";
    plan.nodes = nodes;
    plan.threshold = threshold;
    plan.fork_version = ForkVersion{{0x10, 0x00, 0x09, 0x10}};
    plan.addresses.assign(validators, {Address{{0xaa, 1}}, Address{{0xbb, 2}}});
    plan.registration_time = 1'742'213'400;
    plan.now = WallTime{std::chrono::seconds{1'800'000'000}};
    std::vector<ethereum::SecretKey> keys(validators);
    for (std::size_t i = 0; i < validators; ++i) std::ranges::copy(ethereum::interop_secret(i), keys[i].writable().begin());
    SeededRandom random{nodes * 100 + threshold};
    return deal_cluster(plan, keys, random);
}

void sign_again(DealtCluster& cluster) {
    ClusterLock& lock = cluster.lock;
    lock.definition.config_hash = config_hash(lock.definition);
    lock.definition.definition_hash = definition_hash(lock.definition);
    lock.lock_hash = lock_hash(lock);
    std::vector<Signature> signatures;
    for (std::size_t i = 0; i < cluster.nodes.size(); ++i) {
        for (const auto& share : cluster.nodes[i].shares)
            signatures.push_back(ethereum::bls_sign(share.view(), ethereum::HashedMessage{lock.lock_hash}));
        lock.node_signatures[i] = ethereum::secp256k1_sign(cluster.nodes[i].enr_key.view(), lock.lock_hash);
    }
    lock.signature_aggregate = ethereum::bls_aggregate(signatures).value();
}

}  // namespace holdfast::distributed

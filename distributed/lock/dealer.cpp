#include "distributed/lock/dealer.hpp"

#include <utility>

#include "distributed/lock/enr.hpp"
#include "distributed/lock/lock_hash.hpp"
#include "shared/base/assert.hpp"
#include "shared/ethereum/bls.hpp"

namespace holdfast::distributed {
namespace {

using ethereum::SecretKey;

class Dealing {
public:
    Dealing(const ClusterPlan& plan, Random& random) : plan_{plan}, random_{random} {}

    DealtCluster deal(std::span<const SecretKey> keys, const Progress& progress) {
        begin_definition();
        for (std::size_t i = 0; i < keys.size(); ++i) {
            add_validator(keys[i], plan_.addresses[i]);
            if (progress) progress(i + 1, keys.size());
        }
        dealt_.lock.lock_hash = lock_hash(dealt_.lock);
        sign_lock();
        return std::move(dealt_);
    }

private:
    const ClusterPlan& plan_;
    Random& random_;
    DealtCluster dealt_;

    void begin_definition() {
        std::string uuid = make_uuid(random_);
        std::vector<std::string> records;
        for (std::size_t i = 0; i < plan_.nodes; ++i) {
            const NodeSecrets& node = dealt_.nodes.emplace_back(NodeSecrets{make_enr_key(random_), {}});
            records.push_back(make_record(node.enr_key.view()));
        }
        dealt_.lock.definition = make_definition(plan_, std::move(uuid), records);
    }

    void add_validator(const SecretKey& key, const ValidatorAddresses& addresses) {
        DistributedValidator& validator =
            dealt_.lock.validators.emplace_back(make_validator(plan_, ethereum::derive_public_key(key.view()), addresses));
        for (ethereum::KeyShare& share : ethereum::split_key(key.view(), plan_.threshold, plan_.nodes, random_)) {
            validator.public_shares.push_back(ethereum::derive_public_key(share.key.view()));
            dealt_.nodes[share.index - 1].shares.push_back(std::move(share.key));
        }
        std::vector<Signature> signatures;
        for (const Root& root : signing_roots(validator, plan_.fork_version))
            signatures.push_back(ethereum::bls_sign(key.view(), ethereum::HashedMessage{root}));
        put_signatures(signatures, validator);
    }

    // Every share signs the lock, which proves that the shares exist; so does every node's ENR key.
    void sign_lock() {
        ClusterLock& lock = dealt_.lock;
        const ethereum::HashedMessage message{lock.lock_hash};
        std::vector<Signature> signatures;
        for (const NodeSecrets& node : dealt_.nodes) {
            for (const SecretKey& share : node.shares) signatures.push_back(ethereum::bls_sign(share.view(), message));
            lock.node_signatures.push_back(ethereum::secp256k1_sign(node.enr_key.view(), lock.lock_hash));
        }
        lock.signature_aggregate = ethereum::bls_aggregate(signatures).value();
    }
};

}  // namespace

SecretKey make_enr_key(Random& random) {
    SecretKey key;
    do {
        for (std::uint8_t& byte : key.writable()) byte = static_cast<std::uint8_t>(random.below(256));
    } while (!ethereum::check_secp256k1_secret(key.view()));
    return key;
}

DealtCluster deal_cluster(const ClusterPlan& plan, std::span<const SecretKey> keys, Random& random, const Progress& progress) {
    HOLDFAST_ASSERT(!keys.empty() && keys.size() == plan.addresses.size());
    return Dealing{plan, random}.deal(keys, progress);
}

}  // namespace holdfast::distributed

// The parts of an instance that make it a node of a DV cluster: the node's folder, the peer transport, and the layers between
// the engine and the node's shares and protectors.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "distributed/instance/engine_peers.hpp"
#include "distributed/instance/share_history.hpp"
#include "distributed/instance/share_watch.hpp"
#include "distributed/instance/signature_tester.hpp"
#include "distributed/lock/node_folder.hpp"
#include "distributed/node.hpp"
#include "distributed/p2p/http_transport.hpp"
#include "distributed/partial_signatures/share_quorum.hpp"
#include "distributed/partial_signatures/threshold_signer.hpp"
#include "distributed/validator_api/client_api.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/random.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/ethereum/chain_spec.hpp"
#include "shared/validator/engine.hpp"

namespace holdfast::distributed {

struct DistributedDependencies {
    Executor executor;
    Clock& clock;
    WorkerPool& workers;
    Random& random;  // must be unpredictable
    Metrics& metrics;
    net::HttpClient& http;  // to the protectors, with the instance's certificate
    const protection::Cluster& cluster;
};

class DistributedRuntime {
public:
    // The verified contents of a node's folder.
    struct Files {
        NodeFolder folder;
        TransportSettings transport;
        std::vector<PublicKey> reshared;  // shares that replace earlier ones after a resharing
    };
    // Fails with kNotFound, kMalformed or kRefused, also if the shares are permanently stopped. Blocks on the disk, and takes a
    // few milliseconds per validator.
    [[nodiscard]] static Result<Files> read(const std::string& folder);

    // Runs read() on a worker thread and creates the object. The dependencies must outlive it.
    [[nodiscard]] static Task<Result<std::unique_ptr<DistributedRuntime>>> open(std::string folder,
                                                                                DistributedDependencies deps);
    DistributedRuntime(DistributedDependencies deps, Files files);

    [[nodiscard]] const NodeFolder& folder() const { return folder_; }
    [[nodiscard]] HttpTransport& transport() { return transport_; }
    [[nodiscard]] const ShareKeys& keys() const { return keys_; }
    // Checks that the protectors hold slashing-protection data for the reshared keys, if any (share_history.hpp).
    Task<Result<void>> check_reshared_history(SteadyTime deadline);

    // Starts the peer transport. `shares` signs with this node's shares; it and `protectors` must outlive the object. kRefused
    // if the lock is for another chain; kIo if the transport cannot listen.
    Result<void> begin(const ethereum::Genesis& genesis, const ethereum::ChainSpec& spec, signing::GuardedSigner& shares,
                       protection::QuorumClient& protectors);
    // For the engine; valid after begin().
    [[nodiscard]] const DistributedNode* node() const { return node_.get(); }
    [[nodiscard]] validator::AgreementPeers& peers() { return *peers_; }
    [[nodiscard]] signing::SigningDoor& threshold_signer() { return *threshold_signer_; }
    [[nodiscard]] protection::QuorumClient& quorum() { return *quorum_; }

    // Reports in every slot what keeps this node's shares from signing (share_watch.hpp). The arguments must
    // outlive the task, which runs until it is cancelled.
    Task<void> watch_shares(beacon::BeaconNodes& nodes, const validator::Engine& engine,
                            const duties::ProposerSettings& proposers);

    // If two processes run this node, peers follow the one on duty with the higher generation. It is 0 without fencing.
    void set_on_duty(bool on_duty, std::uint64_t generation) {
        transport_.set_generation(on_duty ? std::max<std::uint64_t>(1, generation) : 0);
    }
    // Must be awaited before the object is destroyed.
    Task<void> stop();

    // For third-party validator clients that hold this node's shares: the signer that delegates to them and, after begin(),
    // their validator API. `behind` reaches the same beacon nodes. `registrations` must outlive the object, and may change.
    // kIo if it cannot listen at `where`.
    [[nodiscard]] std::unique_ptr<signing::SigningDoor> make_client_signer(Duration slot);
    Result<void> serve_clients(const std::string& where, beacon::BeaconNodes& nodes,
                               std::vector<validator_api::UpstreamNode> behind, validator_api::FindValidators validators,
                               const validator_api::RegistrationsByKey& registrations);

private:
    DistributedDependencies deps_;
    NodeFolder folder_;
    std::vector<PublicKey> reshared_;
    ShareHistory history_;
    std::size_t consensus_quorum_;  // the consensus quorum
    ShareKeys keys_;
    HttpTransport transport_;
    std::unique_ptr<DistributedNode> node_;
    std::unique_ptr<EnginePeers> peers_;
    std::unique_ptr<ThresholdSigner> threshold_signer_;
    std::unique_ptr<ShareQuorum> quorum_;
    validator_api::DelegatingSigner* client_signer_{nullptr};  // owned by the signer stack
    std::unique_ptr<validator_api::ClientApi> client_api_;
    std::unique_ptr<SignatureTester> tester_;

    Task<Result<std::string>> collect_test_signatures();
};

}  // namespace holdfast::distributed

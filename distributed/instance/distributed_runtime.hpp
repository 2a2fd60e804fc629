// The parts of an instance that make it a node of a DV cluster: the node's folder, the peer transport, and the layers between
// the engine and the node's shares and protectors.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "distributed/instance/share_history.hpp"
#include "distributed/instance/share_watch.hpp"
#include "distributed/instance/signature_tester.hpp"
#include "distributed/lock/node_folder.hpp"
#include "distributed/node.hpp"
#include "distributed/p2p/http_transport.hpp"
#include "distributed/partial_signatures/share_quorum.hpp"
#include "distributed/partial_signatures/threshold_signer.hpp"
#include "distributed/validator_api/client_api.hpp"
#include "instance/config/settings.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/random.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/ethereum/chain_spec.hpp"
#include "shared/validator/engine.hpp"

namespace holdfast::instance {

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
        distributed::NodeFolder folder;
        distributed::TransportSettings transport;
        std::vector<PublicKey> reshared;  // shares that replace earlier ones after a resharing
    };
    // Fails with kNotFound, kMalformed or kRefused, also if the shares are permanently stopped. Blocks on the disk, and takes a
    // few milliseconds per validator.
    [[nodiscard]] static Result<Files> read(const std::string& folder);

    // Runs read() on a worker thread and creates the object. The dependencies must outlive it.
    [[nodiscard]] static Task<Result<std::unique_ptr<DistributedRuntime>>> open(std::string folder,
                                                                                DistributedDependencies deps);
    DistributedRuntime(DistributedDependencies deps, Files files);

    [[nodiscard]] const distributed::NodeFolder& folder() const { return folder_; }
    [[nodiscard]] distributed::HttpTransport& transport() { return transport_; }
    [[nodiscard]] const distributed::ShareKeys& keys() const { return keys_; }
    // Checks that the protectors hold slashing-protection data for the reshared keys, if any (share_history.hpp).
    Task<Result<void>> check_reshared_history(SteadyTime deadline);

    // Starts the peer transport. `shares` signs with this node's shares; it and `protectors` must outlive the object. kRefused
    // if the lock is for another chain; kIo if the transport cannot listen.
    Result<void> begin(const ethereum::Genesis& genesis, const ethereum::ChainSpec& spec, signing::GuardedSigner& shares,
                       protection::QuorumClient& protectors);
    // For the engine; valid after begin().
    [[nodiscard]] distributed::DistributedNode* node() { return node_.get(); }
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
    distributed::NodeFolder folder_;
    std::vector<PublicKey> reshared_;
    ShareHistory history_;
    std::size_t consensus_quorum_;  // the consensus quorum
    distributed::ShareKeys keys_;
    distributed::HttpTransport transport_;
    std::unique_ptr<distributed::DistributedNode> node_;
    std::unique_ptr<distributed::ThresholdSigner> threshold_signer_;
    std::unique_ptr<distributed::ShareQuorum> quorum_;
    validator_api::DelegatingSigner* client_signer_{nullptr};  // owned by the signer stack
    std::unique_ptr<validator_api::ClientApi> client_api_;
    std::unique_ptr<SignatureTester> tester_;

    Task<Result<std::string>> collect_test_signatures();
};

// Names the sources whose fee recipient or gas limit a DV node ignores; empty if there are none.
[[nodiscard]] std::string ineffective_settings_warning(const duties::ValidatorRegistry& registry);

struct ShareHistoryInput {
    const Settings& settings;
    Clock& clock;
    net::HttpClient& http;  // to the protectors
    beacon::BeaconNodes& nodes;
    DistributedRuntime* node;  // null behind middleware, which presents the shares as validators
};
// Checks that the protectors of an instance with key shares hold its validators' slashing-protection data. Doppelganger
// detection cannot notice its loss, because the other nodes keep the validators live. `ours`: the keys as the beacon nodes name
// them. Always succeeds for an instance without shares.
Task<Result<void>> check_history(ShareHistoryInput deps, std::vector<PublicKey> ours, SteadyTime deadline);

}  // namespace holdfast::instance

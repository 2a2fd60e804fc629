// One node of a DV cluster: the consensus and the partial signature exchange on which the engine's duties rely.
//
//   auto node = DistributedNode::create({clock, transport, ...});
//   ThresholdSigner signer{share_signer, node.keys(), node.shares(), ...};   // duties sign here
//   ShareQuorum quorum{protectors, node.keys(), node.known_records()};       // and get approvals here
//   node.begin_slot(slot, on_duty);  ...  node.consensus()
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>

#include "distributed/lock/lock.hpp"
#include "distributed/partial_signatures/aggregator.hpp"
#include "distributed/partial_signatures/exchange.hpp"
#include "distributed/partial_signatures/known_records.hpp"
#include "distributed/partial_signatures/share_keys.hpp"
#include "distributed/qbft/consensus.hpp"

namespace holdfast::distributed {

struct NodeDependencies {
    Clock& clock;
    Transport& transport;
    WorkerPool& workers;
    Random& random;  // cryptographically secure; used on worker threads
    const ClusterLock& lock;
    std::size_t me{0};  // index into ClusterDefinition::operators
    Duration slot{};
    std::uint64_t slots_per_epoch{32};
    std::size_t quorum{0};  // see ConsensusOptions::quorum
};

class DistributedNode {
public:
    // All dependencies must outlive the object. kMalformed if a key of the lock is invalid.
    [[nodiscard]] static Result<std::unique_ptr<DistributedNode>> create(const NodeDependencies& dependencies);
    DistributedNode(const DistributedNode&) = delete;
    DistributedNode& operator=(const DistributedNode&) = delete;
    ~DistributedNode();

    [[nodiscard]] Consensus& consensus() { return consensus_; }
    [[nodiscard]] PartialSignatureExchange& shares() { return shares_; }
    [[nodiscard]] const ShareKeys& keys() const { return keys_; }
    [[nodiscard]] KnownRecords& known_records() { return known_records_; }

    // `participates`: see Consensus::begin_slot().
    void begin_slot(Slot slot, bool participates);
    // Runs until cancelled.
    Task<void> run() { return consensus_.run(); }

    // `observer` sees the peers' partial signatures too.
    using Observer = std::function<void(std::size_t author, const PartialSignatures& message)>;
    void observe_partial_signatures(Observer observer) { observer_ = std::move(observer); }

    // Whether this node sends QBFT messages in the current slot.
    [[nodiscard]] bool participates() const { return participates_; }
    // Announces the engine's readiness to the peers, adding the obstacles that this object tracks.
    void set_readiness(Readiness readiness);

    struct Availability {
        std::size_t nodes{0};
        std::size_t needed{0};                             // the larger of threshold and QBFT quorum
        std::map<std::size_t, std::string> unavailable{};  // see Transport::unavailable()
        bool stopped{false};                               // this node's key shares are permanently stopped
        std::size_t waiting{0};                            // see Transport::waiting_for_protectors()
        std::map<std::size_t, std::string> dependent{};    // see Transport::dependent()
        [[nodiscard]] std::size_t signers() const { return nodes - unavailable.size(); }
    };
    [[nodiscard]] Availability availability() const;
    // The obstacles that concern this node's key shares.
    void set_share_obstacles(const Readiness& readiness) { of_shares_ = readiness; }

private:
    Transport& transport_;
    KnownRecords known_records_;
    std::size_t threshold_;
    std::size_t nodes_;
    std::size_t quorum_;
    Readiness of_shares_;
    Observer observer_;
    bool participates_{true};
    ThresholdAggregator aggregator_;
    ShareKeys keys_;
    Consensus consensus_;
    PartialSignatureExchange shares_;

    DistributedNode(const NodeDependencies& dependencies, ThresholdAggregator aggregator);
    void on_message(std::size_t author, std::span<const std::uint8_t> body);
};

}  // namespace holdfast::distributed

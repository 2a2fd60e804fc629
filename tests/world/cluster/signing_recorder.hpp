// Records what each peer of a cluster learns from its beacon nodes, asks its protectors to approve, and signs.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "distributed/duties/shared_block.hpp"
#include "distributed/lock/lock.hpp"
#include "distributed/peer_messages.hpp"
#include "tests/world/world.hpp"

namespace holdfast::world {

// A cluster's chain runs this fork throughout.
inline constexpr ethereum::ForkName kClusterFork = ethereum::ForkName::kFulu;

[[nodiscard]] const ethereum::BlockTypes& cluster_block_types(const World& world);
// The root of the block in a QBFT value; nullopt if the value is malformed.
[[nodiscard]] std::optional<Root> block_root_in(const World& world, const distributed::Octets& value);

class SigningRecorder {
public:
    SigningRecorder(World& world, const distributed::ClusterLock& lock);

    // A beacon node's successful response to the peer's request for attestation data.
    void on_attestation_data(std::size_t peer, const net::HttpResponse& response);
    // The body of the peer's request to a protector.
    void on_approval_request(std::size_t peer, std::string_view body);
    // A message of the peer's program, before any Byzantine change.
    void on_message(std::size_t peer, const distributed::PeerMessage& message);

    // A partial signature names its message only by the signing root. These make a message known by that root.
    void learn(const ethereum::AttestationData& data);
    // Ignores a block that is not in the simulation's ProposalBook.
    void learn_block(const Root& root);

private:
    World& world_;
    std::map<PublicKey, std::uint64_t> keys_by_share_;
    std::map<Root, ethereum::AttestationData> attestations_;            // by signing root
    std::map<Root, Recording::Block> blocks_;                           // by signing root
    std::set<std::tuple<std::size_t, std::uint64_t, Root>> requested_;  // peer, key and signing root
    std::set<std::tuple<std::size_t, std::uint64_t, Root>> signed_;     // likewise

    void record_partial(std::size_t peer, std::uint64_t key, const distributed::SharedMessage& message);
};

}  // namespace holdfast::world

#include "tests/world/cluster/signing_recorder.hpp"

#include "shared/beacon/messages/attesting_decode.hpp"
#include "shared/duties/proposal/signed_block.hpp"
#include "shared/ethereum/ssz.hpp"
#include "shared/protection/wire.hpp"
#include "simulator/simulation.hpp"

namespace holdfast::world {

const ethereum::BlockTypes& cluster_block_types(const World& world) {
    return world.chain().simulation().desk().types().at(Epoch{0});
}

std::optional<Root> block_root_in(const World& world, const distributed::Octets& value) {
    const Result<distributed::SharedBlock> shared = distributed::decode_shared(value, kClusterFork, cluster_block_types(world));
    if (!shared) return std::nullopt;
    return ethereum::ssz::hash_tree_root(duties::header_of(shared.value().block.block()));
}

SigningRecorder::SigningRecorder(World& world, const distributed::ClusterLock& lock) : world_{world} {
    for (std::uint64_t key = 0; key < lock.validators.size(); ++key) {
        for (const PublicKey& share : lock.validators[key].public_shares) keys_by_share_[share] = key;
    }
    world.on_end([&world] {
        for (Recording::Attestation& one : world.recording.approval_requests) world.chain().place(one);
        for (Recording::Attestation& one : world.recording.partial_attestations) world.chain().place(one);
    });
}

void SigningRecorder::on_attestation_data(std::size_t peer, const net::HttpResponse& response) {
    const bool ssz = net::find_header(response.headers, "content-type") == "application/octet-stream";
    const auto decode = ssz ? beacon::decode_attestation_data_ssz : beacon::decode_attestation_data;
    const ethereum::AttestationData data = decode(response.body).value();
    learn(data);
    world_.recording.confirmations.push_back({world_.now(), peer, world_.chain().describe(data, peer, 0).source_id});
}

void SigningRecorder::on_approval_request(std::size_t peer, std::string_view body) {
    const protection::AttestationRequest request = protection::wire::decode_attestation_request(body).value();
    const Root root = world_.chain().signing_root(*request.data);
    for (const PublicKey& share : request.keys) {
        const std::uint64_t key = keys_by_share_.at(share);
        if (!requested_.emplace(peer, key, root).second) continue;
        world_.recording.approval_requests.push_back(world_.chain().describe(*request.data, peer, key));
    }
}

void SigningRecorder::on_message(std::size_t peer, const distributed::PeerMessage& message) {
    if (const auto* partials = std::get_if<distributed::PartialSignatures>(&message)) {
        for (const auto& one : partials->all) {
            for (const auto& share : one.shares) record_partial(peer, share.validator, one.message);
        }
    }
    const auto* consensus = std::get_if<distributed::ConsensusMessage>(&message);
    if (consensus == nullptr || consensus->qbft_message.instance.kind != distributed::ConsensusKind::kBlock) return;
    if (const std::optional<Root> root = block_root_in(world_, consensus->value)) learn_block(*root);
}

void SigningRecorder::record_partial(std::size_t peer, std::uint64_t key, const distributed::SharedMessage& message) {
    if (!signed_.emplace(peer, key, message.root).second) return;
    Recording& recording = world_.recording;
    if (const auto data = attestations_.find(message.root); data != attestations_.end()) {
        recording.partial_attestations.push_back(world_.chain().describe(data->second, peer, key));
    } else if (const auto block = blocks_.find(message.root); block != blocks_.end()) {
        Recording::Block& partial = recording.partial_blocks.emplace_back(block->second);
        partial.time = world_.now();
        partial.instance = peer;
    } else if (message.once) {
        recording.unknown_partials.push_back({world_.now(), peer});
    }
}

void SigningRecorder::learn(const ethereum::AttestationData& data) {
    attestations_.try_emplace(world_.chain().signing_root(data), data);
}

void SigningRecorder::learn_block(const Root& root) {
    sim::Simulation& simulation = world_.chain().simulation();
    const sim::Offer* offer = simulation.desk().proposals().find(root);
    if (offer == nullptr) return;
    const sim::ChainConfig& config = simulation.chain().config();
    const Root signing_root = sim::Domains{config}.signing_root(root, sim::Purpose::kProposer, config.epoch_of(offer->slot));
    blocks_.try_emplace(signing_root, world_.chain().describe_block(root, 0));
}

}  // namespace holdfast::world

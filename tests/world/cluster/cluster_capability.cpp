#include "tests/world/cluster/cluster_capability.hpp"

#include <algorithm>
#include <set>

namespace holdfast::world {

namespace {

// Like a single instance, a peer follows a new block that only one of its beacon nodes announces. It takes two such blocks to
// tell a node on a fork from a fast one.
bool misled_by_own_node(const Scenario& scenario, const Recording& recording, std::size_t peer, std::uint64_t slot) {
    const auto forked = [&](std::size_t node) {
        return scenario.find(FaultKind::kSplit, node, start_of(slot), start_of(slot + 1)) != nullptr;
    };
    if (std::ranges::none_of(scenario.nodes_of(peer), forked)) return false;
    std::set<std::uint64_t> slots;
    for (const Recording::Attestation& made : recording.partial_attestations) {
        if (made.instance == peer && made.abandoned && made.slot <= slot) slots.insert(made.slot);
    }
    return slots.contains(slot) && slots.size() <= 2;
}

// The first block of the invalid branch has a valid parent, so no peer can tell that its leader's beacon node built it wrongly.
bool begins_invalid_branch(const Scenario& scenario, const Recording& recording, const Recording::Block& block) {
    const auto forked = [&](std::size_t node) {
        return scenario.find(FaultKind::kSplit, node, start_of(block.slot), start_of(block.slot + 1)) != nullptr;
    };
    const auto found = recording.chain.find(block.root);
    if (found == recording.chain.end() || std::ranges::none_of(scenario.nodes_of(block.maker), forked)) return false;
    const auto parent = recording.chain.find(found->second.parent);
    const auto is_newer = [&](std::uint64_t slot) { return slot > parent->second.slot && slot < block.slot; };
    return parent != recording.chain.end() && parent->second.canonical && std::ranges::none_of(recording.block_slots, is_newer);
}

}  // namespace

bool ClusterCapability::runs_honestly(std::size_t peer, std::uint64_t slot) const {
    return peers_.runs(peer, slot) && !scenario_.byzantine(peer, start_of(slot - 1), start_of(slot + 1));
}

std::vector<std::size_t> ClusterCapability::working_nodes(std::size_t peer, const Recording::Duty& duty) const {
    std::vector<std::size_t> nodes = scenario_.nodes_of(peer);
    std::erase_if(nodes, [&](std::size_t node) { return !peers_.node_works(node, duty.slot, duty.proposal); });
    return nodes;
}

// Its protectors approved an attestation on a branch that was abandoned, and this one would be slashable with it.
bool ClusterCapability::locked_out(std::size_t peer, const Recording::Duty& duty) const {
    return !duty.proposal && std::ranges::any_of(recording_.approval_requests, [&](const Recording::Attestation& made) {
        if (made.instance != peer || made.key != duty.key || !made.abandoned || made.slot == duty.slot) return false;
        return made.time < start_of(duty.slot + 1) && (made.source > duty.source || made.target == duty.slot / kSlotsPerEpoch);
    });
}

bool ClusterCapability::can_sign(std::size_t peer, const Recording::Duty& duty) const {
    return runs_honestly(peer, duty.slot) && peers_.recent_fault(FaultKind::kCutNodes, peer, duty.slot) == nullptr &&
           working_nodes(peer, duty).size() >= scenario_.threshold(peer) && peers_.has_quorum(peer, duty) &&
           !locked_out(peer, duty) && (duty.proposal || !misled_by_own_node(scenario_, recording_, peer, duty.slot));
}

bool ClusterCapability::can_publish(std::size_t peer, const Recording::Duty& duty) const {
    return std::ranges::any_of(working_nodes(peer, duty), [&](std::size_t node) {
        return peers_.recent_fault(FaultKind::kNoGossip, node, duty.slot) == nullptr &&
               peers_.recent_fault(FaultKind::kNoPublish, node, duty.slot) == nullptr;
    });
}

bool ClusterCapability::can_build(std::size_t peer, const Recording::Duty& duty) const {
    return std::ranges::any_of(working_nodes(peer, duty), [&](std::size_t node) {
        return peers_.recent_fault(FaultKind::kWrongRecipient, node, duty.slot) == nullptr;
    });
}

bool ClusterCapability::linked(std::size_t a, std::size_t b, std::uint64_t slot) const {
    return a == b || std::ranges::none_of(scenario_.faults, [&](const Fault& fault) {
               const auto cuts = [&fault](std::size_t from, std::size_t to) {
                   return fault.hits(from) && (fault.amount >> to & 1U) != 0;
               };
               return fault.kind == FaultKind::kCutPeers && fault.overlaps(start_of(slot - 1), start_of(slot + 1)) &&
                      (cuts(a, b) || cuts(b, a));
           });
}

// Whether every pair of these peers is connected, directly or through one honest peer.
bool ClusterCapability::connected(const std::vector<std::size_t>& peers, std::uint64_t slot) const {
    const auto reaches = [&](std::size_t a, std::size_t b) {
        for (std::size_t relay = 0; relay < scenario_.peers; ++relay) {
            if (linked(a, relay, slot) && linked(relay, b, slot) && runs_honestly(relay, slot)) return true;
        }
        return false;
    };
    return std::ranges::all_of(
        peers, [&](std::size_t a) { return std::ranges::all_of(peers, [&](std::size_t b) { return reaches(a, b); }); });
}

// Peers agree on a local block by its header, and sign only one block for a slot. If its leader then fails, or withholds the
// payload, no peer can publish it.
bool ClusterCapability::lost_with_its_leader(const Recording::Duty& duty) const {
    return duty.proposal && std::ranges::any_of(recording_.partial_blocks, [&](const Recording::Block& block) {
               if (block.slot != duty.slot) return false;
               return (!block.from_builder && !runs_honestly(block.maker, duty.slot)) ||
                      begins_invalid_branch(scenario_, recording_, block);
           });
}

bool ClusterCapability::feasible(const Recording::Duty& duty) const {
    if (lost_with_its_leader(duty)) return false;
    std::vector<std::size_t> able;
    for (std::size_t peer = 0; peer < scenario_.peers; ++peer) {
        if (can_sign(peer, duty)) able.push_back(peer);
    }
    for (std::uint64_t subset = 1; subset < std::uint64_t{1} << able.size(); ++subset) {
        std::vector<std::size_t> peers;
        for (std::size_t i = 0; i < able.size(); ++i) {
            if ((subset >> i & 1U) != 0) peers.push_back(able[i]);
        }
        if (peers.size() < scenario_.peer_threshold() || !connected(peers, duty.slot)) continue;
        const bool built =
            !duty.proposal || std::ranges::any_of(peers, [&](std::size_t peer) { return can_build(peer, duty); });
        if (built && std::ranges::any_of(peers, [&](std::size_t peer) { return can_publish(peer, duty); })) return true;
    }
    return false;
}

}  // namespace holdfast::world

#include "distributed/p2p/participation_log.hpp"

#include "shared/base/assert.hpp"

namespace holdfast::distributed {

void ParticipationLog::add(std::span<const Participation> nodes) {
    HOLDFAST_ASSERT(nodes.size() == peers_.size());
    for (std::size_t node = 0; node < nodes.size(); ++node) {
        Peer& peer = peers_[node];
        Participation oldest{};
        if (peer.slots.size() == kSlotsKept) {
            oldest = peer.slots.front();
            peer.slots.pop_front();
        }
        const Participation& newest = peer.slots.emplace_back(nodes[node]);
        for (std::size_t duty = 0; duty < newest.size(); ++duty) {
            peer.sum[duty].expected = peer.sum[duty].expected + newest[duty].expected - oldest[duty].expected;
            peer.sum[duty].received = peer.sum[duty].received + newest[duty].received - oldest[duty].received;
        }
        const SignatureCount& attestations = newest[static_cast<std::size_t>(CountedDuty::kAttestation)];
        if (attestations.expected > 0 && attestations.received == attestations.expected) peer.missed_slots = 0;
        if (peer.excused_reports > 0) {
            --peer.excused_reports;
        } else if (attestations.received < attestations.expected) {
            ++peer.missed_slots;
        }
    }
}

void ParticipationLog::on_heartbeat(std::size_t node, std::uint64_t boot, bool can_sign) {
    Peer& peer = peers_[node];
    if (peer.boot != boot) {
        peer.boot = boot;
        peer.missed_slots = 0;
        peer.starting = true;
    }
    if (peer.starting) excuse(node);
    if (can_sign) peer.starting = false;
}

}  // namespace holdfast::distributed

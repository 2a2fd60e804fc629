// Recent participation per peer, and the peers that claim to be ready but deliver no partial signatures. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "distributed/participation.hpp"

namespace holdfast::distributed {

class ParticipationLog {
public:
    static constexpr std::size_t kSlotsKept = 128;
    // A peer is idle after so many consecutive slots with attestations of which it did not sign all.
    static constexpr std::size_t kMissedSlotsMax = 2;
    // Counts become final two slots late, so the reports that follow a known outage still describe that outage.
    static constexpr std::size_t kExcusedReports = 3;

    explicit ParticipationLog(std::size_t nodes) : peers_(nodes) {}

    // One slot's counts, indexed by node.
    void add(std::span<const Participation> nodes);
    // The peer is unresponsive. What it misses now is not held against it once it is back; earlier misses still count.
    void excuse(std::size_t node) { peers_[node].excused_reports = kExcusedReports; }
    // A new process starts without misses, and is excused until it first reports that it can sign. Its later reports change
    // nothing, because a node that alternates between ready and not ready would otherwise never be idle.
    void on_heartbeat(std::size_t node, std::uint64_t boot, bool can_sign);

    // The sum of the last kSlotsKept reports.
    [[nodiscard]] const Participation& recent(std::size_t node) const { return peers_[node].sum; }
    [[nodiscard]] bool is_idle(std::size_t node) const { return peers_[node].missed_slots >= kMissedSlotsMax; }

private:
    struct Peer {
        std::deque<Participation> slots;
        Participation sum{};
        std::size_t missed_slots{0};
        std::size_t excused_reports{0};
        std::optional<std::uint64_t> boot;
        bool starting{false};
    };
    std::vector<Peer> peers_;
};

}  // namespace holdfast::distributed

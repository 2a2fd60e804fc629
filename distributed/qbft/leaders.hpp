// Leader rotation and failure detection. Both affect only latency, never the safety of a decision. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "shared/base/time.hpp"
#include "shared/base/types.hpp"

namespace holdfast::distributed {

// The subject of a consensus instance. There is one value for each kind of duty and slot, for all validators.
enum class ConsensusKind : std::uint8_t {
    kAttestation,
    kBlock,
    kAggregate,
    kContribution,
    kPayloadAttestation,
    kLateAttestation
};
struct ConsensusId {
    ConsensusKind kind{};
    Slot slot;
    friend auto operator<=>(const ConsensusId&, const ConsensusId&) = default;
};

// Rounds count from 1. Every node leads one of any `nodes` consecutive rounds, and the first leader rotates with the slot.
[[nodiscard]] constexpr std::size_t leader_of(const ConsensusId& id, std::uint64_t round, std::size_t nodes) {
    return static_cast<std::size_t>((id.slot.value + static_cast<std::uint64_t>(id.kind) + round) % nodes);
}

class Presence {
public:
    // Two heartbeats. A peer that sends nothing for this long, directly or through a relay, is unresponsive.
    static constexpr Duration kSilence = std::chrono::seconds{1};

    // No peer is suspected before `now` + kSilence.
    Presence(std::size_t nodes, std::size_t me, SteadyTime now) : me_{me}, peers_(nodes, Peer{now}) {}

    void hear(std::size_t node, SteadyTime now);
    // As the peer reports it. Initially every peer is ready.
    void set_ready(std::size_t node, bool ready);
    // Whether a frame of the peer has arrived within kSilence.
    [[nodiscard]] bool is_heard(std::size_t node, SteadyTime now) const;
    // The peers to skip as leaders: unresponsive or not ready. Never `me`.
    [[nodiscard]] std::set<std::size_t> suspects(SteadyTime now) const;

private:
    struct Peer {
        SteadyTime last{};
        bool ever_heard{false};
        bool ready{true};
    };
    std::size_t me_;
    std::vector<Peer> peers_;
};

}  // namespace holdfast::distributed

// Whether a node can sign, as the node itself reports it to its peers. It affects leader skipping and monitoring, never safety.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace holdfast::distributed {

// Why a node cannot sign. The values are bits on the wire: never renumber them.
enum class Obstacle : std::uint16_t {
    kOffDuty = 1U << 0U,
    kBeaconNodes = 1U << 1U,
    kDuties = 1U << 2U,
    kProtectors = 1U << 3U,
    kSigner = 1U << 4U,
    kStopped = 1U << 5U,
    kFork = 1U << 6U,
    kHalts = 1U << 7U,
    kMissingShares = 1U << 8U,
    kRecords = 1U << 9U,
    kChain = 1U << 10U,
    kOther = 1U << 15U,  // also stands for the bits of later releases
};

struct ObstacleText {
    Obstacle obstacle;
    std::string_view name;  // in JSON
    std::string_view text;  // for operators
};
inline constexpr std::array kObstacles{
    ObstacleText{Obstacle::kOffDuty, "off_duty", "not on duty"},
    ObstacleText{Obstacle::kBeaconNodes, "beacon_nodes", "too few usable beacon nodes"},
    ObstacleText{Obstacle::kDuties, "duties", "duties unknown"},
    ObstacleText{Obstacle::kProtectors, "protectors", "no quorum of protectors"},
    ObstacleText{Obstacle::kSigner, "signer", "no working signer"},
    ObstacleText{Obstacle::kStopped, "stopped", "key shares stopped or halted"},
    ObstacleText{Obstacle::kFork, "fork", "unsupported fork"},
    ObstacleText{Obstacle::kHalts, "halts", "the key shares of some active validators are halted"},
    ObstacleText{Obstacle::kMissingShares, "missing_shares", "the key shares of some active validators are missing"},
    ObstacleText{Obstacle::kRecords, "records",
                 "its protectors block signing for now: in the epoch of a start or import, or because of a lockout"},
    ObstacleText{Obstacle::kChain, "chain",
                 "its beacon nodes have no recent block, lag by a slot, or are on conflicting branches"},
    ObstacleText{Obstacle::kOther, "other", "a reason that this release does not know"},
};

struct Readiness {
    std::uint16_t obstacles{0};
    // The node went on duty during this slot. It signs what its peers decide, and sends QBFT messages from the next slot on.
    bool joining{false};
    // Its last attestations failed although nothing may be wrong with the node, for example for lack of consensus.
    bool duties_failing{false};
    friend bool operator==(const Readiness&, const Readiness&) = default;

    void add(Obstacle obstacle) { obstacles |= static_cast<std::uint16_t>(obstacle); }
    void remove(Obstacle obstacle) { obstacles &= static_cast<std::uint16_t>(~static_cast<unsigned>(obstacle)); }
    [[nodiscard]] bool has(Obstacle obstacle) const { return (obstacles & static_cast<std::uint16_t>(obstacle)) != 0; }
    [[nodiscard]] bool can_sign() const { return obstacles == 0; }
    // An obstacle of single validators, or a gap in the chain, may be on all nodes at once. It must not leave them without
    // leaders.
    [[nodiscard]] bool can_lead() const {
        Readiness of_validators;
        for (const Obstacle each : {Obstacle::kHalts, Obstacle::kMissingShares, Obstacle::kRecords, Obstacle::kChain})
            of_validators.add(each);
        return (obstacles | of_validators.obstacles) == of_validators.obstacles && !joining;
    }
    // "duties unknown, no quorum of protectors". Empty if the node can sign.
    [[nodiscard]] std::string describe() const {
        std::string text;
        for (const ObstacleText& each : kObstacles) {
            if (has(each.obstacle)) text.append(text.empty() ? "" : ", ").append(each.text);
        }
        return text;
    }
};

}  // namespace holdfast::distributed

// DKG messages and the packets that carry them. Messages are signed, so any node may relay them. A node writes at most one
// message of each kind. Little-endian, fixed layout, strictly parsed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "distributed/p2p/frame.hpp"
#include "shared/base/result.hpp"
#include "shared/base/types.hpp"

namespace holdfast::distributed {

enum class CeremonyKind : std::uint8_t {
    kDeal = 1,       // encrypted shares for all nodes, and public commitments
    kCheck = 2,      // the deals that it verified, and partial signatures of deposits and registrations
    kLock = 3,       // its signatures of the lock
    kStored = 4,     // its files are on its disk
    kComplaint = 5,  // proof that a deal contained invalid shares
};
inline constexpr std::uint8_t kCeremonyKindMax = 5;

struct DkgMessage {
    Root plan;                // plan_hash()
    std::uint16_t author{0};  // index into CeremonyPlan::nodes
    CeremonyKind kind{};
    std::string_view body;  // points into the parsed bytes
    NodeSignature signature;
};

// Includes the header and the signature.
inline constexpr std::size_t kDkgMessageBytesMax = 16U << 20U;

[[nodiscard]] std::string write_dkg_message(const DkgMessage& message, std::span<const std::uint8_t, 32> secret);
// Does not verify the signature.
[[nodiscard]] Result<DkgMessage> read_dkg_message(std::string_view bytes);
[[nodiscard]] bool is_dkg_message_of(const ethereum::Secp256k1PublicKey& author, std::string_view bytes,
                                     const DkgMessage& message);

// Identifies a message. The signature is excluded because it is malleable.
struct DkgMessageId {
    std::uint16_t author{0};
    CeremonyKind kind{};
    Root content;
    friend auto operator<=>(const DkgMessageId&, const DkgMessageId&) = default;
};
[[nodiscard]] DkgMessageId id_of(std::string_view bytes, const DkgMessage& message);

// Request and response have the same form: the ids that the sender has, and messages that the receiver lacks.
struct CeremonyPacket {
    Root plan;
    std::uint16_t from{0};
    std::vector<DkgMessageId> has;
    std::vector<std::string> messages;
    friend bool operator==(const CeremonyPacket&, const CeremonyPacket&) = default;
};
inline constexpr std::size_t kCeremonyPacketBytesMax = kDkgMessageBytesMax + (1U << 20U);
[[nodiscard]] std::string write_ceremony_packet(const CeremonyPacket& packet);
[[nodiscard]] Result<CeremonyPacket> read_ceremony_packet(std::string_view bytes);

}  // namespace holdfast::distributed

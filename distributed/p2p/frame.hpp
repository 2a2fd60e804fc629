// The peer protocol's wire format. A frame is signed by its author, so that peers can relay it; a packet carries one frame.
// Little-endian with a fixed layout: every value has one encoding, and any other is kMalformed.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "distributed/transport.hpp"
#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/secp256k1.hpp"

namespace holdfast::distributed {

// Nodes with different formats cannot communicate, so a change would break rolling upgrades. Add an extension (below) instead.
inline constexpr std::uint8_t kFrameFormat = 2;

// r and s of a signature with a node's ENR key.
using NodeSignature = FixedBytes<64, struct NodeSignatureTag>;

enum class FrameKind : std::uint8_t { kHeartbeat, kPriority, kBulk };

struct Frame {
    static constexpr std::uint16_t kToAll = 0xffff;

    Root cluster;             // cluster_id()
    std::uint16_t author{0};  // index into the lock's operators
    std::uint16_t to{kToAll};
    FrameKind kind{};
    std::uint64_t boot{0};        // random at each start: identifies the process
    std::uint64_t generation{0};  // highest for the process of a pair that is on duty; 0 off duty, 1 without fencing
    std::uint64_t number{0};      // counts this process's frames from 1
    WallTime sent;                // by the author's clock
    std::string_view body;        // points into the bytes that were parsed
    NodeSignature signature;      // covers all fields above

    friend bool operator==(const Frame&, const Frame&) = default;
};

// The longest frame of any kind.
inline constexpr std::size_t kFrameBytesMax = longest_body(Lane::kBulk) + 1024;
// The longest body of a request or response with packets.
inline constexpr std::size_t kPacketsBytesMax = kFrameBytesMax + 1024;

// Signs the frame, ignoring `frame.signature`. `secret` passes check_secp256k1_secret().
[[nodiscard]] std::string write_frame(const Frame& frame, std::span<const std::uint8_t, 32> secret);
// Keeps the frame's signature.
[[nodiscard]] std::string write_frame(const Frame& frame);
// Checks the format only; is_signed_by() checks the signature.
[[nodiscard]] Result<Frame> read_frame(std::string_view bytes);
// `bytes` are those from which the frame was read.
[[nodiscard]] bool is_signed_by(const ethereum::Secp256k1PublicKey& author, std::string_view bytes, const Frame& frame);

// A frame, and the nodes to which the receiver should relay it. They get it with an empty list: a frame takes at most two hops.
struct Packet {
    std::vector<std::uint16_t> pass_on;  // ascending
    std::string_view frame;
    friend bool operator==(const Packet&, const Packet&) = default;
};
void append_packet(std::string& to, std::span<const std::uint16_t> pass_on, std::string_view frame);
[[nodiscard]] Result<std::vector<Packet>> read_packets(std::string_view bytes);

// Sent twice a second.
struct Heartbeat {
    std::string version;              // of the program; at most 64 bytes
    std::set<std::uint16_t> reaches;  // nodes that its frames reach without a relay
    std::set<std::uint16_t> doubled;  // nodes that it has seen run as two processes
    std::uint16_t quorum{0};          // the QBFT quorum according to its nodes.toml
    friend bool operator==(const Heartbeat&, const Heartbeat&) = default;
};
[[nodiscard]] std::string write_heartbeat(const Heartbeat& heartbeat);
[[nodiscard]] Result<Heartbeat> read_heartbeat(std::string_view bytes);

// What must be the same on all nodes. Releases that cannot add validators omit it; all fields are then 0.
struct NodeConfiguration {
    std::uint32_t validators{0};      // in the lock
    std::uint64_t lock{0};            // short_hash() of the lock hash
    std::uint64_t fee_recipients{0};  // short_hash() of the hash of those in force; 0 until they are known
    // Likewise, of which validators accept builders' blocks. It follows NodeStatus::registrations, and 0.5.1 does not send it.
    std::uint64_t builders{0};
    friend bool operator==(const NodeConfiguration&, const NodeConfiguration&) = default;
};
// The first eight bytes, which are enough to notice a mistake.
[[nodiscard]] std::uint64_t short_hash(const Root& hash);

// Extensions are bodies of kHeartbeat frames that begin with 0xff and a type byte. No heartbeat begins like that, and every
// release of format 2 relays and silently ignores a body of that kind which it cannot parse. Readers ignore trailing bytes, so
// later releases can append fields.

// Extension 1, sent before each heartbeat.
struct NodeStatus {
    Readiness readiness;
    std::set<std::uint16_t> hears;    // peers whose frames it receives
    std::set<std::uint16_t> signers;  // peers that it counts as able to sign
    NodeConfiguration configuration{};
    std::optional<std::uint64_t> registrations{};  // RegistrationExchange::digest()
    friend bool operator==(const NodeStatus&, const NodeStatus&) = default;
};
[[nodiscard]] std::string write_node_status(const NodeStatus& status);
[[nodiscard]] Result<NodeStatus> read_node_status(std::string_view bytes);

// Extension 2, in the frame that is the body of POST /v1/poll.
struct PollRequest {
    Lane lane{};
    std::uint64_t acknowledged{0};  // the batch in the previous response, or 0
    friend bool operator==(const PollRequest&, const PollRequest&) = default;
};
[[nodiscard]] std::string write_poll_request(const PollRequest& request);
[[nodiscard]] Result<PollRequest> read_poll_request(std::string_view bytes);

// Extension 3: a page of RegistrationExchange. The result of reading points into `bytes`.
[[nodiscard]] std::string write_registrations_page(std::string_view page);
[[nodiscard]] Result<std::string_view> read_registrations_page(std::string_view bytes);

// Domain separation for everything besides frames that the ENR key signs: Transport::sign(), a node's TLS certificate, stop
// receipts (reshare/stop_receipt.hpp), and the identities and messages of a DKG (dkg/).
enum class SignaturePurpose : std::uint8_t { kQbftMessage = 1, kCertificate = 2, kStopped = 3, kIdentity = 4, kCeremony = 5 };
[[nodiscard]] NodeSignature sign_for_purpose(std::span<const std::uint8_t, 32> secret, SignaturePurpose purpose,
                                             const Root& cluster, std::span<const std::uint8_t> bytes);
[[nodiscard]] bool verify_for_purpose(const ethereum::Secp256k1PublicKey& key, SignaturePurpose purpose, const Root& cluster,
                                      std::span<const std::uint8_t> bytes, const NodeSignature& signature);

}  // namespace holdfast::distributed

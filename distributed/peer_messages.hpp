// The messages that the nodes of a DV cluster exchange, and their encoding as Transport bodies. Numbers are little-endian, as
// in protection/octets.hpp. Every message has exactly one encoding.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <variant>
#include <vector>

#include "distributed/partial_signatures/store.hpp"
#include "distributed/qbft/qbft_instance.hpp"
#include "shared/base/result.hpp"

namespace holdfast::distributed {

using Octets = std::vector<std::uint8_t>;

// A QBFT message. A proposal or decision also carries the full value behind its root, if the author has it.
struct ConsensusMessage {
    QbftMessage qbft_message;
    Octets value;
    friend bool operator==(const ConsensusMessage&, const ConsensusMessage&) = default;
};
// Requests the full value behind a root. The response is a ValueMessage.
struct ValueRequest {
    ConsensusId instance;
    Root value;
    friend bool operator==(const ValueRequest&, const ValueRequest&) = default;
};
struct ValueMessage {
    ConsensusId instance;
    Octets value;
    friend bool operator==(const ValueMessage&, const ValueMessage&) = default;
};
// Data that is needed to publish a value but is not part of the consensus: a block's payload and blobs.
struct ContentsMessage {
    ConsensusId instance;
    Root value;
    Octets contents;
    friend bool operator==(const ContentsMessage&, const ContentsMessage&) = default;
};
// A batch of one node's partial signatures: one attestation for many validators, or many aggregates with one each.
struct PartialSignatures {
    struct Share {
        std::uint32_t validator{0};  // index into ClusterLock::validators
        Signature signature;
        friend bool operator==(const Share&, const Share&) = default;
    };
    struct Signed {
        SharedMessage message;
        std::vector<Share> shares;
        friend bool operator==(const Signed&, const Signed&) = default;
    };
    bool is_request{false};  // requests the receiver's partial signatures of the same messages and validators
    std::vector<Signed> all;
    friend bool operator==(const PartialSignatures&, const PartialSignatures&) = default;
};
using PeerMessage = std::variant<ConsensusMessage, ValueRequest, ValueMessage, ContentsMessage, PartialSignatures>;

// This many partial signatures fit into one Lane::kPriority body, even if each is for a different message.
inline constexpr std::size_t kSharesPerMessage = 7000;

[[nodiscard]] Octets encode(const PeerMessage& message);
// kMalformed names the problem and its position.
[[nodiscard]] Result<PeerMessage> decode(std::span<const std::uint8_t> body);
// The bytes that QbftMessage::signature covers: all fields but the justification, whose messages have their own signatures.
[[nodiscard]] Octets signed_part(const QbftMessage& qbft_message);

}  // namespace holdfast::distributed
